import { expandMachineVariables } from '../../course/scenario/files.ts';
import type { Scenario } from '../../course/scenario/load.ts';
import {
  getFaultParameters,
  type ScenarioStep,
  type ScenarioTrial,
} from '../../course/scenario/schema.ts';
import { formatFenceEvent } from '../../lab/engine/engine.ts';
import type { Lab } from '../../lab/state/lab.ts';
import type { Shell } from '../../lab/state/machine.ts';
import type { Sample } from '../../trial/client/samples.ts';
import { STABLE_SECONDS } from '../../trial/client/view.ts';
import type { Cluster, TrialOptions } from '../../trial/cluster-handle.ts';
import type { ClientEvidence, Evidence } from '../../trial/evidence.ts';
import type { Baseline } from '../../trial/health.ts';
import { judgeTrial } from '../../trial/judge.ts';
import { runTrial } from '../../trial/run.ts';
import type { Expectation, Trial, TrialStep } from '../../trial/steps.ts';
import { HalabError } from '../../util/errors.ts';
import { type Period, roundToTenths } from '../../util/period.ts';
import { listUnjustifiedBoots, listUnjustifiedFencings, SWITCHOVER } from './fencings.ts';
import { holdStep } from './hold.ts';
import { FAILBACK_WATCH_SECONDS, listLaterStepTimes, type Measurements } from './results.ts';

/**
 * Runs the steps of a trial on a working cluster, ends the faults, and waits for the recovery.
 * @returns The measurements, and a text with one line for each request.
 * @throws HalabError if the cluster does not work at first, the client cannot be controlled, or
 * the signal aborts.
 */
export async function measureTrial(
  cluster: Cluster,
  { scenario, baseline }: { readonly scenario: Scenario; readonly baseline: Baseline },
  trial: ScenarioTrial,
  options: TrialOptions,
): Promise<{ measurements: Measurements; history: string }> {
  const { healthy, services, expect } = scenario;
  const limitSeconds = expect.maxRecoverySeconds;
  const revert: TrialStep = { type: 'revert', limitSeconds };
  const recovered: Expectation = {
    type: 'expect',
    health: { baseline, healthy, services },
    servedSeconds: STABLE_SECONDS,
    stableSeconds: FAILBACK_WATCH_SECONDS,
    patience: { timeoutSeconds: limitSeconds, isFixedDeadline: true },
  };
  const mayStop = new Set<TrialStep>();
  const translate = (step: ScenarioStep, index: number): TrialStep[] => {
    if (step.revert === 'all')
      return [revert, recovered, ...(baseline.resources.length > 0 ? [waitForBans] : [])];
    const action = toAction(step, index + 1, limitSeconds);
    if (step.mayStop) mayStop.add(action);
    return [action, holdStep(scenario, step)];
  };
  const body = trial.steps.length === 0 ? [holdStep(scenario, {})] : trial.steps.flatMap(translate);
  const steps = [expectWorking(scenario, 3), ...body, revert, recovered];
  const repair = scenario.repair.map(({ on, run }) =>
    toRun(on, run, 'The repair', 'command to repair'),
  );
  const listCleanupSteps = (failed: TrialStep): TrialStep[] => {
    if (failed === steps[0]) return [];
    if (failed !== recovered && failed !== revert) return [revert, recovered];
    return repair.length === 0 ? [] : [...repair, recovered];
  };
  const evidence = await runSteps(cluster, scenario, { steps, listCleanupSteps }, options);
  return {
    measurements: toMeasurements(evidence, scenario, cluster.lab, mayStop),
    history: formatHistory(evidence),
  };
}

const waitForBans: TrialStep = { type: 'wait-for-bans' };

/**
 * Verifies that a new cluster is idle and serves the client, and that its records can be read back.
 * @throws HalabError if it does not, because a trial would then prove nothing.
 */
export async function verifyWorking(cluster: Cluster, scenario: Scenario, options: TrialOptions) {
  const steps = [expectWorking(scenario, STABLE_SECONDS)];
  const records = (await runSteps(cluster, scenario, { steps }, options)).client?.records;
  if (typeof records === 'string') throw createNotWorkingError(records);
  if (records?.lost.length)
    throw createNotWorkingError(
      'The client does not read back all acknowledged records. "read" must print each record on a line of its own.',
    );
  if (records?.inconsistencies.length)
    throw createNotWorkingError(records.inconsistencies.join(' '));
}

/**
 * Powers all nodes off, and verifies that the client notices. The caller must restore the VMs.
 * @returns The node that was active.
 * @throws HalabError if the client is still served, because it would then pass every trial.
 */
