import { randomInt } from 'node:crypto';
import { isUnknown } from '../../checks/verdict.ts';
import type { Exam } from '../../course/model/exam.ts';
import type { Incident } from '../../course/model/incident.ts';
import { appendSuggestion } from '../../course/model/suggest.ts';
import { releaseImages } from '../../lab/image/store.ts';
import { readLab, readLabOrStub } from '../../lab/state/lab.ts';
import { deleteStashes } from '../../lab/state/stashes.ts';
import { findClientMachine } from '../../lab/state/topology.ts';
import { ExitCode, HalabError, usageError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { withLock } from '../../util/lock.ts';
import { announcePlan, type Plan } from '../../util/plan.ts';
import { assertNoOpenExam, readAttemptFile, updateAttemptFile } from '../attempts/attempt-file.ts';
import { loadCatalog, loadExamCatalog, planLabFor } from '../attempts/catalog.ts';
import {
  changeCurrentPart,
  createExamAttempt,
  type ExamAttempt,
  type ExamPart,
  getCurrentPart,
  getRemainingSeconds,
} from '../attempts/exam-attempt.ts';
import { restoreCheckpoint, saveCurrentWork } from '../checkpoints/checkpoints.ts';
import type { Session } from '../course/session.ts';
import { listStartStages } from '../images/stages.ts';
import { isClientRunning } from '../incidents/client.ts';
import {
  describeExamStart,
  ensureIncidentLab,
  PLANTING_SECONDS,
  PlantingError,
  type PrepareOptions,
  prepareIncident,
  resetCluster,
} from '../incidents/prepare.ts';
import {
  ensureDiskSpaceForCheckpoint,
  internalCheckpoints,
  pruneStashes,
  writeCheckpointFile,
} from '../lab/checkpoint-file.ts';
import { examCommand } from '../lab/incident-lab.ts';
import { openSession, openSessionWithoutRecovery } from '../saved-work/open.ts';
import { createPlan, describeRestoreStage } from '../tasks/stages.ts';
import { gradeWork, listGradingStages, mergeResults } from './grade.ts';
import { buildAndReserveImages, listExamTargets } from './images.ts';
import { keepSubmittedWork, releaseGradedWork } from './submitted-work.ts';

// What a learner does with an exam: start it, submit each part, or give up. Each step is recorded
// before the next one begins, so a repeated submission continues where a killed one stopped.

export interface ExamRequest {
  /** The default is the shortest exam. */
  readonly name?: string | undefined;
  /** The default is every course. */
  readonly course?: string | undefined;
  /** The default is a random seed. */
  readonly seed?: number | undefined;
}

/** An exam that has been selected but not started. */
export interface ExamChoice {
  readonly exam: Exam;
  readonly seed: number;
}

/**
 * Selects the exam that a request describes, without changing anything.
 * @throws HalabError (exit 2) if no exam matches.
 */
export async function chooseExam(
  labName: string,
  { name, course, seed = randomInt(1, 100_000) }: ExamRequest,
): Promise<ExamChoice> {
  const exams = await loadExamCatalog(readLabOrStub(labName), { course, seed });
  const [exam] = exams
    .filter(({ id }) => name === undefined || id === name)
    .toSorted((a, b) => a.minutes - b.minutes);
  if (exam !== undefined) return { exam, seed };
  const names = exams.map(({ id }) => id);
  throw usageError(
    name === undefined
      ? 'The course has no exams.'
      : appendSuggestion(`There is no exam "${name}"`, name, names),
    `List the exams: ${examCommand(labName, 'list')}`,
  );
}

/**
 * Builds the lab images of all parts of an exam, prepares the VMs, and then starts the clock.
 * Any incident in the lab is discarded.
 * @throws HalabError if the lab is busy or has an open exam, or the VMs cannot be prepared.
 */
export const startExam = (
  labName: string,
  { exam, seed }: ExamChoice,
  options: PrepareOptions,
): Promise<ExamAttempt> =>
  withLock(labName, 'preparing an exam', async () => {
    const { emit, signal } = options;
    assertNoOpenExam(labName, emit);
    updateAttemptFile(ensureIncidentLab(labName), emit, (file) => ({ ...file, attempt: null }));
    deleteStashes(readLab(labName));
    const planned = planLabFor(readLab(labName), exam.course);
    const targets = await listExamTargets(planned, exam);
    const announced = announcePlan(createPlan(planned, listStartStages(planned, targets)), options);
    try {
      await buildAndReserveImages(planned, targets, announced);
      const { lab } = await resetToExam(labName, exam, announced);
      // A submission needs this space, and the learner must not have to free it against the clock.
      ensureDiskSpaceForCheckpoint(lab, emit);
      throwIfAborted(signal);
      return saveExam(labName, createExamAttempt(exam, seed, new Date().toISOString()), emit);
    } catch (error) {
      releaseImages(planned);
      throw error;
    }
  });

/** Puts the VMs into the state in which an exam begins. The caller must hold the lab's lock. */
export function resetToExam(
  labName: string,
  exam: Exam,
  options: PrepareOptions,
): Promise<Session> {
  const start = describeExamStart(planLabFor(readLab(labName), exam.course), exam);
  return resetCluster(labName, exam.course, start, options);
}

export function saveExam(labName: string, exam: ExamAttempt, emit: Emit): ExamAttempt {
  updateAttemptFile(readLab(labName), emit, (file) => ({ ...file, exam }));
  releaseGradedWork(readLab(labName), exam);
  if (exam.endedAt !== null) releaseImages(readLab(labName));
  return exam;
}

/**
 * Reads a lab's latest exam, open or finished, without contacting a VM.
 * @throws HalabError (exit 2) if there is none.
 */
export function readExamAttempt(labName: string, emit: Emit): ExamAttempt {
  const { exam } = readAttemptFile(readLabOrStub(labName), emit);
  if (exam !== undefined) return exam;
  throw usageError('No exam has been started.', `Start one: ${examCommand(labName, 'start')}`);
}

/** Like `readExamAttempt`, but also throws a usage error if the exam is over. */
export function readOpenExamAttempt(labName: string, emit: Emit): ExamAttempt {
  const attempt = readExamAttempt(labName, emit);
  if (attempt.endedAt === null) return attempt;
  throw usageError(
    'The last exam is over.',
    `Read its report with "${examCommand(labName, 'report')}", or start another one: ${examCommand(labName, 'start')}`,
  );
}

/**
 * Loads what a part of an exam is about: the exam's objectives, or an incident.
 * @throws HalabError (exit 2) if the course no longer has it.
 */
export async function loadPartContent(
  labName: string,
  attempt: ExamAttempt,
  { incident }: ExamPart,
): Promise<Exam | Incident> {
  const load = incident === null ? loadExamCatalog : loadCatalog;
  const all: readonly (Exam | Incident)[] = await load(readLab(labName), attempt);
  const content = all.find(({ id }) => id === (incident ?? attempt.exam));
  if (content !== undefined) return content;
  throw usageError(
    `The course "${attempt.course}" no longer has this part of your exam.`,
    attempt.endedAt === null
      ? `End the exam: ${examCommand(labName, 'give-up')}`
      : `Read the report instead: ${examCommand(labName, 'report')}`,
  );
}

const SUBMITTED_CHECKPOINT = internalCheckpoints.submitted;

/**
 * Grades the current part of the open exam. Then starts the next part, or ends the exam if no part
 * or no time is left. The clock stops meanwhile.
 * @param partNumber The part that the learner means, from 1. Another process may have submitted it.
 * @throws HalabError if that part is not the current one, the lab is busy or fails, or the signal
 * aborts. Calling this again then grades the work as it was first submitted.
 */
export async function submitPart(
  labName: string,
  partNumber: number,
  options: PrepareOptions,
): Promise<ExamAttempt> {
  const { emit } = options;
  const submittedAt = new Date().toISOString();
  readOpenExamAttempt(labName, emit);
  return withLock(labName, 'grading the exam', async () => {
    let attempt = readOpenExamAttempt(labName, emit);
    const updatePart = (change: Partial<ExamPart>): void => {
      attempt = saveExam(labName, changeCurrentPart(attempt, change), emit);
    };
    let announced = options;
    const submitted = getCurrentPart(attempt);
    if (submitted?.startedAt != null) {
      assertIsCurrentPart(labName, attempt, partNumber);
      const content = await loadPartContent(labName, attempt, submitted);
      const session = await saveOrRestoreWork(labName, submitted, emit);
      updatePart({ stoppedAt: submitted.stoppedAt ?? submittedAt });
      const isKept = keepSubmittedWork(session, partNumber, emit);
      announced = announcePlan(planSubmission(session, attempt, content), options);
      const results = await gradePart(session, content, announced);
      const unchecked = Object.values(results).find(isUnknown);
      // The second submission goes on, because the learner may have made a node unbootable. The
      // next part replaces the VMs, so this needs a stash of the ungraded work.
      if (unchecked !== undefined && (submitted.stoppedAt === null || !isKept))
        throw new HalabError(
          'halab could not check all of your work. Your work is saved, and the clock has stopped.',
          {
            reason: unchecked.evidence,
            next: `Grade the saved work again: ${examCommand(labName, 'submit')}${isKept ? '' : `\nOr end the exam: ${examCommand(labName, 'give-up')}`}`,
          },
        );
      updatePart({ results });
    }
    return advanceExam(labName, attempt, announced);
  }).catch((error: unknown) => {
    if (!(error instanceof HalabError) || error.exitCode !== ExitCode.interrupted) throw error;
    throw new HalabError('The submission was interrupted. Your work and your points are safe.', {
      next: `Continue the exam: ${examCommand(labName, 'submit')}`,
      exitCode: ExitCode.interrupted,
      cause: error,
    });
  });
}

/** Describes the grading of the current part, and the preparation of the next part if one follows. */
function planSubmission({ lab }: Session, attempt: ExamAttempt, content: Exam | Incident): Plan {
  const stages = listGradingStages(lab, content);
  if (getCurrentPart(attempt) !== attempt.parts.at(-1) && getRemainingSeconds(attempt) > 0) {
    const { seconds, stepIds } = describeRestoreStage();
    stages.push({ title: 'Prepare the next part', seconds: seconds + PLANTING_SECONDS, stepIds });
  }
  return createPlan(lab, stages);
}

/** @throws HalabError (exit 2) unless the part, counted from 1, is the current one. */
export function assertIsCurrentPart(
  labName: string,
  attempt: ExamAttempt,
  partNumber: number,
): void {
  if (getCurrentPart(attempt) === attempt.parts[partNumber - 1]) return;
  throw usageError(
    `Part ${partNumber} has been submitted already, and the next part has begun.`,
    `Show its tasks: ${examCommand(labName, 'status')}`,
  );
}

/**
 * Starts the part that follows a graded one, or ends the exam. The caller must hold the lab's lock.
 * @throws HalabError if the part cannot be prepared.
 */
export async function advanceExam(
  labName: string,
  attempt: ExamAttempt,
  options: PrepareOptions,
): Promise<ExamAttempt> {
  const { emit } = options;
  const next = getCurrentPart(attempt);
  // Rounding can leave a fraction of a second on a clock that has stopped at the deadline.
  if (next === undefined || attempt.isCollected || getRemainingSeconds(attempt) < 1)
    return saveExam(labName, { ...attempt, endedAt: new Date().toISOString() }, emit);
  const content = await loadPartContent(labName, attempt, next);
  if ('ticket' in content) await prepareExamIncident(labName, content, options);
  return saveExam(
    labName,
    changeCurrentPart(attempt, { startedAt: new Date().toISOString() }),
    emit,
  );
}

/**
 * Grades a part. If a criterion could not be checked, the host may have been busy, so the part is
 * graded a second time. A criterion stays unknown only if neither grading has decided it.
 */
async function gradePart(session: Session, content: Exam | Incident, options: PrepareOptions) {
  const results = await gradeWork(session, content, options);
  if (!Object.values(results).some(isUnknown)) return results;
  const text = 'halab could not check everything, so it repeats the grading once.';
  options.emit({ type: 'note', code: 'grading-repeated', text });
  await restoreCheckpoint(session, SUBMITTED_CHECKPOINT, () => {});
  return mergeResults(results, await gradeWork(session, content, options));
}

/**
 * Saves the VMs, so that the grading can start again from the learner's work. If the part has been
 * submitted before, restores that work instead.
 * @throws HalabError if a VM or the client of an incident is not running.
 */
async function saveOrRestoreWork(labName: string, part: ExamPart, emit: Emit): Promise<Session> {
  if (part.stoppedAt !== null) {
    // The restore replaces whatever an interrupted grading has left, so that needs no recovery.
    const session = await openSessionWithoutRecovery(labName, emit, { isLocked: true });
    if ((await session.checkpoints()).some(({ name }) => name === SUBMITTED_CHECKPOINT)) {
      await restoreCheckpoint(session, SUBMITTED_CHECKPOINT, emit);
      return session;
    }
  }
  const session = await openSession(labName, emit, { isLocked: true });
  await assertCanSubmit(session, part);
  await saveCurrentWork(session, SUBMITTED_CHECKPOINT, emit);
  return session;
}

/** @throws HalabError if a VM or the client of an incident is not running. */
export async function assertCanSubmit(session: Session, part: ExamPart): Promise<void> {
  const labName = session.lab.state.name;
  const states = await session.engine.getStates();
  const stopped = session.lab.machines.find(({ name }) => states[name] !== 'running');
  if (stopped !== undefined)
    throw new HalabError(`Nothing was submitted, because ${stopped.name} is not running.`, {
      next: `Start the VMs with "${halabCommand(labName, 'up')}", and submit again.`,
    });
  const client = part.incident === null ? undefined : findClientMachine(session.lab.machines);
  if (client !== undefined && !(await isClientRunning(session.shell, client.name)))
    throw new HalabError('Nothing was submitted, because the client is not running.', {
      next: `Run "sudo systemctl start client" on ${client.name}, and submit again.`,
    });
}

/** Prepares an incident. The details of a failed planting would reveal its cause. */
async function prepareExamIncident(labName: string, incident: Incident, options: PrepareOptions) {
  // A stash shares the current disks. Without a checkpoint to restore, the incident gets new ones.
  writeCheckpointFile(readLab(labName), []);
  pruneStashes(readLab(labName), options.emit);
  try {
    const { lab } = await prepareIncident(labName, incident, options);
    ensureDiskSpaceForCheckpoint(lab, options.emit);
  } catch (error) {
    if (!(error instanceof PlantingError)) throw error;
    throw new HalabError('The next part could not be prepared. Your points and time are safe.', {
      reason: 'The cluster did not break as intended, which can happen on a busy host.',
      next: `Try again: ${examCommand(labName, 'submit')}`,
      cause: error,
    });
  }
}

/**
 * Ends the open exam without grading its current part. This works even if the VMs are off.
 * @throws HalabError if no exam is open, or the lab is busy.
 */
export function giveUpExam(labName: string, emit: Emit): Promise<ExamAttempt> {
  readOpenExamAttempt(labName, emit);
  return withLock(labName, 'ending the exam', async () => {
    const attempt = readOpenExamAttempt(labName, emit);
    const now = new Date().toISOString();
    const stoppedAt = getCurrentPart(attempt)?.stoppedAt ?? now;
    return saveExam(labName, { ...changeCurrentPart(attempt, { stoppedAt }), endedAt: now }, emit);
  });
}
