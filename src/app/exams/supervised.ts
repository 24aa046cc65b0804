import { isUnknown } from '../../checks/verdict.ts';
import { runTrial } from '../../trial/run.ts';
import type { TrialStep } from '../../trial/steps.ts';
import { HalabError, warnOnFailure } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { withLock } from '../../util/lock.ts';
import {
  changeCurrentPart,
  type ExamAttempt,
  type ExamPart,
  findCurrentPartIndex,
  getCurrentPart,
  getDeadline,
} from '../attempts/exam-attempt.ts';
import {
  restoreCheckpoint,
  saveBeforeReplacing,
  saveCurrentWork,
} from '../checkpoints/checkpoints.ts';
import type { PrepareOptions } from '../incidents/prepare.ts';
import { listHealthChecks } from '../incidents/requirements.ts';
import { internalCheckpoints } from '../lab/checkpoint-file.ts';
import { openSession, openSessionWithoutRecovery } from '../saved-work/open.ts';
import {
  advanceExam,
  assertCanSubmit,
  assertIsCurrentPart,
  loadPartContent,
  readExamAttempt,
  readOpenExamAttempt,
  saveExam,
} from './exams.ts';
import { gradeWork, mergeResults } from './grade.ts';
import { keepSubmittedWork } from './submitted-work.ts';

// In a classroom, a submission has separate steps. The clock stops and the work is saved at once,
// and the grading waits for capacity. Each step can be repeated after a crash.

const { submitted } = internalCheckpoints;

/**
 * Stops the clock because the learner has finished a part. Parts count from 1.
 * @throws HalabError if that part is not the current one, or a VM or the client does not run.
 */
export async function handInPart(labName: string, partNumber: number, emit: Emit): Promise<void> {
  const attempt = readOpenExamAttempt(labName, emit);
  const part = getCurrentPart(attempt);
  if (part === undefined || getDeadline(attempt) === null) return;
  assertIsCurrentPart(labName, attempt, partNumber);
  await assertCanSubmit(await openSession(labName, emit), part);
  // The learner can stall that check from inside a VM, so it counts against the clock.
  stopClock(labName, { at: new Date().toISOString(), isFinal: false }, emit);
}

/**
 * Stops a running clock at the ISO 8601 time `at`, or at the deadline if that is earlier. With
 * `isFinal`, no further part begins.
 */
export function stopClock(
  labName: string,
  { at, isFinal }: { readonly at: string; readonly isFinal: boolean },
  emit: Emit,
): void {
  const attempt = { ...readOpenExamAttempt(labName, emit), ...(isFinal && { isCollected: true }) };
  const deadline = getDeadline(attempt);
  if (deadline === null) {
    saveExam(labName, attempt, emit);
    return;
  }
  // The instructor may have collected the exam while halab was preparing this incident.
  const { incident, startedAt } = getCurrentPart(attempt) as ExamPart;
  const isUnseen = isFinal && incident !== null && at < (startedAt ?? at);
  const change = isUnseen ? { startedAt: null } : { stoppedAt: at < deadline ? at : deadline };
  saveExam(labName, changeCurrentPart(attempt, change), emit);
}

/** Raises the open exam's total extra time. It never shrinks, because the learner may have used it. */
export function setExtraTime(labName: string, extraMinutes: number, emit: Emit): void {
  const attempt = readOpenExamAttempt(labName, emit);
  if (extraMinutes <= (attempt.extraMinutes ?? 0)) return;
  const minutes = attempt.minutes - (attempt.extraMinutes ?? 0) + extraMinutes;
  saveExam(labName, { ...attempt, minutes, extraMinutes }, emit);
}

/** Extends the deadline by an outage between two ISO 8601 times. No period counts twice. */
export function giveBackOutage(
  labName: string,
  { from, until }: { readonly from: string; readonly until: string },
  emit: Emit,
): void {
  const attempt = readOpenExamAttempt(labName, emit);
  const part = getCurrentPart(attempt);
  if (part?.startedAt == null || part.stoppedAt !== null) return;
  const lostSinceMs = Math.max(
    ...[from, part.startedAt, attempt.outages?.endedAt ?? from].map(Date.parse),
  );
  const lostMs = Date.parse(until) - lostSinceMs;
  if (lostMs <= 0) return;
  const seconds = (attempt.outages?.seconds ?? 0) + lostMs / 1000;
  saveExam(labName, { ...attempt, outages: { seconds, endedAt: until } }, emit);
}

