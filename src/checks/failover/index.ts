import * as z from 'zod';
import type { ClusterState } from '../../cluster/state.ts';
import { findClientMachine } from '../../lab/state/topology.ts';
import { formatList } from '../../util/format-list.ts';
import { defineCheck } from '../check.ts';
import { isFencingEnabled } from '../cluster-options.ts';
import { getClusterView } from '../cluster-view.ts';
import {
  type CheckContext,
  getNodeNames,
  getReachableMachines,
  requireMachines,
} from '../machines.ts';
import { defineMessages, type Strings } from '../messages.ts';
import {
  type CheckResult,
  failed,
  findWorst,
  isCheckResult,
  misconfigured,
  passed,
  unknown,
} from '../verdict.ts';
import { listClientConditions } from './client.ts';
import type { Condition, QueryResult } from './condition.ts';
import { listFenceDeviceConditions } from './fence-devices.ts';
import {
  listHeartbeatClientConditions,
  listHeartbeatPlacementConditions,
  listHeartbeatRebootConditions,
} from './heartbeat.ts';
import { listPlacementConditions } from './placement.ts';
import { listRebootConditions } from './reboot.ts';
import { listDrbdConditions, listStandbyConditions } from './standby-node.ts';

const aspectSchema = z.enum(['placement', 'fencing', 'standby', 'reboot', 'client']);
type Aspect = z.infer<typeof aspectSchema>;

const schema = z.strictObject({
  /** The aspects not to verify, for a cluster that is incomplete on purpose. */
  skip: z
    .array(aspectSchema)
    .refine((skip) => new Set(skip).size < aspectSchema.options.length, 'cannot skip every aspect')
    .optional(),
});
type Spec = z.infer<typeof schema>;

/** What each aspect compares in every cluster to which it applies. */
const claims: Readonly<Record<Aspect, string>> = {
  placement: "Pacemaker's scheduler plans a takeover for the loss of each node",
  fencing: 'each node has a fence device for each peer',
  standby: 'any DRBD replicas and rule-based parameters agree',
  reboot: 'the nodes have the same cluster settings in corosync.conf',
  client: 'a new client gets a response',
};

const heartbeatClaims: typeof claims = {
  ...claims,
  placement: 'both nodes list the same resources in haresources',
  standby: 'DRBD is in sync',
  reboot: 'ha.cf has not changed since Heartbeat read it',
};

const runsHeartbeat = ({ state }: CheckContext): boolean =>
  getReachableMachines(state).some(({ units }) => units['heartbeat.service']?.active === 'active');

const message = defineMessages({
  'failover.expected': () => 'A static analysis finds no obstacle to a failover',
  'failover.ok': ({ aspects, isHeartbeat }: { aspects: Aspect[]; isHeartbeat: boolean }) =>
    `halab found that ${formatList(aspects.map((aspect) => (isHeartbeat ? heartbeatClaims : claims)[aspect]))}. It did not try a takeover or a reboot.`,
  'failover.single-node': () => 'The lab has only one node, so no node could take over.',
  'failover.node-offline': ({ node }: Strings<'node'>) =>
    `${node} is not online in the cluster, so it could not take over.`,
  'failover.no-votes': ({ node }: Strings<'node'>) =>
    `Corosync on ${node} did not report its votes.`,
  'failover.no-result': ({ machine }: Strings<'machine'>) =>
    `A command that tests the failover did not finish on ${machine}. The VM may be busy, or the cluster may have changed during the check.`,
  'failover.unreadable': ({ machine, error }: Strings<'machine' | 'error'>) =>
    `halab could not evaluate a command that tests the failover on ${machine}: ${error}.`,
});

/**
 * Looks for obstacles to a takeover from any one node, without disturbing the cluster. The
 * commands depend on the cluster's configuration and take seconds, so they run in a second round.
 */
