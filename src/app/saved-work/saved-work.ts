import { readLab, type SavedWork, updateLab } from '../../lab/state/lab.ts';
import type { Emit } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import {
  abandonRestore,
  deleteCheckpoints,
  restoreCheckpoint,
  saveCurrentWork,
} from '../checkpoints/checkpoints.ts';
import { assertAllowed } from '../lab/allowed-actions.ts';
import { internalCheckpoints } from '../lab/checkpoint-file.ts';
import type { LabHandle } from '../lab/handle.ts';

// Saves the learner's work before the VMs are used for something else, and restores it afterwards.
// Every caller must hold the lab lock. See docs/design/saved-work.md.

type Reason = SavedWork['reason'];

const readRecords = ({ lab }: LabHandle) => readLab(lab.state.name).state.savedWork;

export function setPhase(handle: LabHandle, reason: Reason, phase: SavedWork['phase']): void {
  updateLab(handle.lab, {
    savedWork: readRecords(handle).map((old) => (old.reason === reason ? { ...old, phase } : old)),
  });
}

/**
 * Saves the VMs. Until the caller sets another phase, recovery returns the VMs to this state.
 * @throws HalabError if the VMs cannot be saved.
 */
export async function saveWork(
  handle: LabHandle,
  { reason, lesson }: Pick<SavedWork, 'reason' | 'lesson'>,
  emit: Emit,
): Promise<void> {
  await deleteReleasedWork(handle);
  const checkpoint = internalCheckpoints[reason];
  const records = readRecords(handle);
  if (records.some((record) => record.checkpoint === checkpoint))
    throw new Error(`Internal error: the checkpoint "${checkpoint}" already holds saved work.`);
  // With this record, the next command deletes the checkpoint if halab is killed during the save.
  const record = { reason, checkpoint, lesson, phase: 'released' } as const;
  updateLab(handle.lab, { savedWork: [...records, record] });
  try {
    await saveCurrentWork(handle, checkpoint, emit);
  } catch (error) {
    // Report the original error. The next command repeats a cleanup that fails.
    await deleteReleasedWork(handle).catch(() => undefined);
    throw error;
  }
  setPhase(handle, reason, 'changing');
}

/**
 * Restores the work that was saved for the given reason, if there is any.
 * @throws HalabError (exit 3) if the restore fails. The next command then repeats it.
 */
export async function returnToWork(handle: LabHandle, reason: Reason, emit: Emit): Promise<void> {
  const record = readRecords(handle).find((saved) => saved.reason === reason);
  if (record !== undefined && record.phase !== 'released')
    await restoreIfPresent(handle, record.checkpoint, emit);
  await deleteReleasedWork(handle);
}

/** Restores a checkpoint. If the checkpoint is missing, the VMs continue as they are. */
export async function restoreIfPresent(handle: LabHandle, name: string, emit: Emit): Promise<void> {
  if ((await handle.checkpoints()).some((checkpoint) => checkpoint.name === name))
    return restoreCheckpoint(handle, name, emit);
  await abandonRestore(handle, name);
  emit({
    type: 'note',
    code: 'checkpoint-missing',
    text: `The checkpoint "${name}" no longer exists, so the VMs continue as they are. Some VMs may have been restored while others were not. If the cluster is unhealthy, run: ${halabCommand(handle.lab.state.name, 'reset')}`,
  });
}

/** Deletes the checkpoints and records of released work. No restore of that work may be pending. */
export async function deleteReleasedWork(handle: LabHandle): Promise<void> {
  const records = readRecords(handle);
  const names = records.flatMap(({ phase, checkpoint }) =>
    phase === 'released' ? [checkpoint] : [],
  );
  if (names.length === 0) return;
  await deleteCheckpoints(handle, names);
  updateLab(handle.lab, { savedWork: records.filter(({ phase }) => phase !== 'released') });
}

/**
 * Saves the VMs, runs a trial that disturbs them, and restores them unless `shouldKeep` accepts the
 * result. If this process is killed, the next command restores them. Calls must not be nested.
 * @throws The errors of `runTrial`, and a HalabError if the VMs cannot be saved or restored.
 */
export async function withSavedWork<Result>(
  handle: LabHandle,
  { emit, shouldKeep }: { emit: Emit; shouldKeep?: (result: Result) => boolean },
  runTrial: () => Promise<Result>,
): Promise<Result> {
  assertAllowed(handle.lab.state.name, 'replace-saved-work');
  await saveWork(handle, { reason: 'trial' }, emit);
  try {
    const result = await runTrial();
    if (shouldKeep?.(result)) setPhase(handle, 'trial', 'released');
    return result;
  } finally {
    await returnToWork(handle, 'trial', emit);
  }
}
