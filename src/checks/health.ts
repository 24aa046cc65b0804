// Checks of a configured resource's runtime state, shared by several kinds of check.

import type {
  CibOperation,
  CibResource,
  Failure,
  PacemakerNode,
  PacemakerStatus,
} from '../cluster/pacemaker-state.ts';
import { formatList } from '../util/format-list.ts';
import { isFenceAgent } from './agents/fencing.ts';
import { isFencingEnabled, isInMaintenanceMode } from './cluster-options.ts';
import {
  type ClusterView,
  getActiveNodes,
  getAncestors,
  getInstances,
  getSelfAndAncestorIds,
  isCloned,
  isInstanceOf,
} from './cluster-view.ts';
import { createDefaultOperation, getEffectiveOnFail } from './effective-operations.ts';
import { type CheckContext, hasSameNames } from './machines.ts';
import { defineMessages, type Message, type Strings, withRelated } from './messages.ts';
import { getMetaAttribute } from './meta.ts';
import { parseBoolean } from './settings.ts';
import { type CheckResult, failed } from './verdict.ts';

/** A failed resource action from Pacemaker's history. */
export type FailedAction = Strings<'operation' | 'node' | 'reason'>;

/**
 * Formats a resource's failed action for use in a message about that resource, such as "its start
 * failed on node1 (no such device)".
 */
export const formatFailedAction = ({ operation, node, reason }: FailedAction): string =>
  `its ${operation} failed on ${node} (${reason})`;

const unavailableTexts = {
  offline: 'offline',
  pending: 'still joining',
  standby: 'in standby',
  maintenance: 'in maintenance mode',
} as const;

/** A node state in which Pacemaker places no resources on the node. */
type UnavailableState = keyof typeof unavailableTexts;

type Id = Strings<'id'>;
type Location = { reportedBy: string; nodes: string[] };

