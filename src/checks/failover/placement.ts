import type { CibResource, CorosyncState, RunningResource } from '../../cluster/pacemaker-state.ts';
import { parseCrmMon } from '../../cluster/stacks/pacemaker/parse/pacemaker.ts';
import {
  listActionsNotWaitingFor,
  type PlannedAction,
  parseTransitionGraph,
} from '../../cluster/stacks/pacemaker/parse/transition-graph.ts';
import { formatList } from '../../util/format-list.ts';
import { isFenceAgent } from '../agents/fencing.ts';
import { isFencingEnabled } from '../cluster-options.ts';
import { type ClusterView, getActiveNodes, getInstances, isInstanceOf } from '../cluster-view.ts';
import { defineMessages, type Message, type Strings, withRelated } from '../messages.ts';
import { loadScriptCommand } from '../script-command.ts';
import { type CheckResult, failed, misconfigured, undecidable } from '../verdict.ts';
import {
  type Condition,
  createStateCondition,
  type PacemakerCluster,
  summarizeResult,
} from './condition.ts';
import { listActiveResources } from './resources.ts';

type Failure = Strings<'node'> & { ids: string[] };

const message = defineMessages({
  'failover.not-placed': ({ node, ids: resourceIds }: Failure) =>
    `If ${node} failed, Pacemaker would not recover ${formatList(resourceIds)} on another node. To see the scheduler's scores, run "sudo crm_simulate -LSs --node-fail ${node}".`,
  'failover.before-fencing': ({ node, ids: resourceIds }: Failure) =>
    `If ${node} failed, Pacemaker would consider ${formatList(resourceIds)} stopped without waiting until ${node} is fenced, so two nodes could run the same resource. Check the meta attribute "requires", which should be "fencing".`,
  'failover.before-promotion': ({ node, id }: Strings<'node' | 'id'>) =>
    `If ${node} failed, Pacemaker would start ${id} without waiting until DRBD is promoted, so the mount could fail. Order the start after the "promote" action.`,
  'failover.unmanaged': ({ id }: Strings<'id'>) =>
    `${id} is unmanaged or in maintenance mode, so Pacemaker would not recover it.`,
  'failover.no-score': ({ id, node }: Strings<'id' | 'node'>) =>
    `The scheduler cannot predict whether ${id} would be promoted on ${node}, because the agent only sets its promotion score after it has started there. Test this failover with a drill.`,
  'failover.no-quorum': ({ nodes }: { nodes: string[] }) =>
    `${formatList(nodes)} would not have quorum by ${nodes.length === 1 ? 'itself' : 'themselves'}.`,
  'failover.quorum-ignored': ({ isAtBootOnly }: { isAtBootOnly: boolean }) =>
    `no-quorum-policy is set to "ignore", so a node that ${isAtBootOnly ? 'boots without contact to its peer would not wait for that peer (wait_for_all), and' : 'is cut off from the majority'} would start the resources by itself. Remove the property.`,
  'failover.node-unavailable': ({ node, mode }: Strings<'node' | 'mode'>) =>
    `${node} is in ${mode} mode, so it starts no resources.`,
  'failover.banned': ({ constraint, id, node }: Strings<'constraint' | 'id' | 'node'>) =>
    `The constraint ${constraint} bans ${id} from ${node}.`,
  'failover.fail-count': ({ id, node }: Strings<'id' | 'node'>) =>
    `${id} has failed on ${node}, which may ban it from that node until you run "sudo crm_resource --cleanup".`,
});

/**
 * Simulates the failure of each node with Pacemaker's scheduler. Every active resource must end up
 * running in its present role. If fencing is enabled, no resource of the failed node may count as
 * stopped before that node has been fenced.
 */
export const listPlacementConditions = (cluster: PacemakerCluster): Condition[] => [
  createStateCondition(checkResourcesAreManaged(cluster.view)),
  createStateCondition(checkQuorumIsObeyed(cluster)),
  ...listSimulations(cluster),
];

/** Two votes protect nothing, unless wait_for_all or a tie-breaker is on (votequorum(5)). */
function checkQuorumIsObeyed({ view, nodes }: PacemakerCluster): CheckResult | null {
  if (view.cib.properties['no-quorum-policy']?.toLowerCase() !== 'ignore') return null;
  const votes = nodes.flatMap(({ corosync }) => corosync ?? []);
  const hasFlag = (flag: string): boolean => votes.some(({ flags }) => flags.includes(flag));
  const hasMajority =
    votes.some(({ expectedVotes }) => expectedVotes > 2) || hasFlag('AutoTieBreaker');
  return hasMajority || hasFlag('WaitForAll')
    ? misconfigured(message('failover.quorum-ignored', { isAtBootOnly: !hasMajority }))
    : null;
}

/** Checks for unmanaged resources, with which crm_simulate cannot complete its transition. */
function checkResourcesAreManaged({ status }: ClusterView): CheckResult | null {
  const unmanaged = status.resources.find(
    ({ active, managed, agent }) => active && !managed && !isFenceAgent(agent),
  );
  return unmanaged === undefined
    ? null
    : failed(message('failover.unmanaged', { id: unmanaged.id }));
}

