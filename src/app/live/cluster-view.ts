import { isAddressHeldByHeartbeat } from '../../checks/haresources.ts';
import {
  type CheckContext,
  findAddressHolders,
  getNodeNames,
  getReachableMachines,
} from '../../checks/machines.ts';
import type { HeldResources } from '../../cluster/heartbeat-state.ts';
import type {
  PacemakerNode,
  PacemakerStatus,
  RunningResource,
} from '../../cluster/pacemaker-state.ts';
import { getActiveNodes } from '../../cluster/stacks/heartbeat/status.ts';
import type {
  ClusterState,
  DrbdResource,
  MachineState,
  ReachableMachine,
} from '../../cluster/state.ts';
import type { Machine } from '../../lab/state/machine.ts';

// Converts the result of a poll into the cluster part of the lab view, grouped by node.

/**
 * A node's Pacemaker status. Most values match crm_mon. The others are:
 * - `electing`: Pacemaker runs, but there is no DC yet.
 * - `starting`: the service is active, but Pacemaker does not respond yet.
 * - `undetected`: the node is unreachable, but its peers still report it as a member.
 * - `unconfigured`: the node has no cluster configuration.
 * - `unknown`: the node is unreachable, and no peer reports on it.
 */
export type NodeStatus =
  | 'online'
  | 'standby'
  | 'maintenance'
  | 'pending'
  | 'electing'
  | 'starting'
  | 'stopped'
  | 'offline'
  | 'unclean'
  | 'undetected'
  | 'unconfigured'
  | 'unknown';

export interface NodeView {
  readonly status: NodeStatus;
  readonly isDc: boolean;
  /** The node's Corosync membership, or null if Corosync is stopped or the node is unreachable. */
  readonly membership: {
    /** The other members of the partition. */
    readonly peers: readonly string[];
    readonly votes: number;
    readonly expectedVotes: number;
    readonly quorate: boolean;
  } | null;
  /**
   * The node's Heartbeat status. Null if the node does not use Heartbeat, if Pacemaker has replaced
   * it, or if the node is unreachable and no peer reports on it.
   */
  readonly heartbeat: HeartbeatView | null;
}

/** A node's status in a Heartbeat cluster. */
export interface HeartbeatView {
  /**
   * - `peer-dead`: the node is active and considers its peer dead.
   * - `starting`: Heartbeat has started, but has not heard from the peer yet.
   * - `undetected`: the node is unreachable, but its peer still reports it as active.
   * - `unconfigured`: the course uses Heartbeat, but the node is not set up for it yet.
   */
  readonly status:
    | 'active'
    | 'peer-dead'
    | 'joining'
    | 'starting'
    | 'stopped'
    | 'dead'
    | 'undetected'
    | 'unconfigured';
  /** The resources that the node holds, or null if Heartbeat does not report them. */
  readonly holds: HeldResources | null;
}

export type ResourceProblem =
  'blocked' | 'failed' | 'orphaned' | 'multiple-active' | 'unmanaged' | 'disabled' | 'stopped';

export interface ResourceView {
  readonly id: string;
  readonly agent: string;
  /**
   * The nodes where the resource is active, with its role there, such as "Started", "Promoted" or
   * "Stopping". `isConfirmed` is false if the node is unreachable or offline.
   */
  readonly locations: readonly {
    readonly node: string;
    readonly role: string;
    readonly isConfirmed: boolean;
  }[];
  /** The most serious abnormal condition of the resource, or null if there is none. */
  readonly problem: ResourceProblem | null;
  /** Pacemaker's failed actions for the resource, such as "start on node1: not installed". */
  readonly failures: readonly string[];
}

export interface DrbdView {
  readonly name: string;
  readonly nodes: readonly {
    readonly node: string;
    readonly role: string;
    /** The state of the node's local disk, such as "UpToDate". */
    readonly disk: string;
    /** The progress of the resync, or null if the node is not a sync target. */
    readonly syncPercent: number | null;
    /** "Connected", or the state of the first peer connection that is not. */
    readonly connection: string;
  }[];
}

interface Partition {
  readonly status: PacemakerStatus;
  /** The nodes that report this status. */
  readonly members: readonly string[];
}

/**
 * Returns the Pacemaker status of each cluster partition that has elected a Designated Controller
 * (DC). Partitions with quorum come first. More than one result means that the cluster is split.
 */
export function findPartitions(state: ClusterState, machines: readonly Machine[]): Partition[] {
  const nodes = getNodeNames(machines);
  const reports = getReachableMachines(state).flatMap(({ name, pacemaker }) =>
    nodes.includes(name) && pacemaker !== null && pacemaker.dc !== null
      ? [{ name, dc: pacemaker.dc, status: pacemaker }]
      : [],
  );
  return [...new Set(reports.map(({ dc }) => dc))]
    .map((dc) => {
      const members = reports.filter((report) => report.dc === dc);
      // Prefer the DC's status, which is the most recent.
      const { status } =
        members.find(({ name }) => name === dc) ?? (members[0] as (typeof members)[0]);
      return { status, members: members.map(({ name }) => name) };
    })
    .toSorted((a, b) => Number(b.status.quorate) - Number(a.status.quorate));
}