const message = defineMessages({
  'health.cluster-maintenance': () =>
    'The whole cluster is in maintenance mode (maintenance-mode), so it does not start, stop or monitor anything.',
  'health.orphaned': ({ id }: Id) =>
    `${id} is orphaned: it is still running but is no longer in the configuration.`,
  'health.node-maintenance': ({ id, node }: Strings<'id' | 'node'>) =>
    `${id} runs on ${node}, which is in maintenance mode, so the cluster does not manage it.`,
  'health.maintenance': ({ id }: Id) =>
    `${id} is in maintenance mode, so the cluster does not manage it.`,
  'health.unmanaged': ({ id }: Id) =>
    `${id} is unmanaged (is-managed=false), so the cluster would not recover it.`,
  'health.failed': ({ id, failure }: Id & { failure: FailedAction | null }) =>
    `${id} has failed${failure === null ? '' : `: ${formatFailedAction(failure)}`}. Run "crm_mon -1" for details.`,
  'health.blocked': ({ id }: Id) =>
    `${id} is blocked: the cluster no longer acts on it. Run "crm_mon -1rf" to see why.`,
  'health.blocked-multiple-active': ({
    id,
    culprit: duplicatedResourceId,
    nodes,
  }: Strings<'id' | 'culprit'> & { nodes: string[] }) =>
    `${id} is blocked: ${duplicatedResourceId === id ? 'it' : duplicatedResourceId} is active on ${formatList(nodes)} at the same time, and multiple-active=block prevents recovery. Stop the extra instance manually, then run "crm_resource --refresh --resource ${duplicatedResourceId}".`,
  'health.blocked-on-fail': ({ id, failure }: Id & { failure: FailedAction }) =>
    `${id} is blocked: ${formatFailedAction(failure)}, and on-fail=block prevents recovery. Fix the cause, then run "crm_resource --cleanup --resource ${id}".`,
  'health.blocked-failed-stop': ({
    id,
    failure,
    lacksDevice,
  }: Id & { failure: FailedAction; lacksDevice: boolean }) =>
    `${id} is blocked: ${formatFailedAction(failure)}, and the cluster cannot continue safely without ${lacksDevice ? 'a fence device' : 'fencing'}.`,
  'health.blocked-ticket': ({ id, ticket, constraint }: Strings<'id' | 'ticket' | 'constraint'>) =>
    `${id} is blocked: it needs the cluster ticket ${ticket}, which is not granted, and the constraint ${constraint} sets loss-policy=freeze.`,
  'health.disabled': ({ id }: Id) => `${id} is configured but disabled (target-role=Stopped).`,
  'health.all-stopped': ({ id }: Id) =>
    `${id} is not started: the cluster property stop-all-resources stops everything.`,
  'health.no-quorum': ({ id }: Id) => `${id} is not started: the cluster has no quorum.`,
  'health.no-fence-device': ({ id }: Id) =>
    `${id} is not started. Fencing is enabled and there is no fence device, so the cluster starts nothing.`,
  'health.waiting-for-fencing': ({ id, node }: Strings<'id' | 'node'>) =>
    `${id} is not started: ${node} is unclean, and the cluster waits until it is fenced.`,
  'health.no-eligible-node': ({ id }: Id) => `${id} is not started: no node can run it.`,
  'health.nodes-unavailable': ({ nodes, state }: { nodes: string[]; state: UnavailableState }) =>
    `${formatList(nodes)} ${nodes.length === 1 ? 'is' : 'are'} ${unavailableTexts[state]}.`,
  'health.banned': ({ constraint, node }: Strings<'constraint' | 'node'>) =>
    `The constraint ${constraint} bans the resource from ${node}.`,
  'health.failed-on-node': ({ operation, node, reason }: FailedAction) =>
    `The resource's ${operation} operation failed on ${node} (${reason}).`,
  'health.stopped-after-failure': ({ id, failure }: Id & { failure: FailedAction }) =>
    `${id} is not started: ${formatFailedAction(failure)}.`,
  'health.not-started': ({ id }: Id) => `${id} is configured, but not started anywhere.`,
  'health.in-transition': ({ id, action }: Strings<'id' | 'action'>) =>
    `${id} is still ${action.toLowerCase()}.`,
  'health.node-unreachable': ({
    id,
    reportedBy: reportingNode,
    node,
    reason,
  }: Strings<'id' | 'reportedBy' | 'node' | 'reason'>) =>
    `${reportingNode} reports ${id} as started on ${node}, but ${node} cannot be reached (${reason}).`,
  'health.node-lost': ({ id, node, unclean }: Strings<'id' | 'node'> & { unclean: boolean }) =>
    `${id} was last seen on ${node}, which is ${unclean ? 'unclean' : 'offline'}.`,
  'health.nodes-disagree': ({ id, first, second }: Id & { first: Location; second: Location }) =>
    `The nodes do not agree: ${first.reportedBy} sees ${id} on ${formatList(first.nodes)}, but ${second.reportedBy} sees it on ${formatList(second.nodes)}.`,
  'health.split-brain': ({ id, nodes }: Id & { nodes: string[] }) =>
    `${formatList(nodes)} ${nodes.length === 2 ? 'both' : 'all'} claim to run ${id}: the cluster is partitioned.`,
});

/**
 * Returns a failure if a resource is orphaned, blocked, in maintenance mode, unmanaged or failed.
 * Returns null otherwise. A resource that is merely stopped passes this check.
 */
export function checkManagedAndHealthy(
  resource: CibResource,
  view: ClusterView,
): CheckResult | null {
  const { id } = resource;
  const { status, cib } = view;
  if (isInMaintenanceMode(cib)) return failed(message('health.cluster-maintenance'));
  for (const instance of getInstances(status, id)) {
    if (instance.orphaned) return failed(message('health.orphaned', { id }));
    if (instance.blocked) return failed(explainBlocked(resource, view));
    const node = status.nodes.find(
      ({ name, maintenance }) => maintenance && instance.nodes.includes(name),
    );
    if (node !== undefined)
      return failed(message('health.node-maintenance', { id, node: node.name }));
    if (instance.maintenance) return failed(message('health.maintenance', { id }));
    if (!instance.managed) return failed(message('health.unmanaged', { id }));
    if (instance.failed)
      return failed(message('health.failed', { id, failure: findFailedAction(status, id) }));
  }
  return null;
}

/**
 * Returns the reason why Pacemaker has blocked a resource, which means that Pacemaker no longer
 * starts or stops the resource. Pacemaker 3.0.0 blocks a resource in these cases:
 * - The resource is active on several nodes and has multiple-active=block (lib/pengine/native.c).
 * - An action with on-fail=block failed (lib/pengine/unpack.c).
 * - A stop action failed, and fencing is not available (lib/pengine/unpack.c).
 * - The resource lost a ticket and has loss-policy=freeze (pcmk_sched_tickets.c).
 */
