import { getNodeNames } from '../../checks/machines.ts';
import {
  describeEarlyRejoin,
  readEarlyRejoin,
} from '../../cluster/stacks/pacemaker/early-rejoin.ts';
import type { Scenario } from '../../course/scenario/load.ts';
import { getFaultParameters, type Trial, type TrialStep } from '../../course/scenario/schema.ts';
import { formatFenceEvent } from '../../lab/engine/engine.ts';
import { storesRecords } from '../../trial/client/spec.ts';
import { createExplainer, type Explainer } from '../../trial/explainer.ts';
import { runGuestScript } from '../../trial/faults/guest-script.ts';
import { addFault, endFaults, listFaults } from '../../trial/faults/plain.ts';
import {
  type Baseline,
  findHealthProblem,
  findMachineProblem,
  getBanSeconds,
} from '../../trial/health.ts';
import { HalabError, warnOnFailure } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { forEachMachine } from '../../util/for-each-machine.ts';
import { formatList } from '../../util/format-list.ts';
import { readLoadPerCore } from '../../util/host-speed.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { type Period, roundToTenths } from '../../util/period.ts';
import type { ReportProgress } from '../../util/step.ts';
import { waitFor } from '../../util/wait.ts';
import type { Session } from '../session/session.ts';
import type { ClientView, Monitor } from './monitor.ts';
import { FAILBACK_WATCH_SECONDS, listLaterStepTimes, type Measurements } from './results.ts';

/** The client must be served for this long before an outage counts as over. */
const STABLE_SECONDS = 6;
/** A trial does not wait for a longer `failure-timeout`. */
const MAX_BAN_SECONDS = 900;
const POLL_INTERVAL_MS = 2000;

export interface TrialContext {
  readonly session: Session;
  readonly scenario: Scenario;
  readonly monitor: Monitor;
  readonly baseline: Baseline;
  readonly emit: Emit;
  readonly reportProgress: ReportProgress;
  readonly signal: AbortSignal | undefined;
}

/** The context, and what the trial has gathered so far. Times are in seconds since the epoch. */
interface TrialState extends TrialContext {
  readonly startedAt: number;
  readonly events: Measurements['events'][number][];
  readonly explainer: Explainer;
  /** The samples of the host's load per core. Each call of `measureUntil` adds one list. */
  readonly loads: number[][];
  seenFenceEvents: number;
}

const getMean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;
const getTime = (): number => Date.now() / 1000;

/**
 * Runs the steps of a trial on a working cluster, ends the faults, and waits for the recovery. If
 * a step fails or the cluster does not recover between two faults, the other steps are left out.
 * @throws HalabError if the client or a VM cannot be controlled, or the signal aborts.
 */
export async function runTrial(trial: Trial, context: TrialContext): Promise<Measurements> {
  const seenFenceEvents = context.session.engine.getFenceEvents().length;
  const state = {
    ...context,
    startedAt: getTime(),
    events: [],
    explainer: createExplainer(context.session.shell, context.signal),
    loads: [],
    seenFenceEvents,
  };
  if (trial.steps.length === 0) await waitForReaction(state, {});
  let stepError: string | null = null;
  for (const [index, step] of trial.steps.entries()) {
    if (step.revert === 'all') {
      const recoveryProblem = await recover(state);
      if (recoveryProblem !== null)
        return collectMeasurements(state, { recoveryProblem, stepError });
      await waitForBansToExpire(state);
      continue;
    }
    await warnOnFailure(applyStep(state, step, index + 1), (text) => {
      stepError = text;
    });
    throwIfAborted(context.signal);
    if (stepError !== null) break;
    await waitForReaction(state, step);
  }
  return collectMeasurements(state, { recoveryProblem: await recover(state), stepError });
}

const hasFault = (session: Session, name: string): boolean =>
  listFaults(session).some(({ machine }) => machine === name);

