import * as z from 'zod';
import { healthBaselineSchema } from '../../cluster/health-baseline.ts';
import { livenessSchema } from '../../cluster/liveness.ts';
import { clusterUnits } from '../../cluster/stacks/index.ts';
import type { Engine } from '../../lab/engine/engine.ts';
import { acceleratorNames, cpuVendors } from '../../lab/state/accelerator.ts';
import { type Lab, labFiles } from '../../lab/state/lab.ts';
import { deleteStashes, listGradedStashes } from '../../lab/state/stashes.ts';
import { sumMemoryMiB } from '../../lab/state/topology.ts';
import { HalabError, usageError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { getFreeBytes } from '../../util/free-space.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { readStateFile, writeStateFile } from '../../util/state-file.ts';

const resourceFailureSchema = z.object({
  resource: z.string(),
  node: z.string(),
  count: z.number(),
  /** Set if every failed action is a timeout that a slow host can explain. */
  timedOut: z.literal(true).optional(),
});

/** How often a resource has failed on a node, according to Pacemaker. */
export type ResourceFailure = z.infer<typeof resourceFailureSchema>;

export const savedHealthSchema = z.object({
  baseline: healthBaselineSchema,
  /** Each VM's liveness sample from just before the save, or null if any VM gave none. */
  liveness: z.record(z.string(), livenessSchema).nullable(),
  /** The nodes on which Pacemaker was running. */
  pacemakerNodes: z.array(z.string()),
  /** The resource failures that belong to the saved state. */
  failures: z.array(resourceFailureSchema),
  /** The cluster's active systemd units, for each machine that was reachable. */
  units: z.record(z.string(), z.array(z.enum(clusterUnits))),
});

/** The cluster's health when its VMs were saved. A restore waits until it is as healthy again. */
export type SavedHealth = z.infer<typeof savedHealthSchema>;

const journalExcerptSchema = z.object({ machine: z.string(), text: z.string() });

/** The lines of a machine's journal that report a problem. */
export type JournalExcerpt = z.infer<typeof journalExcerptSchema>;

const checkpointSchema = savedHealthSchema.extend({
  name: z.string(),
  /** The lesson whose start this checkpoint holds, or null if the learner saved it. */
  lesson: z.string().nullable(),
  lessonTitle: z.string().optional(),
  createdAt: z.iso.datetime(),
  /** True if the checkpoint has no snapshots, because the lab's image holds its state. */
  isImage: z.boolean().optional(),
  /** The virtual CPU on which the snapshots were saved. An image records its own. */
  cpu: z
    .object({ accelerator: z.enum(acceleratorNames), cpuVendor: z.enum(cpuVendors).optional() })
    .optional(),
  /** True if the cluster may have been failing when it was saved. A restore then accepts that. */
  mayBeUnstable: z.boolean().optional(),
  /** Hash of the inputs that produced a lesson's start, or null if the learner saved it. */
  builtFrom: z.string().nullable(),
  /** Set if the checkpoint holds a failed cold start. */
  logs: z.array(journalExcerptSchema).optional(),
});

/** A consistent set of snapshots of all VMs in a lab, with the cluster's health at that time. */
export type Checkpoint = z.infer<typeof checkpointSchema>;

const FORMAT_VERSION = 1;

const checkpointFileKind = {
  description: "the lab's checkpoint list",
  schema: z.object({ format: z.literal(FORMAT_VERSION), checkpoints: z.array(checkpointSchema) }),
  format: FORMAT_VERSION,
};

/**
 * Returns the name of the checkpoint that halab saves at the start of a lesson, such as
 * "lesson-quorum".
 */
export const getLessonCheckpointName = (lesson: string): string => `lesson-${lesson}`;

/** The checkpoints that halab replaces and deletes without asking. */
export const internalCheckpoints = {
  challenge: 'before-challenge',
  inspection: 'your-work',
  trial: 'your-work',
  suspension: 'suspended',
  submitted: 'submitted',
  failedColdStart: 'failed-cold-start',
} as const;

export const isInternalName = (name: string): boolean =>
  Object.values<string>(internalCheckpoints).includes(name);

/** Returns whether a checkpoint comes from `halab checkpoint save`. */
export const isSavedByLearner = ({
  name,
  lesson,
  isImage,
}: Pick<Checkpoint, 'name' | 'lesson' | 'isImage'>): boolean =>
  lesson === null && isImage !== true && !isInternalName(name);

/**
 * Validates a checkpoint name chosen by the user.
 * @throws HalabError (exit 2) if the name is malformed or reserved.
 */
export function assertCheckpointName(name: string): void {
  if (!/^[a-z0-9][a-z0-9-]{0,40}$/.test(name)) {
    throw usageError(
      `"${name}" is not a valid checkpoint name.`,
      'Use up to 41 lowercase letters, digits and hyphens, starting with a letter or digit.',
    );
  }
  if (isInternalName(name))
    throw usageError(
      `The name "${name}" is reserved for a checkpoint that halab saves and deletes itself.`,
      'Choose another name.',
    );
  if (name.startsWith('lesson-')) {
    throw usageError(
      `The name "${name}" is reserved for lesson checkpoints.`,
      'Choose a name that does not start with "lesson-".',
    );
  }
}

/** How many lesson checkpoints are retained. The learner's checkpoints are never pruned. */
export const MAX_LESSON_CHECKPOINTS = 3;

/**
 * Returns the names of the checkpoints that are old enough to delete. halab saves a checkpoint
 * automatically at the start of each lesson, and keeps only the newest MAX_LESSON_CHECKPOINTS of
 * these. Checkpoints that the learner saved are never returned. Neither is the lab's image, which
 * takes no space in the lab.
 */
export const selectCheckpointsToPrune = (checkpoints: readonly Checkpoint[]): string[] =>
  checkpoints
    .filter(({ lesson, isImage }) => lesson !== null && isImage !== true)
    .toSorted((a, b) => b.createdAt.localeCompare(a.createdAt))
    .slice(MAX_LESSON_CHECKPOINTS)
    .map(({ name }) => name);

/**
 * Returns all checkpoints listed in the lab's checkpoint file, even those whose VM snapshots no
 * longer exist. If the file and its backup are corrupt, this emits a note and returns an empty
 * list. The VM snapshots then stay on disk until a new checkpoint with the same name replaces them.
 * @throws HalabError if a newer halab version wrote the file (exit 2) or it is unreadable (exit 3).
 */
export function readCheckpointFile(lab: Pick<Lab, 'dir'>, emit: Emit): Checkpoint[] {
  return readStateFile(labFiles.checkpoints(lab), checkpointFileKind, emit)?.checkpoints ?? [];
}

/**
 * Lists the checkpoints in the checkpoint file, except those whose snapshot is missing on any VM.
 * @throws HalabError under the same conditions as `readCheckpointFile`.
 */
export async function listRestorableCheckpoints(
  lab: Lab,
  engine: Engine,
  emit: Emit,
): Promise<Checkpoint[]> {
  const registered = readCheckpointFile(lab, emit);
  if (registered.length === 0) return [];
  const present = new Set(await engine.listCheckpoints());
  return registered.filter(({ name, isImage }) => isImage === true || present.has(name));
}

/** Replaces the lab's checkpoint file atomically. The caller must hold the lab lock. */
export function writeCheckpointFile(
  lab: Pick<Lab, 'dir'>,
  checkpoints: readonly Checkpoint[],
): void {
  writeStateFile(labFiles.checkpoints(lab), checkpointFileKind, {
    format: FORMAT_VERSION,
    checkpoints: [...checkpoints],
  });
}

const getFreeMiB = (lab: Lab): number => Math.floor(getFreeBytes(lab.dir) / 1024 / 1024);

/** In the worst case, a checkpoint contains the entire memory of every VM. */
const getCheckpointMiB = (lab: Lab): number => sumMemoryMiB(lab.machines) + 256;

export const hasSpaceForCheckpoint = (lab: Lab): boolean =>
  getFreeMiB(lab) >= getCheckpointMiB(lab);

/** Deletes graded stashes until a checkpoint fits on the disk. An exam's first part goes last. */
export function pruneStashes(lab: Lab, emit: Emit): void {
  for (const name of listGradedStashes(lab).toReversed()) {
    if (hasSpaceForCheckpoint(lab)) return;
    deleteStashes(lab, [name]);
    const text = `The disk is nearly full, so halab deleted the VMs that it kept for the review of your exam (${name}).`;
    emit({ type: 'note', code: 'stash-pruned', text });
  }
}

/**
 * Checks that the disk has space for a checkpoint, and deletes graded stashes if it has not.
 * @throws HalabError (exit 3) if there is too little free space.
 */
export function ensureDiskSpaceForCheckpoint(lab: Lab, emit: Emit): void {
  pruneStashes(lab, emit);
  const freeMiB = getFreeMiB(lab);
  const neededMiB = getCheckpointMiB(lab);
  if (freeMiB >= neededMiB) return;
  throw new HalabError('There is not enough disk space for a checkpoint.', {
    reason: `A checkpoint can need up to ${neededMiB} MiB, but only ${freeMiB} MiB are free in ${lab.dir}.`,
    next: `To free space, list the checkpoints with "${halabCommand(lab.state.name, 'checkpoint list')}" and delete one with "${halabCommand(lab.state.name, 'checkpoint delete NAME')}".`,
  });
}