function explainBlocked(resource: CibResource, { status, cib }: ClusterView): Message {
  const { id } = resource;
  const group = [resource, ...getAncestors(cib, resource)].find(({ kind }) => kind === 'group');
  const members = cib.resources.filter(({ parent }) => group !== undefined && parent === group.id);
  const culprit = [resource, ...members].find(
    (member) =>
      getActiveNodes(status, member.id).length > 1 &&
      !isCloned(cib, member.id) &&
      getMetaAttribute(member, 'multiple-active', cib)?.toLowerCase() === 'block',
  );
  if (culprit !== undefined) {
    const nodes = getActiveNodes(status, culprit.id);
    return message('health.blocked-multiple-active', { id, culprit: culprit.id, nodes });
  }
  const blocking = findFailedAction(status, id, ({ operation }) =>
    getOperations(resource, operation)
      .map((candidate) => getEffectiveOnFail(candidate, cib))
      .some(({ action, isConfigured }) => isConfigured && action === 'block'),
  );
  if (blocking !== null) return message('health.blocked-on-fail', { id, failure: blocking });
  const failedStop = findFailedAction(status, id, ({ operation }) => operation === 'stop');
  if (failedStop !== null) {
    const lacksDevice = lacksFenceDevice({ cib, status });
    return message('health.blocked-failed-stop', { id, failure: failedStop, lacksDevice });
  }
  const ids = getSelfAndAncestorIds(cib, resource);
  const constraint = cib.constraints.find(
    ({ kind, attributes }) =>
      kind === 'ticket' &&
      attributes['loss-policy'] === 'freeze' &&
      ids.includes(attributes.rsc ?? ''),
  );
  if (constraint === undefined) return message('health.blocked', { id });
  const { ticket = '' } = constraint.attributes;
  return message('health.blocked-ticket', { id, ticket, constraint: constraint.id });
}

/** Returns true if fencing is enabled but no fence device is configured. */
const lacksFenceDevice = ({ cib, status }: Pick<ClusterView, 'cib' | 'status'>): boolean =>
  isFencingEnabled(cib, status) && !cib.resources.some(({ agent }) => isFenceAgent(agent));

/**
 * Returns a resource's operations that have the given name, such as "stop". If the resource
 * configures no such operation, returns one operation with Pacemaker's default settings.
 */
function getOperations({ operations }: CibResource, name: string): CibOperation[] {
  const configured = operations.filter((operation) => operation.name === name);
  return configured.length > 0 ? configured : [createDefaultOperation(name)];
}

/**
 * Searches the failed actions that Pacemaker has recorded for a resource. Returns the first action
 * that satisfies the predicate, or null if there is none.
 */
export function findFailedAction(
  { failures }: PacemakerStatus,
  id: string,
  predicate: (failure: Failure) => boolean = () => true,
): FailedAction | null {
  const failure = failures.find(
    (candidate) => isInstanceOf(candidate.resource, id) && predicate(candidate),
  );
  if (failure === undefined) return null;
  const { operation, node, exitReason, exitStatus } = failure;
  return { operation, node, reason: exitReason === '' ? exitStatus : exitReason };
}

/**
 * Checks that a resource is running on at least one node. Returns null if it is, or a failure that
 * gives the most likely reason why it is stopped.
 */
export function checkStarted(resource: CibResource, view: ClusterView): CheckResult | null {
  if (getActiveNodes(view.status, resource.id).length > 0) return null;
  return failed(explainStopped(resource, view));
}

/**
 * Returns the most likely reason why a resource is stopped. Current conditions, such as a lack of
 * quorum, are considered before recorded failures, because a recorded failure may be old.
 */
function explainStopped(resource: CibResource, view: ClusterView): Message {
  const { id } = resource;
  const { status, cib } = view;
  if (getInstances(status, id).some(({ targetRole }) => targetRole?.toLowerCase() === 'stopped')) {
    return message('health.disabled', { id });
  }
  if (parseBoolean(cib.properties['stop-all-resources'] ?? 'false') === true) {
    return message('health.all-stopped', { id });
  }
  const policy = status.options['no-quorum-policy'] ?? cib.properties['no-quorum-policy'];
  if (!status.quorate && policy !== 'ignore') return message('health.no-quorum', { id });
  if (lacksFenceDevice(view)) return message('health.no-fence-device', { id });
  const unclean = status.nodes.find((node) => node.unclean);
  if (unclean !== undefined && isFencingEnabled(cib, status)) {
    return message('health.waiting-for-fencing', { id, node: unclean.name });
  }
  const reasons = findReasonsNoNodeCanRun(resource, view);
  if (reasons !== null) return withRelated(message('health.no-eligible-node', { id }), ...reasons);
  const failure = findFailedAction(status, id);
  if (failure !== null) return message('health.stopped-after-failure', { id, failure });
  return message('health.not-started', { id });
}

