import { isExpensiveCheck } from '../../checks/index.ts';
import { getNodeNames } from '../../checks/machines.ts';
import { isPassed } from '../../checks/verdict.ts';
import type { Incident, IncidentCluster } from '../../course/model/incident.ts';
import { hasGoneDown, powerOff, powerOn, readBootId } from '../../trial/power.ts';
import { HalabError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { formatList } from '../../util/format-list.ts';
import { runStep } from '../../util/step.ts';
import { waitForServingNode } from '../session/serving-node.ts';
import type { Session } from '../session/session.ts';
import { runSteps } from '../session/solve.ts';
import { waitWhileBusy } from '../session/wait-while-busy.ts';
import { buildServedCheck, CLIENT_LOG } from './client.ts';
import { type Grade, gradeVerdicts, listHealthChecks, listRequirements } from './requirements.ts';
import { waitForChecks } from './steps.ts';

// The part of the grading that disturbs the cluster. These tests do not put the cluster back.

export interface GradingOptions {
  readonly emit: Emit;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Crashes the nodes that the incident names, then switches the service over twice. The crashes
 * come first, so that the switchovers also test whether the repair has survived a reboot.
 * @throws HalabError if a VM cannot be controlled, or the signal aborts.
 */
export async function runFailoverTests(
  session: Session,
  incident: Incident,
  { emit, signal }: GradingOptions,
): Promise<Grade> {
  const runTest = (step: string, title: string, test: () => Promise<string | null>) =>
    runStep(emit, { step, title, failure: (problem) => problem && 'failed' }, test);
  for (const node of incident.crash) {
    const message = await runTest('crash', `Cutting the power to ${node}`, () =>
      testCrash(session, incident, node, signal),
    );
    if (message !== null) return { status: 'failed', stage: 'crash', message };
  }
  for (let switchovers = 0; switchovers < 2; switchovers += 1) {
    const node = await requireServingNode(session, incident.cluster, signal);
    const message = await runTest('switchover', `Moving the service away from ${node}`, () =>
      testSwitchover(session, incident, node, signal),
    );
    if (message !== null) return { status: 'failed', stage: 'switchover', message };
  }
  return { status: 'passed' };
}

/** Returns what went wrong after a node lost power, or null if the cluster recovered fully. */
async function testCrash(
  session: Session,
  incident: Incident,
  node: string,
  signal: AbortSignal | undefined,
): Promise<string | null> {
  const peers = getPeers(session, node);
  const bootIds = new Map<string, string>();
  for (const peer of peers) bootIds.set(peer, await readBootId(session, peer));
  await powerOff(session, node);
  if ((await waitForService(session, incident.cluster, peers, signal)) === null)
    return `After ${node} lost power, ${formatList(peers)} did not serve the client.`;
  await powerOn(session, node);
  const refusal = await waitForRequirements(session, incident, signal);
  if (refusal !== null) return `${node} lost power and booted again. ${refusal}`;
  for (const [peer, bootId] of bootIds)
    if (await hasGoneDown(session, peer, bootId))
      return `After ${node} lost power, ${peer} rebooted too.`;
  return null;
}

/** Returns what went wrong in a planned switchover, or null if nothing did. */
async function testSwitchover(
  session: Session,
  incident: Incident,
  node: string,
  signal: AbortSignal | undefined,
): Promise<string | null> {
  const peers = getPeers(session, node);
  const bootId = await readBootId(session, node);
  const successor = await moveService(session, incident.cluster, node, signal);
  if (await hasGoneDown(session, node, bootId))
    return `${node} went down while it handed the service over to ${successor ?? peers.join(' or ')}.`;
  if (successor === null)
    return `After ${node} gave up the service, ${formatList(peers)} did not serve the client.`;
  await rejoin(session, incident.cluster, node);
  const refusal = await waitForRequirements(session, incident, signal);
  return refusal && `The service moved from ${node} to ${successor}. ${refusal}`;
}

/**
 * Moves the service of a working cluster to a node, unless it runs there already.
 * @throws HalabError if the service does not move, or the signal aborts.
 */
export async function ensureServiceOn(
  session: Session,
  cluster: IncidentCluster,
  target: string,
  signal: AbortSignal | undefined,
): Promise<void> {
  let node: string | null = await requireServingNode(session, cluster, signal);
  if (node === target) return;
  // The cluster chooses the successor, so no node rejoins until the service has reached the target.
  const departed: string[] = [];
  while (node !== null && node !== target && !departed.includes(node)) {
    departed.push(node);
    node = await moveService(session, cluster, node, signal);
  }
  for (const name of departed) await rejoin(session, cluster, name);
  if (node !== target || !(await waitForChecks(session, listHealthChecks(cluster), signal)).passed)
    throw new HalabError(`The service did not move to ${target}.`);
}

/** Makes a node hand over the service. Returns the node that then serves the client, or null. */
async function moveService(
  session: Session,
  cluster: IncidentCluster,
  node: string,
  signal: AbortSignal | undefined,
): Promise<string | null> {
  await runSteps(session, [{ on: [node], run: cluster.switchover.leave }], 'The switchover');
  return waitForService(session, cluster, getPeers(session, node), signal);
}

async function rejoin(session: Session, { switchover }: IncidentCluster, node: string) {
  if (switchover.rejoin !== undefined)
    await runSteps(session, [{ on: [node], run: switchover.rejoin }], 'The switchover');
}

/**
 * Waits until one of the candidates runs the service and has acknowledged a record. Returns that
 * node, or null if none does.
 * @throws HalabError if halab cannot read enough from the VMs to tell.
 */
async function waitForService(
  session: Session,
  cluster: IncidentCluster,
  candidates: readonly string[],
  signal: AbortSignal | undefined,
): Promise<string | null> {
  const { active, clientMachine } = cluster;
  const checks = [buildServedCheck(clientMachine)];
  const isReady = () => isNextRecordAcknowledged(session, clientMachine);
  return waitForServingNode(session, { active, checks, isReady }, candidates, signal);
}

/** The latest line of the client's log may date from before the takeover, so wait for a new one. */
async function isNextRecordAcknowledged({ shell }: Session, client: string): Promise<boolean> {
  const script = `read -r -t 10 _ result _ < <(timeout 10 tail -n 0 -f ${CLIENT_LOG} 2> /dev/null); [ "$result" = ok ]`;
  return (await shell.runAsRoot(client, script)).exitCode === 0;
}

/** Waits until the cluster meets its requirements again. Returns null, or why it does not. */
async function waitForRequirements(
  session: Session,
  incident: Incident,
  signal: AbortSignal | undefined,
): Promise<string | null> {
  const requirements = listRequirements(incident).filter(({ check }) => !isExpensiveCheck(check));
  const checks = requirements.map(({ check }) => check);
  const { verdicts, unreadMessage } = await waitWhileBusy(
    session,
    checks,
    (all) => all.every(isPassed),
    signal,
  );
  const grade = gradeVerdicts(requirements, verdicts, unreadMessage ?? '');
  if (grade.status === 'unknown') throw new HalabError(grade.message);
  return grade.status === 'passed' ? null : grade.message;
}

async function requireServingNode(
  session: Session,
  cluster: IncidentCluster,
  signal: AbortSignal | undefined,
): Promise<string> {
  const probe = { active: cluster.active, checks: [], isReady: () => true };
  const node = await waitForServingNode(session, probe, getNodeNames(session.lab.machines), signal);
  if (node !== null) return node;
  throw new HalabError('halab cannot tell which node runs the service.', {
    reason: 'Wait until the cluster is idle, and try again.',
  });
}

const getPeers = ({ lab }: Session, node: string): string[] =>
  getNodeNames(lab.machines).filter((name) => name !== node);