const listSimulations = (cluster: PacemakerCluster): Condition[] =>
  cluster.nodes.flatMap(({ name: node, corosync }, index, nodes) => {
    // All survivors would compute the same result, so each node runs only one simulation.
    const survivor = nodes[(index + 1) % nodes.length];
    if (survivor === undefined) return [];
    const survivors = nodes.map(({ name }) => name).filter((name) => name !== node);
    const hasQuorum = hasQuorumWithout(corosync?.nodeId, survivor.corosync);
    const variables = { failed_node: node, has_quorum: String(hasQuorum) };
    return {
      queries: [
        { machine: survivor.name, run: loadScriptCommand('simulate-node-failure.sh', variables) },
      ],
      evaluate(result) {
        if (result.exitCode !== 0) throw new Error(summarizeResult(result));
        const [graph = '', status = ''] = result.output.split(/^---$/m);
        const simulated = parseCrmMon(status).resources;
        for (const name of survivors) {
          const unscored = findUnscoredClone(cluster.view, name, simulated);
          if (unscored !== undefined)
            return undecidable(message('failover.no-score', { id: unscored.id, node: name }));
        }
        const lost = listLostResources(cluster.view, node, simulated);
        if (lost.length === 0) {
          const actions = parseTransitionGraph(graph);
          return (
            checkFencingComesFirst(cluster.view, node, actions) ??
            checkPromotionComesFirst(cluster.view, node, actions)
          );
        }
        return withRelated(
          failed(message('failover.not-placed', { node, ids: lost.map(({ id }) => id) })),
          ...(hasQuorum
            ? survivors.map((name) => findObstacle(cluster.view, name))
            : [message('failover.no-quorum', { nodes: survivors })]),
        );
      },
    };
  });

/**
 * Returns true if the cluster would keep its quorum after losing one node. crm_simulate cannot work
 * this out, because Corosync counts the votes. The rules are those of votequorum(5).
 */
function hasQuorumWithout(nodeId: number | undefined, corosync: CorosyncState | null): boolean {
  if (corosync === null) return false;
  const { flags, members, totalVotes, expectedVotes } = corosync;
  const votes = totalVotes - (members.find((member) => member.nodeId === nodeId)?.votes ?? 0);
  const winsTie =
    flags.includes('2Node') ||
    (flags.includes('AutoTieBreaker') && members.some((member) => member.nodeId < (nodeId ?? 0)));
  return 2 * votes > expectedVotes || (2 * votes === expectedVotes && winsTie);
}

/**
 * Returns a promotable resource that the simulation starts on the survivor but cannot promote,
 * because no agent has run there to set a promotion score. A stacked DRBD resource is an example.
 */
const findUnscoredClone = (
  { status }: ClusterView,
  survivor: string,
  simulated: readonly RunningResource[],
): RunningResource | undefined =>
  simulated.find(
    ({ id, role, nodes }) =>
      role === 'Unpromoted' &&
      nodes.includes(survivor) &&
      !getActiveNodes(status, id.replace(/:\d+$/, '')).includes(survivor),
  );

/** Returns the resources that are active now, but not in that role after the simulated failure. */
function listLostResources(
  view: ClusterView,
  failedNode: string,
  simulated: readonly RunningResource[],
): CibResource[] {
  return listActiveResources(view).filter(({ id }) => {
    const isPromoted = getInstances(view.status, id).some(({ role }) => role === 'Promoted');
    return !simulated.some(
      (instance) =>
        isInstanceOf(instance.id, id) &&
        instance.role === (isPromoted ? 'Promoted' : 'Started') &&
        instance.nodes.some((node) => node !== failedNode),
    );
  });
}

/** Returns a visible reason why a node might not run a resource, or null if there is none. */
function findObstacle({ status }: ClusterView, node: string): Message | null {
  const { standby, maintenance } = status.nodes.find(({ name }) => name === node) ?? {};
  if (standby || maintenance)
    return message('failover.node-unavailable', {
      node,
      mode: standby ? 'standby' : 'maintenance',
    });
  const ban = status.bans.find((candidate) => candidate.node === node);
  if (ban !== undefined)
    return message('failover.banned', { constraint: ban.id, id: ban.resource, node });
  const failure = status.failCounts.find((candidate) => candidate.node === node);
  return failure === undefined
    ? null
    : message('failover.fail-count', { id: failure.resource, node });
}

/** Checks that no DRBD device would be mounted before its promotion. */
function checkPromotionComesFirst(
  { cib }: ClusterView,
  node: string,
  actions: readonly PlannedAction[],
): CheckResult | null {
  const started = listActionsNotWaitingFor('promote', actions)
    .filter(({ operation }) => operation === 'start')
    .map(({ resource }) => resource);
  const early = cib.resources.find(
    ({ id, parameters }) => started.includes(id) && parameters.device?.startsWith('/dev/drbd'),
  );
  return early === undefined
    ? null
    : misconfigured(message('failover.before-promotion', { node, id: early.id }));
}

/** Checks that no resource of the failed node would count as stopped before that node is fenced. */
function checkFencingComesFirst(
  { cib, status }: ClusterView,
  node: string,
  actions: readonly PlannedAction[],
): CheckResult | null {
  if (!isFencingEnabled(cib, status)) return null;
  const ids = listActionsNotWaitingFor('stonith', actions)
    .filter(({ operation }) => operation === 'stop')
    .flatMap(({ resource }) => resource ?? [])
    .filter((id) =>
      getInstances(status, id).some(
        ({ agent, nodes }) => nodes.includes(node) && !isFenceAgent(agent),
      ),
    );
  return ids.length === 0 ? null : misconfigured(message('failover.before-fencing', { node, ids }));
}
