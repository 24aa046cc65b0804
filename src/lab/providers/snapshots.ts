import * as z from 'zod/mini';
import { HalabError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { describeFailure } from '../../util/local-runner.ts';
import type { Runner } from '../../util/run.ts';

// Helpers for the providers that store checkpoints as internal qcow2 snapshots.

const prefix = 'halab-';

/**
 * Returns the hypervisor's snapshot name for a checkpoint, such as "halab-start" for "start". The
 * prefix distinguishes halab's snapshots from those that the learner creates.
 */
export const toSnapshotName = (checkpoint: string): string => `${prefix}${checkpoint}`;

/** Returns the checkpoint name for a snapshot, or null if halab did not create the snapshot. */
export const toCheckpointName = (snapshot: string): string | null =>
  snapshot.startsWith(prefix) ? snapshot.slice(prefix.length) : null;

/** How long QEMU takes to drain its network sockets, even under load. */
export const NETWORK_DRAIN_MS = 300;

const infoSchema = z.object({
  snapshots: z._default(z.array(z.object({ name: z.string(), 'vm-state-size': z.number() })), []),
});

/**
 * Lists the snapshots in a disk image by running `qemu-img info`. Each entry has the snapshot's
 * name and the size of its saved RAM in bytes.
 * @throws HalabError with the given message if the image cannot be read.
 */
export async function listDiskSnapshots(
  labName: string,
  disk: string,
  run: Runner,
  errorMessage: string,
): Promise<{ name: string; bytes: number }[]> {
  // --force-share is needed because a running machine has the image open.
  const result = await run(['qemu-img', 'info', '--output=json', '--force-share', disk]);
  if (result.exitCode !== 0)
    throw new HalabError(errorMessage, {
      reason: describeFailure(result),
      next: halabCommand(labName, 'doctor'),
    });
  const { snapshots } = infoSchema.parse(JSON.parse(result.stdout));
  return snapshots.map(({ name, 'vm-state-size': bytes }) => ({ name, bytes }));
}
