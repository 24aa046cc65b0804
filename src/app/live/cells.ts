import type { LessonStatus } from '../../course/progress/progress.ts';
import type {
  AddressHolder,
  DrbdView,
  HeartbeatView,
  NodeStatus,
  NodeView,
  ResourceProblem,
  ResourceView,
} from './cluster-view.ts';
import type { MachineView } from './lab-view.ts';
import type { LinkView } from './links.ts';
import { messages } from './messages.ts';
import type { ServiceView } from './services.ts';

// Maps each status in the lab view to a symbol and a short label. The terminal and the web UI share
// this mapping, and each draws the symbols in its own way.
// With three machines in 80 columns, a label has room for 18 characters.

export type SymbolName = 'good' | 'bad' | 'warning' | 'started' | 'open' | 'locked' | 'bullet';

export interface Cell {
  readonly sign: SymbolName;
  readonly text: string;
}

export const cell = (sign: SymbolName, text: string): Cell => ({ sign, text });

/** Pacemaker's role of a running resource that is not promotable. */
export const STARTED_ROLE = 'Started';

const powerCells: Readonly<Record<NonNullable<MachineView['power']>, Cell>> = {
  on: cell('good', 'on'),
  unreachable: cell('bad', 'unreachable'),
  off: cell('bad', 'off'),
  paused: cell('warning', 'paused'),
  absent: cell('bad', 'not created'),
};

/**
 * Returns the status symbol and label for a machine's power state, such as "on" or "off". A running
 * machine whose links are all down gets "cable unplugged".
 */
export function getMachineCell({ power, links }: MachineView): Cell {
  if (power === null) return cell('locked', 'unknown');
  return power === 'on' && links.every(({ state }) => state === 'down' || state === 'unused')
    ? cell('bad', messages.cableUnplugged)
    : powerCells[power];
}

/** Returns the status symbol and label for one link, such as "eth2 (bond0)" or "eth1 down". */
export function getLinkCell({ device, state, master, fault }: LinkView): Cell {
  if (state === null) return cell('locked', device);
  if (state === 'unused') return cell('open', `${device} unused`);
  if (state === 'down') return cell('bad', `${device} down`);
  if (fault !== null) return cell('warning', `${device} ${fault}`);
  return cell('good', master === null ? device : `${device} (${master})`);
}

/**
 * Summarizes a machine's links to one network, such as "eth2+eth3" for a bond. A bond that has lost
 * only some of its links gets a warning. Returns null if the machine is not on the network.
 */
export function getNetworkCell(machine: Pick<MachineView, 'links'>, network: string): Cell | null {
  const links = machine.links.filter((link) => link.network === network && link.state !== 'unused');
  if (links.length === 0) return null;
  if (links.every(({ state }) => state === null)) return cell('locked', 'unknown');
  const joinDevices = (some: readonly LinkView[]): string =>
    some.map(({ device }) => device).join('+');
  const down = links.filter(({ state }) => state === 'down');
  if (down.length > 0)
    return cell(down.length === links.length ? 'bad' : 'warning', `${joinDevices(down)} down`);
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
  if (membership === null) return cell('locked', 'not a member');
  if (membership.peers.length > 1) return cell('good', `${membership.peers.length + 1} members`);
  return membership.peers.length === 0
    ? cell('bad', 'only member')
    : cell('good', `with ${membership.peers[0]}`);
}

/**
 * Returns the status symbol and label that show whether the node's partition has quorum, such as "2
 * of 3 votes" or "no quorum (1/3)".
 */
export function getQuorumCell({ membership, status }: NodeView): Cell {
  if (membership === null)
    return cell('locked', status === 'unknown' ? 'votes unknown' : 'no vote');
  const { votes, expectedVotes, quorate } = membership;
  return quorate
    ? cell('good', `${votes} of ${expectedVotes} votes`)
    : cell('bad', `no quorum (${votes}/${expectedVotes})`);
}

