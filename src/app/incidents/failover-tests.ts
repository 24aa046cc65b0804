import { isExpensiveCheck } from '../../checks/index.ts';
import { getNodeNames } from '../../checks/machines.ts';
import type { Incident, IncidentCluster } from '../../course/model/incident.ts';
import type { Cluster, TrialOptions } from '../../trial/cluster-handle.ts';
import type { StepEvidence } from '../../trial/evidence.ts';
import { judgeTrial } from '../../trial/judge.ts';
import { runTrial } from '../../trial/run.ts';
import type { Expectation, Trial, TrialStep } from '../../trial/steps.ts';
import { HalabError } from '../../util/errors.ts';
import { formatList } from '../../util/format-list.ts';
import { runStep } from '../../util/step.ts';
import { buildServedCheck, CLIENT_LOG } from './client.ts';
import { type Grade, gradeTrial, listHealthChecks, listRequirements } from './requirements.ts';

// The part of the grading that disturbs the cluster. These tests do not put the cluster back.

/** A test, and what the learner is told if it fails. No text may reveal the incident's cause. */
interface FailoverTest {
  readonly stage: 'crash' | 'switchover';
  readonly title: string;
  /** Ends with the step that waits for the incident's requirements. */
  readonly trial: Trial;
  readonly notServed: string;
  describeReboot(node: string): string;
  /** Introduces the refusal of a requirement. */
  readonly afterwards: string;
}

/**
 * Crashes the nodes that the incident names, then switches the service over twice. The crashes
 * come first, so that the switchovers also test whether the repair has survived a reboot.
 * @throws HalabError (exit 130) if the signal aborts.
 */
export async function runFailoverTests(
  cluster: Cluster,
  incident: Incident,
  options: TrialOptions,
): Promise<Grade> {
  const nodes = getNodeNames(cluster.lab.machines);
  for (const node of incident.crash) {
    const grade = await runTest(cluster, incident, describeCrash(incident, nodes, node), options);
    if (grade.status !== 'passed') return grade;
  }
  for (let switchovers = 0; switchovers < 2; switchovers += 1) {
    const node = await findServingNode(cluster, incident.cluster, options);
    const message = 'halab cannot tell which node runs the service. Wait a minute and try again.';
    if (node === null) return { status: 'unknown', stage: 'switchover', message };
    const test = describeSwitchover(incident, nodes, node);
    const grade = await runTest(cluster, incident, test, options);
    if (grade.status !== 'passed') return grade;
  }
  return { status: 'passed' };
}

const listQuickRequirements = (incident: Incident) =>
  listRequirements(incident).filter(({ check }) => !isExpensiveCheck(check));

function runTest(cluster: Cluster, incident: Incident, test: FailoverTest, options: TrialOptions) {
  const { stage, title, trial } = test;
  const failure = ({ status }: Grade) => (status === 'passed' ? null : 'not passed');
  return runStep(options.emit, { step: stage, title, failure }, async (): Promise<Grade> => {
    const evidence = await runTrial(cluster, trial, options);
    const { step, result } = evidence.steps.at(-1) as StepEvidence;
    const isLast = step === trial.steps.at(-1);
    const requirements = isLast ? listQuickRequirements(incident) : [];
    const grade = gradeTrial(
      evidence,
      cluster.lab.state.name,
      requirements,
      (stepText, refusal) => {
        if (result?.code === 'trial.went-down')
          return test.describeReboot(String(result.data.node));
        if (step.type !== 'expect') return stepText;
        return isLast
          ? `${test.afterwards} ${refusal ?? 'The cluster did not settle.'}`
          : test.notServed;
      },
    );
    return grade.status === 'passed' ? grade : { ...grade, stage };
  });
}

function describeCrash(incident: Incident, nodes: readonly string[], node: string): FailoverTest {
  const peers = nodes.filter((name) => name !== node);
  const steps: TrialStep[] = [
    { type: 'fault', kind: 'power-off', on: node },
    expectService(incident.cluster, peers),
    { type: 'revert' },
    expectRequirements(incident),
  ];
  return {
    stage: 'crash',
    title: `Cutting the power to ${node}`,
    trial: { steps, mustStayUp: peers },
    notServed: `After ${node} lost power, ${formatList(peers)} did not serve the client.`,
    describeReboot: (peer) => `After ${node} lost power, ${peer} rebooted too.`,
    afterwards: `${node} lost power and booted again.`,
  };
}

