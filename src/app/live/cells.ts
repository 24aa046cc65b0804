import type { LessonStatus } from '../../course/progress/progress.ts';
import type {
  AddressHolder,
  DrbdView,
  HeartbeatView,
  NodeStatus,
  NodeView,
  ResourceView,
} from './cluster-view.ts';
import type { MachineView } from './lab-view.ts';
import type { LinkView } from './links.ts';
import { messages } from './messages.ts';
import type { ServiceView } from './services.ts';

// Maps each status in the lab view to a symbol and a short label. The terminal and the web UI share
// this mapping, and each draws the symbols in its own way.

export type SymbolName = 'good' | 'bad' | 'warning' | 'started' | 'open' | 'locked' | 'bullet';

export interface Cell {
  readonly sign: SymbolName;
  readonly text: string;
}

export const cell = (sign: SymbolName, text: string): Cell => ({ sign, text });

/** Pacemaker's role of a running resource that is not promotable. */
export const STARTED_ROLE = 'Started';

const labels = messages.cells;

const powerCells: Readonly<Record<NonNullable<MachineView['power']>, Cell>> = {
  on: cell('good', labels.power.on),
  unreachable: cell('bad', labels.power.unreachable),
  off: cell('bad', labels.power.off),
  paused: cell('warning', labels.power.paused),
  absent: cell('bad', labels.power.absent),
};

/**
 * Returns the status symbol and label for a machine's power state, such as "on" or "off". A running
 * machine whose links are all down gets "cable unplugged".
 */
export function getMachineCell({ power, links }: MachineView): Cell {
  if (power === null) return cell('locked', labels.unknown);
  return power === 'on' && links.every(({ state }) => state === 'down' || state === 'unused')
    ? cell('bad', messages.cableUnplugged)
    : powerCells[power];
}

/** Returns the status symbol and label for one link, such as "eth2 (bond0)" or "eth1 down". */
export function getLinkCell({ device, state, master, fault }: LinkView): Cell {
  if (state === null) return cell('locked', device);
  if (state === 'unused') return cell('open', labels.link.unused(device));
  if (state === 'down') return cell('bad', labels.link.down(device));
  if (fault !== null) return cell('warning', labels.link.fault(device, fault));
  return cell('good', master === null ? device : labels.link.inBond(device, master));
}

/**
 * Summarizes a machine's links to one network, such as "eth2+eth3" for a bond. A bond that has lost
 * only some of its links gets a warning. Returns null if the machine is not on the network.
 */
export function getNetworkCell(machine: Pick<MachineView, 'links'>, network: string): Cell | null {
  const links = machine.links.filter((link) => link.network === network && link.state !== 'unused');
  if (links.length === 0) return null;
  if (links.every(({ state }) => state === null)) return cell('locked', labels.unknown);
  const joinDevices = (some: readonly LinkView[]): string =>
    some.map(({ device }) => device).join('+');
  const down = links.filter(({ state }) => state === 'down');
  if (down.length > 0)
    return cell(
      down.length === links.length ? 'bad' : 'warning',
      labels.link.down(joinDevices(down)),
    );
  const faulty = links.find(({ fault }) => fault !== null);
  return faulty === undefined ? cell('good', joinDevices(links)) : getLinkCell(faulty);
}

const serviceSymbols: Readonly<Record<string, SymbolName>> = {
  active: 'bullet',
  inactive: 'warning',
  failed: 'bad',
};

/** Returns the status symbol and systemd's word for the state of a service, such as "active". */
export const getServiceCell = ({ state }: ServiceView): Cell =>
  cell(serviceSymbols[state] ?? 'started', state);

/** Returns true for a clone that is started on several nodes and has no problem. */
export const isHealthyClone = ({ problem, locations }: ResourceView): boolean =>
  problem === null &&
  locations.length > 1 &&
  locations.every(({ role, isConfirmed }) => role === STARTED_ROLE && isConfirmed);

/**
 * Returns the status symbol and label for a node's Corosync membership, such as "with node2",
 * "3 members" or "only member".
 */
export function getMembershipCell({ membership }: NodeView): Cell {
  if (membership === null) return cell('locked', labels.notAMember);
  if (membership.peers.length > 1) return cell('good', labels.members(membership.peers.length + 1));
  return membership.peers.length === 0
    ? cell('bad', labels.onlyMember)
    : cell('good', labels.withPeers(membership.peers));
}

/**
 * Returns the status symbol and label that show whether the node's partition has quorum, such as "2
 * of 3 votes" or "no quorum (1/3)".
 */
export function getQuorumCell({ membership, status }: NodeView): Cell {
  if (membership === null)
    return cell('locked', status === 'unknown' ? labels.votesUnknown : labels.noVote);
  const { votes, expectedVotes, quorate } = membership;
  return quorate
    ? cell('good', labels.quorate(votes, expectedVotes))
    : cell('bad', labels.notQuorate(votes, expectedVotes));
}

const pacemakerCells: Readonly<Record<NodeStatus, Cell>> = {
  online: cell('good', labels.pacemaker.online),
  standby: cell('warning', labels.pacemaker.standby),
  maintenance: cell('warning', labels.pacemaker.maintenance),
  pending: cell('started', labels.pacemaker.pending),
  electing: cell('started', labels.pacemaker.electing),
  starting: cell('started', labels.pacemaker.starting),
  stopped: cell('open', labels.pacemaker.stopped),
  offline: cell('bad', labels.pacemaker.offline),
  unclean: cell('bad', labels.pacemaker.unclean),
  undetected: cell('warning', labels.pacemaker.undetected),
  unconfigured: cell('locked', labels.pacemaker.unconfigured),
  unknown: cell('locked', labels.pacemaker.unknown),
};