export const failoverCheck = defineCheck(schema, {
  describe: () => message('failover.expected'),
  needsMembership: true,
  getMachines: (_, machines) => machines.map(({ name }) => name),
  getFollowUpCommands(spec, context) {
    const plan = planConditions(spec, context);
    return (isCheckResult(plan) ? [] : plan)
      .flatMap(([, conditions]) => conditions.flatMap(({ queries }) => queries))
      .map(({ machine, run }) => ({ run, on: [machine] }));
  },
  evaluate(spec, context) {
    const plan = planConditions(spec, context);
    if (isCheckResult(plan)) return plan;
    const problems = plan
      .flatMap(([, conditions]) => conditions)
      .flatMap((condition) => evaluateCondition(condition, context.state) ?? []);
    return (
      findWorst(problems) ??
      passed(
        message('failover.ok', {
          aspects: plan.map(([aspect]) => aspect),
          isHeartbeat: runsHeartbeat(context),
        }),
      )
    );
  },
});

/**
 * Returns true if a failure rests on a request that a service or a fence device may only have
 * answered too late. A firewall and a slow VM look the same to one such request.
 */
export const isProbeFailure = ({ code }: CheckResult): boolean =>
  [
    'failover.client-not-served',
    'failover.port-blocked',
    'failover.no-fence-device',
    'failover.level-unusable',
    'failover.device-not-responding',
  ].includes(code);

/** Returns the conditions of each aspect that applies, or the reason why none can be tested. */
function planConditions(
  { skip = [] }: Spec,
  context: CheckContext,
): [Aspect, Condition[]][] | CheckResult {
  const conditions = listConditionsByAspect(context);
  if (isCheckResult(conditions)) return conditions;
  return aspectSchema.options
    .filter((aspect) => !skip.includes(aspect) && conditions[aspect].length > 0)
    .map((aspect) => [aspect, conditions[aspect]]);
}

function listConditionsByAspect(context: CheckContext): Record<Aspect, Condition[]> | CheckResult {
  const nodeNames = getNodeNames(context.machines);
  if (nodeNames.length < 2) return misconfigured(message('failover.single-node'));
  const nodes = requireMachines(context.state, nodeNames);
  if (isCheckResult(nodes)) return nodes;
  const client = findClientMachine(
    context.machines,
    ({ name }) => context.state.machines[name]?.reachable === true,
  );
  const addresses = Object.fromEntries(context.machines.map(({ name, ip }) => [name, ip]));
  const cluster = { nodes, client: client?.name, addresses };
  if (runsHeartbeat(context)) {
    return {
      placement: listHeartbeatPlacementConditions(cluster, context),
      fencing: [],
      standby: listDrbdConditions(cluster),
      reboot: listHeartbeatRebootConditions(cluster, context),
      client: listHeartbeatClientConditions(cluster),
    };
  }
  const view = getClusterView(context);
  if (isCheckResult(view)) return view;
  const offline = nodes.find(
    ({ name }) => !view.status.nodes.some((node) => node.name === name && node.online),
  );
  if (offline !== undefined)
    return failed(message('failover.node-offline', { node: offline.name }));
  const silent = nodes.find(({ corosync }) => corosync === null);
  if (silent !== undefined) return unknown(message('failover.no-votes', { node: silent.name }));
  const pacemaker = { ...cluster, view };
  return {
    placement: listPlacementConditions(pacemaker),
    fencing: isFencingEnabled(view.cib, view.status) ? listFenceDeviceConditions(pacemaker) : [],
    standby: listStandbyConditions(pacemaker),
    reboot: listRebootConditions(pacemaker),
    client: listClientConditions(pacemaker),
  };
}

function evaluateCondition(
  { queries, evaluate }: Condition,
  state: ClusterState,
): CheckResult | null {
  const results: QueryResult[] = [];
  for (const { machine, run } of queries) {
    const machineState = state.machines[machine];
    const result = machineState?.reachable ? machineState.commandOutputs[run] : undefined;
    if (result?.exitCode == null) return unknown(message('failover.no-result', { machine }));
    results.push({ output: result.output, exitCode: result.exitCode });
  }
  try {
    return evaluate(...results);
  } catch (error) {
    const machine = formatList([...new Set(queries.map((query) => query.machine))]);
    return unknown(message('failover.unreadable', { machine, error: (error as Error).message }));
  }
}
