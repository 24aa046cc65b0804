import { type CheckSpec, evaluateCheck } from '../../checks/index.ts';
import { describeUnreadState } from '../../checks/unknown.ts';
import { type FormattedVerdict, formatVerdict, isUndecided } from '../../checks/verdict.ts';
import { getBusyReason } from '../../cluster/idle.ts';
import { listMissingEvidence } from '../../cluster/missing-evidence.ts';
import type { ClusterState } from '../../cluster/state.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { scaleTimeout } from '../../util/timeouts.ts';
import { waitFor } from '../../util/wait.ts';
import type { Session } from './session.ts';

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
