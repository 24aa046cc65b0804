import { readLab, type SavedWork, updateLab } from '../../lab/state/lab.ts';
import type { Emit } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { assertAllowed } from '../session/allowed-actions.ts';
import { internalCheckpoints } from '../session/checkpoint-file.ts';
import {
  abandonRestore,
  deleteCheckpoints,
  restoreCheckpoint,
  saveCurrentWork,
} from '../session/checkpoints.ts';
import type { Session } from '../session/session.ts';

// Saves the learner's work before the VMs are used for something else, and restores it afterwards.
// Every caller must hold the lab lock. See docs/design/saved-work.md.

type Reason = SavedWork['reason'];

const readRecords = ({ lab }: Session) => readLab(lab.state.name).state.savedWork;

export function setPhase(session: Session, reason: Reason, phase: SavedWork['phase']): void {
  updateLab(session.lab, {
    savedWork: readRecords(session).map((old) => (old.reason === reason ? { ...old, phase } : old)),
  });
}

/**
 * Saves the VMs. Until the caller sets another phase, recovery returns the VMs to this state.
 * @throws HalabError if the VMs cannot be saved.
 */
export async function saveWork(
  session: Session,
  { reason, lesson }: Pick<SavedWork, 'reason' | 'lesson'>,
  emit: Emit,
): Promise<void> {
  await deleteReleasedWork(session);
  const checkpoint = internalCheckpoints[reason];
  const records = readRecords(session);
  if (records.some((record) => record.checkpoint === checkpoint))
    throw new Error(`Internal error: the checkpoint "${checkpoint}" already holds saved work.`);
  // With this record, the next command deletes the checkpoint if halab is killed during the save.
  const record = { reason, checkpoint, lesson, phase: 'released' } as const;
  updateLab(session.lab, { savedWork: [...records, record] });
  try {
    await saveCurrentWork(session, checkpoint, emit);
  } catch (error) {
    // Report the original error. The next command repeats a cleanup that fails.
    await deleteReleasedWork(session).catch(() => undefined);
    throw error;
  }
  setPhase(session, reason, 'changing');
}

/**
 * Restores the work that was saved for the given reason, if there is any.
 * @throws HalabError (exit 3) if the restore fails. The next command then repeats it.
 */
export async function returnToWork(session: Session, reason: Reason, emit: Emit): Promise<void> {
  const record = readRecords(session).find((saved) => saved.reason === reason);
  if (record !== undefined && record.phase !== 'released')
    await restoreIfPresent(session, record.checkpoint, emit);
  await deleteReleasedWork(session);
}

/** Restores a checkpoint. If the checkpoint is missing, the VMs continue as they are. */
export async function restoreIfPresent(session: Session, name: string, emit: Emit): Promise<void> {
  if ((await session.checkpoints()).some((checkpoint) => checkpoint.name === name))
    return restoreCheckpoint(session, name, emit);
  await abandonRestore(session, name);
  emit({
    type: 'note',
    code: 'checkpoint-missing',
    text: `The checkpoint "${name}" no longer exists, so the VMs continue as they are. Some VMs may have been restored while others were not. If the cluster is unhealthy, run: ${halabCommand(session.lab.state.name, 'reset')}`,
  });
}

/** Deletes the checkpoints and records of released work. No restore of that work may be pending. */
export async function deleteReleasedWork(session: Session): Promise<void> {
  const records = readRecords(session);
  const names = records.flatMap(({ phase, checkpoint }) =>
    phase === 'released' ? [checkpoint] : [],
  );
  if (names.length === 0) return;
  await deleteCheckpoints(session, names);
  updateLab(session.lab, { savedWork: records.filter(({ phase }) => phase !== 'released') });
}

/**
 * Saves the VMs, runs a trial that disturbs them, and restores them unless `shouldKeep` accepts the
 * result. If this process is killed, the next command restores them. Calls must not be nested.
 * @throws The errors of `runTrial`, and a HalabError if the VMs cannot be saved or restored.
 */
export async function withSavedWork<Result>(
  session: Session,
  { emit, shouldKeep }: { emit: Emit; shouldKeep?: (result: Result) => boolean },
  runTrial: () => Promise<Result>,
): Promise<Result> {
  assertAllowed(session.lab.state.name, 'replace-saved-work');
  await saveWork(session, { reason: 'trial' }, emit);
  try {
    const result = await runTrial();
    if (shouldKeep?.(result)) setPhase(session, 'trial', 'released');
    return result;
  } finally {
    await returnToWork(session, 'trial', emit);
  }
}
