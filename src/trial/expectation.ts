import { evaluateCheck, findActiveNode } from '../checks/index.ts';
import { getReachableMachines } from '../checks/machines.ts';
import { formatMessage, type Message, toMessage, withRelated } from '../checks/messages.ts';
import { describeUnreadState } from '../checks/unknown.ts';
import {
  failed,
  isFailed,
  isPassed,
  isUndecided,
  passed,
  unknown,
  type Verdict,
} from '../checks/verdict.ts';
import { describeUnmetBaseline, getHealthBaseline } from '../cluster/health-baseline.ts';
import { describeUndetectedLoss, getBusyReason } from '../cluster/idle.ts';
import { listMissingEvidence } from '../cluster/missing-evidence.ts';
import type { ClusterState } from '../cluster/state.ts';
import { HalabError } from '../util/errors.ts';
import { throwIfAborted } from '../util/interruption.ts';
import { sleepUnlessAborted } from '../util/wait.ts';
import { findServiceNode } from './active-node.ts';
import { findActivityProblem } from './activity.ts';
import { findCause, findRestartLoop } from './causes.ts';
import { describeUnserved } from './client/view.ts';
import { listTrialFaults, resolveTarget, type TrialContext } from './context.ts';
import type { StepOutcome } from './evidence.ts';
import { findHealthProblem } from './health.ts';
import { message, toProblem } from './messages.ts';
import { DEFAULT_PATIENCE, decideWait, findBrokenHold, type Poll } from './patience.ts';
import { getPollDelayMs } from './settle.ts';
import type { Expectation, ServiceCondition } from './steps.ts';

/** The longest wait for an idle cluster between two polls. */
const IDLE_WAIT_SECONDS = 10;
const MIN_POLL_DELAY_MS = 2000;
/** An NFS server refuses writes during its grace period of 90 s, although the cluster is idle. */
const NFS_IDLE_SECONDS = 100;
/** An idle Pacemaker has tried every node. One more poll rules out a gap between two transitions. */
const FAILED_TAKEOVER_IDLE_SECONDS = 3;

/** What one poll shows about an expectation. */
interface Reading {
  readonly state: ClusterState;
  readonly verdicts: readonly Verdict[];
  /** The candidate that runs the service, or null. */
  readonly node: string | null;
  /** The first condition that does not hold, apart from the checks. */
  readonly problem: Message | null;
  /** Set if `request` has succeeded. */
  readonly response?: Message;
}

/**
 * Polls the cluster until it meets an expectation, or until more waiting is pointless.
 * @throws HalabError if halab cannot control a VM, or the signal aborts.
 */
