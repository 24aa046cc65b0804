import { explainOutage } from '../../cluster/outage/phases.ts';
import type { ClusterState } from '../../cluster/state.ts';
import type { Fault, FaultDrill, OutageSpec } from '../../course/model/lesson.ts';
import type { Lab } from '../../lab/state/lab.ts';
import { MAX_DRILL_SECONDS } from '../../trial/actions.ts';
import type { ClientView } from '../../trial/client/view.ts';
import type { Cluster, TrialOptions } from '../../trial/cluster-handle.ts';
import type { Evidence } from '../../trial/evidence.ts';
import { judgeTrial } from '../../trial/judge.ts';
import { runTrial } from '../../trial/run.ts';
import type { ClientWait, Expectation, Trial, TrialStep } from '../../trial/steps.ts';
import { HalabError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { scaleTimeout } from '../../util/timeouts.ts';
import { evaluateOutage, hasReacted, pickClient } from './client.ts';
import { describeFault, substituteActiveNode } from './describe-fault.ts';
import { computeOutage, describeSampler, type Outage, toClientSpec } from './outage.ts';
import type { DrillOutcome, StartState } from './result.ts';

const DURING = 'During the fault';
const AFTER = 'After recovery';
const RECOVERY_TIMEOUT_SECONDS = 180;
const FIRST_RESPONSE_TIMEOUT_SECONDS = 20;

/**
 * Injects a drill's fault, measures the outage from a client VM, and evaluates the drill's checks.
 * @throws The errors of `runTrial`, and HalabError if the service does not respond before the fault.
 */
export async function runFaultDrill(
  cluster: Cluster,
  drill: FaultDrill,
  start: StartState,
  options: TrialOptions,
): Promise<DrillOutcome> {
  const { lab } = cluster;
  const fault = substituteActiveNode(drill.fault, start.active);
  const trial = buildTrial(lab, drill, fault, start.state);
  const client = trial.client?.machine ?? '';
  const request = drill.outage && trial.client && describeSampler(drill.outage);
  const text = `Measuring the outage from ${client}: ${request}`;
  if (request) options.emit({ type: 'note', code: 'sampler-started', text });
  const evidence = await runTrial(cluster, trial, options);
  if (request && evidence.steps[0]?.result?.status === 'failed')
    throw new HalabError(
      `${client} gets no response from ${drill.outage?.ping ?? 'the service'}, although no fault is active yet.`,
      {
        reason: `A drill needs a working service to measure an outage. The request that got no response was: ${request}.`,
        next: halabCommand(lab.state.name, 'check'),
      },
    );
  const { completed } = describeFault(fault);
  return { fault: completed, ...judgeDrill(lab.state.name, drill, client, evidence) };
}

function buildTrial(lab: Lab, drill: FaultDrill, fault: Fault, before: ClusterState): Trial {
  const { id, repair, outage, holdSeconds, timeoutSeconds } = drill;
  const { kind, machine: on, parameters } = fault;
  const during: Expectation = {
    type: 'expect',
    phase: DURING,
    checks: drill.then,
    holdSeconds,
    patience: { timeoutSeconds },
  };
  const machine = pickClient(lab, drill, on);
  const client = outage && machine !== null ? { machine, outage } : undefined;
  const steps: TrialStep[] = [
    ...(client ? [waitForFirstResponses(client.outage)] : []),
    {
      type: 'stage',
      step: 'drill',
      title: describeFault(fault).inProgress,
      steps: [
        { type: 'fault', kind, on, parameters, drill: { id, before, repair } },
        ...(client ? measureAround(during, lab, drill, client.outage, before) : [during]),
      ],
    },
    { type: 'repair' },
    {
      type: 'stage',
      step: 'drill-after',
      title: 'Checking the recovered cluster',
      steps: [
        {
          type: 'expect',
          phase: AFTER,
          checks: drill.after,
          patience: { timeoutSeconds: RECOVERY_TIMEOUT_SECONDS },
        },
      ],
    },
  ];
  const runtimeSeconds = scaleTimeout(MAX_DRILL_SECONDS);
  return {
    steps,
    never: drill.never,
    client: client && {
      machine: client.machine,
      spec: toClientSpec(client.outage),
      runtimeSeconds,
    },
  };
}

const readOutage = (view: ClientView, spec: OutageSpec): Outage =>
  computeOutage(view, toClientSpec(spec));

function waitForFirstResponses(spec: OutageSpec): ClientWait {
  const isServed = (view: ClientView): boolean => {
    const { samples, lost, recovered } = readOutage(view, spec);
    return samples - lost >= 3 && recovered;
  };
  return {
    type: 'wait-for-client',
    isOver: (view, seconds) =>
      isServed(view) || seconds > scaleTimeout(FIRST_RESPONSE_TIMEOUT_SECONDS),
    findProblem: (view) => (isServed(view) ? null : 'The client gets no response.'),
  };
}

/** Surrounds the checks during the fault with the steps that measure the outage. */
function measureAround(
  during: Expectation,
  { machines }: Lab,
  { active }: FaultDrill,
  spec: OutageSpec,
  before: ClusterState,
): TrialStep[] {
  const { maxSeconds, minSeconds } = spec;
  const isRecovered = (view: ClientView): boolean => readOutage(view, spec).recovered;
  const hasBeenDown = (view: ClientView): boolean =>
    readOutage(view, spec).longestSeconds > (minSeconds ?? 0);
  // Without this wait, the checks could pass before the fault takes effect.
  const waitForOutage: ClientWait = {
    type: 'wait-for-client',
    progressText: 'waiting for the client to get a response again',
    isOver: (view, seconds) =>
      (isRecovered(view) && hasBeenDown(view)) || seconds >= (maxSeconds ?? 0),
    // A recovery can fit between two requests.
    reaction: {
      isUnnoticed: (view) => minSeconds === 0 && isRecovered(view) && !hasBeenDown(view),
      isShown: (state) => hasReacted(active, before, state, machines),
    },
  };
  const waitForResponse: ClientWait = {
    type: 'wait-for-client',
    isOver: (view, seconds) => isRecovered(view) || seconds >= (maxSeconds ?? 0) + 5,
  };
  const findOutageStart = (view: ClientView): number | null => {
    const { recovered, longestSeconds, longestFrom } = readOutage(view, spec);
    return recovered && longestSeconds > 0 ? longestFrom : null;
  };
  return [
    ...(maxSeconds === null || minSeconds === null ? [] : [waitForOutage]),
    { ...during, isTooLate: (view) => readOutage(view, spec).seconds > (maxSeconds ?? Infinity) },
    ...(maxSeconds === null ? [] : [waitForResponse]),
    { type: 'stop-client', findOutageStart },
  ];
}

function judgeDrill(
  labName: string,
  drill: FaultDrill,
  client: string,
  evidence: Evidence,
): Omit<DrillOutcome, 'fault'> {
  const measured = measureOutage(drill, client, evidence);
  const judgement = judgeTrial(evidence, labName, measured ? [measured.verdict] : []);
  const [verdict] = judgement.measured;
  const outage = measured && verdict ? { ...measured, verdict } : null;
  return {
    passed: judgement.status === 'passed',
    status: judgement.status,
    outage,
    verdicts: judgement.verdicts,
    overload: judgement.overload,
  };
}

/** Returns null if the drill has no client, or if halab could not carry it out. */
function measureOutage({ outage: spec }: FaultDrill, client: string, evidence: Evidence) {
  const { steps } = evidence;
  const wasNotCarriedOut = steps.some(
    ({ result, state }) => result?.status === 'unknown' && !state,
  );
  if (spec === undefined || evidence.client === null || wasNotCarriedOut) return null;
  const outage = readOutage(evidence.client.view, spec);
  const { longestFrom: from, longestSeconds } = outage;
  const period = { from, until: from + longestSeconds };
  const explanation = explainOutage(period, evidence.client.nodeLogs);
  const limits = steps.some((step) => step.hasReacted) ? { ...spec, minSeconds: null } : spec;
  return {
    ...outage,
    ...(explanation ?? { parts: null, causes: {}, lines: [] }),
    client,
    limitSeconds: spec.maxSeconds,
    verdict: evaluateOutage(outage, limits, client),
  };
}
