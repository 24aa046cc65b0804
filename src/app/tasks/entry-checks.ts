import { type FormattedVerdict, isPassed } from '../../checks/verdict.ts';
import type { ClusterState } from '../../cluster/state.ts';
import type { Lesson } from '../../course/model/lesson.ts';
import { evaluateTask, type SettleOptions } from '../../trial/settle.ts';
import type { Session } from '../course/session.ts';

/** How long the cluster may take to meet a lesson's entry checks. */
const ENTRY_TIMEOUT_SECONDS = 60;

/**
 * Evaluates a lesson's entry checks (its preconditions) against the live cluster. Returns the
 * verdicts and the cluster state. If the lesson has no entry checks, this does not contact the VMs,
 * and returns an empty list and a null state.
 */
export async function evaluateEntryChecks(
  session: Session,
  lesson: Lesson,
  options: SettleOptions,
): Promise<{
  readonly verdicts: readonly FormattedVerdict[];
  readonly state: ClusterState | null;
}> {
  if (lesson.entry.length === 0) return { verdicts: [], state: null };
  const task = { checks: lesson.entry, timeoutSeconds: ENTRY_TIMEOUT_SECONDS };
  return evaluateTask(session, task, options);
}

/**
 * Evaluates a lesson's entry checks (its preconditions) on the VMs and returns the verdicts of
 * those that do not pass. Returns [] if all pass.
 */
export async function findUnmetEntryChecks(
  session: Session,
  lesson: Lesson,
  signal?: AbortSignal,
): Promise<readonly FormattedVerdict[]> {
  const { verdicts } = await evaluateEntryChecks(session, lesson, {
    signal,
  });
  return verdicts.filter((verdict) => !isPassed(verdict));
}