export async function waitForExpectation(
  context: TrialContext,
  expectation: Expectation,
): Promise<StepOutcome> {
  const { cluster, signal, trial } = context;
  const isFaultActive = listTrialFaults(context).length > 0;
  const startMs = expectation.patience?.isFixedDeadline
    ? context.lastAction.startMs
    : performance.now();
  const polls: Poll[] = [];
  const reported = new Set<string>();
  for (let delayMs = 0; ;) {
    // Waiting in the guest is cheaper than polling, but forbidden states occur during transitions.
    const idle = trial.never?.length ? null : cluster.waitForIdle(IDLE_WAIT_SECONDS);
    await Promise.all([sleepUnlessAborted(delayMs, signal), idle]);
    throwIfAborted(signal);
    const pollStartMs = performance.now();
    const reading = await readExpectation(context, expectation, isFaultActive);
    const loop = findRestartLoop(reading.state, context.firstState ?? null);
    const cause = loop ?? findCause(reading.state, context.firstState ?? null, expectation.before);
    const poll = summarizePoll(reading, (performance.now() - startMs) / 1000, cause);
    polls.push(poll);
    const heldSeconds = findBrokenHold(polls, expectation);
    if (heldSeconds !== null && reading.verdicts.some(isFailed))
      return reportBrokenHold(reading, heldSeconds);
    const { isTooLate } = expectation;
    const view = isTooLate && poll.result === 'unmet' && (await context.measurement?.read());
    const decision =
      loop === null && !(view && isTooLate(view))
        ? decideWait(polls, adaptPatience(expectation, reading, cause), isFaultActive)
        : 'given up';
    const { state, verdicts, node, problem, response } = reading;
    if (decision === 'met') {
      if (node !== null) context.servingNodes.push(node);
      return { state, verdicts, node, result: response && passed(response) };
    }
    if (decision === 'given up') {
      const labName = cluster.lab.state.name;
      const unread = problem && unknown(toProblem(describeUnreadState(state, labName)));
      // The problem with an early rejoin only repeats its cause.
      const reason =
        cause && cause.code !== 'rejoin.failed' ? withRelated(cause, problem) : (cause ?? problem);
      const result = poll.isUnread && loop === null ? unread : reason && failed(reason);
      const explainsChecks = problem === null && loop === null;
      return { state, verdicts, node, result: result ?? undefined, explainsChecks };
    }
    const text = describeWait(context, expectation, reading);
    // The first poll often shows a state that is about to pass.
    if (polls.length > 1 && text !== null && !reported.has(text)) context.reportProgress(text);
    if (polls.length > 1 && text !== null) reported.add(text);
    delayMs = getPollDelayMs(performance.now() - pollStartMs, { unattended: true });
    if (idle !== null) delayMs = Math.max(delayMs, MIN_POLL_DELAY_MS);
  }
}

function summarizePoll(
  { state, verdicts, problem }: Reading,
  seconds: number,
  cause: Message | null,
): Poll {
  const unmet = verdicts.filter((verdict) => !isPassed(verdict));
  // A command may hang because of the failure that another check has already found.
  const isUnread =
    isUndecided(verdicts) ||
    Object.values(state.machines)
      .flatMap(listMissingEvidence)
      .some(({ part }) => part !== 'command');
  const isUndecidedPoll = isUnread && !verdicts.some(isFailed);
  const isMet = unmet.length === 0 && problem === null;
  return {
    seconds,
    result: isMet ? 'met' : isUndecidedPoll ? 'undecided' : 'unmet',
    isBusy: getBusyReason(state) !== null,
    isUnread,
    isExplained: cause !== null || (unmet.length > 0 && unmet.every(({ permanent }) => permanent)),
  };
}

/** Changes how long halab waits for an idle cluster, where the poll shows what it is waiting for. */
function adaptPatience(
  expectation: Expectation,
  { state, problem }: Reading,
  cause: Message | null,
): Expectation {
  const machines = getReachableMachines(state);
  const waitFor = (idleSeconds: number) => ({
    ...expectation,
    patience: { ...DEFAULT_PATIENCE, idleSeconds },
  });
  const usesNfs = machines.some(
    ({ name, mounts, exports }) =>
      mounts.some(({ type }) => /^nfs4?$/.test(type)) ||
      (exports.length > 0 && expectation.service?.candidates.includes(name)),
  );
  if (usesNfs && problem?.code === 'trial.not-served') return waitFor(NFS_IDLE_SECONDS);
  const hasFailedTakeover =
    problem?.code === 'trial.no-takeover' && cause?.code === 'trial.failed-action';
  // DRBD's handler may still remove the constraint that holds the service back.
  if (hasFailedTakeover && machines.every(({ drbd }) => drbd.length === 0))
    return waitFor(FAILED_TAKEOVER_IDLE_SECONDS);
  return expectation;
}

const reportBrokenHold = ({ state, verdicts }: Reading, seconds: number): StepOutcome => ({
  state,
  verdicts: verdicts.map((verdict) => {
    const data = { cause: toMessage(verdict), heldSeconds: Math.round(seconds) };
    return isFailed(verdict) ? { ...verdict, ...message('trial.stopped-holding', data) } : verdict;
  }),
});

