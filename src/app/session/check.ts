import type { CheckSpec } from '../../course/checks/index.ts';
import type { Verdict } from '../../course/checks/verdict.ts';
import type { Lesson, Task } from '../../course/lesson.ts';
import { taskDone } from '../../course/progress.ts';
import { noteEvent } from '../../lab/event-log.ts';
import { ExitCode, HalabError } from '../../util/errors.ts';
import type { Session } from './session.ts';
import { type SettleResult, settle } from './settle.ts';

export interface CheckOptions {
  /** Wait to the task's limit, even for a cluster that looks settled. */
  readonly patient?: boolean;
  /** Do not wait: one observation of a cluster at rest refuses, and two decide anything. */
  readonly now?: boolean;
  /** As in settle. */
  readonly expected?: 'pass' | 'refusal';
  /** As in settle. */
  readonly also?: readonly CheckSpec[];
  readonly onWait?: (reason: string) => void;
  readonly signal?: AbortSignal | undefined;
}

/** Judges a task against the machines. Records nothing. */
export function judgeTask(
  session: Session,
  task: Task,
  { now = false, patient = false, expected, also, onWait, signal }: CheckOptions = {},
): Promise<SettleResult> {
  return settle({
    observe: session.observe,
    checks: task.checks,
    also,
    machines: session.lab.machines,
    within: now ? 0 : task.within,
    patient,
    expected,
    untilRest: session.untilRest,
    onWait,
    signal,
  });
}

/** The first thing that a task still lacks, by one look at the machines; null when it lacks nothing. Records nothing. */
export async function firstMissing(
  session: Session,
  task: Task,
  signal?: AbortSignal,
): Promise<Verdict | null> {
  const { passed, verdicts } = await judgeTask(session, task, { now: true, signal });
  if (!passed) assertDecided(signal);
  return verdicts.find(({ passed }) => !passed) ?? null;
}

/** @throws HalabError (exit 130) when the signal has aborted: what was seen until then is no verdict. */
function assertDecided(signal: AbortSignal | undefined): void {
  if (signal?.aborted !== true) return;
  throw new HalabError('Interrupted before it was decided. Nothing was recorded.', {
    next: 'Look again: halab check',
    exitCode: ExitCode.interrupted,
  });
}

/**
 * Judges a task and, when it passed, records it as done.
 * @throws HalabError (exit 130) when it is asked to end before that is decided.
 */
export async function checkTask(
  session: Session,
  lesson: Lesson,
  task: Task,
  options: CheckOptions = {},
): Promise<SettleResult> {
  const result = await judgeTask(session, task, options);
  if (!result.passed) assertDecided(options.signal);
  for (const { expectation, passed, evidence } of result.verdicts) {
    const of = { lesson: lesson.id, task: task.id };
    noteEvent(session.lab.record.name, { type: 'judged', of, expectation, passed, evidence });
  }
  if (result.passed) {
    const evidence = result.verdicts.map((verdict) => verdict.evidence).join(' ');
    session.update((progress) => taskDone(progress, lesson.id, task.id, evidence, new Date()));
  }
  return result;
}
