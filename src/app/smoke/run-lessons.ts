import type { CheckSpec } from '../../checks/index.ts';
import { isPassed } from '../../checks/verdict.ts';
import type { ClusterState } from '../../cluster/state.ts';
import type { Drill, Lesson, Task } from '../../course/model/lesson.ts';
import { listConflictingLessons } from '../../course/progress/parts.ts';
import { getPrerequisites } from '../../course/progress/progress.ts';
import { abortOn } from '../../trial/cluster-handle.ts';
import type { Emit } from '../../util/events.ts';
import type { Session } from '../course/session.ts';
import { runDrill } from '../drills/run.ts';
import { defaultFlavour } from '../images/identity.ts';
import { setUpChallenge } from '../saved-work/challenge.ts';
import { returnToWork } from '../saved-work/saved-work.ts';
import { evaluateEntryChecks } from '../tasks/entry-checks.ts';
import {
  abortSetupOn,
  type ImageSource,
  resetToLessonStart,
  runLessonStart,
  saveLessonStart,
  solveLessons,
} from '../tasks/reset.ts';
import {
  formatTranscript,
  hasDeprecationWarning,
  runLastHint,
} from '../tasks/run-lesson-commands.ts';
import { runSolution } from '../tasks/solve.ts';
import {
  formatVerdictLines,
  type ObservedOutcome,
  verifyTaskUnsolved,
  waitUntilTaskSolved,
} from './expectations.ts';
import {
  buildSkippedResults,
  caseNames,
  type SolveMode,
  selectDrills,
  selectUndoSteps,
} from './plan.ts';
import type { Outcome, SmokeResult } from './results.ts';
import { type CaseOptions, type CaseOutcome, createCaseRunner, type RunCase } from './run-case.ts';
import { runUndoSteps } from './undo-steps.ts';

export interface RunOptions extends SolveMode, CaseOptions {
  readonly emit: Emit;
  /** Whether to save a checkpoint at the start of each lesson. */
  readonly keepStarts: boolean;
  /** Recreates all VMs. Called when no checkpoint is available as a starting point. */
  readonly rebuild: () => Promise<Session>;
  /** Null or absent if lessons must not start from lab images. */
  readonly images?: ImageSource | null;
}

/**
 * Tests lessons on the VMs. For each task, this function runs either the solution or the commands
 * in the last hint. The task's checks must fail before those commands run, and must pass
 * afterwards. The checks must fail again after each undo step, which removes one part of the
 * solution. Every drill (failure test) must pass.
 *
 * A lesson may require earlier lessons that have not run yet. Those lessons are solved with crmsh,
 * even when pcs is being tested. If a solution fails, the rest of its lesson is reported as
 * skipped. The next lesson then starts from a checkpoint or from new VMs.
 */
export async function runLessons(
  initialSession: Session,
  lessons: readonly Lesson[],
  options: RunOptions,
): Promise<SmokeResult[]> {
  const results: SmokeResult[] = [];
  const onResult = (result: SmokeResult): void => {
    results.push(result);
    options.onResult(result);
  };
  let session = initialSession;
  /** The lessons that are solved on the VMs, or null if the state of the VMs is unknown. */
  let solved: string[] | null = null;
  for (const lesson of lessons) {
    const runCase = createCaseRunner(lesson.id, { ...options, onResult });
    const workedOn = session.course.lessons.filter(({ id }) => solved?.includes(id));
    if (listConflictingLessons(session.course, lesson, workedOn).length > 0) solved = null;
    const prepared = await reachLessonStart(session, lesson, solved, options, runCase);
    session = prepared ?? session;
    if (prepared !== null && (await runLesson(session, lesson, options, runCase))) {
      solved ??= [];
      solved.push(lesson.id, ...getPrerequisites(session.course, lesson).map(({ id }) => id));
    } else {
      solved = null;
      const reason = `"${results.findLast(({ passed }) => !passed)?.name}" failed`;
      for (const skipped of buildSkippedResults(lesson, options, results, reason))
        onResult(skipped);
    }
  }
  return results;
}

/**
 * Prepares the VMs for a lesson. If the state of the VMs is known from the previous lesson, this
 * function builds on that state. Otherwise, it restores a checkpoint (VM snapshots) or recreates
 * the VMs. Returns null on failure.
 */
async function reachLessonStart(
  initialSession: Session,
  lesson: Lesson,
  solved: readonly string[] | null,
  options: RunOptions,
  runCase: RunCase,
): Promise<Session | null> {
  const prerequisiteOptions = { ...options, flavour: defaultFlavour };
  const prerequisites = getPrerequisites(initialSession.course, lesson);
  const missing = prerequisites.filter(({ id }) => !solved?.includes(id));
  let session = initialSession;
  const reach = async (): Promise<Outcome> => {
    if (solved === null) session = await resetToLessonStart(session, lesson, prerequisiteOptions);
    else {
      await solveLessons(session, missing, prerequisiteOptions);
      await runLessonStart(abortSetupOn(session, options.signal), lesson, options.emit);
      if (options.keepStarts) await saveLessonStart(session, lesson, options.emit);
    }
    return { passed: true, detail: '' };
  };
  if (solved === null || missing.length > 0)
    return (await runCase(caseNames.start, reach)) ? session : null;
  // When the previous lesson leads straight to this one, report only a failure.
  try {
    await reach();
    return session;
  } catch (error) {
    await runCase(caseNames.start, () => Promise.reject(error));
    return null;
  }
}

