import { activeFor } from '../../cluster/stacks/heartbeat/pair.ts';
import type { Holds } from '../../cluster/stacks/heartbeat/state.ts';
import type {
  PacemakerNode,
  PacemakerStatus,
  RunningResource,
} from '../../cluster/stacks/pacemaker/state.ts';
import type {
  ClusterState,
  DrbdResource,
  MachineState,
  ReachableMachine,
} from '../../cluster/state.ts';
import { notByHeartbeat } from '../../course/checks/haresources.ts';
import { nodeNames, reachable, type Scene } from '../../course/checks/select.ts';
import type { Machine } from '../../lab/machine.ts';

// What a look at the machines shows of the cluster, as a window draws it: each thing by the node that it is on.

/**
 * How a node stands in Pacemaker; unnoticed: it is gone, and the others do not know; none: it has no cluster yet; unknown: it is not
 * heard, and nobody tells of it.
 */
export type Standing =
  | 'online'
  | 'standby'
  | 'maintenance'
  | 'joining'
  | 'electing'
  | 'starting'
  | 'stopped'
  | 'offline'
  | 'unclean'
  | 'unnoticed'
  | 'none'
  | 'unknown';

export interface NodeNow {
  readonly standing: Standing;
  readonly isDc: boolean;
  /** What Corosync says there; null: it does not run, or was not heard. */
  readonly ring: {
    /** The other members. */
    readonly with: readonly string[];
    readonly votes: number;
    readonly expected: number;
    readonly quorate: boolean;
  } | null;
  /** In the classic; null: there is none of it, Pacemaker has taken its place, or nobody tells of it. */
  readonly heartbeat: HeartbeatNow | null;
}

/** How a node stands in Heartbeat. */
export interface HeartbeatNow {
  /**
   * alone: active, and takes the other node for dead; listening: it has started, and has not heard of the other yet; unnoticed: it
   * is gone, and the other does not know; none: the course is about Heartbeat, and the node has nothing of it yet.
   */
  readonly standing:
    | 'active'
    | 'alone'
    | 'joining'
    | 'listening'
    | 'stopped'
    | 'dead'
    | 'unnoticed'
    | 'none';
  /** Whose resources it holds; null: it does not say. */
  readonly holds: Holds | null;
}

export type Trouble =
  | 'blocked'
  | 'failed'
  | 'orphaned'
  | 'twice'
  | 'unmanaged'
  | 'disabled'
  | 'stopped';

export interface ResourceNow {
  readonly id: string;
  readonly agent: string;
  /** Where it is, and as what: "Started", "Promoted", "Stopping"; `sure`: false: the node has gone, and the cluster does not know. */
  readonly on: readonly { readonly node: string; readonly role: string; readonly sure: boolean }[];
  /** What is wrong with it or odd, in a word; null: nothing. */
  readonly trouble: Trouble | null;
  /** What Pacemaker remembers of failures: "start on node1: not installed". */
  readonly failures: readonly string[];
}

export interface DrbdNow {
  readonly name: string;
  readonly on: readonly {
    readonly node: string;
    readonly role: string;
    /** The state of its own disk. */
    readonly disk: string;
    /** How much of that is copied already, in percent; null: it is not being copied to. */
    readonly done: number | null;
    /** "Connected", or what is in the way. */
    readonly connection: string;
  }[];
}

interface View {
  readonly status: PacemakerStatus;
  /** The nodes that have it. */
  readonly of: readonly string[];
}

/** The views that the nodes have of the cluster, one for each part of it: more than one when it has come apart. */
export function viewsIn(state: ClusterState, machines: readonly Machine[]): View[] {
  const nodes = nodeNames(machines);
  const seen = reachable(state).flatMap(({ name, pacemaker }) =>
    nodes.includes(name) && pacemaker !== null && pacemaker.dc !== null
      ? [{ name, dc: pacemaker.dc, status: pacemaker }]
      : [],
  );
  return [...new Set(seen.map(({ dc }) => dc))]
    .map((dc) => {
      const part = seen.filter((one) => one.dc === dc);
      // The DC's own is the newest.
      const { status } = part.find(({ name }) => name === dc) ?? (part[0] as (typeof part)[0]);
      return { status, of: part.map(({ name }) => name) };
    })
    .toSorted((one, other) => Number(other.status.quorate) - Number(one.status.quorate));
}

