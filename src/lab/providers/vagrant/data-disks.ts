import { existsSync } from 'node:fs';
import { HalabError } from '../../../util/errors.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { describeFailure } from '../../../util/local-runner.ts';
import type { Runner } from '../../../util/run.ts';
import { type Lab, labFiles } from '../../state/lab.ts';

/** The default storage pool of vagrant-libvirt. */
const pool = 'default';

/**
 * Removes the data disks that `vagrant destroy` leaves behind in the system-wide libvirt daemon. A
 * leftover disk would prevent Vagrant from creating a machine with the same name again.
 *
 * The disks are left behind because of a bug in vagrant-libvirt 0.12.2 on Debian 13. The plugin's
 * disk lookup relies on behaviour that was removed from Ruby's XML library (REXML).
 * @throws HalabError if a virsh command fails.
 */
export async function removeDataDisks(lab: Lab, prefix: string, run: Runner): Promise<void> {
  if (!existsSync(labFiles.vagrantState(lab))) return;
  const virsh = async (...args: string[]): Promise<string[]> => {
    const result = await run(['virsh', '--quiet', '--connect', 'qemu:///system', ...args]);
    if (result.exitCode === 0) return result.stdout.split(/\s+/);
    throw new HalabError("Cannot remove the machines' data disks.", {
      reason: describeFailure(result),
      next: `Check the host with "${halabCommand(lab.state.name, 'doctor')}", then run the failed command again.`,
    });
  };
  if (!(await virsh('pool-list', '--name')).includes(pool)) return;
  const disks = await virsh('vol-list', pool);
  const domains = await virsh('list', '--all', '--name');
  for (const { name } of lab.machines) {
    const domain = `${prefix}_${name}`;
    const disk = `${domain}-vdb.qcow2`;
    // A domain that still exists at this point belongs to another user's lab with the same name.
    if (disks.includes(disk) && !domains.includes(domain))
      await virsh('vol-delete', '--pool', pool, disk);
  }
}