/**
 * Tests one lesson: its preconditions (entry checks), its tasks, its drills and its challenge.
 * Returns true if the next lesson can continue on the same VMs. Returns false if a failure has left
 * the VMs in an unknown state.
 */
async function runLesson(
  session: Session,
  lesson: Lesson,
  options: RunOptions,
  reportCase: RunCase,
): Promise<boolean> {
  const { emit, signal } = options;
  /** The state that the last test case has polled, or null if the VMs may have changed since. */
  let knownState: ClusterState | null = null;
  const runCase = (name: string, work: () => Promise<CaseOutcome & Partial<ObservedOutcome>>) => {
    knownState = null;
    return reportCase(name, async () => {
      const { state = null, ...outcome } = await work();
      knownState = state;
      return outcome;
    });
  };
  if (!(await runCase(caseNames.entry, () => checkEntry(session, lesson, signal)))) return false;
  const testTask = async (task: Task, nextChecks: readonly CheckSpec[] = []): Promise<boolean> => {
    const hasUndoSteps = selectUndoSteps(task, options).length > 0;
    const state = knownState;
    await runCase(caseNames.before(task), () => verifyTaskUnsolved(session, task, state, signal));
    const isSolved = await runCase(caseNames.after(task, options), () =>
      solveTask(session, task, options, hasUndoSteps ? [] : nextChecks),
    );
    if (!isSolved || !hasUndoSteps) return isSolved;
    return runUndoSteps(session, task, { emit, nextChecks, runCase, signal });
  };
  /** Returns false if a drill has failed, which may have left the cluster broken. */
  const testDrills = async (task?: Task): Promise<boolean> => {
    const results: boolean[] = [];
    for (const drill of selectDrills(lesson, options, task))
      results.push(
        await runCase(caseNames.drill(drill.id), () => runDrillCase(session, drill, options)),
      );
    return results.every(Boolean);
  };
  for (const [index, task] of lesson.tasks.entries())
    if (!(await testTask(task, lesson.tasks[index + 1]?.checks)) || !(await testDrills(task)))
      return false;
  if (!(await testDrills())) return false;
  const { challenge } = lesson;
  if (challenge === undefined) return true;
  const pass = (): Outcome => ({ passed: true, detail: '' });
  return (
    (await runCase(caseNames.challengeStart, () =>
      setUpChallenge(session, lesson, challenge, options).then(pass),
    )) &&
    (await testTask(challenge)) &&
    runCase(caseNames.challengeEnd, () => returnToWork(session, 'challenge', emit).then(pass))
  );
}

/**
 * Solves a task on the VMs and then evaluates the task's checks. Depending on the `by` option, this
 * function runs either the task's solution or the commands in the task's last hint.
 *
 * If the hint's commands do not solve the task, the outcome includes the commands and their output.
 * The test also fails if one of the hint's commands prints a deprecation warning.
 */
async function solveTask(
  session: Session,
  task: Task,
  { by, flavour, signal }: RunOptions,
  extraChecks: readonly CheckSpec[],
): Promise<ObservedOutcome> {
  if (by === 'solutions') {
    await runSolution(abortOn(session, signal), task, flavour);
    return waitUntilTaskSolved(session, task, extraChecks, signal);
  }
  const runs = await runLastHint(abortOn(session, signal), task, flavour);
  const outcome = await waitUntilTaskSolved(session, task, extraChecks, signal);
  if (!outcome.passed)
    return { ...outcome, detail: `${outcome.detail}\n${formatTranscript(runs)}` };
  const deprecated = runs.filter(hasDeprecationWarning);
  if (deprecated.length === 0) return outcome;
  return {
    ...outcome,
    passed: false,
    detail: `The commands in the hint solve the task, but they use deprecated syntax.\n${formatTranscript(deprecated)}`,
  };
}

async function runDrillCase(
  session: Session,
  drill: Drill,
  options: RunOptions,
): Promise<CaseOutcome> {
  const { passed, fault, outage, verdicts, overload, failure } = await runDrill(
    session,
    drill,
    options,
  );
  const allVerdicts = outage === null ? verdicts : [...verdicts, outage.verdict];
  return {
    passed,
    overload,
    drill: drill.id,
    detail: [
      fault,
      formatVerdictLines(allVerdicts),
      ...(failure?.logs ?? []).map(({ machine, text }) => `${machine}:\n${text}`),
    ].join('\n'),
    ...(outage === null ? {} : { outageSeconds: outage.seconds }),
    ...(outage === null || outage.parts === null ? {} : { breakdown: outage.parts }),
  };
}

async function checkEntry(
  session: Session,
  lesson: Lesson,
  signal?: AbortSignal,
): Promise<ObservedOutcome> {
  const extraChecks = lesson.tasks[0]?.checks ?? [];
  const { verdicts, state } = await evaluateEntryChecks(session, lesson, {
    policy: 'expect-pass',
    extraChecks,
    signal,
  });
  const noChecksDetail =
    verdicts.length === 0
      ? 'The lesson defines no entry checks (preconditions), so there is nothing to verify.'
      : '';
  return {
    passed: verdicts.every(isPassed),
    detail: noChecksDetail || formatVerdictLines(verdicts),
    state,
  };
}
