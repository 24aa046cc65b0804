import { existsSync } from 'node:fs';
import { HalabError } from '../../../util/errors.ts';
import { describeFailure } from '../../../util/local-runner.ts';
import type { Runner } from '../../../util/run.ts';
import { getLabFiles, type Lab } from '../../lab.ts';

/** Where vagrant-libvirt keeps disks unless it is told otherwise. */
const pool = 'default';

/**
 * Removes the second disks that `vagrant destroy` has left in the system's libvirt: the next machine of such a name could not be
 * made. On Debian 13 vagrant-libvirt 0.12.2 leaves all of them, since it looks for them in a way that Ruby's REXML no longer has.
 * @throws HalabError when libvirt does not do as it is asked.
 */
export async function removeSecondDisks(lab: Lab, prefix: string, run: Runner): Promise<void> {
  if (!existsSync(getLabFiles.vagrantState(lab))) return;
  const virsh = async (...args: string[]): Promise<string[]> => {
    const result = await run(['virsh', '--quiet', '--connect', 'qemu:///system', ...args]);
    if (result.exitCode === 0) return result.stdout.split(/\s+/);
    throw new HalabError("The machines' second disks could not be removed.", {
      reason: describeFailure(result),
      next: 'halab doctor, then the same command again',
    });
  };
  if (!(await virsh('pool-list', '--name')).includes(pool)) return;
  const disks = await virsh('vol-list', pool);
  const domains = await virsh('list', '--all', '--name');
  for (const { name } of lab.machines) {
    const domain = `${prefix}_${name}`;
    const disk = `${domain}-vdb.qcow2`;
    // A machine that is there after ours are destroyed is another user's, whose lab has the same name.
    if (disks.includes(disk) && !domains.includes(domain))
      await virsh('vol-delete', '--pool', pool, disk);
  }
}
