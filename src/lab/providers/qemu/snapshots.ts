import { setTimeout as sleep } from 'node:timers/promises';
import { HalabError } from '../../../util/errors.ts';
import { forEachMachine } from '../../../util/for-each-machine.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { describeFailure } from '../../../util/local-runner.ts';
import type { Runner } from '../../../util/run.ts';
import type { Lab } from '../../state/lab.ts';
import type { Provider, Snapshots } from '../provider.ts';
import {
  listDiskSnapshots,
  NETWORK_DRAIN_MS,
  toCheckpointName,
  toSnapshotName,
} from '../snapshots.ts';
import type { QemuMachines } from './machines.ts';

/**
 * Creates the operations that save, restore, list and delete checkpoints. A checkpoint is stored as
 * an internal snapshot in each disk image. If a machine is running, QEMU takes the snapshot and
 * writes the machine's RAM to the first disk image. If the machine is powered off, qemu-img takes
 * the snapshot.
 */
export function createSnapshotOperations(
  lab: Lab,
  machines: QemuMachines,
  power: Pick<Provider, 'start' | 'pause' | 'resumePaused' | 'setLink'>,
  run: Runner,
): Snapshots {
  const labName = lab.state.name;
  const names = lab.machines.map(({ name }) => name);
  const runWithTimeout: Runner = (command) => run(command, { timeoutMs: 300_000 });
  /**
   * Returns the checkpoints in a disk image, as a map from checkpoint name to the size of the saved
   * memory in bytes.
   */
  const readDiskCheckpoints = async (disk: string | undefined): Promise<Map<string, number>> => {
    if (disk === undefined) return new Map();
    const snapshots = await listDiskSnapshots(
      labName,
      disk,
      runWithTimeout,
      'Cannot list the checkpoints.',
    );
    return new Map(
      snapshots.flatMap(({ name, bytes }) => {
        const checkpoint = toCheckpointName(name);
        return checkpoint === null ? [] : [[checkpoint, bytes] as const];
      }),
    );
  };
  const readMachineCheckpoints = (machine: string) =>
    readDiskCheckpoints(machines.getDisks(machine)[0]);
  const isOn = async (machine: string): Promise<boolean> =>
    ['running', 'paused'].includes(await machines.getState(machine));
  const runSnapshotCommand = async (
    errorMessage: string,
    disks: readonly string[],
    ...args: string[]
  ) => {
    for (const disk of disks) {
      const result = await runWithTimeout(['qemu-img', 'snapshot', ...args, disk]);
      if (result.exitCode !== 0)
        throw new HalabError(errorMessage, {
          reason: describeFailure(result),
          next: halabCommand(labName, 'doctor'),
        });
    }
  };
  const formatRestoreError = (machine: string): string =>
    `Cannot restore ${machine} from the checkpoint.`;

  return {
    async saveCheckpoint(name) {
      try {
        await forEachMachine(names, power.pause);
        await forEachMachine(names, async (machine) => {
          const errorMessage = `Cannot save a checkpoint of ${machine}.`;
          if (await isOn(machine))
            await machines.runMonitorCommand(
              errorMessage,
              machine,
              `savevm ${toSnapshotName(name)}`,
            );
          else
            await runSnapshotCommand(
              errorMessage,
              machines.getDisks(machine),
              '-c',
              toSnapshotName(name),
            );
        });
      } finally {
        await power.resumePaused();
      }
    },
    async restoreCheckpoint(name) {
      const saved = await forEachMachine(names, async (machine) =>
        (await readMachineCheckpoints(machine)).get(name),
      );
      const savedRunning = names.filter((_, index) => saved[index] !== 0);
      // Only change the links of machines that are already on. A new QEMU starts with its link up,
      // and the virtual switch may not have connected yet.
      const alreadyOn = savedRunning.filter(machines.isOn);
      await forEachMachine(names, async (machine) => {
        // Loading memory needs a running QEMU, and only Vagrant can start one.
        if (savedRunning.includes(machine)) return power.start(machine);
        await machines.stop(machine);
        await runSnapshotCommand(
          formatRestoreError(machine),
          machines.getDisks(machine),
          '-a',
          toSnapshotName(name),
        );
      });
      // Drain the network first. If a packet from after the checkpoint reached a restored machine,
      // Corosync would request messages that were never sent, forever.
      await forEachMachine(alreadyOn, (machine) => power.setLink(machine, false));
      await sleep(NETWORK_DRAIN_MS);
      await forEachMachine(savedRunning, power.pause);
      await forEachMachine(savedRunning, (machine) =>
        machines.runMonitorCommand(
          formatRestoreError(machine),
          machine,
          `loadvm ${toSnapshotName(name)}`,
        ),
      );
      await forEachMachine(alreadyOn, (machine) => power.setLink(machine, true));
      await power.resumePaused();
    },
    async deleteCheckpoint(name) {
      await forEachMachine(names, async (machine) => {
        const errorMessage = `Cannot delete checkpoint "${name}" of ${machine}.`;
        const disks = machines.getDisks(machine);
        // An interrupted save may have left the snapshot on only some of the disks.
        const checkpointsByDisk = await forEachMachine(disks, readDiskCheckpoints);
        const disksWithCheckpoint = disks.filter((_, index) => checkpointsByDisk[index]?.has(name));
        if (disksWithCheckpoint.length === 0) return;
        if (await isOn(machine))
          await machines.runMonitorCommand(errorMessage, machine, `delvm ${toSnapshotName(name)}`);
        else
          await runSnapshotCommand(errorMessage, disksWithCheckpoint, '-d', toSnapshotName(name));
      });
    },
    async listCheckpoints() {
      const [first, ...others] = await forEachMachine(names, readMachineCheckpoints);
      return [...(first?.keys() ?? [])].filter((name) => others.every((saved) => saved.has(name)));
    },
    async getCheckpointBytes() {
      const all = await forEachMachine(names, readMachineCheckpoints);
      return all.flatMap((saved) => [...saved.values()]).reduce((sum, bytes) => sum + bytes, 0);
    },
  };
}
