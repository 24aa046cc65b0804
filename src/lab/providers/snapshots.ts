import * as z from 'zod/mini';
import { HalabError } from '../../util/errors.ts';
import { describeFailure } from '../../util/local-runner.ts';
import type { Runner } from '../../util/run.ts';

// What the providers share that keep checkpoints as snapshots inside QEMU's disks.

const prefix = 'halab-';

/** Names of checkpoints as the hypervisor knows them; a learner's own snapshots go by other names. */
export const snapshotName = (checkpoint: string): string => `${prefix}${checkpoint}`;

/** The checkpoint that a snapshot is; null when it is none of halab's. */
export const checkpointOf = (snapshot: string): string | null =>
  snapshot.startsWith(prefix) ? snapshot.slice(prefix.length) : null;

/** Milliseconds in which a machine's QEMU empties its sockets, under a load too. */
export const drainMilliseconds = 300;

const infoSchema = z.object({
  snapshots: z._default(z.array(z.object({ name: z.string(), 'vm-state-size': z.number() })), []),
});

/**
 * The snapshots in a disk's file, with the bytes of memory that each holds (qemu-img(1), info).
 * @throws HalabError with the sentence when the file cannot be read.
 */
export async function snapshotsIn(
  disk: string,
  run: Runner,
  what: string,
): Promise<{ name: string; bytes: number }[]> {
  // --force-share: the machine has its disk open.
  const found = await run(['qemu-img', 'info', '--output=json', '--force-share', disk]);
  if (found.exitCode !== 0)
    throw new HalabError(what, { reason: describeFailure(found), next: 'halab doctor' });
  const { snapshots } = infoSchema.parse(JSON.parse(found.stdout));
  return snapshots.map(({ name, 'vm-state-size': bytes }) => ({ name, bytes }));
}