/** Resolves a step's role. While no node is active, "active" is the node that was active last. */
function resolveTargets(
  { session, monitor }: TrialState,
  { on = '', revert }: TrialStep,
): string[] {
  const name = revert ?? on;
  const nodes = getNodeNames(session.lab.machines);
  const { periods, listNodes } = monitor.activity;
  const active = (
    periods.findLast(({ node }) => listNodes('active').includes(node)) ?? periods.at(-1)
  )?.node;
  const standbys = nodes.filter((node) => node !== active);
  // A second fault must not go to the node that is already down, but a revert must.
  const preferred = standbys.filter((node) => hasFault(session, node) === (revert !== undefined));
  const candidates = preferred.length > 0 ? preferred : standbys;
  const targets: Record<string, string[]> = {
    active: nodes.filter((node) => node === active),
    standby: candidates.slice(0, 1),
    'last-standby': candidates.slice(-1),
    standbys,
    nodes,
  };
  return targets[name] ?? [name];
}

function logEvent({ events, reportProgress }: TrialState, type: 'fault' | 'revert', text: string) {
  events.push({ at: getTime(), type, text });
  reportProgress(text);
}

async function applyStep(state: TrialState, step: TrialStep, number: number): Promise<void> {
  const { session } = state;
  const { fault, run = '', revert } = step;
  const machines = resolveTargets(state, step);
  if (revert !== undefined) {
    if (machines.some((name) => hasFault(session, name))) return revertFaults(state, machines);
    throw new HalabError(
      `The step "revert: ${revert}" found no fault on ${formatList(machines)}.`,
      {
        reason: 'After a failover, the failed node has the role "standby".',
      },
    );
  }
  const parameters = getFaultParameters(step);
  const action = [fault ?? `command of step ${number}`, ...Object.values(parameters)].join(' ');
  logEvent(state, 'fault', `${action} on ${formatList(machines)}`);
  await forEachMachine(machines, (machine) =>
    fault === undefined
      ? runGuestScript({ shell: session.shell, machine }, `set -e\n${run}`, {
          message: `The trial's command failed on ${machine}.`,
          next: 'Correct the command in the scenario file.',
          timeoutMs: 300_000,
        })
      : addFault(session, fault, machine, parameters),
  );
}

async function revertFaults(state: TrialState, candidates: readonly string[]): Promise<void> {
  const { session, scenario, signal } = state;
  const machines = candidates.filter((name) => hasFault(session, name));
  if (machines.length === 0) return;
  logEvent(state, 'revert', `end of the fault on ${formatList(machines)}`);
  for (const { kind, machine, since } of listFaults(session)) {
    if (kind !== 'hang' || !machines.includes(machine)) continue;
    // Fencing may have restarted the VM already.
    if ((await session.engine.getStates())[machine] === 'paused')
      state.explainer.addPause(machine, { from: Date.parse(since) / 1000, until: getTime() });
    state.monitor.activity.skipPause(machine);
  }
  const timeoutMs = scenario.expect.maxRecoverySeconds * 1000;
  await forEachMachine(machines, (machine) => endFaults(session, machine, { timeoutMs, signal }));
}

/** Keeps measuring until `isDone` returns true. */
async function measureUntil(
  state: TrialState,
  isDone: (view: ClientView) => boolean | Promise<boolean>,
): Promise<void> {
  const { session, monitor, signal } = state;
  const loads: number[] = [];
  state.loads.push(loads);
  const poll = async (): Promise<true | null> => {
    loads.push(readLoadPerCore());
    for (const event of session.engine.getFenceEvents().slice(state.seenFenceEvents)) {
      state.seenFenceEvents += 1;
      state.events.push({
        at: Date.parse(event.at) / 1000,
        type: 'fence',
        text: formatFenceEvent(event),
      });
    }
    const view = await monitor.read();
    const { listNodes } = monitor.activity;
    if (view.servedSeconds >= STABLE_SECONDS)
      state.explainer.startReading(
        [...listNodes('active'), ...listNodes('standby')],
        view.outages.filter(({ until }) => until > state.startedAt),
      );
    return (await isDone(view)) || null;
  };
  // A slow poll means busy VMs, which need the CPU more than halab does.
  const intervalMs = (pollMs: number): number =>
    Math.min(Math.max(POLL_INTERVAL_MS, pollMs), 3 * POLL_INTERVAL_MS);
  await waitFor(poll, { timeoutMs: Number.POSITIVE_INFINITY, intervalMs, signal });
  throwIfAborted(signal);
}