function describeWait(
  { cluster }: TrialContext,
  { holdSeconds }: Expectation,
  { state, verdicts, problem }: Reading,
): string | null {
  const obstacle = problem ?? verdicts.find((verdict) => !isPassed(verdict));
  if (obstacle) return getBusyReason(state) ?? formatMessage(obstacle, cluster.lab.state.name);
  return holdSeconds ? `verifying that the checks keep passing for ${holdSeconds} s` : null;
}

async function readExpectation(
  context: TrialContext,
  expectation: Expectation,
  isFaultActive: boolean,
): Promise<Reading> {
  const { cluster } = context;
  const { checks, service, request, findProblem } = expectation;
  const state = await cluster.observe({
    ...(checks && { checks }),
    ...(findProblem && { fencing: true }),
    extendedTimeout: true,
  });
  const verdicts = (checks ?? []).map((check) => evaluateCheck(check, state, cluster.lab.machines));
  const located = service ? locateService(context, service, state) : { node: null, problem: null };
  const text =
    findProblem?.(state) ??
    (await findClusterProblem(context, expectation, state)) ??
    (isFaultActive ? describeUndetectedLoss(state) : getBusyReason(state));
  const problem = text === null ? located.problem : toProblem(text);
  const reading = { state, verdicts, node: located.node, problem };
  if (request === undefined || problem !== null || !verdicts.every(isPassed)) return reading;
  const [client = ''] = resolveTarget(context, request.from, { active: located.node });
  const { reached, exitCode, stderr } = await cluster.shell.runAsRoot(client, request.script, {
    timeoutMs: 60_000,
  });
  if (!reached)
    throw new HalabError(`halab cannot send a request from ${client}.`, { reason: stderr });
  const error = stderr.trim().split('\n')[0] || 'no response';
  if (exitCode !== 0)
    return { ...reading, problem: message('trial.not-served', { client, error }) };
  // A preferred node that boots late takes the service over, and may have sent the response.
  if (service && locateService(context, service, await cluster.observe()).node !== located.node)
    return { ...reading, problem: toProblem('The service keeps moving.') };
  return { ...reading, response: message('trial.served', { client }) };
}

/** Returns a sentence about the first condition on the machines or the client that does not hold. */
async function findClusterProblem(
  { cluster, measurement }: TrialContext,
  { needsAllMachines, before, health, servedSeconds }: Expectation,
  state: ClusterState,
): Promise<string | null> {
  const view = servedSeconds === undefined ? undefined : await measurement?.read();
  const unreachable = Object.values(state.machines).find(({ reachable }) => !reachable);
  if (needsAllMachines && unreachable) return `${unreachable.name} is unreachable.`;
  // A poll may not read Corosync's votes. A cluster without quorum serves no client anyway.
  const baseline = before && { ...getHealthBaseline(before), quorate: false };
  const activeNodes = measurement?.activity?.listNodes('active') ?? [];
  const problem =
    (baseline && describeUnmetBaseline(baseline, state)) ??
    (health && (await findHealthProblem(cluster, state, health, activeNodes)));
  if (problem || view === undefined) return problem ?? null;
  if (view.servedSeconds < (servedSeconds ?? 0)) return describeUnserved(view);
  return measurement?.activity ? findActivityProblem(measurement.activity) : null;
}

function locateService(
  { cluster, servingNodes }: TrialContext,
  { active, candidates, isNew }: ServiceCondition,
  state: ClusterState,
): Pick<Reading, 'node' | 'problem'> {
  const { machines } = cluster.lab;
  const found = active
    ? findActiveNode(active, state, machines)
    : { node: findServiceNode(state, machines), reason: message('trial.no-service') };
  const former = isNew ? servingNodes : [];
  const { node } = found;
  if (node !== null && candidates.includes(node) && !former.includes(node))
    return { node, problem: null };
  const reason = found.node === null ? found.reason : message('trial.active', { node: found.node });
  const noTakeover = withRelated(message('trial.no-takeover', { nodes: [...former] }), reason);
  return { node: null, problem: former.length > 0 ? noTakeover : reason };
}
