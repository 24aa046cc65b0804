import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { forEachMachine } from '../../../util/for-each-machine.ts';
import type { ProcessControl } from '../own-process.ts';
import type { Provider, Snapshots } from '../provider.ts';
import { checkpointOf, snapshotName, snapshotsIn } from '../snapshots.ts';
import type { Cables } from './cables.ts';
import { poolFolder } from './folders.ts';
import type { Hypervisor } from './hypervisor.ts';
import { domainName } from './libvirt.ts';

/** Checkpoints as internal snapshots of libvirt: memory and disks of all machines, at one moment. */
export function snapshotsOf(
  hypervisor: Hypervisor,
  cables: Cables,
  { resumePaused }: Pick<Provider, 'resumePaused'>,
  fencer: ProcessControl,
): Snapshots {
  const { lab, names, must, states, inState } = hypervisor;
  return {
    async saveCheckpoint(name) {
      try {
        await forEachMachine(await inState('running'), (machine) =>
          must(`${machine} could not be paused.`, 'suspend', domainName(machine)),
        );
        await forEachMachine(names, (machine) =>
          must(
            `${machine} could not be saved.`,
            'snapshot-create-as',
            domainName(machine),
            snapshotName(name),
          ),
        );
      } finally {
        await resumePaused();
      }
    },
    async restoreCheckpoint(name) {
      // Or a node that still runs would have the one fenced that is silent already; and what was asked for before must not
      // be done after.
      await fencer.end(lab);
      const now = await states();
      const up = names.filter((machine) => now[machine] === 'running' || now[machine] === 'paused');
      await cables.drain(up, now);
      const loaded: string[] = [];
      await forEachMachine(names, async (machine) => {
        const runs = up.includes(machine);
        if (await revert(hypervisor, machine, { snapshot: snapshotName(name), runs }))
          loaded.push(machine);
      });
      // The cable is no part of the machine: an unplugged one would stay so.
      await cables.plugIn(loaded);
      await Promise.all([resumePaused(), fencer.start(lab)]);
    },
    async deleteCheckpoint(name) {
      const there = await states();
      await forEachMachine(names, async (machine) => {
        if (there[machine] === 'absent') return;
        if (!(await listed(hypervisor, machine)).includes(snapshotName(name))) return;
        await must(
          `The checkpoint "${name}" of ${machine} could not be deleted.`,
          'snapshot-delete',
          domainName(machine),
          snapshotName(name),
        );
      });
    },
    async checkpoints() {
      if (Object.values(await states()).includes('absent')) return [];
      const [first = [], ...others] = await forEachMachine(names, (machine) =>
        listed(hypervisor, machine),
      );
      return first
        .filter((snapshot) => others.every((list) => list.includes(snapshot)))
        .flatMap((snapshot) => checkpointOf(snapshot) ?? []);
    },
    checkpointBytes: () => memoryBytes(hypervisor),
  };
}

async function listed({ must }: Hypervisor, machine: string): Promise<string[]> {
  const said = await must(
    `The checkpoints of ${machine} cannot be listed.`,
    'snapshot-list',
    domainName(machine),
    '--name',
  );
  return said.split('\n').filter((line) => line.trim() !== '');
}

/** Brings a machine back to a snapshot, paused unless it was off then. @returns whether its QEMU is the one that ran. */
async function revert(
  hypervisor: Hypervisor,
  machine: string,
  { snapshot, runs }: { snapshot: string; runs: boolean },
): Promise<boolean> {
  const saved = [domainName(machine), snapshot];
  const what = `${machine} could not be brought back.`;
  const info = await hypervisor.must(what, 'snapshot-info', ...saved);
  // One that was off must not be started by being reverted.
  const wasOff = /^State:\s+shutoff$/m.test(info);
  if (runs && !wasOff && (await loadInPlace(hypervisor, machine, snapshot))) return true;
  await hypervisor.must(what, 'snapshot-revert', ...saved, ...(wasOff ? [] : ['--paused']));
  return false;
}

/**
 * Has a running QEMU load a snapshot; the machine is paused then. False when QEMU refuses: libvirt's
 * own way remains, which ends that QEMU and starts another one, and so takes seconds more.
 *
 * Under emulation QEMU's TSC never goes back (cpu_ticks_prev), so a guest that lived by it would
 * find that all the time since the snapshot has passed at once. The box lives by the HPET
 * (tsc=unstable on its command line), which does go back.
 */
async function loadInPlace(
  { virsh }: Hypervisor,
  machine: string,
  snapshot: string,
): Promise<boolean> {
  // One that is paused already says so, and that is no reason to stop.
  await virsh('suspend', domainName(machine));
  const answer = await virsh(
    'qemu-monitor-command',
    '--hmp',
    domainName(machine),
    `loadvm ${snapshot}`,
  );
  // QEMU's monitor is silent when all went well.
  return answer.exitCode === 0 && answer.stdout.trim() === '';
}

async function memoryBytes({ lab, run }: Hypervisor): Promise<number> {
  const disks = existsSync(poolFolder(lab))
    ? readdirSync(poolFolder(lab)).filter((file) =>
        lab.machines.some(({ name }) => file.startsWith(domainName(name))),
      )
    : [];
  const what = 'The space that the checkpoints take cannot be read.';
  const found = await forEachMachine(disks, (disk) =>
    snapshotsIn(join(poolFolder(lab), disk), run, what),
  );
  return found.flat().reduce((sum, { bytes }) => sum + bytes, 0);
}