/**
 * Builds the status that the UI shows for a node: its Pacemaker status, Corosync membership and
 * Heartbeat status. For an unreachable node, this uses the status that the other nodes report.
 * @param track The cluster stack that the course teaches. In a Heartbeat course, a node that has no
 * Heartbeat configuration is shown as "not configured".
 */
export function buildNodeView(
  state: ClusterState,
  machines: readonly Machine[],
  name: string,
  track: string,
): NodeView {
  const machine = state.machines[name];
  const isReachable = machine?.reachable === true;
  return {
    status: isReachable
      ? getLocalStatus(machine)
      : getStatusFromPeers(name, findPartitions(state, machines)),
    isDc: isReachable && machine.pacemaker?.dc === name,
    membership: getMembership(machine, machines),
    heartbeat: isReachable ? getLocalHeartbeat(machine, track) : getHeartbeatFromPeer(name, state),
  };
}

function getLocalStatus({
  name,
  pacemaker,
  units,
  corosyncConf,
  problems,
}: ReachableMachine): NodeStatus {
  if (pacemaker === null) {
    const isActive = (unit: string): boolean => units[unit]?.active === 'active';
    if (isActive('pacemaker.service')) return 'starting';
    // An unreadable corosync.conf still counts as a configuration.
    const isConfigured =
      corosyncConf !== null || problems.some(({ part }) => part === 'corosyncConf');
    return isConfigured || isActive('corosync.service') ? 'stopped' : 'unconfigured';
  }
  if (pacemaker.dc === null) return 'electing';
  const node = pacemaker.nodes.find((candidate) => candidate.name === name);
  return node === undefined ? 'offline' : toNodeStatus(node);
}

function toNodeStatus({
  online,
  pending,
  maintenance,
  standby,
  unclean,
}: PacemakerNode): NodeStatus {
  if (unclean) return 'unclean';
  if (pending) return 'pending';
  if (!online) return 'offline';
  if (maintenance) return 'maintenance';
  return standby ? 'standby' : 'online';
}

/** Returns the Pacemaker status that the other nodes report for an unreachable node. */
function getStatusFromPeers(name: string, [partition]: readonly Partition[]): NodeStatus {
  const node = partition?.status.nodes.find((candidate) => candidate.name === name);
  if (node === undefined) return 'unknown';
  const status = toNodeStatus(node);
  return status === 'unclean' || status === 'offline' ? status : 'undetected';
}

function getMembership(
  machine: MachineState | undefined,
  machines: readonly Machine[],
): NodeView['membership'] {
  if (machine?.reachable !== true || machine.corosync === null) return null;
  const { members, totalVotes, expectedVotes, quorate } = machine.corosync;
  // Corosync names a member by its IP address if /etc/hosts has no entry for it.
  const names = members.map(
    ({ name }) => machines.find(({ links }) => links.some(({ ip }) => ip === name))?.name ?? name,
  );
  const peers = names.filter((name) => name !== machine.name);
  return { peers, votes: totalVotes, expectedVotes, quorate };
}

function getLocalHeartbeat(machine: ReachableMachine, track: string): HeartbeatView | null {
  const { name, heartbeat, units } = machine;
  // Heartbeat's files remain on a node after a migration to Pacemaker.
  const isReplaced = getLocalStatus(machine) !== 'unconfigured';
  if (heartbeat === null)
    return track === 'heartbeat' && !isReplaced ? { status: 'unconfigured', holds: 'none' } : null;
  if (heartbeat.status !== null) {
    const active = getActiveNodes(heartbeat);
    const status = active.some((node) => node !== name) ? 'active' : 'peer-dead';
    return {
      status: active.includes(name) ? status : 'joining',
      holds: heartbeat.status.holds,
    };
  }
  if (units['heartbeat.service']?.active === 'active') return { status: 'starting', holds: null };
  return isReplaced ? null : { status: 'stopped', holds: null };
}

/**
 * Returns the Heartbeat status of the unreachable node `name`, as its peer reports it. Returns null
 * if no reachable peer reports one.
 */
function getHeartbeatFromPeer(name: string, state: ClusterState): HeartbeatView | null {
  const peer = getReachableMachines(state).find(
    ({ heartbeat }) => (heartbeat?.status ?? null) !== null,
  );
  if (peer === undefined) return null;
  const isDeclaredDead = !getActiveNodes(peer.heartbeat).includes(name);
  return { status: isDeclaredDead ? 'dead' : 'undetected', holds: null };
}

/**
 * Lists all Pacemaker resources with their locations and problems, in the order in which Pacemaker
 * reports them. In a split cluster, the partitions may disagree about what runs on a node. In that
 * case, this trusts the partition that contains the node.
 */
