import { setTimeout as sleep } from 'node:timers/promises';
import { HalabError } from '../../../util/errors.ts';
import { forEachMachine } from '../../../util/for-each-machine.ts';
import { describeFailure } from '../../../util/local-runner.ts';
import type { Runner } from '../../../util/run.ts';
import type { Provider, Snapshots } from '../provider.ts';
import { checkpointOf, drainMilliseconds, snapshotName, snapshotsIn } from '../snapshots.ts';
import type { Machines } from './machines.ts';

/**
 * Checkpoints as snapshots inside the disks' files. QEMU makes those of a machine that is on, with its memory in the first disk;
 * qemu-img those of one that is off.
 */
export function snapshotsOf(
  names: readonly string[],
  machines: Machines,
  power: Pick<Provider, 'start' | 'pause' | 'resumePaused' | 'plug'>,
  run: Runner,
): Snapshots {
  const inTime: Runner = (command) => run(command, { timeout: 300_000 });
  /** Bytes of memory by the checkpoint's name. */
  const savedIn = async (disk: string | undefined): Promise<Map<string, number>> => {
    if (disk === undefined) return new Map();
    const found = await snapshotsIn(disk, inTime, 'The checkpoints cannot be listed.');
    return new Map(
      found.flatMap(({ name, bytes }) => {
        const checkpoint = checkpointOf(name);
        return checkpoint === null ? [] : [[checkpoint, bytes] as const];
      }),
    );
  };
  const savedOf = (machine: string) => savedIn(machines.disksOf(machine)[0]);
  const isOn = async (machine: string): Promise<boolean> =>
    ['running', 'paused'].includes(await machines.stateOf(machine));
  const onDisks = async (what: string, disks: readonly string[], ...words: string[]) => {
    for (const disk of disks) {
      const result = await inTime(['qemu-img', 'snapshot', ...words, disk]);
      if (result.exitCode !== 0)
        throw new HalabError(what, { reason: describeFailure(result), next: 'halab doctor' });
    }
  };
  const notBack = (machine: string): string => `${machine} could not be brought back.`;

  return {
    async saveCheckpoint(name) {
      try {
        await forEachMachine(names, power.pause);
        await forEachMachine(names, async (machine) => {
          const what = `${machine} could not be saved.`;
          if (await isOn(machine))
            await machines.tell(what, machine, `savevm ${snapshotName(name)}`);
          else await onDisks(what, machines.disksOf(machine), '-c', snapshotName(name));
        });
      } finally {
        await power.resumePaused();
      }
    },
    async restoreCheckpoint(name) {
      const saved = await forEachMachine(names, async (machine) =>
        (await savedOf(machine)).get(name),
      );
      const ran = names.filter((_, at) => saved[at] !== 0);
      // A QEMU that starts now has its cable in, and the switch may not be at its other end yet.
      const plugged = ran.filter(machines.isOn);
      await forEachMachine(names, async (machine) => {
        // Only a QEMU that runs can load a machine, and only Vagrant starts one.
        if (ran.includes(machine)) return power.start(machine);
        await machines.end(machine);
        await onDisks(notBack(machine), machines.disksOf(machine), '-a', snapshotName(name));
      });
      // A packet from after the checkpoint that reached a machine from before it would be taken for true: Corosync then asks
      // for ever for messages that nobody has sent.
      await forEachMachine(plugged, (machine) => power.plug(machine, false));
      await sleep(drainMilliseconds);
      await forEachMachine(ran, power.pause);
      await forEachMachine(ran, (machine) =>
        machines.tell(notBack(machine), machine, `loadvm ${snapshotName(name)}`),
      );
      await forEachMachine(plugged, (machine) => power.plug(machine, true));
      await power.resumePaused();
    },
    async deleteCheckpoint(name) {
      await forEachMachine(names, async (machine) => {
        const what = `The checkpoint "${name}" of ${machine} could not be deleted.`;
        const disks = machines.disksOf(machine);
        // A save that was cut short has left it in some.
        const held = await forEachMachine(disks, savedIn);
        const holding = disks.filter((_, at) => held[at]?.has(name));
        if (holding.length === 0) return;
        if (await isOn(machine)) await machines.tell(what, machine, `delvm ${snapshotName(name)}`);
        else await onDisks(what, holding, '-d', snapshotName(name));
      });
    },
    async checkpoints() {
      const [first, ...others] = await forEachMachine(names, savedOf);
      return [...(first?.keys() ?? [])].filter((name) => others.every((saved) => saved.has(name)));
    },
    async checkpointBytes() {
      const all = await forEachMachine(names, savedOf);
      return all.flatMap((saved) => [...saved.values()]).reduce((sum, bytes) => sum + bytes, 0);
    },
  };
}
