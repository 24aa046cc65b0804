import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { forEachMachine } from '../../../util/for-each-machine.ts';
import type { DaemonControl } from '../daemon-control.ts';
import type { Provider, Snapshots } from '../provider.ts';
import { listDiskSnapshots, toCheckpointName, toSnapshotName } from '../snapshots.ts';
import { getPoolDir } from './dirs.ts';
import type { Hypervisor } from './hypervisor.ts';
import { toDomainName } from './libvirt.ts';
import type { Links } from './links.ts';
import { connectFenceDevice } from './reconnect-serial.ts';

/**
 * Creates the operations that save, restore, list and delete checkpoints. A checkpoint is one
 * libvirt internal snapshot per machine, with memory and disks, all taken at the same instant.
 */
export function createSnapshotOperations(
  hypervisor: Hypervisor,
  links: Links,
  { resumePaused }: Pick<Provider, 'resumePaused'>,
  fenceDevice: DaemonControl,
): Snapshots {
  const { lab, names, virshOrThrow, getStates, listInState } = hypervisor;
  return {
    async saveCheckpoint(name) {
      try {
        await forEachMachine(await listInState('running'), (machine) =>
          virshOrThrow(`Cannot pause ${machine}.`, 'suspend', toDomainName(machine)),
        );
        await forEachMachine(names, (machine) =>
          virshOrThrow(
            `Cannot save a checkpoint of ${machine}.`,
            'snapshot-create-as',
            toDomainName(machine),
            toSnapshotName(name),
          ),
        );
      } finally {
        await resumePaused();
      }
    },
    async restoreCheckpoint(name) {
      // Stop the fence device first. Otherwise a running node would fence a peer that is already
      // paused, or an earlier request could be carried out after the restore.
      await fenceDevice.stop(lab);
      const currentStates = await getStates();
      const poweredOn = names.filter(
        (machine) => currentStates[machine] === 'running' || currentStates[machine] === 'paused',
      );
      await links.drain(poweredOn, currentStates);
      const loadedInPlace: string[] = [];
      await forEachMachine(names, async (machine) => {
        const isRunning = poweredOn.includes(machine);
        if (
          await revertToSnapshot(hypervisor, machine, { snapshot: toSnapshotName(name), isRunning })
        )
          loadedInPlace.push(machine);
      });
      // The link state is not part of a snapshot, so a disconnected link would stay down.
      await links.connect(loadedInPlace);
      await connectFenceDevice(hypervisor, fenceDevice);
      await resumePaused();
    },
    async deleteCheckpoint(name) {
      const currentStates = await getStates();
      await forEachMachine(names, async (machine) => {
        if (currentStates[machine] === 'absent') return;
        if (!(await listSnapshots(hypervisor, machine)).includes(toSnapshotName(name))) return;
        await virshOrThrow(
          `Cannot delete checkpoint "${name}" of ${machine}.`,
          'snapshot-delete',
          toDomainName(machine),
          toSnapshotName(name),
        );
      });
    },
    async listCheckpoints() {
      if (Object.values(await getStates()).includes('absent')) return [];
      const [first = [], ...others] = await forEachMachine(names, (machine) =>
        listSnapshots(hypervisor, machine),
      );
      return first
        .filter((snapshot) => others.every((list) => list.includes(snapshot)))
        .flatMap((snapshot) => toCheckpointName(snapshot) ?? []);
    },
    getCheckpointBytes: () => getSavedMemoryBytes(hypervisor),
  };
}

async function listSnapshots({ virshOrThrow }: Hypervisor, machine: string): Promise<string[]> {
  const output = await virshOrThrow(
    `Cannot list the checkpoints of ${machine}.`,
    'snapshot-list',
    toDomainName(machine),
    '--name',
  );
  return output.split('\n').filter((line) => line.trim() !== '');
}

/**
 * Reverts a machine to a snapshot. The machine ends up paused, or off if it was off when the
 * snapshot was taken.
 * @returns True if the snapshot was loaded directly into the machine's running QEMU process, and
 * false if libvirt did the revert.
 */
async function revertToSnapshot(
  hypervisor: Hypervisor,
  machine: string,
  { snapshot, isRunning }: { snapshot: string; isRunning: boolean },
): Promise<boolean> {
  const snapshotArgs = [toDomainName(machine), snapshot];
  const errorMessage = `Cannot restore ${machine} from the checkpoint.`;
  const info = await hypervisor.virshOrThrow(errorMessage, 'snapshot-info', ...snapshotArgs);
  // --paused would start a machine that was saved while off.
  const wasOff = /^State:\s+shutoff$/m.test(info);
  if (isRunning && !wasOff && (await loadSnapshotInPlace(hypervisor, machine, snapshot)))
    return true;
  await hypervisor.virshOrThrow(
    errorMessage,
    'snapshot-revert',
    ...snapshotArgs,
    ...(wasOff ? [] : ['--paused']),
  );
  return false;
}

/**
 * Loads a snapshot into a machine's running QEMU process and leaves the machine paused. Returns
 * false if QEMU refuses. The caller then falls back to the slower `virsh snapshot-revert`.
 *
 * QEMU does not restore the time stamp counter (TSC) of an emulated CPU (see `cpu_ticks_prev` in
 * the QEMU source). If the guest used the TSC as its clock, the guest's time would jump. halab's
 * VMs therefore boot with `tsc=unstable` and use the HPET timer, which QEMU does restore.
 */
async function loadSnapshotInPlace(
  { virsh }: Hypervisor,
  machine: string,
  snapshot: string,
): Promise<boolean> {
  // Ignore the error if the machine is already paused.
  await virsh('suspend', toDomainName(machine));
  const result = await virsh(
    'qemu-monitor-command',
    '--hmp',
    toDomainName(machine),
    `loadvm ${snapshot}`,
  );
  // The QEMU monitor prints nothing on success.
  return result.exitCode === 0 && result.stdout.trim() === '';
}

async function getSavedMemoryBytes({ lab, run }: Hypervisor): Promise<number> {
  const disks = existsSync(getPoolDir(lab))
    ? readdirSync(getPoolDir(lab)).filter((file) =>
        lab.machines.some(({ name }) => file.startsWith(toDomainName(name))),
      )
    : [];
  const errorMessage = 'Cannot determine the size of the checkpoints.';
  const snapshots = await forEachMachine(disks, (disk) =>
    listDiskSnapshots(lab.state.name, join(getPoolDir(lab), disk), run, errorMessage),
  );
  return snapshots.flat().reduce((sum, { bytes }) => sum + bytes, 0);
}
