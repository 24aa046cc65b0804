import type { Scenario } from '../../course/scenario/load.ts';
import {
  getFaultParameters,
  type ScenarioStep,
  type ScenarioTrial,
} from '../../course/scenario/schema.ts';
import { STABLE_SECONDS } from '../../trial/client/view.ts';
import type { Cluster } from '../../trial/cluster-handle.ts';
import type { TrialOptions } from '../../trial/context.ts';
import type { ClientEvidence, Evidence } from '../../trial/evidence.ts';
import type { Baseline } from '../../trial/health.ts';
import { judgeTrial } from '../../trial/judge.ts';
import { runTrial } from '../../trial/run.ts';
import type { ClientWait, Expectation, TrialStep } from '../../trial/steps.ts';
import { HalabError } from '../../util/errors.ts';
import { type Period, roundToTenths } from '../../util/period.ts';
import { FAILBACK_WATCH_SECONDS, listLaterStepTimes, type Measurements } from './results.ts';

/**
 * Runs the steps of a trial on a working cluster, ends the faults, and waits for the recovery.
 * @throws HalabError if the cluster does not work at first, the client cannot be controlled, or
 * the signal aborts.
 */
export async function measureTrial(
  cluster: Cluster,
  { scenario, baseline }: { readonly scenario: Scenario; readonly baseline: Baseline },
  { steps }: ScenarioTrial,
  options: TrialOptions,
): Promise<Measurements> {
  const limitSeconds = scenario.expect.maxRecoverySeconds;
  const recovery: TrialStep[] = [
    { type: 'revert', limitSeconds },
    {
      type: 'expect',
      health: { baseline, healthy: scenario.healthy },
      servedSeconds: STABLE_SECONDS,
      stableSeconds: FAILBACK_WATCH_SECONDS,
      patience: { timeoutSeconds: limitSeconds, isFixedDeadline: true },
    },
  ];
  const translate = (step: ScenarioStep, index: number): TrialStep[] => {
    if (step.revert !== 'all')
      return [toAction(step, index + 1, limitSeconds), waitForReaction(scenario, step)];
    return baseline.resources.length > 0 ? [...recovery, { type: 'wait-for-bans' }] : recovery;
  };
  const body = steps.length === 0 ? [waitForReaction(scenario, {})] : steps.flatMap(translate);
  const all = [expectWorking(scenario, 3), ...body, ...recovery];
  return toMeasurements(
    await runSteps(cluster, scenario, all, options),
    scenario,
    cluster.lab.state.name,
  );
}

/**
 * Verifies that a new cluster is idle and serves the client, and that its records can be read back.
 * @throws HalabError if it does not, because a trial would then prove nothing.
 */
export async function verifyWorking(cluster: Cluster, scenario: Scenario, options: TrialOptions) {
  const steps = [expectWorking(scenario, STABLE_SECONDS)];
  const lostWrites = (await runSteps(cluster, scenario, steps, options)).client?.lostWrites;
  if (lostWrites)
    throw createNotWorkingError(
      'The client does not read back all acknowledged records. "read" must print each record on a line of its own.',
    );
}

const createNotWorkingError = (reason: string): HalabError =>
  new HalabError('The scenario does not work, although no fault is active yet.', { reason });

/** Runs steps with the scenario's client. The first step must come from `expectWorking`. */
async function runSteps(
  cluster: Cluster,
  { client: spec, clientMachine: machine, active }: Scenario,
  steps: readonly TrialStep[],
  options: TrialOptions,
): Promise<Evidence> {
  const client = { machine, spec, active, runtimeSeconds: 'infinity' } as const;
  const evidence = await runTrial(cluster, { steps, client, endsFaults: true }, options);
  const problem = judgeTrial(evidence, cluster.lab.state.name).steps[0]?.own;
  if (problem) throw createNotWorkingError(problem.evidence);
  return evidence;
}