/**
 * Saves the VMs of a part whose clock has stopped, unless they are saved already.
 * @throws HalabError if the lab is busy or cannot be saved.
 */
export const saveSubmittedWork = (labName: string, emit: Emit): Promise<void> =>
  withLock(labName, 'saving the exam', async () => {
    if (getCurrentPart(readExamAttempt(labName, emit))?.stoppedAt == null) return;
    const { checkpoints } = await openSessionWithoutRecovery(labName, emit, { isLocked: true });
    if ((await checkpoints()).some(({ name }) => name === submitted)) return;
    const session = await openSession(labName, emit, { isLocked: true });
    await saveCurrentWork(session, submitted, emit);
  });

/**
 * Grades the saved work, and then starts the next part or ends the exam. Does nothing unless the
 * exam is open and its clock has stopped.
 * @param skippedPart A part, counted from 1, that is neither graded nor prepared again. It keeps its
 * results so far, and its other criteria stay unknown.
 * @throws HalabError if a criterion could not be checked, the lab fails or the signal aborts.
 */
export const gradeSavedWork = (
  labName: string,
  skippedPart: number | undefined,
  options: PrepareOptions,
): Promise<void> =>
  withLock(labName, 'grading the exam', async () => {
    let attempt = readExamAttempt(labName, options.emit);
    if (attempt.endedAt !== null || getDeadline(attempt) !== null) return;
    const part = getCurrentPart(attempt);
    const isSkipped = skippedPart === findCurrentPartIndex(attempt) + 1;
    if (isSkipped && part?.startedAt != null)
      await keepSkippedWork(labName, skippedPart, options.emit);
    if (part !== undefined && (isSkipped || part.stoppedAt !== null)) {
      const results = isSkipped
        ? (part.provisionalResults ?? listUnknownResults(part))
        : await gradeCompletely(labName, attempt, part, options);
      const graded = changeCurrentPart(attempt, { results, provisionalResults: undefined });
      attempt = saveExam(labName, graded, options.emit);
    }
    await advanceExam(labName, attempt, options);
  });

/** Keeps the VMs of a skipped part. The instructor has confirmed the skip even if this fails. */
async function keepSkippedWork(labName: string, partNumber: number, emit: Emit): Promise<void> {
  const session = await openSessionWithoutRecovery(labName, emit, { isLocked: true });
  const keep = async (): Promise<void> => {
    if (!(await session.checkpoints()).some(({ name }) => name === submitted))
      await saveBeforeReplacing(session, submitted, emit);
    keepSubmittedWork(session, partNumber, emit);
  };
  await warnOnFailure(keep(), (text) => emit({ type: 'note', code: 'stash-failed', text }));
}

async function gradeCompletely(
  labName: string,
  attempt: ExamAttempt,
  part: ExamPart,
  options: PrepareOptions,
) {
  const { emit, signal } = options;
  const content = await loadPartContent(labName, attempt, part);
  const session = await openSessionWithoutRecovery(labName, emit, { isLocked: true });
  await restoreCheckpoint(session, submitted, emit);
  keepSubmittedWork(session, findCurrentPartIndex(attempt) + 1, emit);
  // A VM may have been off at the deadline, and the grading of an incident expects a cluster that
  // has finished starting. The grading itself reports a cluster that has not.
  const steps: TrialStep[] = [{ type: 'power-on' }];
  if ('ticket' in content)
    steps.push({ type: 'expect', checks: listHealthChecks(content.cluster) });
  await runTrial(session, { steps }, { emit, signal });
  const results = mergeResults(
    part.provisionalResults ?? {},
    await gradeWork(session, content, options),
  );
  const unchecked = Object.values(results).find(isUnknown);
  if (unchecked === undefined) return results;
  saveExam(labName, changeCurrentPart(attempt, { provisionalResults: results }), emit);
  throw new HalabError('halab could not check all of the saved work.', {
    reason: unchecked.evidence,
  });
}

function listUnknownResults({ objectives, startedAt }: ExamPart): ExamPart['results'] {
  const evidence =
    startedAt === null ? 'halab could not prepare this part.' : 'The grading did not finish.';
  const criteria = objectives.flatMap((objective) => objective.criteria);
  return Object.fromEntries(criteria.map(({ id }) => [id, { status: 'unknown', evidence }]));
}