/** How a node stands; `track`: that of the lab's course, which says what a node is to be set up with. */
export function nodeIn(
  state: ClusterState,
  machines: readonly Machine[],
  name: string,
  track: string,
): NodeNow {
  const machine = state.machines[name];
  const isHere = machine?.reachable === true;
  return {
    standing: isHere ? ownStanding(machine) : toldStanding(name, viewsIn(state, machines)),
    isDc: isHere && machine.pacemaker?.dc === name,
    ring: ringOf(machine, machines),
    heartbeat: isHere ? ownHeartbeat(machine, track) : toldHeartbeat(name, state),
  };
}

function ownStanding({
  name,
  pacemaker,
  units,
  corosyncConf,
  problems,
}: ReachableMachine): Standing {
  if (pacemaker === null) {
    const isOn = (unit: string): boolean => units[unit]?.active === 'active';
    if (isOn('pacemaker.service')) return 'starting';
    // A file that cannot be read is one all the same.
    const isSetUp = corosyncConf !== null || problems.some(({ part }) => part === 'corosyncConf');
    return isSetUp || isOn('corosync.service') ? 'stopped' : 'none';
  }
  if (pacemaker.dc === null) return 'electing';
  const node = pacemaker.nodes.find((one) => one.name === name);
  return node === undefined ? 'offline' : standingOf(node);
}

function standingOf({ online, pending, maintenance, standby, unclean }: PacemakerNode): Standing {
  if (unclean) return 'unclean';
  if (pending) return 'joining';
  if (!online) return 'offline';
  if (maintenance) return 'maintenance';
  return standby ? 'standby' : 'online';
}

/** How a node stands that does not answer, as the others say. */
function toldStanding(name: string, [view]: readonly View[]): Standing {
  const node = view?.status.nodes.find((one) => one.name === name);
  if (node === undefined) return 'unknown';
  const standing = standingOf(node);
  return standing === 'unclean' || standing === 'offline' ? standing : 'unnoticed';
}

function ringOf(machine: MachineState | undefined, machines: readonly Machine[]): NodeNow['ring'] {
  if (machine?.reachable !== true || machine.corosync === null) return null;
  const { members, totalVotes, expectedVotes, quorate } = machine.corosync;
  // Without a line in /etc/hosts, Corosync names a member by its address.
  const names = members.map(({ name }) => machines.find(({ ip }) => ip === name)?.name ?? name);
  const others = names.filter((name) => name !== machine.name);
  return { with: others, votes: totalVotes, expected: expectedVotes, quorate };
}

function ownHeartbeat(machine: ReachableMachine, track: string): HeartbeatNow | null {
  const { name, heartbeat, units } = machine;
  // Its files stay behind when a pair goes over to Pacemaker.
  const isReplaced = ownStanding(machine) !== 'none';
  if (heartbeat === null)
    return track === 'heartbeat' && !isReplaced ? { standing: 'none', holds: 'none' } : null;
  if (heartbeat.status !== null) {
    const active = activeFor(heartbeat);
    const standing = active.some((node) => node !== name) ? 'active' : 'alone';
    return {
      standing: active.includes(name) ? standing : 'joining',
      holds: heartbeat.status.holds,
    };
  }
  if (units['heartbeat.service']?.active === 'active')
    return { standing: 'listening', holds: null };
  return isReplaced ? null : { standing: 'stopped', holds: null };
}

/** How a node stands that does not answer, as the other says. */
function toldHeartbeat(name: string, state: ClusterState): HeartbeatNow | null {
  const other = reachable(state).find(({ heartbeat }) => (heartbeat?.status ?? null) !== null);
  if (other === undefined) return null;
  const isMissed = !activeFor(other.heartbeat).includes(name);
  return { standing: isMissed ? 'dead' : 'unnoticed', holds: null };
}