export async function verifyClientFails(
  cluster: Cluster,
  scenario: Scenario,
  options: TrialOptions,
) {
  // A command must get the time to fail by itself, which takes three seconds without ARP replies.
  const timeoutSeconds = Math.max(scenario.client.timeoutSeconds ?? 0, 5);
  const client = { ...scenario.client, timeoutSeconds };
  // Only the second request is certain to have been sent after the power cut.
  const waitSeconds = 2 * (timeoutSeconds + client.pauseSeconds) + 1;
  const steps: TrialStep[] = [
    expectWorking(scenario, 1),
    { type: 'fault', kind: 'power-off', on: 'nodes', skipsFlush: true },
    // A request now fails before halab's timeout, which reveals a command that ignores errors.
    toRun(scenario.clientMachine, 'ip neighbour flush all', 'The flush of the ARP cache', 'flush'),
    { type: 'wait-for-client', isOver: (_, seconds) => seconds >= waitSeconds },
  ];
  const evidence = await runSteps(cluster, { ...scenario, client }, { steps }, options, false);
  const [problem] = judgeTrial(evidence, cluster.lab.state.name).verdicts;
  if (problem) throw new HalabError('Cannot test the client.', { reason: problem.evidence });
  const offAt = evidence.steps[1]?.endedAt ?? 0;
  const isServed = ({ isOk, at, seconds }: Sample) => isOk && at - seconds > offAt;
  if (evidence.client?.view.samples.some(isServed))
    throw new HalabError('The client is served although all nodes are off, so no trial can fail.', {
      reason: 'A request must succeed only if the cluster has answered it.',
      next: 'Correct the key "client", and run the same command again.',
    });
  return evidence.client?.activity[0]?.node;
}

const createNotWorkingError = (reason: string): HalabError =>
  new HalabError('The scenario does not work, although no fault is active yet.', { reason });

/** Runs a trial with the scenario's client. The first step must come from `expectWorking`. */
async function runSteps(
  cluster: Cluster,
  { client: spec, clientMachine: machine, active }: Scenario,
  trial: Trial,
  options: TrialOptions,
  readsRecords = true,
): Promise<Evidence> {
  const client = { machine, spec, active, runtimeSeconds: 'infinity', readsRecords } as const;
  const shell: Shell = {
    runAsRoot: (name, script, shellOptions) =>
      cluster.shell.runAsRoot(
        name,
        expandMachineVariables(script, cluster.lab, name),
        shellOptions,
      ),
  };
  const evidence = await runTrial({ ...cluster, shell }, { ...trial, client }, options);
  const problem = judgeTrial(evidence, cluster.lab.state.name).steps[0]?.own;
  if (problem) throw createNotWorkingError(problem.evidence);
  return evidence;
}

const expectWorking = (
  { healthy, services, expect }: Scenario,
  servedSeconds: number,
): Expectation => ({
  type: 'expect',
  // A restore steps the clocks, which makes PostgreSQL drop its replication connections.
  health: { baseline: null, healthy, services },
  servedSeconds,
  patience: { timeoutSeconds: Math.max(60, expect.maxRecoverySeconds), isFixedDeadline: true },
});

const toRun = (on: string, script: string, description: string, event: string): TrialStep => ({
  ...{ type: 'run', on: [on] },
  ...{ script, description, event },
});

function toAction(step: ScenarioStep, number: number, limitSeconds: number): TrialStep {
  const { fault, on = '', run = '', revert } = step;
  if (revert !== undefined) return { type: 'revert', on: revert, limitSeconds };
  if (step.movesService) return toRun(on, run, 'The switchover', SWITCHOVER);
  if (fault === undefined)
    return toRun(on, run, "The trial's command", `command of step ${number}`);
  const parameters = getFaultParameters(step);
  return { type: 'fault', kind: fault, on, parameters, skipsFlush: true };
}

/** Returns a heading, and then a line for each request and each event, in the order of time. */
function formatHistory({ steps, client, events }: Evidence): string {
  const { view, records } = client as ClientEvidence;
  const lost = new Set(typeof records === 'object' ? records?.lost : []);
  const requests = view.samples.map((sample) => {
    const { at, isOk, record, connection, server, error } = sample;
    const result = lost.has(sample) ? 'LOST' : isOk ? 'ok' : 'failed';
    return { at, text: [result, record, connection, server, error].filter(Boolean).join(' ') };
  });
  const lines = [...requests, ...events.map(({ at, text }) => ({ at, text: `--- ${text}` }))]
    .toSorted((a, b) => a.at - b.at)
    .map(({ at, text }) => `${(at - (steps[0]?.endedAt ?? 0)).toFixed(1)} ${text}\n`);
  return `# end of the request (s), result, record, connection, server, error\n${lines.join('')}`;
}

