import { createHash } from 'node:crypto';
import { isPassed } from '../../checks/verdict.ts';
import type { Flavour } from '../../course/model/flavours.ts';
import type { Course, Lesson } from '../../course/model/lesson.ts';
import { getPrerequisites } from '../../course/progress/progress.ts';
import { adaptEstimate } from '../../lab/state/accelerator.ts';
import { formatRecreateCommands } from '../../lab/state/lab.ts';
import { abortOn } from '../../trial/cluster-handle.ts';
import { evaluateTask } from '../../trial/settle.ts';
import { ExitCode, HalabError, warnOnFailure } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { runStep } from '../../util/step.ts';
import {
  deleteCheckpoints,
  pruneCheckpoints,
  restoreCheckpoint,
  saveCheckpoint,
} from '../checkpoints/checkpoints.ts';
import {
  clearAllFailures,
  clearFailures,
  isTimeout,
  listResourceFailures,
} from '../checkpoints/resource-failures.ts';
import type { Session } from '../course/session.ts';
import { getLessonCheckpointName } from '../lab/checkpoint-file.ts';
import { evaluateEntryChecks } from './entry-checks.ts';
import { findResetRoute, shouldCloneImage } from './reset-route.ts';
import { runSolution, runSteps } from './solve.ts';
import { estimateSolveSeconds } from './stages.ts';

/**
 * Returns a hash of everything that determines the VMs' state when a lesson begins. The inputs are
 * the Vagrant box, the lessons' setup scripts, and the solutions of the prerequisite lessons. A
 * lesson checkpoint that was saved with a different hash is out of date.
 */
export function hashLessonStart(course: Course, lesson: Lesson, box: string): string {
  const solutions = getPrerequisites(course, lesson).map(({ id, start, tasks }) => [
    id,
    start,
    tasks.map(({ solution }) => solution),
  ]);
  return createHash('sha256')
    .update(JSON.stringify([box, solutions, lesson.start]))
    .digest('hex');
}

/**
 * Deletes each lesson checkpoint that is out of date because the Vagrant box, a setup script or a
 * solution has changed. Also deletes every checkpoint that does not belong to a lesson of the
 * course. This includes the checkpoints that the learner saved.
 */
export async function deleteStaleCheckpoints(session: Session): Promise<void> {
  const { course, lab } = session;
  const stale = (await session.checkpoints()).filter((checkpoint) => {
    const lesson = course.lessons.find(({ id }) => id === checkpoint.lesson);
    return (
      lesson === undefined ||
      checkpoint.builtFrom !== hashLessonStart(course, lesson, lab.state.box)
    );
  });
  await deleteCheckpoints(
    session,
    stale.map(({ name }) => name),
  );
}

/** The lab images that a reset can use. */
export interface ImageSource {
  /** Returns whether this host has an image of a lesson's start. */
  hasImage(lesson: Lesson): boolean;
  /** Replaces the VMs with clones of a lesson's image, which is built if necessary. */
  startFromImage(lesson: Lesson): Promise<Session>;
}