const expectWorking = ({ healthy, expect }: Scenario, servedSeconds: number): Expectation => ({
  type: 'expect',
  // A restore steps the clocks, which makes PostgreSQL drop its replication connections.
  health: { baseline: null, healthy },
  servedSeconds,
  patience: { timeoutSeconds: Math.max(60, expect.maxRecoverySeconds), isFixedDeadline: true },
});

function toAction(step: ScenarioStep, number: number, limitSeconds: number): TrialStep {
  const { fault, on = '', run: script = '', revert } = step;
  if (revert !== undefined) return { type: 'revert', on: revert, limitSeconds };
  const description = "The trial's command";
  if (fault === undefined)
    return { type: 'run', on: [on], script, description, event: `command of step ${number}` };
  const parameters = getFaultParameters(step);
  return { type: 'fault', kind: fault, on, parameters, skipsFlush: true };
}

/**
 * Waits until the cluster has reacted to a step: the client is served, or the outage has exceeded
 * its limit. The step's `seconds` replace that condition.
 */
function waitForReaction(
  { holdSeconds, expect }: Scenario,
  { seconds: fixedSeconds, revert }: ScenarioStep,
): ClientWait {
  // A node that boots alone may wait long for its peers before it starts the service.
  const limitSeconds =
    revert === undefined ? expect.maxOutageSeconds + STABLE_SECONDS : expect.maxRecoverySeconds;
  return {
    type: 'wait-for-client',
    isOver({ now, servedSeconds, outages }, seconds) {
      if (fixedSeconds !== undefined) return seconds >= fixedSeconds;
      if (seconds < Math.max(holdSeconds, STABLE_SECONDS)) return false;
      const downSeconds = Math.min(seconds, now - (outages.at(-1)?.from ?? now));
      // A service that flaps is never down or served for long.
      return (
        servedSeconds >= STABLE_SECONDS ||
        downSeconds > limitSeconds ||
        seconds > holdSeconds + 2 * limitSeconds
      );
    },
  };
}

/** Converts evidence into the form that reports store, with times from the end of the first step. */
function toMeasurements(evidence: Evidence, scenario: Scenario, labName: string): Measurements {
  const { steps, events, loadPerCore } = evidence;
  const { view, activity, lostWrites, stalledNodes, explain } = evidence.client as ClientEvidence;
  const startedAt = steps[0]?.endedAt ?? 0;
  const toTrialTime = (at: number): number => roundToTenths(Math.max(0, at - startedAt));
  const shift = ({ from, until }: Period): Period => ({
    from: toTrialTime(from),
    until: toTrialTime(until),
  });
  const isInTrial = ({ until }: Period): boolean => until > startedAt;
  // `evaluateTrial` applies the overload rule to the stored measurements.
  const [problem] = judgeTrial({ ...evidence, loadPerCore: 0 }, labName).verdicts;
  const isRecovery = problem?.status === 'failed' && steps.at(-1)?.step.type !== 'run';
  return {
    seconds: toTrialTime(steps.at(-1)?.endedAt ?? 0),
    events: events
      .map((event) => ({ ...event, at: toTrialTime(event.at) }))
      .sort((a, b) => a.at - b.at),
    outages: view.outages.filter(isInTrial).map((outage) => ({
      ...shift(outage),
      isOpen: outage.isOpen,
      error: outage.lost.findLast(({ error }) => error)?.error ?? '',
      explanation: explain(outage, listLaterStepTimes(outage, events)),
    })),
    connections: scenario.client.connections.map((name, index) => ({
      name,
      gaps: (view.gaps[index] ?? []).filter(isInTrial).map(shift),
    })),
    activity: activity
      .filter((period) => period.until > startedAt - STABLE_SECONDS)
      .map((period) => ({ ...period, ...shift(period) })),
    acknowledged: view.samples.filter(({ isOk }) => isOk).length,
    lostWrites,
    recoveryProblem: isRecovery ? problem.evidence : null,
    stepError: problem && !isRecovery ? { status: problem.status, text: problem.evidence } : null,
    stalledNodes,
    loadPerCore: roundToTenths(loadPerCore),
  };
}
