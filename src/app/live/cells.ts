import type { LessonStatus } from '../../course/progress.ts';
import type {
  DrbdNow,
  HeartbeatNow,
  HolderNow,
  NodeNow,
  ResourceNow,
  Standing,
} from './cluster.ts';
import type { MachineNow } from './now.ts';
import { text as all } from './text.ts';

// What a window says of each thing in a lab, and of a lesson: a sign, and a word or a few that say the same. The windows draw the signs.

export type Sign = 'good' | 'bad' | 'warning' | 'started' | 'open' | 'locked' | 'bullet';

export interface Cell {
  readonly sign: Sign;
  readonly text: string;
}

export const cell = (sign: Sign, text: string): Cell => ({ sign, text });

const words = all.cells;

const powers: Readonly<Record<NonNullable<MachineNow['power']>, Cell>> = {
  on: cell('good', words.power.on),
  silent: cell('bad', words.power.silent),
  off: cell('bad', words.power.off),
  paused: cell('warning', words.power.paused),
  absent: cell('bad', words.power.absent),
};

/** The machine itself: its power, and its cable when that is out. */
export function machineCell({ power, cable }: MachineNow): Cell {
  if (power === null) return cell('locked', words.notKnown);
  return power === 'on' && cable === false ? cell('bad', all.cablePulled) : powers[power];
}

/** Whom its Corosync hears. */
export function ringCell({ ring }: NodeNow): Cell {
  if (ring === null) return cell('locked', words.notInRing);
  return ring.with.length === 0 ? cell('bad', words.alone) : cell('good', words.with(ring.with));
}

/** Whether its part of the ring may act. */
export function quorumCell({ ring, standing }: NodeNow): Cell {
  if (ring === null)
    return cell('locked', standing === 'unknown' ? words.votesUnknown : words.noVote);
  const { votes, expected, quorate } = ring;
  return quorate
    ? cell('good', words.votes(votes, expected))
    : cell('bad', words.tooFewVotes(votes, expected));
}

const standings: Readonly<Record<Standing, Cell>> = {
  online: cell('good', words.pacemaker.online),
  standby: cell('warning', words.pacemaker.standby),
  maintenance: cell('warning', words.pacemaker.maintenance),
  joining: cell('started', words.pacemaker.joining),
  electing: cell('started', words.pacemaker.electing),
  starting: cell('started', words.pacemaker.starting),
  stopped: cell('open', words.pacemaker.stopped),
  offline: cell('bad', words.pacemaker.offline),
  unclean: cell('bad', words.pacemaker.unclean),
  unnoticed: cell('warning', words.pacemaker.unnoticed),
  none: cell('locked', words.pacemaker.none),
  unknown: cell('locked', words.pacemaker.unknown),
};

/** Whether there is anything of Pacemaker to tell of a node. */
export const hasPacemaker = ({ standing }: NodeNow): boolean =>
  standing !== 'none' && standing !== 'unknown';

/** How a node stands in Pacemaker. */
export function nodeCell({ standing, isDc }: NodeNow): Cell {
  const { sign, text } = standings[standing];
  return cell(sign, isDc ? `${text}, ${all.dc}` : text);
}

const heartbeats: Readonly<Record<HeartbeatNow['standing'], Cell>> = {
  active: cell('good', words.heartbeat.active),
  alone: cell('warning', words.heartbeat.alone),
  joining: cell('started', words.heartbeat.joining),
  listening: cell('started', words.heartbeat.listening),
  stopped: cell('open', words.heartbeat.stopped),
  dead: cell('bad', words.heartbeat.dead),
  unnoticed: cell('warning', words.heartbeat.unnoticed),
  none: cell('locked', words.heartbeat.none),
};

/** How a node stands in Heartbeat. */
export const heartbeatCell = ({ standing }: HeartbeatNow): Cell => heartbeats[standing];

/** Whose resources a node holds, in the words of cl_status. */
export function holdsCell({ holds }: HeartbeatNow): Cell {
  if (holds === null) return cell('locked', words.holdsUnknown);
  if (holds === 'transition') return cell('started', words.movesResources);
  return cell(holds === 'none' ? 'open' : 'bullet', words.holds(holds));
}

/** A node in two cells: how it stands in its cluster, and what it has there, votes or, in the classic, resources. */
export const clusterCells = (node: NodeNow): { readonly standing: Cell; readonly has: Cell } =>
  node.heartbeat !== null && !hasPacemaker(node)
    ? { standing: heartbeatCell(node.heartbeat), has: holdsCell(node.heartbeat) }
    : { standing: nodeCell(node), has: quorumCell(node) };

/** What a machine that has the virtual address is told of it; `all`: every one that has it. */
export function holderCell({ isByHand }: HolderNow, all: readonly HolderNow[]): Cell {
  if (all.length > 1) return cell('bad', words.hereAsWell);
  return isByHand ? cell('warning', words.hereByHand) : cell('bullet', words.here);
}

/** A resource on a node where it is. */
export function placeCell(
  { trouble }: ResourceNow,
  { role, sure }: ResourceNow['on'][number],
): Cell {
  const text = `${role}${sure ? '' : '?'}${trouble === null ? '' : `, ${words.trouble[trouble]}`}`;
  if (trouble === 'unmanaged' || !sure) return cell('warning', text);
  return cell(trouble === null ? signOf(role) : 'bad', text);
}

/** A resource that runs nowhere. */
export const idleCell = ({ trouble }: ResourceNow): Cell =>
  cell(trouble === 'disabled' ? 'open' : 'bad', words.trouble[trouble ?? 'stopped']);

function signOf(role: string): Sign {
  if (['Started', 'Promoted', 'Primary'].includes(role)) return 'bullet';
  return ['Unpromoted', 'Secondary'].includes(role) ? 'open' : 'started';
}

type Side = DrbdNow['on'][number];

export const drbdRoleCell = ({ role }: Side): Cell => cell(signOf(role), role);

export const diskCell = ({ disk, done }: Side): Cell =>
  done === null
    ? cell(disk === 'UpToDate' ? 'good' : 'warning', disk)
    : cell('started', words.copied(done));

export const linkCell = ({ connection }: Side): Cell =>
  cell(connection === 'Connected' ? 'good' : 'bad', connection);

/** How a lesson stands. */
export const lessonCells: Readonly<Record<LessonStatus, Cell>> = {
  unfit: cell('locked', words.lesson.unfit),
  locked: cell('locked', words.lesson.locked),
  open: cell('open', words.lesson.open),
  started: cell('started', words.lesson.started),
  done: cell('good', words.lesson.done),
  skipped: cell('open', words.lesson.skipped),
};
