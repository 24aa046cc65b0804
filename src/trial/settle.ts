import { findCommonMistakes } from '../checks/common-mistakes.ts';
import { isProbeFailure } from '../checks/failover/index.ts';
import { type CheckSpec, evaluateCheck } from '../checks/index.ts';
import { formatMessage } from '../checks/messages.ts';
import {
  type FormattedVerdict,
  formatVerdict,
  isPassed,
  isUndecided,
  type Verdict,
} from '../checks/verdict.ts';
import { getBusyReason, hasTimedOutCommand, isFullyCollected, isSettled } from '../cluster/idle.ts';
import type { ClusterState } from '../cluster/state.ts';
import { getRemainingTimeout, scaleTimeout } from '../util/timeouts.ts';
import { sleepUnlessAborted } from '../util/wait.ts';
import type { Cluster } from './cluster-handle.ts';

/**
 * When the polling ends:
 * - `interactive`: a user waits for the answer. Two polls must confirm a pass, and a failure ends
 *   the polling as soon as waiting cannot help.
 * - `expect-pass`: a solution has just run. One poll of an idle cluster confirms the pass, and a
 *   failure counts only at the timeout.
 * - `expect-refusal`: the task should be unsolved. One poll of an idle cluster confirms a failure.
 */
export type SettlePolicy = 'interactive' | 'expect-pass' | 'expect-refusal';

