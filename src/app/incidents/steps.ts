import { getBusyReason } from '../../cluster/idle.ts';
import { listMissingEvidence } from '../../cluster/missing-evidence.ts';
import type { ClusterState } from '../../cluster/state.ts';
import { type CheckSpec, evaluateCheck, isExpensiveCheck } from '../../course/checks/index.ts';
import { resolveMachineNames } from '../../course/checks/machines.ts';
import { describeUnreadState } from '../../course/checks/unknown.ts';
import {
  type FormattedVerdict,
  formatVerdict,
  isPassed,
  isUndecided,
} from '../../course/checks/verdict.ts';
import type { IncidentStep } from '../../course/model/incident.ts';
import { HalabError } from '../../util/errors.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { scaleTimeout } from '../../util/timeouts.ts';
import { waitFor } from '../../util/wait.ts';
import { evaluateTask } from '../session/check.ts';
import { powerOff, powerOn } from '../session/power.ts';
import type { Session } from '../session/session.ts';
import { pollChecksUntilStable, type SettleResult } from '../session/settle.ts';
import { runSteps } from '../session/solve.ts';

/** How long a cluster may take to reach a state, which may involve fencing and a reboot. */
const SETTLE_TIMEOUT_SECONDS = 240;

/**
 * Polls until the checks pass, for at most four minutes. Nothing is reported meanwhile, because a
 * verdict could reveal the cause of an incident.
 * @throws HalabError (exit 130) if the signal aborts.
 */
export async function waitForChecks(
  { lab, observe, waitForIdle }: Session,
  checks: readonly CheckSpec[],
  signal: AbortSignal | undefined,
): Promise<SettleResult> {
  const result = await pollChecksUntilStable({
    observe,
    checks,
    machines: lab.machines,
    labName: lab.state.name,
    timeoutSeconds: SETTLE_TIMEOUT_SECONDS,
    waitUntilDeadline: true,
    expected: 'pass',
    waitUntilIdle: waitForIdle,
    signal,
  });
  throwIfAborted(signal);
  return result;
}

/** How long `evaluateChecks` waits for a cluster that is still busy. */
const EVALUATION_TIMEOUT_SECONDS = 45;

/**
 * Evaluates checks as a task does: the expensive ones come last, and only if all others pass.
 * @throws HalabError (exit 130) if the signal aborts.
 */
export async function evaluateChecks(
  session: Session,
  checks: readonly CheckSpec[],
  signal: AbortSignal | undefined,
): Promise<SettleResult> {
  const task = {
    checks: checks.filter((check) => !isExpensiveCheck(check)),
    expensiveChecks: checks.filter(isExpensiveCheck),
    timeoutSeconds: EVALUATION_TIMEOUT_SECONDS,
  };
  const result = await evaluateTask(session, task, { signal });
  throwIfAborted(signal);
  return result;
}

/**
 * How long a start, takeover or recovery may last while the cluster keeps working on it. On a busy
 * host, emulated nodes can need over four minutes to start DRBD, NFS and Apache after a reboot.
 */
const BUSY_TIMEOUT_MS = 480_000;
/** A cluster that has had nothing to do for this long is not going to recover. */
const MAX_IDLE_MS = 45_000;
/** How long an idle cluster is still polled while evidence is missing. A VM can boot in this time. */
const MAX_UNREAD_MS = 180_000;

interface WaitResult {
  readonly hasReached: boolean;
  /** The verdicts of the last poll. */
  readonly verdicts: readonly FormattedVerdict[];
  /** What the last poll could not read and what to do, or null if it read enough. */
  readonly unreadMessage: string | null;
}

/**
 * Polls the cluster until `isReached` is true for the verdicts of the checks. Gives up early if the
 * cluster stays idle.
 */
export async function waitWhileBusy(
  session: Session,
  checks: readonly CheckSpec[],
  isReached: (verdicts: FormattedVerdict[], state: ClusterState) => boolean | Promise<boolean>,
  signal: AbortSignal | undefined,
): Promise<WaitResult> {
  const { machines, state: labState } = session.lab;
  let idleSince = performance.now();
  let verdicts: FormattedVerdict[] = [];
  let unreadMessage: string | null = null;
  const poll = async (): Promise<boolean | null> => {
    await session.waitForIdle(10);
    const state = await session.observe({ checks, extendedTimeout: true });
    verdicts = checks.map((check) =>
      formatVerdict(evaluateCheck(check, state, machines), labState.name),
    );
    // A command may hang because of the failure that another check has already found.
    const isUnread =
      isUndecided(verdicts) ||
      Object.values(state.machines)
        .flatMap(listMissingEvidence)
        .some(({ part }) => part !== 'command');
    unreadMessage = isUnread ? describeUnreadState(state, labState.name) : null;
    if (await isReached(verdicts, state)) return true;
    if (getBusyReason(state) !== null) idleSince = performance.now();
    const limitMs = scaleTimeout(isUnread ? MAX_UNREAD_MS : MAX_IDLE_MS);
    return performance.now() - idleSince > limitMs ? false : null;
  };
  const result = await waitFor(poll, {
    timeoutMs: BUSY_TIMEOUT_MS,
    intervalMs: () => scaleTimeout(3000),
    signal,
  });
  throwIfAborted(signal);
  return { hasReached: result === true, verdicts, unreadMessage };
}

/**
 * Runs the steps of an incident or an exam, in order.
 * @param description The subject of the error message, such as "The repair".
 * @throws HalabError if a script fails, a wait times out or the signal aborts.
 */
export async function runIncidentSteps(
  session: Session,
  steps: readonly IncidentStep[],
  description: string,
  signal: AbortSignal | undefined,
): Promise<void> {
  for (const { on, run, 'power-off': off, 'power-on': toStart, 'wait-for': checks } of steps) {
    throwIfAborted(signal);
    if (on !== undefined && run !== undefined) {
      const step = { on: resolveMachineNames(on, session.lab.machines), run };
      await runSteps(session, [step], description);
    }
    if (off !== undefined) await powerOff(session, off);
    if (toStart !== undefined) await powerOn(session, toStart);
    if (checks === undefined) continue;
    const { passed, verdicts } = await waitForChecks(session, checks, signal);
    if (!passed)
      throw new HalabError(`${description} timed out while waiting for the cluster.`, {
        reason: verdicts.find((verdict) => !isPassed(verdict))?.evidence ?? '',
      });
  }
}