/** Lists the periods from each step that may stop the service until the next recovery. */
const listAllowedStops = ({ steps }: Evidence, mayStop: ReadonlySet<TrialStep>): Period[] =>
  steps.flatMap(({ step }, index) => {
    if (!mayStop.has(step)) return [];
    const end = steps.slice(index).find((later) => later.step.type === 'expect') ?? steps.at(-1);
    // The first request to fail may have been sent just before the step.
    return { from: (steps[index - 1]?.endedAt ?? 0) - 1, until: end?.endedAt ?? 0 };
  });

/** Converts evidence into the form that reports store, with times from the end of the first step. */
function toMeasurements(
  evidence: Evidence,
  scenario: Scenario,
  lab: Lab,
  mayStop: ReadonlySet<TrialStep>,
): Measurements {
  const { steps, loadPerCore } = evidence;
  const { view, activity, boots, records, stalledNodes, explain } =
    evidence.client as ClientEvidence;
  const [startedAt = 0, endedAt = 0] = [steps[0]?.endedAt, steps.at(-1)?.endedAt];
  const toTrialTime = (at: number): number =>
    roundToTenths(Math.max(0, Math.min(at, endedAt) - startedAt));
  const shift = ({ from, until }: Period): Period => ({
    from: toTrialTime(from),
    until: toTrialTime(until),
  });
  // What happens during the clean-up after a failed step is not judged.
  const isInTrial = ({ from, until }: Period): boolean => until > startedAt && from < endedAt;
  const events = evidence.events.filter(({ at }) => at <= endedAt);
  const requests = view.samples.filter(({ at }) => startedAt < at && at <= endedAt);
  const countFailed = (samples: readonly Sample[]) => samples.filter(({ isOk }) => !isOk).length;
  // `evaluateTrial` applies the overload rule to the stored measurements.
  const [problem] = judgeTrial({ ...evidence, loadPerCore: 0 }, lab.state.name).verdicts;
  const isRecovery = problem?.status === 'failed' && steps.at(-1)?.step.type !== 'run';
  return {
    seconds: toTrialTime(endedAt),
    events: events
      .map(({ at, type, text }) => ({ at: toTrialTime(at), type, text }))
      .sort((a, b) => a.at - b.at),
    allowedStops: listAllowedStops(evidence, mayStop).map(shift),
    outages: view.outages.filter(isInTrial).map((outage) => ({
      ...shift(outage),
      isOpen: outage.isOpen || outage.until > endedAt,
      failedRequests: countFailed(outage.lost),
      error: outage.lost.findLast(({ error }) => error)?.error ?? '',
      explanation: explain(outage, listLaterStepTimes(outage, events)),
    })),
    connections: scenario.client.connections.map((name, index) => ({
      name,
      gaps: (view.gaps[index] ?? []).filter(isInTrial).map(shift),
    })),
    activity: activity
      .filter((period) => isInTrial({ ...period, until: period.until + STABLE_SECONDS }))
      .map((period) => ({ ...period, ...shift(period) })),
    requests: requests.length,
    failedRequests: countFailed(requests),
    acknowledged: view.samples.filter(({ isOk }) => isOk).length,
    records:
      records === null || typeof records === 'string'
        ? records
        : {
            lost: records.lost.map(({ record, at }) => ({
              record,
              at: roundToTenths(at - startedAt),
            })),
            inconsistencies: records.inconsistencies,
          },
    unjustifiedFencings: [
      ...listUnjustifiedFencings(events, lab.machines).map(
        (fence) => `${formatFenceEvent(fence)} at ${toTrialTime(Date.parse(fence.at) / 1000)} s`,
      ),
      ...listUnjustifiedBoots(boots, events, lab.machines)
        .filter(({ at }) => at <= endedAt)
        .map(({ node, at }) => `${node} reset itself, and was back at ${toTrialTime(at)} s`),
    ],
    fenceRaces: events.flatMap(({ fence }) =>
      fence?.isRace ? [`${fence.by} and ${fence.machine}`] : [],
    ),
    recoveryProblem: isRecovery ? problem.evidence : null,
    stepError: problem && !isRecovery ? { status: problem.status, text: problem.evidence } : null,
    stalledNodes,
    loadPerCore: roundToTenths(loadPerCore),
  };
}
