import { assertStartupComplete } from '../../app/lab/startup.ts';
import { formatAnsibleInventory, formatSshConfig } from '../../lab/ssh/export.ts';
import { readLab } from '../../lab/state/lab.ts';
import { type GlobalOptions, getLabName, print } from '../context.ts';

/** Prints the settings with which ssh, scp, rsync or Ansible can reach a lab's VMs. */
export async function runSshConfigCommand(
  global: GlobalOptions,
  { ansible }: { ansible: boolean },
): Promise<void> {
  const lab = readLab(getLabName(global));
  assertStartupComplete(lab);
  print(ansible ? formatAnsibleInventory(lab) : formatSshConfig(lab));
}
