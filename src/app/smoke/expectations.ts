import { type CheckSpec, evaluateCheck } from '../../checks/index.ts';
import { type FormattedVerdict, formatVerdict, isFailed } from '../../checks/verdict.ts';
import { isSettled } from '../../cluster/idle.ts';
import type { ClusterState } from '../../cluster/state.ts';
import type { Task } from '../../course/model/lesson.ts';
import { evaluateTask } from '../../trial/settle.ts';
import type { Session } from '../course/session.ts';
import type { Outcome } from './results.ts';

/**
 * An outcome, with the cluster state that it is based on. The state is null if no poll was needed.
 */
export interface ObservedOutcome extends Outcome {
  readonly state: ClusterState | null;
}

/**
 * Waits until a task's checks pass or the task's timeout expires. Returns the test outcome and the
 * last cluster state that was read.
 * @param extraChecks The list of checks for the next test case. This function does not evaluate
 * them. It only collects the data that they need, so the next test case does not have to query the
 * VMs again.
 */
export async function waitUntilTaskSolved(
  session: Session,
  task: Task,
  extraChecks: readonly CheckSpec[] = [],
  signal?: AbortSignal,
): Promise<ObservedOutcome> {
  const { passed, verdicts, state } = await evaluateTask(session, task, {
    policy: 'expect-pass',
    extraChecks,
    signal,
  });
  return { passed, detail: formatVerdictLines(verdicts), state };
}

/**
 * Verifies that a task is not solved yet. Returns a successful test outcome if at least one of the
 * task's checks fails. An unknown result is retried until the task's timeout, and fails the test.
 * @param knownState A cluster state that was read earlier and is still current. It must contain the
 * data for the task's checks. If this state shows that the cluster is idle and the task is
 * unsolved, the VMs are not queried again.
 */
export async function verifyTaskUnsolved(
  session: Session,
  task: Task,
  knownState: ClusterState | null = null,
  signal?: AbortSignal,
): Promise<Outcome> {
  if (knownState !== null && isSettled(knownState)) {
    const verdicts = task.checks.map((check) =>
      formatVerdict(evaluateCheck(check, knownState, session.lab.machines), session.lab.state.name),
    );
    if (verdicts.some(isFailed)) return { passed: true, detail: formatVerdictLines(verdicts) };
  }
  const { verdicts } = await evaluateTask(session, task, { policy: 'expect-refusal', signal });
  return { passed: verdicts.some(isFailed), detail: formatVerdictLines(verdicts) };
}

/**
 * Formats the results of checks for a smoke test report. Each result becomes one line of the form
 * `STATUS: expected: …; found: …`, where STATUS is "passed", "failed" or "unknown".
 */
export const formatVerdictLines = (verdicts: readonly FormattedVerdict[]): string =>
  verdicts
    .map(
      ({ status, expectation, evidence }) =>
        `${status}: expected: ${expectation}; found: ${evidence}`,
    )
    .join('\n');
