import { isFencingEnabled } from '../../checks/cluster-options.ts';
import { evaluateCheck, getFollowUpCommands } from '../../checks/index.ts';
import { getReachableMachines } from '../../checks/machines.ts';
import { formatVerdict } from '../../checks/verdict.ts';
import { collect, FOLLOW_UP_TIMEOUT_MS, type RawObservation } from '../../cluster/collect.ts';
import { observe } from '../../cluster/observe.ts';
import { parseObservation } from '../../cluster/parse-observation.ts';
import type { ClusterState } from '../../cluster/state.ts';
import type { DoctorResult } from '../../lab/host/doctor-result.ts';
import type { Lab } from '../../lab/state/lab.ts';
import type { Machine, Shell } from '../../lab/state/machine.ts';
import { halabCommand } from '../../util/halab-command.ts';

const check = { failover: {} };

/**
 * Looks for obstacles to a takeover from any one node, without disturbing the cluster. Returns
 * one result, or none if the cluster has no resources yet.
 * @param earlierState A recent observation, which shows whether there are resources.
 */
export async function diagnoseFailover(
  { machines, state: { name: labName } }: Lab,
  shell: Shell,
  earlierState: ClusterState,
): Promise<DoctorResult[]> {
  if (!hasResources(earlierState)) return [];
  const state = parseObservation(await collectForFailoverCheck(shell, machines));
  return [createFailoverResult(state, machines, labName)];
}

/** Evaluates the `failover` check on a state that contains the output of all its commands. */
export function createFailoverResult(
  state: ClusterState,
  machines: readonly Machine[],
  labName: string,
): DoctorResult {
  const { status, evidence } = formatVerdict(evaluateCheck(check, state, machines), labName);
  const result = { id: 'failover', title: 'Failover' };
  if (status === 'passed') {
    const found = `${describeProtection(state)}. ${evidence}`;
    return { ...result, status: 'ok', found, needed: '', fix: null };
  }
  return {
    ...result,
    status: status === 'failed' ? 'warning' : 'unknown',
    found: evidence,
    needed: 'the cluster must survive the loss of any one node',
    fix: {
      explanation: 'halab reports one problem at a time. Resolve it, and then test again.',
      packages: [],
      commands: [halabCommand(labName, 'doctor')],
    },
  };
}

/**
 * Summarizes the result for a cluster that passes the check. A cluster without tested
 * fencing survives a power failure, but may not survive a network failure.
 */
function describeProtection(state: ClusterState): string {
  const [isFenced] = getReachableMachines(state).flatMap(({ cib, pacemaker }) =>
    cib === null || pacemaker === null ? [] : [isFencingEnabled(cib, pacemaker)],
  );
  if (isFenced) return 'no obstacle to a failover was found';
  const limit =
    isFenced === undefined ? "halab cannot test Heartbeat's STONITH" : 'fencing is disabled';
  return `no obstacle to a failover was found, but ${limit}, so a network failure may cause a split brain`;
}

/** Runs both rounds of the `failover` check's commands, and returns the output of the second. */
export async function collectForFailoverCheck(
  shell: Shell,
  machines: readonly Machine[],
): Promise<RawObservation> {
  const first = await observe(shell, machines, { timeoutMs: FOLLOW_UP_TIMEOUT_MS });
  const commands = getFollowUpCommands([check], first, machines);
  return collect(shell, machines, { commands, timeoutMs: FOLLOW_UP_TIMEOUT_MS });
}

const hasResources = (state: ClusterState): boolean =>
  getReachableMachines(state).some(
    ({ cib, heartbeat }) =>
      (cib?.resources.length ?? 0) > 0 ||
      (heartbeat?.status != null && (heartbeat.haresources?.groups.length ?? 0) > 0),
  );
