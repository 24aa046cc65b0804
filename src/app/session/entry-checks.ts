import type { CheckSpec } from '../../checks/index.ts';
import { type FormattedVerdict, isPassed } from '../../checks/verdict.ts';
import type { ClusterState } from '../../cluster/state.ts';
import type { Lesson } from '../../course/model/lesson.ts';
import { pollChecksUntilStable } from '../../trial/settle.ts';
import type { Session } from './session.ts';

/** How long the cluster may take to meet a lesson's entry checks. */
const ENTRY_TIMEOUT_SECONDS = 60;

interface EntryOptions {
  /** Keep polling until the timeout, even if the cluster looks settled. */
  readonly waitUntilDeadline: boolean;
  /** See `SettleOptions.isIdle`. */
  readonly isIdle?: boolean;
  /** Further checks whose data is collected in the same polls. */
  readonly extraChecks?: readonly CheckSpec[];
  readonly signal?: AbortSignal | undefined;
}

/**
 * Evaluates a lesson's entry checks (its preconditions) against the live cluster. Returns the
 * verdicts and the cluster state. If the lesson has no entry checks, this does not contact the VMs,
 * and returns an empty list and a null state.
 */
export async function evaluateEntryChecks(
  session: Session,
  lesson: Lesson,
  { waitUntilDeadline, isIdle = false, extraChecks = [], signal }: EntryOptions,
): Promise<{
  readonly verdicts: readonly FormattedVerdict[];
  readonly state: ClusterState | null;
}> {
  if (lesson.entry.length === 0) return { verdicts: [], state: null };
  const { verdicts, state } = await pollChecksUntilStable({
    observe: session.observe,
    checks: lesson.entry,
    extraChecks,
    machines: session.lab.machines,
    labName: session.lab.state.name,
    timeoutSeconds: ENTRY_TIMEOUT_SECONDS,
    waitUntilDeadline,
    isIdle,
    waitUntilIdle: session.waitForIdle,
    expected: waitUntilDeadline ? 'pass' : undefined,
    signal,
  });
  return { verdicts, state };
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
    waitUntilDeadline: false,
    signal,
  });
  return verdicts.filter((verdict) => !isPassed(verdict));
}