function describeSwitchover(
  incident: Incident,
  nodes: readonly string[],
  node: string,
): FailoverTest {
  const peers = nodes.filter((name) => name !== node);
  const steps = [
    ...listMoveSteps(incident.cluster, node, peers),
    ...listRejoinSteps(incident.cluster, [node]),
    expectRequirements(incident),
  ];
  return {
    stage: 'switchover',
    title: `Moving the service away from ${node}`,
    trial: { steps, mustStayUp: [node] },
    notServed: `After ${node} gave up the service, ${formatList(peers)} did not serve the client.`,
    describeReboot: () => `${node} went down while it handed the service over.`,
    afterwards: `The service moved away from ${node}.`,
  };
}

const expectRequirements = (incident: Incident): Expectation => ({
  type: 'expect',
  checks: listQuickRequirements(incident).map(({ check }) => check),
});

/** The latest line of the client's log may date from before the takeover, so wait for a new one. */
const NEXT_RECORD_SCRIPT = `read -r -t 10 _ result _ < <(timeout 10 tail -n 0 -f ${CLIENT_LOG} 2> /dev/null); [ "$result" = ok ]`;

const expectService = (
  { active, clientMachine }: IncidentCluster,
  candidates: readonly string[],
): Expectation => ({
  type: 'expect',
  checks: [buildServedCheck(clientMachine)],
  service: { active, candidates },
  request: { from: clientMachine, script: NEXT_RECORD_SCRIPT },
});

const description = 'The switchover';

const listMoveSteps = (
  design: IncidentCluster,
  node: string,
  peers: readonly string[],
): TrialStep[] => [
  { type: 'run', on: [node], script: design.switchover.leave, description },
  expectService(design, peers),
];

const listRejoinSteps = ({ switchover }: IncidentCluster, nodes: readonly string[]): TrialStep[] =>
  nodes.flatMap((node): TrialStep[] =>
    switchover.rejoin ? [{ type: 'run', on: [node], script: switchover.rejoin, description }] : [],
  );

async function findServingNode(
  cluster: Cluster,
  { active }: IncidentCluster,
  options: TrialOptions,
) {
  const service = { active, candidates: getNodeNames(cluster.lab.machines) };
  const { steps } = await runTrial(cluster, { steps: [{ type: 'expect', service }] }, options);
  return steps[0]?.node ?? null;
}

/**
 * Moves the service of a working cluster to a node, unless it runs there already.
 * @throws HalabError if the service does not move, or the signal aborts.
 */
export async function ensureServiceOn(
  cluster: Cluster,
  design: IncidentCluster,
  target: string,
  signal: AbortSignal | undefined,
): Promise<void> {
  const options = { emit: () => {}, signal };
  const run = async (steps: TrialStep[]): Promise<string | null> => {
    const evidence = await runTrial(cluster, { steps }, options);
    const { verdicts } = judgeTrial(evidence, cluster.lab.state.name);
    const reason = verdicts.find(({ status }) => status !== 'passed')?.evidence;
    if (reason === undefined) return evidence.steps.at(-1)?.node ?? null;
    throw new HalabError(`The service did not move to ${target}.`, { reason });
  };
  const nodes = getNodeNames(cluster.lab.machines);
  let node = await run([{ type: 'expect', service: { active: design.active, candidates: nodes } }]);
  // The cluster chooses the successor, so no node rejoins until the service has reached the target.
  const departed: string[] = [];
  while (node !== null && node !== target) {
    departed.push(node);
    const remaining = nodes.filter((name) => !departed.includes(name));
    node = await run(listMoveSteps(design, node, remaining));
  }
  // The cluster is idle while DRBD resynchronises, or while a standby database reconnects.
  const patience = { timeoutSeconds: 240 };
  const healthy: Expectation = { type: 'expect', checks: listHealthChecks(design), patience };
  if (departed.length > 0) await run([...listRejoinSteps(design, departed), healthy]);
}