const pacemakerCells: Readonly<Record<NodeStatus, Cell>> = {
  online: cell('good', 'online'),
  standby: cell('warning', 'standby'),
  maintenance: cell('warning', 'maintenance'),
  pending: cell('started', 'pending'),
  electing: cell('started', 'no DC yet'),
  // Pacemaker is either starting or too busy to respond in time.
  starting: cell('started', 'no response yet'),
  stopped: cell('open', 'not running'),
  offline: cell('bad', 'offline'),
  unclean: cell('bad', 'offline, unclean'),
  undetected: cell('warning', 'lost, undetected'),
  unconfigured: cell('locked', 'not configured'),
  unknown: cell('locked', 'unknown'),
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
  active: cell('good', 'active'),
  'peer-dead': cell('warning', 'active, peer dead'),
  joining: cell('started', 'joining'),
  starting: cell('started', 'waiting for peer'),
  stopped: cell('open', 'not running'),
  dead: cell('bad', 'dead'),
  undetected: cell('warning', 'lost, undetected'),
  unconfigured: cell('locked', 'not configured'),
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
  if (holds === null) return cell('locked', 'resources unknown');
  if (holds === 'transition') return cell('started', 'in transition');
  return cell(holds === 'none' ? 'open' : 'bullet', `holds ${holds}`);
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
  if (holders.length > 1) return cell('bad', 'duplicate IP');
  return isManual ? cell('warning', 'added manually') : cell('bullet', 'assigned');
}

/** Returns the one-word label of a resource's problem. */
export const formatProblem = (problem: ResourceProblem): string =>
  problem === 'multiple-active' ? 'duplicate' : problem;

/**
 * Returns the status symbol and label for a resource on one node. The label shows the resource's
 * role and any problem, as in "Started" or "Started, failed". If the node is unreachable or
 * offline, the label shows the last known role followed by "?".
 */
export function getResourceLocationCell(
  { problem }: ResourceView,
  { role, isConfirmed }: ResourceView['locations'][number],
): Cell {
  const text = `${role}${isConfirmed ? '' : '?'}${problem === null ? '' : `, ${formatProblem(problem)}`}`;
  if (problem === 'unmanaged' || !isConfirmed) return cell('warning', text);
  return cell(problem === null ? getRoleSymbol(role) : 'bad', text);
}

/**
 * Returns the status symbol and label for a resource that is not running on any node, such as
 * "disabled" or "failed".
 */
export const getInactiveResourceCell = ({ problem }: ResourceView): Cell =>
  cell(problem === 'disabled' ? 'open' : 'bad', formatProblem(problem ?? 'stopped'));

function getRoleSymbol(role: string): SymbolName {
  if ([STARTED_ROLE, 'Promoted', 'Primary'].includes(role)) return 'bullet';
  return ['Unpromoted', 'Secondary'].includes(role) ? 'open' : 'started';
}

type DrbdNode = DrbdView['nodes'][number];

export const getDrbdRoleCell = ({ role }: DrbdNode): Cell => cell(getRoleSymbol(role), role);

export const getDrbdDiskCell = ({ disk, syncPercent }: DrbdNode): Cell =>
  syncPercent === null
    ? cell(disk === 'UpToDate' ? 'good' : 'warning', disk)
    : cell('started', `${syncPercent.toFixed(0)}% synced`);

export const getDrbdConnectionCell = ({ connection }: DrbdNode): Cell =>
  cell(connection === 'Connected' ? 'good' : 'bad', connection);

/** The cell for each lesson status. */
export const lessonCells: Readonly<Record<LessonStatus, Cell>> = {
  unfit: cell('locked', 'needs a larger lab'),
  locked: cell('locked', 'locked'),
  open: cell('open', 'open'),
  started: cell('started', 'started'),
  done: cell('good', 'done'),
  skipped: cell('open', 'skipped'),
};