/**
 * Waits until the cluster has reacted to a step: the client is served, or the outage has exceeded
 * its limit. The step's `seconds` replace that condition.
 */
function waitForReaction(
  state: TrialState,
  { seconds: fixedSeconds, revert }: TrialStep,
): Promise<void> {
  const { holdSeconds, expect } = state.scenario;
  // A node that boots alone may wait long for its peers before it starts the service.
  const limitSeconds =
    revert === undefined ? expect.maxOutageSeconds + STABLE_SECONDS : expect.maxRecoverySeconds;
  const steppedAt = getTime();
  return measureUntil(state, ({ now, servedSeconds, outages }) => {
    const elapsed = getTime() - steppedAt;
    if (fixedSeconds !== undefined) return elapsed >= fixedSeconds;
    if (elapsed < Math.max(holdSeconds, STABLE_SECONDS)) return false;
    const downSeconds = now - Math.max(steppedAt, outages.at(-1)?.from ?? now);
    // A service that flaps is never down or served for long.
    return (
      servedSeconds >= STABLE_SECONDS ||
      downSeconds > limitSeconds ||
      elapsed > holdSeconds + 2 * limitSeconds
    );
  });
}

/** Ends all faults. Returns null once the cluster has recovered, or else what it still lacks. */
async function recover(state: TrialState): Promise<string | null> {
  const { session, scenario, monitor, baseline } = state;
  const deadline = getTime() + scenario.expect.maxRecoverySeconds;
  await revertFaults(
    state,
    session.lab.machines.map(({ name }) => name),
  );
  let problem: string | null = null;
  let healthySince: number | null = null;
  await measureUntil(state, async (view) => {
    const now = getTime();
    if (healthySince !== null && now - healthySince < FAILBACK_WATCH_SECONDS) return false;
    problem =
      (await findHealthProblem(session, baseline, scenario.healthy)) ??
      monitor.findProblem(view, STABLE_SECONDS);
    if (problem === null && healthySince !== null) return true;
    healthySince = problem === null ? now : null;
    if (problem !== null) state.reportProgress(problem);
    return problem !== null && now > deadline;
  });
  if (problem === null) return null;
  // Servers boot too slowly for this, so the user may never have seen it.
  for (const node of getNodeNames(session.lab.machines))
    if (await readEarlyRejoin(session.shell, node, getTime() - state.startedAt))
      return describeEarlyRejoin(node);
  return problem;
}

/** Two faults are independent only if Pacemaker has had the time to forget the first one. */
async function waitForBansToExpire(state: TrialState): Promise<void> {
  const { session, baseline } = state;
  const seconds = baseline.resources.length === 0 ? 0 : getBanSeconds(await session.observe());
  if (seconds === 0 || seconds > MAX_BAN_SECONDS) return;
  state.reportProgress(`waiting up to ${seconds} s for the failure to expire`);
  const deadline = getTime() + seconds;
  await measureUntil(
    state,
    async () => getTime() > deadline || getBanSeconds(await session.observe()) === 0,
  );
}

async function countLostWrites({ scenario, monitor, emit, signal }: TrialState, isServed: boolean) {
  if (!storesRecords(scenario.client)) return null;
  let text = '';
  const count = () =>
    warnOnFailure(monitor.client.countLostRecords(), (reason) => {
      text = reason;
    });
  const lost = await waitFor(count, {
    timeoutMs: isServed ? 15_000 : 0,
    intervalMs: POLL_INTERVAL_MS,
    signal,
  });
  throwIfAborted(signal);
  if (lost === null) emit({ type: 'note', code: 'records-unreadable', text });
  return lost ?? 'unknown';
}