export interface SettleOptions {
  /** The default is "interactive". */
  readonly policy?: SettlePolicy | undefined;
  /** Checks that are not evaluated, but whose data is collected into `SettleResult.state`. */
  readonly extraChecks?: readonly CheckSpec[] | undefined;
  /** True if nothing has changed the cluster lately, so the first poll need not wait. */
  readonly isIdle?: boolean;
  /** Returns true for an idle cluster that needs a repair, which ends the polling early. */
  readonly isStuck?: ((state: ClusterState) => boolean) | undefined;
  /** Called once for each distinct reason to keep waiting. */
  readonly onWait?: ((reason: string) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
  /** The time source, in milliseconds. Tests replace it with a fake. */
  readonly clock?: typeof systemClock;
}

/** The checks of a task. The expensive ones run only after all others have passed. */
export interface CheckedTask {
  readonly checks: readonly CheckSpec[];
  readonly expensiveChecks?: readonly CheckSpec[];
  /** How long the cluster may take to pass the checks. */
  readonly timeoutSeconds: number;
}

type PolledCluster = Pick<Cluster, 'lab' | 'observe' | 'waitForIdle'>;

/** One series of polls. */
interface Polling extends SettleOptions, CheckedTask {
  readonly cluster: PolledCluster;
}

export interface SettleResult {
  readonly passed: boolean;
  readonly verdicts: readonly FormattedVerdict[];
  /** Common mistakes found in the cluster, which may explain a failure. Empty after a pass. */
  readonly commonMistakes: readonly string[];
  /** The state from the last poll. */
  readonly state: ClusterState;
  readonly waitedSeconds: number;
}

const systemClock = {
  now: () => performance.now(),
  sleep: sleepUnlessAborted,
};

const MIN_POLL_DELAY_MS = 500;
const MAX_POLL_DELAY_MS = 5000;

/**
 * Returns how long to wait before the next poll (the next read of the cluster state).
 *
 * Polling takes CPU time away from the cluster, so halab waits for as long as the last poll took.
 * If no user is waiting (`unattended` is true), halab waits twice as long. The delay is at least
 * 0.5 s. On an idle host it is at most 5 s, because a very slow poll there mostly waits for a daemon
 * or a VM. That limit grows with the host's load.
 */
export const getPollDelayMs = (pollDurationMs: number, { unattended = false } = {}): number =>
  Math.min(
    Math.max(MIN_POLL_DELAY_MS, unattended ? 2 * pollDurationMs : pollDurationMs),
    scaleTimeout(MAX_POLL_DELAY_MS),
  );

/**
 * Extra time that the policy "expect-pass" allows while a machine is unreachable. A busy emulated
 * machine can be unresponsive for this long without anything being wrong with the cluster.
 */
const UNREACHABLE_GRACE_SECONDS = 60;

/** The longest wait for an idle cluster between polls. Checks can pass while it is still busy. */
const MAX_IDLE_WAIT_SECONDS = 20;

/** The result of evaluating the checks against one observation. */
interface Poll {
  readonly state: ClusterState;
  readonly verdicts: readonly Verdict[];
  readonly passed: boolean;
  /** True if the previous poll had the same verdicts. */
  readonly matchesPrevious: boolean;
  /** What the cluster is still doing, or null if it is idle. */
  readonly busyReason: string | null;
}

/**
 * Polls the cluster and evaluates a task's checks until the result is stable, the timeout expires
 * or the signal aborts. The result includes the expensive checks only if all others have passed.
 */
export async function evaluateTask(
  cluster: PolledCluster,
  { checks, expensiveChecks = [], timeoutSeconds }: CheckedTask,
  options: SettleOptions = {},
): Promise<SettleResult> {
  const polling = { ...options, cluster, checks, expensiveChecks, timeoutSeconds };
  const extraChecks = [...expensiveChecks, ...(options.extraChecks ?? [])];
  const result = await pollUntilStable({ ...polling, extraChecks });
  if (!result.passed || expensiveChecks.length === 0) return result;
  options.onWait?.('Looking for obstacles to a failover.');
  // Evaluate the other checks again too, because the cluster may change during the slow round.
  const all = [...checks, ...expensiveChecks];
  const final = await pollExpensiveChecks({ ...polling, checks: all }, result.state);
  return { ...final, waitedSeconds: result.waitedSeconds + final.waitedSeconds };
}

/**
 * The result is a pass when all checks pass in two consecutive polls, with identical details. If
 * the checks pass for the first time just as the timeout expires, one extra poll is allowed. See
 * `isExpectedResult` and `isFinalFailure` for the results that need fewer polls.
 */
async function pollUntilStable(options: Polling): Promise<SettleResult> {
  const { cluster, checks, extraChecks = [], timeoutSeconds, signal } = options;
  const { policy = 'interactive', clock = systemClock } = options;
  const { machines } = cluster.lab;
  const labName = cluster.lab.state.name;
  const expectsPass = policy === 'expect-pass';
  const startedAt = clock.now();
  const getElapsedSeconds = (): number => (clock.now() - startedAt) / 1000;
  const waitUntilIdle = async (): Promise<void> => {
    // Waiting in the guest is cheaper than polling, but a user would see no progress.
    if (policy === 'interactive') return;
    const remainingSeconds = getRemainingTimeout(timeoutSeconds, getElapsedSeconds());
    const seconds = Math.min(remainingSeconds, MAX_IDLE_WAIT_SECONDS);
    if (seconds > 0) await cluster.waitForIdle(seconds);
  };
  const reported = new Set<string>();
  let previous: readonly Verdict[] | null = null;
  let hadExtraPoll = false;
  if (expectsPass && !options.isIdle) await waitUntilIdle();
  for (;;) {
    const pollStartedAt = clock.now();
    const state = await cluster.observe({
      checks: [...checks, ...extraChecks],
      // The host may be slower than halab has measured, for example under a CPU quota.
      extendedTimeout: expectsPass || (previous ?? []).some(({ status }) => status === 'unknown'),
      brief: policy !== 'interactive',
    });
    const pollDurationMs = clock.now() - pollStartedAt;
    const poll = evaluatePoll(state, previous, options);
    const { verdicts, passed } = poll;
    const waitedSeconds = getElapsedSeconds();
    const isConfirmed = passed && (poll.matchesPrevious || isExpectedResult(poll, options));
    const isTimedOut = previous !== null && waitedSeconds >= getDeadlineSeconds(poll, options);
    if (
      isConfirmed ||
      isFinalFailure(poll, options) ||
      (isTimedOut && (!passed || hadExtraPoll)) ||
      signal?.aborted === true
    ) {
      return {
        passed: isConfirmed,
        verdicts: verdicts.map((verdict) => formatVerdict(verdict, labName)),
        commonMistakes: isConfirmed ? [] : findCommonMistakes({ state, machines }),
        state,
        waitedSeconds,
      };
    }
    hadExtraPoll ||= isTimedOut;
    const failure = verdicts.find((verdict) => !isPassed(verdict));
    if (previous !== null && failure !== undefined) {
      const reason = poll.busyReason ?? formatMessage(failure, labName);
      if (!reported.has(reason)) options.onWait?.(reason);
      reported.add(reason);
    }
    previous = verdicts;
    await Promise.all([
      clock.sleep(getPollDelayMs(pollDurationMs, { unattended: expectsPass }), signal),
      waitUntilIdle(),
    ]);
  }
}

/**
 * Evaluates a list of checks that includes expensive ones, such as `failover`. Each poll reads the
 * cluster twice, because the first state determines which commands the expensive checks run.
 *
 * One pass is enough, and so is one failure on an idle cluster, unless a slow VM can cause it. The
 * checks are repeated until the timeout only if the result is unknown, the cluster is busy or
 * the policy is "expect-pass".
 * @param recent A state that has just been read for these checks. It replaces the first read.
 */
async function pollExpensiveChecks(options: Polling, recent: ClusterState): Promise<SettleResult> {
  const { cluster, checks, extraChecks = [], signal, clock = systemClock } = options;
  const labName = cluster.lab.state.name;
  const startedAt = clock.now();
  let hasRepeatedProbe = false;
  for (let known: ClusterState | undefined = recent; ; known = undefined) {
    const observeOptions = { checks: [...checks, ...extraChecks], extendedTimeout: true };
    const followUpOf = known ?? (await cluster.observe({ ...observeOptions, checks }));
    // After an interruption, skip the slow commands. The checks are then "unknown".
    const state = signal?.aborted
      ? followUpOf
      : await cluster.observe({ ...observeOptions, followUpOf });
    const { verdicts, passed, busyReason } = evaluatePoll(state, null, options);
    const waitedSeconds = (clock.now() - startedAt) / 1000;
    const mayStillPass =
      options.policy === 'expect-pass' ||
      verdicts.some(({ status }) => status === 'unknown') ||
      (busyReason !== null && !verdicts.some(({ permanent }) => permanent));
    const isTimedOut = waitedSeconds >= scaleTimeout(options.timeoutSeconds);
    const repeatsProbe: boolean =
      !hasRepeatedProbe && options.timeoutSeconds > 0 && verdicts.some(isProbeFailure);
    hasRepeatedProbe ||= repeatsProbe;
    if (passed || ((!mayStillPass || isTimedOut) && !repeatsProbe) || signal?.aborted) {
      const formatted = verdicts.map((verdict) => formatVerdict(verdict, labName));
      return { passed, verdicts: formatted, commonMistakes: [], state, waitedSeconds };
    }
    await clock.sleep(scaleTimeout(MAX_POLL_DELAY_MS), signal);
  }
}

function evaluatePoll(
  state: ClusterState,
  previous: readonly Verdict[] | null,
  { checks, cluster }: Polling,
): Poll {
  const verdicts = checks.map((check) => evaluateCheck(check, state, cluster.lab.machines));
  return {
    state,
    verdicts,
    passed: verdicts.every(isPassed),
    matchesPrevious:
      previous !== null && serializeVerdicts(previous) === serializeVerdicts(verdicts),
    busyReason: getBusyReason(state),
  };
}

/** One poll of an idle cluster confirms an expected result, and a pass that is evaluated again. */
const isExpectedResult = (
  { passed, state }: Poll,
  { policy, expensiveChecks = [] }: Polling,
): boolean =>
  (passed ? policy === 'expect-pass' || expensiveChecks.length > 0 : policy === 'expect-refusal') &&
  isSettled(state);

/**
 * Returns true if a check has failed and there is no point in polling until the timeout.
 *
 * Polling stops early in these cases:
 * 1. The caller expects a failure or considers the cluster stuck, and the cluster is idle.
 * 2. The timeout is 0, the cluster is idle, and the cluster state was read completely.
 * 3. Every failure is permanent, such as a configuration error.
 * 4. The last two polls gave the same results, and the cluster is idle.
 * 5. The last two polls gave the same results, and at least one failure is permanent.
 *
 * Under the policy "expect-pass", only case 1 applies. If no check has failed but one is
 * unknown, polling continues unless that check can never be decided.
 */
function isFinalFailure(poll: Poll, options: Polling): boolean {
  if (poll.passed) return false;
  if (isUndecided(poll.verdicts)) return poll.verdicts.some(({ permanent }) => permanent);
  if (isExpectedResult(poll, options)) return true;
  if (poll.matchesPrevious && isSettled(poll.state) && options.isStuck?.(poll.state)) return true;
  if (options.policy === 'expect-pass') return false;
  if (options.timeoutSeconds === 0 && isConclusive(poll.state)) return true;
  const failures = poll.verdicts.filter((verdict) => !isPassed(verdict));
  if (failures.every(({ permanent }) => permanent)) return true;
  return (
    poll.matchesPrevious &&
    (poll.busyReason === null || failures.some(({ permanent }) => permanent))
  );
}

/**
 * Returns true if the cluster is idle and its state was read completely, so that reading the state
 * again would not change the result of a check.
 */
const isConclusive = (state: ClusterState): boolean =>
  isSettled(state) && !hasTimedOutCommand(state) && isFullyCollected(state);

/**
 * Returns the time limit for polling the cluster, in seconds. The limit is normally
 * `options.timeoutSeconds`. An unreachable VM may only be slow, so the limit is 60 s longer if all
 * of these conditions are true: a VM is unreachable, a check has not passed, and
 * the policy is "expect-pass".
 */
function getDeadlineSeconds({ passed, state }: Poll, options: Polling): number {
  const hasUnreachable = Object.values(state.machines).some((machine) => !machine.reachable);
  const hasGrace = options.policy === 'expect-pass' && hasUnreachable && !passed;
  return scaleTimeout(options.timeoutSeconds + (hasGrace ? UNREACHABLE_GRACE_SECONDS : 0));
}

/**
 * Serialises check results (verdicts) to a string, so that the results of two polls can be
 * compared. Durations such as "0.4 ms" are replaced with a placeholder, because commands such as
 * ping print a different time on every run.
 */
const serializeVerdicts = (verdicts: readonly Verdict[]): string =>
  JSON.stringify(
    verdicts.map(({ status, code, data }) => [status, code, data]),
    (_, value: unknown) =>
      typeof value === 'string'
        ? value.replaceAll(/\b\d+(\.\d+)? ?(ms|milliseconds|s|seconds)\b/g, 'DURATION')
        : value,
  );
