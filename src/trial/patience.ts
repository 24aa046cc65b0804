import { scaleTimeout } from '../util/timeouts.ts';
import type { Expectation, Patience } from './steps.ts';

// Decides when the wait for an expectation is over. All five kinds of trial share these rules.

/** A summary of one poll. */
export interface Poll {
  /** The time since the wait began. */
  readonly seconds: number;
  /** Whether all conditions hold. It is "undecided" if only missing evidence is in the way. */
  readonly result: 'met' | 'unmet' | 'undecided';
  readonly isBusy: boolean;
  /** True if halab could not read all that it needs. */
  readonly isUnread: boolean;
  /** True if the poll shows a cause or a wrong configuration, so that waiting is unlikely to help. */
  readonly isExplained: boolean;
}

/**
 * On a busy host, emulated nodes can need over four minutes to start DRBD, NFS and Apache after a
 * reboot. A cluster that has had nothing to do for 45 s is not going to recover.
 */
export const DEFAULT_PATIENCE: Patience = { timeoutSeconds: 480, idleSeconds: 45 };

/** A handler may still repair an idle cluster, as DRBD's does when it removes its constraint. */
const EXPLAINED_IDLE_SECONDS = 15;
/** How long an idle cluster is still polled while evidence is missing. A VM can boot in this time. */
const UNREAD_IDLE_SECONDS = 180;
/** How long after the timeout halab still tries to read the cluster. */
const GRACE_SECONDS = 120;
/** A fault can keep a cluster busy, as when fencing fails repeatedly. Then this long must pass. */
const BLOCKED_SECONDS = 30;

/** Returns the polls that have met the conditions since the last poll that did not. */
const listStreak = (polls: readonly Poll[]): Poll[] =>
  polls
    .slice(polls.findLastIndex(({ result }) => result === 'unmet') + 1)
    .filter(({ result }) => result === 'met');

/**
 * Returns for how long the conditions had held before the last poll broke an expectation's
 * `holdSeconds`. Returns null if they have not been broken.
 */
export function findBrokenHold(
  polls: readonly Poll[],
  { holdSeconds }: Expectation,
): number | null {
  const last = polls.at(-1);
  const [first, second] = listStreak(polls.slice(0, -1));
  if (!holdSeconds || last?.result !== 'unmet' || first === undefined) return null;
  return second === undefined && first.isBusy ? null : last.seconds - first.seconds;
}

/**
 * Returns "met" or "given up" if the wait is over, or null if halab must poll again.
 * @param isFaultActive True while a fault is active. One poll is then not enough, because it can read a
 * node's loss after the controller's state, and so miss the transition that the loss has started.
 */
export function decideWait(
  polls: readonly Poll[],
  expectation: Expectation,
  isFaultActive: boolean,
): 'met' | 'given up' | null {
  const last = polls.at(-1) as Poll;
  const { timeoutSeconds, idleSeconds, isFixedDeadline } = expectation.patience ?? DEFAULT_PATIENCE;
  const durationSeconds = expectation.holdSeconds ?? expectation.stableSeconds ?? 0;
  if (last.result === 'met') {
    const streak = listStreak(polls);
    const metSeconds = last.seconds - (streak[0] as Poll).seconds;
    const isSettled = last.isBusy
      ? metSeconds >= scaleTimeout(BLOCKED_SECONDS)
      : streak.length > (isFaultActive ? 1 : 0);
    return isSettled && metSeconds >= durationSeconds ? 'met' : null;
  }
  const deadlineSeconds =
    (isFixedDeadline ? timeoutSeconds : scaleTimeout(timeoutSeconds)) +
    (last.isUnread ? durationSeconds + scaleTimeout(GRACE_SECONDS) : 0);
  if (last.seconds >= deadlineSeconds) return 'given up';
  if (idleSeconds === undefined) return null;
  const idleSince = (polls.findLast(({ isBusy }) => isBusy) ?? (polls[0] as Poll)).seconds;
  const limitSeconds = last.isUnread
    ? UNREAD_IDLE_SECONDS
    : Math.min(idleSeconds, last.isExplained ? EXPLAINED_IDLE_SECONDS : idleSeconds);
  return last.seconds - idleSince > scaleTimeout(limitSeconds) ? 'given up' : null;
}
