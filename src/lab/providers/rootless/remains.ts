import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { removeRunFolder } from '../../../util/own-folder.ts';
import { endProcess, sendSignal } from '../../../util/process.ts';
import type { Lab } from '../../lab.ts';
import type { ProcessControl } from '../own-process.ts';
import { poolFolder } from './folders.ts';
import type { Hypervisor } from './hypervisor.ts';
import { domainName } from './libvirt.ts';
import { daemonPids, daemonsOf, runningMachines } from './strays.ts';

/** What is left of machines and daemons after an accident, and after the lab itself: found and removed. */

/** See Provider.endStrays. */
export async function endStrays({ lab, states }: Hypervisor): Promise<string[]> {
  const known = await states();
  const strays = runningMachines(lab).filter(
    ({ machine }) => known[machine] !== 'running' && known[machine] !== 'paused',
  );
  await Promise.all(strays.map(({ pid }) => endProcess(pid)));
  // A daemon that ends in order would take the files of its successor away.
  for (const pid of daemonsOf(lab)) {
    if (!daemonPids(lab).includes(pid)) sendSignal(pid, 'SIGKILL');
  }
  return strays.map(({ machine }) => machine);
}

/** See Provider.removeOrphans. */
export async function removeOrphans({ lab, virsh, must, states }: Hypervisor): Promise<string[]> {
  const removed: string[] = [];
  for (const [machine, state] of Object.entries(await states())) {
    if (state === 'absent' || knownToVagrant(lab, machine)) continue;
    const domain = domainName(machine);
    if (state !== 'off') await virsh('destroy', domain);
    await must(
      `${machine} could not be removed.`,
      'undefine',
      '--managed-save',
      '--snapshots-metadata',
      domain,
    );
    removed.push(machine);
  }
  // A disk without a machine also stops Vagrant from making the machine.
  for (const { name } of lab.machines) {
    if (knownToVagrant(lab, name) || !existsSync(poolFolder(lab))) continue;
    for (const disk of readdirSync(poolFolder(lab)).filter((file) =>
      file.startsWith(`${domainName(name)}`),
    )) {
      rmSync(join(poolFolder(lab), disk));
      await virsh('pool-refresh', 'default');
      if (!removed.includes(name)) removed.push(name);
    }
  }
  return removed;
}

/** See Provider.dispose. */
export async function dispose(
  { lab, virsh }: Hypervisor,
  own: readonly ProcessControl[],
): Promise<void> {
  if (existsSync(lab.runFolder)) {
    // Whatever Vagrant left: a machine that it does not know would live on without its files.
    const listed = await virsh('list', '--all', '--name');
    for (const domain of listed.stdout.split('\n').filter((line) => line.startsWith('halab_'))) {
      await virsh('destroy', domain);
      await virsh('undefine', '--managed-save', '--snapshots-metadata', domain);
    }
  }
  for (const process of own) await process.end(lab);
  await Promise.all(daemonsOf(lab).map(endProcess));
  // What is left of a lab whose libvirt state is gone.
  await Promise.all(runningMachines(lab).map(({ pid }) => endProcess(pid)));
  removeRunFolder(lab.runFolder);
}

const knownToVagrant = (lab: Lab, machine: string): boolean =>
  existsSync(join(lab.folder, 'vagrant', 'machines', machine, 'libvirt', 'id'));
