import { openShell } from '../../app/lifecycle/shell.ts';
import { readLab } from '../../lab/state/lab.ts';
import type { ExitCode } from '../../util/errors.ts';
import { type GlobalOptions, getLabName, printActiveFaults } from '../context.ts';

/**
 * Opens a shell on a VM, or runs one command on the VM. Returns the exit code of the shell or
 * command. This function does not lock the lab, so it also works while a fault is active or another
 * halab process is using the lab.
 */
export async function runShellCommand(
  global: GlobalOptions,
  machine: string,
  args: readonly string[],
): Promise<ExitCode> {
  const lab = readLab(getLabName(global));
  printActiveFaults(lab);
  return openShell(lab, machine, args);
}