export interface ResetOptions {
  readonly emit: Emit;
  /** The tool whose solutions are run when the lesson has no checkpoint. */
  readonly flavour: Flavour;
  /** Recreates all VMs and returns a session on them. Called when no checkpoint is usable. */
  readonly rebuild: () => Promise<Session>;
  /** Null or absent if the reset must not use lab images. */
  readonly images?: ImageSource | null;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Brings all VMs to the start of a lesson by restoring the lesson's checkpoint. The learner's
 * progress is not changed.
 *
 * If the lesson has no checkpoint, this may clone the lesson's image (see `shouldCloneImage`).
 * Otherwise it restores an earlier lesson's checkpoint or recreates the VMs. It then runs the
 * solutions of the missing prerequisite lessons and saves a new checkpoint.
 * @returns The session to use from now on. This is a new session if the VMs had to be recreated.
 * @throws HalabError if the VMs do not meet the lesson's preconditions afterwards (exit 3), or if
 * the reset is interrupted.
 */
export async function resetToLessonStart(
  session: Session,
  lesson: Lesson,
  options: ResetOptions,
): Promise<Session> {
  const { emit, signal } = options;
  const labName = session.lab.state.name;
  const checkpoints = await session.checkpoints();
  const route = findResetRoute(
    session.course,
    lesson,
    checkpoints.map(({ name }) => name),
  );
  throwIfAborted(signal, () => createNotStartedError(labName));
  const { images } = options;
  if (images && shouldCloneImage(lesson, route, checkpoints, images.hasImage(lesson)))
    return images.startFromImage(lesson);
  let currentSession = session;
  if (route.checkpoint === null) currentSession = await options.rebuild();
  else await restoreCheckpoint(session, route.checkpoint, emit);
  if (route.checkpoint === getLessonCheckpointName(lesson.id)) return currentSession;
  await solveLessons(currentSession, route.lessonsToSolve, options);
  throwIfAborted(signal, () => createInterruptedError(session));
  await runLessonStart(abortSetupOn(currentSession, signal), lesson, emit);
  await assertEntryChecksPass(currentSession, lesson, signal);
  await trySaveLessonStart(currentSession, lesson, emit);
  return currentSession;
}

/**
 * Waits until the VMs pass the entry checks of a lesson that halab has set them up for, and
 * clears the operations that timed out meanwhile.
 * @throws HalabError if the checks do not pass in time or operations keep timing out (exit 3), or
 * if the signal aborts.
 */
export async function assertEntryChecksPass(
  session: Session,
  lesson: Lesson,
  signal: AbortSignal | undefined,
  { isIdle = false } = {},
): Promise<void> {
  const abortable = abortSetupOn(session, signal);
  const { verdicts } = await clearFailures(abortable, {
    async poll() {
      const entry = await evaluateEntryChecks(abortable, lesson, {
        policy: 'expect-pass',
        isIdle,
        signal,
      });
      return { ...entry, state: entry.state ?? (await abortable.observe()) };
    },
    isUnwanted: (failure) => isTimeout(failure) && signal?.aborted !== true,
  });
  const failed = verdicts.find((verdict) => !isPassed(verdict));
  if (failed === undefined) return;
  throwIfAborted(signal, () => createInterruptedError(session));
  throw new HalabError(`The VMs could not be reset to the start of "${lesson.title}".`, {
    reason: failed.evidence,
    next: `${formatRetryAdvice(session)}\nIf that fails too, recreate the lab: ${formatRecreateCommands(session.lab.state)}`,
  });
}

/**
 * Runs the setup scripts that prepare the VMs for a lesson. The scripts are listed under the
 * lesson's `start` key. Does nothing if the lesson has no such scripts.
 * @throws HalabError if a script fails.
 */
export async function runLessonStart(
  session: Session,
  { id, start }: Lesson,
  emit: Emit,
): Promise<void> {
  if (start === null) return;
  await runStep(emit, { step: `begin-${id}`, title: start.description }, () =>
    runSteps(session, start.steps, start.description),
  );
}

/**
 * Saves the VMs' current state as the checkpoint for the beginning of a lesson. An existing
 * checkpoint for that lesson is replaced. Old lesson checkpoints are then deleted. If the old
 * checkpoints cannot be deleted, this emits a note instead of throwing.
 */
export async function saveLessonStart(session: Session, lesson: Lesson, emit: Emit): Promise<void> {
  const name = getLessonCheckpointName(lesson.id);
  await deleteCheckpoints(session, [name]);
  await saveCheckpoint(
    session,
    {
      name,
      lesson: lesson.id,
      lessonTitle: lesson.title,
      builtFrom: hashLessonStart(session.course, lesson, session.lab.state.box),
    },
    emit,
  );
  await warnOnFailure(pruneCheckpoints(session), (reason) =>
    emit({
      type: 'note',
      code: 'start-not-deleted',
      text: `An old lesson checkpoint could not be deleted and still uses disk space. halab will try again when it saves the next lesson checkpoint. ${reason}`,
    }),
  );
}

/**
 * Saves the checkpoint for the beginning of a lesson. If that fails, this emits a note instead of
 * throwing, because the learner can do the lesson without the checkpoint.
 */
export async function trySaveLessonStart(
  session: Session,
  lesson: Lesson,
  emit: Emit,
): Promise<void> {
  const labName = session.lab.state.name;
  await warnOnFailure(saveLessonStart(session, lesson, emit), (reason) =>
    emit({
      type: 'note',
      code: 'start-not-saved',
      text: `The checkpoint for the start of this lesson could not be saved, so "${halabCommand(labName, 'reset')}" will take longer. ${reason}`,
    }),
  );
}

/**
 * Completes the given lessons in order. For each lesson, this runs the setup scripts and then the
 * solutions. The setup scripts are needed because they may install software that later lessons use.
 * The cluster has no resource failure afterwards.
 */
export async function solveLessons(
  session: Session,
  lessons: readonly Lesson[],
  options: Pick<ResetOptions, 'emit' | 'flavour' | 'signal'>,
): Promise<void> {
  const abortable = abortSetupOn(session, options.signal);
  for (const lesson of lessons) {
    throwIfAborted(options.signal, () => createInterruptedError(session));
    await runLessonStart(abortable, lesson, options.emit);
    await solveLesson(session, lesson, options);
  }
  if (lessons.length > 0) await clearAllFailures(abortable);
}

/**
 * Runs the solution of each task in a lesson and waits for the task's checks to pass, unless the
 * task has `wait: false`. Tasks that are marked as exercises are skipped.
 * @throws HalabError if a task's checks do not pass or the run is interrupted.
 */
export async function solveLesson(
  session: Session,
  lesson: Lesson,
  { emit, flavour, signal }: Pick<ResetOptions, 'emit' | 'flavour' | 'signal'>,
): Promise<void> {
  const abortable = abortSetupOn(session, signal);
  for (const task of lesson.tasks.filter(({ exercise }) => !exercise)) {
    throwIfAborted(signal, () => createInterruptedError(session));
    const step = {
      step: `solve-${lesson.id}-${task.id}`,
      title: `Solving "${task.title}"`,
      estimateSeconds: adaptEstimate(
        session.lab.state.accelerator,
        estimateSolveSeconds(task, flavour),
      ),
    };
    await runStep(emit, step, async (reportProgress) => {
      await runSolution(abortable, task, flavour);
      if (task.wait === false) return;
      // The smoke test runs the expensive checks on the same solution, so a reset can skip them.
      const cheapTask = { ...task, expensiveChecks: [] };
      const { passed, verdicts } = await clearFailures(abortable, {
        poll: () =>
          evaluateTask(abortable, cheapTask, {
            policy: 'expect-pass',
            isStuck: (state) => listResourceFailures(state).some(isTimeout),
            onWait: reportProgress,
            signal,
          }),
        // If the task passes, a timeout may be part of the lesson.
        isUnwanted: (failure, result) =>
          !result.passed && isTimeout(failure) && signal?.aborted !== true,
        reportProgress,
      });
      if (passed) return;
      throwIfAborted(signal, () => createInterruptedError(session));
      throw new HalabError(`The checks of "${task.title}" did not pass after its solution ran.`, {
        reason: verdicts.find((verdict) => !isPassed(verdict))?.evidence ?? '',
        next: formatRetryAdvice(session),
      });
    });
  }
}

const createNotStartedError = (labName: string): HalabError =>
  new HalabError('The reset was interrupted before it started. The VMs are unchanged.', {
    next: `Run it again: ${halabCommand(labName, 'reset')}`,
    exitCode: ExitCode.interrupted,
  });

/** Commands other than `reset` build and clone images too, also in labs that cannot be reset. */
const formatRetryAdvice = ({ lab: { state } }: Session): string =>
  state.pendingClone === undefined
    ? `Try again: ${halabCommand(state.name, 'reset')}`
    : 'Run the same command again.';

const createInterruptedError = (session: Session): HalabError =>
  new HalabError('halab was interrupted before it had finished setting up the VMs.', {
    next: formatRetryAdvice(session),
    exitCode: ExitCode.interrupted,
  });

/** Does the same as `abortOn`, with an error that says that the VMs are only partly set up. */
export const abortSetupOn = (session: Session, signal: AbortSignal | undefined): Session =>
  abortOn(session, signal, () => createInterruptedError(session));