/**
 * Returns true if halab has a Pacemaker status to show for the node, even one such as "stopped" or
 * "offline". Returns false in two cases: the node has no Corosync configuration (`unconfigured`),
 * or the node is unreachable and no other node reports on it (`unknown`).
 */
export const hasKnownPacemakerStatus = ({ status }: NodeView): boolean =>
  status !== 'unconfigured' && status !== 'unknown';

/**
 * Returns the status symbol and label for a node's Pacemaker status, such as "standby". The
 * Designated Controller gets a suffix: "online, DC".
 */
export function getPacemakerCell({ status, isDc }: NodeView): Cell {
  const { sign, text } = pacemakerCells[status];
  return cell(sign, isDc ? `${text}, ${messages.dc}` : text);
}

const heartbeatCells: Readonly<Record<HeartbeatView['status'], Cell>> = {
  active: cell('good', labels.heartbeat.active),
  'peer-dead': cell('warning', labels.heartbeat['peer-dead']),
  joining: cell('started', labels.heartbeat.joining),
  starting: cell('started', labels.heartbeat.starting),
  stopped: cell('open', labels.heartbeat.stopped),
  dead: cell('bad', labels.heartbeat.dead),
  undetected: cell('warning', labels.heartbeat.undetected),
  unconfigured: cell('locked', labels.heartbeat.unconfigured),
};

/**
 * Returns the status symbol and label for a node's Heartbeat status, such as "active" or "dead".
 */
export const getHeartbeatCell = ({ status }: HeartbeatView): Cell => heartbeatCells[status];

/**
 * Returns the status symbol and label that show which resources a Heartbeat node holds. The label
 * is "holds" followed by the output of `cl_status rscstatus`, for example "holds all".
 */
export function getHeldResourcesCell({ holds }: HeartbeatView): Cell {
  if (holds === null) return cell('locked', labels.holdsUnknown);
  if (holds === 'transition') return cell('started', labels.inTransition);
  return cell(holds === 'none' ? 'open' : 'bullet', labels.holds(holds));
}

/**
 * Returns two labels that summarize a node, each with a status symbol. `status` is the node's
 * cluster status, such as "online". `detail` shows the quorum of a Pacemaker node ("2 of 3 votes")
 * or the resources of a Heartbeat node ("holds all").
 */
export const getClusterCells = (
  node: NodeView,
): { readonly status: Cell; readonly detail: Cell } =>
  node.heartbeat !== null && !hasKnownPacemakerStatus(node)
    ? { status: getHeartbeatCell(node.heartbeat), detail: getHeldResourcesCell(node.heartbeat) }
    : { status: getPacemakerCell(node), detail: getQuorumCell(node) };

/**
 * Returns the status symbol and label for a machine that has the virtual IP address: "assigned",
 * "added manually" or "duplicate IP". The address is a duplicate if `holders`, the list of all
 * machines that have it, has more than one entry.
 */
export function getAddressHolderCell(
  { isManual }: AddressHolder,
  holders: readonly AddressHolder[],
): Cell {
  if (holders.length > 1) return cell('bad', labels.address.duplicate);
  return isManual
    ? cell('warning', labels.address.manual)
    : cell('bullet', labels.address.assigned);
}

/**
 * Returns the status symbol and label for a resource on one node. The label shows the resource's
 * role and any problem, as in "Started" or "Started, failed". If the node is unreachable or
 * offline, the label shows the last known role followed by "?".
 */
export function getResourceLocationCell(
  { problem }: ResourceView,
  { role, isConfirmed }: ResourceView['locations'][number],
): Cell {
  const text = `${role}${isConfirmed ? '' : '?'}${problem === null ? '' : `, ${labels.problem[problem]}`}`;
  if (problem === 'unmanaged' || !isConfirmed) return cell('warning', text);
  return cell(problem === null ? getRoleSymbol(role) : 'bad', text);
}

/**
 * Returns the status symbol and label for a resource that is not running on any node, such as
 * "disabled" or "failed".
 */
export const getInactiveResourceCell = ({ problem }: ResourceView): Cell =>
  cell(problem === 'disabled' ? 'open' : 'bad', labels.problem[problem ?? 'stopped']);

function getRoleSymbol(role: string): SymbolName {
  if ([STARTED_ROLE, 'Promoted', 'Primary'].includes(role)) return 'bullet';
  return ['Unpromoted', 'Secondary'].includes(role) ? 'open' : 'started';
}

type DrbdNode = DrbdView['nodes'][number];

export const getDrbdRoleCell = ({ role }: DrbdNode): Cell => cell(getRoleSymbol(role), role);

export const getDrbdDiskCell = ({ disk, syncPercent }: DrbdNode): Cell =>
  syncPercent === null
    ? cell(disk === 'UpToDate' ? 'good' : 'warning', disk)
    : cell('started', labels.synced(syncPercent));

export const getDrbdConnectionCell = ({ connection }: DrbdNode): Cell =>
  cell(connection === 'Connected' ? 'good' : 'bad', connection);

/** The cell for each lesson status. */
export const lessonCells: Readonly<Record<LessonStatus, Cell>> = {
  unfit: cell('locked', labels.lesson.unfit),
  locked: cell('locked', labels.lesson.locked),
  open: cell('open', labels.lesson.open),
  started: cell('started', labels.lesson.started),
  done: cell('good', labels.lesson.done),
  skipped: cell('open', labels.lesson.skipped),
};