/**
 * Explains why a resource cannot run on any node. For example, one node may be in standby while a
 * constraint bans the resource from the other node. Returns null if some node can run the resource,
 * or if earlier failures of the resource are the only obstacle (Pacemaker 3.0.0:
 * pcmk_sched_nodes.c, pcmk__node_available).
 */
function findReasonsNoNodeCanRun(
  resource: CibResource,
  { status, cib }: ClusterView,
): Message[] | null {
  const { nodes } = status;
  const [commonState] = nodes.map(getUnavailableState);
  if (commonState != null && nodes.every((node) => getUnavailableState(node) === commonState)) {
    return [
      message('health.nodes-unavailable', {
        nodes: nodes.map(({ name }) => name),
        state: commonState,
      }),
    ];
  }
  const ids = getSelfAndAncestorIds(cib, resource);
  const exclusions = nodes.map((node) => {
    const state = getUnavailableState(node);
    if (state !== null) return message('health.nodes-unavailable', { nodes: [node.name], state });
    const ban = status.bans.find(
      (candidate) =>
        candidate.node === node.name &&
        ids.includes(candidate.resource) &&
        !candidate.promotedOnly &&
        candidate.weight === Number.NEGATIVE_INFINITY,
    );
    return ban === undefined
      ? null
      : message('health.banned', { constraint: ban.id, node: node.name });
  });
  if (exclusions.every((exclusion) => exclusion === null)) return null;
  const reasons = nodes.flatMap(({ name }, index) => {
    const failure = findFailedAction(status, resource.id, ({ node }) => node === name);
    return exclusions[index] ?? (failure === null ? [] : message('health.failed-on-node', failure));
  });
  return reasons.length === nodes.length ? reasons : null;
}

/**
 * Returns the node state, such as standby or maintenance, that prevents Pacemaker from placing
 * resources on the node. Returns null if the node is available.
 */
function getUnavailableState({
  online,
  pending,
  standby,
  maintenance,
}: PacemakerNode): UnavailableState | null {
  if (!online) return 'offline';
  if (pending) return 'pending';
  if (standby) return 'standby';
  return maintenance ? 'maintenance' : null;
}

/**
 * Checks whether halab can trust Pacemaker's report of where a resource runs. Returns null if so.
 * Returns a failed or unknown result in these cases:
 * - The resource is starting or stopping.
 * - The resource's node is offline or unreachable.
 * - The nodes disagree about where the resource runs.
 */
export function checkLocationIsCertain(
  { id }: CibResource,
  view: ClusterView,
  { state }: CheckContext,
): CheckResult | null {
  const { status, reportedBy } = view;
  const busy = getInstances(status, id).find(
    ({ pending, role }) => pending !== null || role === 'Starting' || role === 'Stopping',
  );
  if (busy !== undefined)
    return failed(message('health.in-transition', { id, action: busy.pending ?? busy.role }));
  const nodes = getActiveNodes(status, id);
  for (const node of nodes) {
    const machine = state.machines[node];
    if (machine !== undefined && !machine.reachable) {
      return failed(
        message('health.node-unreachable', { id, reportedBy, node, reason: machine.reason }),
      );
    }
    const nodeStatus = status.nodes.find(({ name }) => name === node);
    if (nodeStatus !== undefined && (!nodeStatus.online || nodeStatus.unclean)) {
      return failed(message('health.node-lost', { id, node, unclean: nodeStatus.unclean }));
    }
  }
  for (const other of view.others) {
    const second = { reportedBy: other.reportedBy, nodes: getActiveNodes(other.status, id) };
    if (other.status.dc === null || hasSameNames(second.nodes, nodes)) continue;
    if (other.status.dc === status.dc) {
      return failed(message('health.nodes-disagree', { id, first: { reportedBy, nodes }, second }));
    }
    // An isolated node may be wrong about other nodes, but not about itself.
    if (second.nodes.includes(other.reportedBy)) {
      return failed(message('health.split-brain', { id, nodes: [...nodes, other.reportedBy] }));
    }
  }
  return null;
}
