import type { ClusterState } from '../../cluster/state.ts';
import type { CheckSpec } from '../../course/checks/index.ts';
import type { Flavour } from '../../course/flavours.ts';
import type { Drill, Lesson, Task } from '../../course/lesson.ts';
import { lessonsBefore } from '../../course/progress.ts';
import { ExitCode, HalabError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { assertGoesOn } from '../../util/interruption.ts';
import { pressureInWords, readPressure, watchPressure } from '../../util/pressure.ts';
import { runDrill } from '../drills/run.ts';
import { judgeEntry } from '../session/enter.ts';
import { beginLesson, bringToStart, saveLessonStart, solveOnTheWay } from '../session/reset.ts';
import type { Session } from '../session/session.ts';
import { runSolution } from '../session/solve.ts';
import { isDeprecated, protocolOf, typeHint } from '../session/typing.ts';
import { passes, refuses, type Seen, sentences } from './outcomes.ts';
import { drillsOf, names, notPlayed, undosOf, type Way } from './plan.ts';
import { isGreen, type Outcome, type SmokeResult } from './results.ts';
import { type OnUndone, playUndos } from './undos.ts';

export interface PlayOptions extends Way {
  readonly emit: Emit;
  /** Keep the start of each lesson as a checkpoint. */
  readonly keepStarts: boolean;
  /** Makes all machines anew; called when there is no checkpoint to begin at. */
  readonly rebuild: () => Promise<Session>;
  readonly onResult: (result: SmokeResult) => void | Promise<void>;
  /** Told of the first failure while the machines are still as they were then. */
  readonly onFailure: (session: Session) => Promise<void>;
  readonly onUndone?: OnUndone;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Whose solutions build a start in the middle of the course, as in `halab reset`: both lead to the same one
 * (startHash), and each command of pcs takes an emulated machine twice as long and more.
 */
const buildsStarts: Flavour = 'crmsh';

/**
 * Plays lessons on real machines as a learner would who types each solution, or each last hint: for every task the
 * checks must fail before it, pass after it, and fail again for each thing that the lesson undoes;
 * every drill must pass. What a lesson stands on is left by those played before it, or else solved on top of that
 * with crmsh, whatever flavour is played.
 * When a solution fails, what of its lesson stands on it is told as not played, and the next lesson begins on machines
 * of its own.
 */
export async function playLessons(
  given: Session,
  lessons: readonly Lesson[],
  options: PlayOptions,
): Promise<SmokeResult[]> {
  const results: SmokeResult[] = [];
  let session = given;
  /** The lessons whose tasks are solved on the machines as they are; null when nobody knows what is on them. */
  let solved: ReadonlySet<string> | null = null;
  for (const lesson of lessons) {
    const record = recorderOf(lesson, results, options, () => session);
    const there = await arrive(session, lesson, solved, options, record);
    if (there !== null) {
      session = there.session;
      solved = new Set([...there.solved, lesson.id]);
    }
    if (there !== null && (await playLesson(session, lesson, options, record))) continue;
    await tellSkipped(lesson, results, options);
    solved = null;
  }
  return results;
}

/** An outcome; a drill says itself what the computer was short of while its fault stood. */
type Tried = Outcome & { readonly overload?: string | null };

/** Tries one thing, and notes and tells how it went. @returns whether it passed. */
type Record = (name: string, work: () => Promise<Tried>) => Promise<boolean>;

const recorderOf =
  (
    lesson: Lesson,
    results: SmokeResult[],
    { signal, onResult, onFailure }: PlayOptions,
    session: () => Session,
  ): Record =>
  async (name, work) => {
    assertGoesOn(signal, interrupted);
    const started = performance.now();
    const outcome = await outcomeOf(work);
    const seconds = (performance.now() - started) / 1000;
    const result = { lesson: lesson.id, name, seconds, ...outcome };
    const isFirst = !result.passed && isGreen(results);
    results.push(result);
    await onResult(result);
    if (isFirst) await onFailure(session());
    return result.passed;
  };

const interrupted = (): HalabError =>
  new HalabError('The smoke was interrupted.', { exitCode: ExitCode.interrupted });

/** How work went; beside what failed stands what the computer was short of meanwhile. */
async function outcomeOf(work: () => Promise<Tried>): Promise<Outcome> {
  const worstPressure = watchPressure(readPressure);
  const { overload: told, ...outcome } = await work()
    .finally(worstPressure)
    .catch((error: unknown): Tried => {
      if (!(error instanceof HalabError) || error.exitCode === ExitCode.interrupted) throw error;
      return { passed: false, detail: [error.message, error.reason].filter(Boolean).join('\n') };
    });
  const overload = outcome.passed ? null : (told ?? pressureInWords(worstPressure()));
  return overload === null ? outcome : { ...outcome, detail: `${outcome.detail}\n${overload}` };
}

/** Notes and tells all of a lesson's plan that was not played. */
async function tellSkipped(
  lesson: Lesson,
  results: SmokeResult[],
  { by, flavour, onResult }: PlayOptions,
): Promise<void> {
  const why = results.findLast(({ passed }) => !passed)?.name ?? '';
  for (const skipped of notPlayed(lesson, { by, flavour }, results, `this failed: ${why}`)) {
    results.push(skipped);
    await onResult(skipped);
  }
}

/**
 * Brings the machines to a lesson's start: from what was played before it, or from a checkpoint or new machines.
 * @returns null when it is not reached.
 */
async function arrive(
  given: Session,
  lesson: Lesson,
  solved: ReadonlySet<string> | null,
  options: PlayOptions,
  record: Record,
): Promise<{ session: Session; solved: ReadonlySet<string> } | null> {
  const onTheWay = { ...options, flavour: buildsStarts };
  const before = lessonsBefore(given.course, lesson);
  const missing = before.filter(({ id }) => solved?.has(id) !== true);
  let session = given;
  const reach = async (): Promise<Outcome> => {
    if (solved === null) session = await bringToStart(session, lesson, onTheWay);
    else {
      await solveOnTheWay(session, missing, onTheWay);
      await beginLesson(session, lesson, options.emit);
      if (options.keepStarts) await saveLessonStart(session, lesson, options.emit);
    }
    return { passed: true, detail: '' };
  };
  if (solved === null || missing.length > 0) {
    if (!(await record(names.start, reach))) return null;
  } else {
    // Where the lesson before has led up to it, only a failure is worth a result.
    try {
      await reach();
    } catch (error) {
      await record(names.start, () => Promise.reject(error));
      return null;
    }
  }
  return { session, solved: new Set([...(solved ?? []), ...before.map(({ id }) => id)]) };
}

/** Plays a lesson from its start. @returns whether others can stand on what it has left. */
async function playLesson(
  session: Session,
  lesson: Lesson,
  options: PlayOptions,
  record: Record,
): Promise<boolean> {
  /** A state in which the machines still are; null when they may have changed since one was seen. */
  let seen: ClusterState | null = null;
  const remember = ({ state, ...outcome }: Seen): Outcome => {
    seen = state;
    return outcome;
  };
  if (!(await record(names.entry, async () => remember(await entry(session, lesson)))))
    return false;
  for (const [index, task] of lesson.tasks.entries()) {
    const undos = undosOf(task, options);
    const next = lesson.tasks[index + 1]?.checks ?? [];
    await record(names.before(task), () => refuses(session, task, seen));
    const isSolved = await record(names.after(task, options), async () =>
      remember(await doTask(session, task, options, undos.length === 0 ? next : [])),
    );
    if (!isSolved) return false;
    if (undos.length === 0) continue;
    const { emit, onUndone } = options;
    const undone = await playUndos(session, lesson, task, { emit, next, record, onUndone });
    if (!undone.solved) return false;
    seen = undone.seen;
  }
  const drilled: boolean[] = [];
  for (const drill of drillsOf(lesson, options))
    drilled.push(await record(names.drill(drill.id), () => playDrill(session, drill, options)));
  // One that has failed may have left the cluster broken.
  return drilled.every(Boolean);
}

/** Does a task, and judges it; what was typed and came stands beside a red after a hint. */
async function doTask(
  session: Session,
  task: Task,
  { by, flavour }: Way,
  also: readonly CheckSpec[],
): Promise<Seen> {
  if (by === 'solutions') {
    await runSolution(session, task, flavour);
    return passes(session, task, also);
  }
  const typed = await typeHint(session, task, flavour);
  const seen = await passes(session, task, also);
  if (!seen.passed) return { ...seen, detail: `${seen.detail}\n${protocolOf(typed)}` };
  const old = typed.filter(isDeprecated);
  if (old.length === 0) return seen;
  return {
    ...seen,
    passed: false,
    detail: `The hint works, in a way that is deprecated.\n${protocolOf(old)}`,
  };
}

async function playDrill(session: Session, drill: Drill, options: PlayOptions): Promise<Tried> {
  const { passed, fault, outage, verdicts, overload } = await runDrill(session, drill, options);
  const all = outage === null ? verdicts : [outage.verdict, ...verdicts];
  return {
    passed,
    overload,
    detail: [fault, sentences(all)].join('\n'),
    ...(outage === null ? {} : { outageSeconds: outage.seconds }),
    ...(outage === null || outage.parts === null ? {} : { parts: outage.parts }),
  };
}

async function entry(session: Session, lesson: Lesson): Promise<Seen> {
  const also = lesson.tasks[0]?.checks ?? [];
  const { verdicts, state } = await judgeEntry(session, lesson, { patient: true, also });
  const nothing = verdicts.length === 0 ? 'It stands on nothing.' : '';
  return {
    passed: verdicts.every(({ passed }) => passed),
    detail: nothing || sentences(verdicts),
    state,
  };
}