export function buildResourceViews(
  state: ClusterState,
  machines: readonly Machine[],
): ResourceView[] {
  const partitions = findPartitions(state, machines);
  const reported = partitions.flatMap(({ status, members }) =>
    status.resources.map((resource) => ({ resource, members, status })),
  );
  const ids = [...new Set(reported.map(({ resource }) => stripCloneSuffix(resource.id)))];
  return ids.map((id) => {
    const instances = reported.filter(({ resource }) => stripCloneSuffix(resource.id) === id);
    const locations = instances.flatMap(({ resource, members, status }) =>
      resource.nodes
        // A node's own partition takes precedence over what other partitions report.
        .filter(
          (node) =>
            members.includes(node) ||
            !partitions.some((partition) => partition.members.includes(node)),
        )
        .map((node) => ({
          node,
          role: resource.pending ?? resource.role,
          isConfirmed:
            state.machines[node]?.reachable === true &&
            status.nodes.some(({ name, online }) => name === node && online),
        })),
    );
    const resources = instances.map(({ resource }) => resource);
    return {
      id,
      agent: resources[0]?.agent ?? '',
      locations,
      problem: findProblem(resources, locations.length),
      failures: listFailedActions(id, partitions),
    };
  });
}

/** Removes the instance number from the ID of a clone instance: "vip:0" becomes "vip". */
const stripCloneSuffix = (id: string): string => id.replace(/:\d+$/, '');

function findProblem(
  instances: readonly RunningResource[],
  activeCount: number,
): ResourceProblem | null {
  const hasInstance = (predicate: (instance: RunningResource) => boolean): boolean =>
    instances.some(predicate);
  if (hasInstance(({ blocked }) => blocked)) return 'blocked';
  if (hasInstance(({ failed }) => failed)) return 'failed';
  if (hasInstance(({ orphaned }) => orphaned)) return 'orphaned';
  const isCloned = hasInstance(({ parents }) => parents.some(({ kind }) => kind !== 'group'));
  if (activeCount > 1 && !isCloned) return 'multiple-active';
  if (hasInstance(({ managed, maintenance }) => maintenance || !managed)) return 'unmanaged';
  if (activeCount > 0) return null;
  return hasInstance(({ targetRole }) => targetRole === 'Stopped') ? 'disabled' : 'stopped';
}

function listFailedActions(id: string, partitions: readonly Partition[]): string[] {
  const descriptions = partitions
    .flatMap(({ status }) => status.failures)
    .filter(({ resource }) => stripCloneSuffix(resource) === id)
    .map(
      ({ operation, node, exitReason, exitStatus }) =>
        `${operation} on ${node}: ${exitReason || exitStatus}`,
    );
  return [...new Set(descriptions)];
}

/**
 * Lists all DRBD resources, each with its role, disk state and connection state on every reachable
 * node.
 */
export function buildDrbdViews(state: ClusterState): DrbdView[] {
  const nodeResources = getReachableMachines(state).flatMap(({ name, drbd }) =>
    drbd.map((resource) => ({ name: resource.name, node: buildDrbdNode(name, resource) })),
  );
  return [...new Set(nodeResources.map(({ name }) => name))].map((name) => ({
    name,
    nodes: nodeResources.filter((resource) => resource.name === name).map(({ node }) => node),
  }));
}

function buildDrbdNode(
  node: string,
  { role, volumes, peers }: DrbdResource,
): DrbdView['nodes'][number] {
  const disks = volumes.map(({ disk }) => disk);
  const syncPercents = peers
    .flatMap((peer) => peer.volumes)
    .filter(({ replication }) => /^(Paused)?SyncT/.test(replication))
    .flatMap(({ syncPercent }) => syncPercent ?? []);
  return {
    node,
    role,
    disk: disks.find((disk) => disk !== 'UpToDate') ?? disks[0] ?? 'Diskless',
    syncPercent: syncPercents.length === 0 ? null : Math.min(...syncPercents),
    connection:
      peers.find(({ connection }) => connection !== 'Connected')?.connection ??
      (peers.length === 0 ? 'StandAlone' : 'Connected'),
  };
}

/** A machine that has an IP address. `isManual` is true if no cluster resource added it. */
export interface AddressHolder {
  readonly machine: string;
  readonly isManual: boolean;
}

/**
 * Returns the reachable machines that have the given IP address on an interface. Each result also
 * says whether the address was added manually instead of by the cluster.
 */
export const buildAddressHolders = (ip: string, context: CheckContext): AddressHolder[] =>
  getReachableMachines(context.state)
    .filter(({ name }) => findAddressHolders(ip, context).some(({ machine }) => machine === name))
    .map(({ name, cib, pacemaker, units }) => {
      const owners = (cib?.resources ?? []).filter(
        ({ parameters }) => parameters.ip?.trim() === ip,
      );
      const isOwned = pacemaker?.resources.some(
        ({ id, nodes }) =>
          nodes.includes(name) && owners.some((owner) => owner.id === stripCloneSuffix(id)),
      );
      // Without a DC, resource locations are unknown. A busy Pacemaker may also have failed to
      // respond in time. Neither shows that the address was added manually.
      const isKnown =
        pacemaker === null
          ? units['pacemaker.service']?.active !== 'active'
          : pacemaker.dc !== null;
      const isManual = isKnown && isOwned !== true && !isAddressHeldByHeartbeat(ip, name, context);
      return { machine: name, isManual };
    });
