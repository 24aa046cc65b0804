import { setTimeout as sleep } from 'node:timers/promises';
import * as z from 'zod/mini';
import { HalabError } from '../../../system/errors.ts';
import { describeFailure } from '../../../system/local-runner.ts';
import { onEach } from '../../../system/on-each.ts';
import type { Runner } from '../../../system/run.ts';
import type { Provider } from '../provider.ts';
import type { Machines } from './machines.ts';

type Snapshots = Pick<
  Provider,
  'saveCheckpoint' | 'restoreCheckpoint' | 'deleteCheckpoint' | 'checkpoints' | 'checkpointBytes'
>;

const infoSchema = z.object({
  snapshots: z._default(z.array(z.object({ name: z.string(), 'vm-state-size': z.number() })), []),
});

/** A learner's own snapshots go by other names. */
const prefix = 'halab-';

/** Milliseconds in which a machine's QEMU empties its socket, under a load too. */
const drainMilliseconds = 300;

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
  const image = async (what: string, ...words: string[]): Promise<string> => {
    const result = await run(['qemu-img', ...words], { timeout: 300_000 });
    if (result.exitCode === 0) return result.stdout;
    throw new HalabError(what, { reason: describeFailure(result), next: 'halab doctor' });
  };
  /** Bytes of memory by the checkpoint's name. */
  const savedIn = async (disk: string | undefined): Promise<Map<string, number>> => {
    if (disk === undefined) return new Map();
    const what = 'The checkpoints cannot be listed.';
    // --force-share: the machine has its disk open.
    const said = await image(what, 'info', '--output=json', '--force-share', disk);
    const ours = infoSchema
      .parse(JSON.parse(said))
      .snapshots.filter(({ name }) => name.startsWith(prefix));
    return new Map(ours.map((one) => [one.name.slice(prefix.length), one['vm-state-size']]));
  };
  const savedOf = (machine: string) => savedIn(machines.disksOf(machine)[0]);
  const isOn = async (machine: string): Promise<boolean> =>
    ['running', 'paused'].includes(await machines.stateOf(machine));
  const onDisks = async (what: string, disks: readonly string[], ...words: string[]) => {
    for (const disk of disks) await image(what, 'snapshot', ...words, disk);
  };
  const notBack = (machine: string): string => `${machine} could not be brought back.`;

  return {
    async saveCheckpoint(name) {
      try {
        await onEach(names, power.pause);
        await onEach(names, async (machine) => {
          const what = `${machine} could not be saved.`;
          if (await isOn(machine)) await machines.tell(what, machine, `savevm ${prefix}${name}`);
          else await onDisks(what, machines.disksOf(machine), '-c', `${prefix}${name}`);
        });
      } finally {
        await power.resumePaused();
      }
    },
    async restoreCheckpoint(name) {
      const saved = await onEach(names, async (machine) => (await savedOf(machine)).get(name));
      const ran = names.filter((_, at) => saved[at] !== 0);
      // A QEMU that starts now has its cable in, and the switch may not be at its other end yet.
      const plugged = ran.filter(machines.isOn);
      await onEach(names, async (machine) => {
        // Only a QEMU that runs can load a machine, and only Vagrant starts one.
        if (ran.includes(machine)) return power.start(machine);
        await machines.end(machine);
        await onDisks(notBack(machine), machines.disksOf(machine), '-a', `${prefix}${name}`);
      });
      // A packet from after the checkpoint that reached a machine from before it would be taken for true: Corosync then asks
      // for ever for messages that nobody has sent.
      await onEach(plugged, (machine) => power.plug(machine, false));
      await sleep(drainMilliseconds);
      await onEach(ran, power.pause);
      await onEach(ran, (machine) =>
        machines.tell(notBack(machine), machine, `loadvm ${prefix}${name}`),
      );
      await onEach(plugged, (machine) => power.plug(machine, true));
      await power.resumePaused();
    },
    async deleteCheckpoint(name) {
      await onEach(names, async (machine) => {
        const what = `The checkpoint "${name}" of ${machine} could not be deleted.`;
        const disks = machines.disksOf(machine);
        // A save that was cut short has left it in some.
        const held = await onEach(disks, savedIn);
        const holding = disks.filter((_, at) => held[at]?.has(name));
        if (holding.length === 0) return;
        if (await isOn(machine)) await machines.tell(what, machine, `delvm ${prefix}${name}`);
        else await onDisks(what, holding, '-d', `${prefix}${name}`);
      });
    },
    async checkpoints() {
      const [first, ...others] = await onEach(names, savedOf);
      return [...(first?.keys() ?? [])].filter((name) => others.every((saved) => saved.has(name)));
    },
    async checkpointBytes() {
      const all = await onEach(names, savedOf);
      return all.flatMap((saved) => [...saved.values()]).reduce((sum, bytes) => sum + bytes, 0);
    },
  };
}
