import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { forEachMachine } from '../../../util/for-each-machine.ts';
import { removeRunDir } from '../../../util/private-dir.ts';
import { sendSignal, terminateProcess } from '../../../util/process.ts';
import { type Lab, labFiles } from '../../state/lab.ts';
import type { DaemonControl } from '../daemon-control.ts';
import { getPoolDir } from './dirs.ts';
import { findLibvirtDaemons, findQemuProcesses, readLibvirtPidFiles } from './find-processes.ts';
import type { Hypervisor } from './hypervisor.ts';
import { toDomainName } from './libvirt.ts';
import { pruneMachineIndex } from './machine-index.ts';

/**
 * Finds and removes the machines and daemons that remain after a crash or after a lab is destroyed.
 */

/**
 * Kills the lab's QEMU processes that libvirt no longer tracks, and returns the names of those
 * machines. Also kills any of the lab's old libvirt daemons that a newer daemon has replaced.
 */
export async function stopUntrackedMachines({ lab, getStates }: Hypervisor): Promise<string[]> {
  const knownStates = await getStates();
  const untracked = findQemuProcesses(lab).filter(
    ({ machine }) => knownStates[machine] !== 'running' && knownStates[machine] !== 'paused',
  );
  await Promise.all(untracked.map(({ pid }) => terminateProcess(pid)));
  // Use SIGKILL: on a clean exit, the old daemon would delete its successor's files.
  for (const pid of findLibvirtDaemons(lab)) {
    if (!readLibvirtPidFiles(lab).includes(pid)) sendSignal(pid, 'SIGKILL');
  }
  return untracked.map(({ machine }) => machine);
}

/**
 * Removes the libvirt domains (VMs) and disks that Vagrant no longer tracks. These leftovers would
 * prevent Vagrant from creating the machines again. Returns the names of the affected machines.
 */
export async function removeOrphans({
  lab,
  virsh,
  virshOrThrow,
  getStates,
}: Hypervisor): Promise<string[]> {
  const removed: string[] = [];
  for (const [machine, state] of Object.entries(await getStates())) {
    if (state === 'absent' || isKnownToVagrant(lab, machine)) continue;
    const domain = toDomainName(machine);
    if (state !== 'off') await virsh('destroy', domain);
    await virshOrThrow(
      `Cannot remove ${machine}.`,
      'undefine',
      '--managed-save',
      '--snapshots-metadata',
      domain,
    );
    removed.push(machine);
  }
  // A leftover disk also prevents Vagrant from creating the machine.
  for (const { name } of lab.machines) {
    if (isKnownToVagrant(lab, name) || !existsSync(getPoolDir(lab))) continue;
    for (const disk of readdirSync(getPoolDir(lab)).filter(
      (file) =>
        // Match the whole name, because one machine's name can be a prefix of another's.
        file.split(/[.-]/)[0] === toDomainName(name),
    )) {
      rmSync(join(getPoolDir(lab), disk));
      await virsh('pool-refresh', 'default');
      if (!removed.includes(name)) removed.push(name);
    }
  }
  return removed;
}

/**
 * Removes a lab's remaining libvirt domains (VMs), stops its daemons and QEMU processes, and
 * deletes its disks and its runtime directory in /tmp.
 */
export async function releaseLabResources(
  { lab, virsh }: Hypervisor,
  daemons: readonly DaemonControl[],
): Promise<void> {
  if (existsSync(lab.runDir)) {
    // Remove domains that Vagrant missed, or they would keep running without their files.
    const listed = await virsh('list', '--all', '--name');
    const domains = listed.stdout.split('\n').filter((line) => line.startsWith('halab_'));
    await forEachMachine(domains, async (domain) => {
      await virsh('destroy', domain);
      await virsh('undefine', '--managed-save', '--snapshots-metadata', domain);
    });
  }
  await stopDaemons(lab, daemons);
  // QEMU processes remain if libvirt's state was lost.
  await Promise.all(findQemuProcesses(lab).map(({ pid }) => terminateProcess(pid)));
  removeRunDir(lab.runDir);
  // Vagrant does not know the domains and disks of a clone, and libvirt may have lost its files.
  // Retry, because a live view in another process may be recreating the directories.
  for (const dir of [getPoolDir(lab), join(lab.dir, 'libvirt'), labFiles.vagrantState(lab)])
    rmSync(dir, { recursive: true, force: true, maxRetries: 3 });
  pruneMachineIndex();
}

/** Stops the given daemons of a lab, and its libvirt daemon. */
export async function stopDaemons(lab: Lab, daemons: readonly DaemonControl[]): Promise<void> {
  for (const daemon of daemons) await daemon.stop(lab);
  await Promise.all(findLibvirtDaemons(lab).map(terminateProcess));
}

const isKnownToVagrant = (lab: Lab, machine: string): boolean =>
  existsSync(join(lab.dir, 'vagrant', 'machines', machine, 'libvirt', 'id'));