async function collectMeasurements(
  state: TrialState,
  outcome: Pick<Measurements, 'recoveryProblem' | 'stepError'>,
): Promise<Measurements> {
  const { scenario, monitor, startedAt, explainer, loads } = state;
  await explainer.waitForReads();
  const view = await monitor.read();
  const toTrialTime = (at: number): number => roundToTenths(Math.max(0, at - startedAt));
  const shift = ({ from, until }: Period): Period => ({
    from: toTrialTime(from),
    until: toTrialTime(until),
  });
  const isInTrial = ({ until }: Period): boolean => until > startedAt;
  return {
    seconds: toTrialTime(getTime()),
    events: state.events
      .map((event) => ({ ...event, at: toTrialTime(event.at) }))
      .sort((a, b) => a.at - b.at),
    outages: view.outages.filter(isInTrial).map((outage) => ({
      ...shift(outage),
      isOpen: outage.isOpen,
      error: outage.lost.findLast(({ error }) => error)?.error ?? '',
      explanation: explainer.explain(outage, listLaterStepTimes(outage, state.events)),
    })),
    connections: scenario.client.connections.map((name, index) => ({
      name,
      gaps: (view.gaps[index] ?? []).filter(isInTrial).map(shift),
    })),
    activity: monitor.activity.periods
      .filter((period) => period.until > startedAt - STABLE_SECONDS)
      .map((period) => ({ ...period, ...shift(period) })),
    acknowledged: view.samples.filter(({ isOk }) => isOk).length,
    lostWrites: await countLostWrites(state, view.servedSeconds > 0),
    ...outcome,
    stalledNodes: [...monitor.activity.stalledNodes],
    // A long idle wait must not hide that the host was overloaded during a failed recovery.
    loadPerCore: roundToTenths(
      Math.max(
        getMean(loads.flat()),
        outcome.recoveryProblem === null ? 0 : getMean(loads.at(-1) ?? [0]),
      ),
    ),
  };
}

/**
 * Waits until the client is served, exactly one node is active, and `healthy` succeeds.
 * @param isNew Also waits until the cluster is idle, and reads the records back.
 * @throws HalabError if that does not happen, because a trial would then prove nothing.
 */
export async function waitUntilWorking(
  { session, scenario, monitor, signal, reportProgress }: Omit<TrialContext, 'baseline' | 'emit'>,
  { isNew }: { isNew: boolean },
): Promise<void> {
  let problem: string | null = null;
  // Report no problem at first, because the client itself takes seconds to start.
  const quietUntil = getTime() + 30;
  const poll = async (): Promise<true | null> => {
    problem = monitor.findProblem(await monitor.read(), isNew ? STABLE_SECONDS : 3);
    if (isNew) problem ??= await findHealthProblem(session, null, scenario.healthy);
    // A restore steps the clocks, which makes PostgreSQL drop its replication connections.
    else if (scenario.healthy)
      problem ??= await findMachineProblem(session, null, scenario.healthy);
    if (problem !== null && getTime() > quietUntil) reportProgress(problem);
    return problem === null || null;
  };
  const timeoutMs = Math.max(60, scenario.expect.maxRecoverySeconds) * 1000;
  await waitFor(poll, {
    timeoutMs,
    scale: false,
    intervalMs: isNew ? POLL_INTERVAL_MS : 1000,
    signal,
  });
  throwIfAborted(signal);
  if (
    problem === null &&
    isNew &&
    storesRecords(scenario.client) &&
    (await monitor.client.countLostRecords()) > 0
  )
    problem =
      'The client does not read back all acknowledged records. "read" must print each record on a line of its own.';
  if (problem !== null)
    throw new HalabError('The scenario does not work, although no fault is active yet.', {
      reason: problem,
    });
}