/** The resources, in the cluster's order. Each part of a cluster that came apart tells of its own nodes. */
export function resourcesIn(state: ClusterState, machines: readonly Machine[]): ResourceNow[] {
  const views = viewsIn(state, machines);
  const told = views.flatMap(({ status, of }) =>
    status.resources.map((resource) => ({ resource, of, status })),
  );
  const ids = [...new Set(told.map(({ resource }) => plainId(resource.id)))];
  return ids.map((id) => {
    const instances = told.filter(({ resource }) => plainId(resource.id) === id);
    const on = instances.flatMap(({ resource, of, status }) =>
      resource.nodes
        // What a node says of itself counts before what others think of it.
        .filter((node) => of.includes(node) || !views.some((view) => view.of.includes(node)))
        .map((node) => ({
          node,
          role: resource.pending ?? resource.role,
          sure:
            state.machines[node]?.reachable === true &&
            status.nodes.some(({ name, online }) => name === node && online),
        })),
    );
    const resources = instances.map(({ resource }) => resource);
    return {
      id,
      agent: resources[0]?.agent ?? '',
      on,
      trouble: troubleOf(resources, on.length),
      failures: failuresOf(id, views),
    };
  });
}

/** An instance of a clone may be named "vip:0". */
const plainId = (id: string): string => id.replace(/:\d+$/, '');

function troubleOf(instances: readonly RunningResource[], active: number): Trouble | null {
  const is = (what: (instance: RunningResource) => boolean): boolean => instances.some(what);
  if (is(({ blocked }) => blocked)) return 'blocked';
  if (is(({ failed }) => failed)) return 'failed';
  if (is(({ orphaned }) => orphaned)) return 'orphaned';
  const isCloned = is(({ parents }) => parents.some(({ kind }) => kind !== 'group'));
  if (active > 1 && !isCloned) return 'twice';
  if (is(({ managed, maintenance }) => maintenance || !managed)) return 'unmanaged';
  if (active > 0) return null;
  return is(({ targetRole }) => targetRole === 'Stopped') ? 'disabled' : 'stopped';
}

function failuresOf(id: string, views: readonly View[]): string[] {
  const all = views
    .flatMap(({ status }) => status.failures)
    .filter(({ resource }) => plainId(resource) === id)
    .map(
      ({ operation, node, exitReason, exitStatus }) =>
        `${operation} on ${node}: ${exitReason || exitStatus}`,
    );
  return [...new Set(all)];
}

/** DRBD's resources, by what each node that answers says of itself. */
export function drbdIn(state: ClusterState): DrbdNow[] {
  const all = reachable(state).flatMap(({ name, drbd }) =>
    drbd.map((one) => ({ name: one.name, side: sideOf(name, one) })),
  );
  return [...new Set(all.map(({ name }) => name))].map((name) => ({
    name,
    on: all.filter((one) => one.name === name).map(({ side }) => side),
  }));
}

function sideOf(node: string, { role, volumes, peers }: DrbdResource): DrbdNow['on'][number] {
  const disks = volumes.map(({ disk }) => disk);
  const copied = peers
    .flatMap((peer) => peer.volumes)
    .filter(({ replication }) => /^(Paused)?SyncT/.test(replication))
    .flatMap(({ done }) => done ?? []);
  return {
    node,
    role,
    disk: disks.find((disk) => disk !== 'UpToDate') ?? disks[0] ?? 'Diskless',
    done: copied.length === 0 ? null : Math.min(...copied),
    connection:
      peers.find(({ connection }) => connection !== 'Connected')?.connection ??
      (peers.length === 0 ? 'StandAlone' : 'Connected'),
  };
}

/** A machine that has an address; `isByHand`: no cluster has put it there. */
export interface HolderNow {
  readonly machine: string;
  readonly isByHand: boolean;
}

export const holdersOf = (ip: string, scene: Scene): HolderNow[] =>
  reachable(scene.state)
    .filter(({ addresses }) => addresses.some((address) => address.ip === ip))
    .map(({ name, cib, pacemaker, units }) => {
      const owners = (cib?.resources ?? []).filter(
        ({ parameters }) => parameters.ip?.trim() === ip,
      );
      const isOwned = pacemaker?.resources.some(
        ({ id, nodes }) => nodes.includes(name) && owners.some((owner) => owner.id === plainId(id)),
      );
      // Without a DC nobody knows yet what runs where; and a busy Pacemaker may not have answered in time.
      const isKnown =
        pacemaker === null
          ? units['pacemaker.service']?.active !== 'active'
          : pacemaker.dc !== null;
      const isByHand = isKnown && isOwned !== true && notByHeartbeat(ip, name, scene) !== null;
      return { machine: name, isByHand };
    });
