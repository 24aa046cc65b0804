import {
  type Cell,
  clusterCells,
  diskCell,
  drbdRoleCell,
  holderCell,
  idleCell,
  linkCell,
  machineCell,
  placeCell,
} from '../../app/live/cells.ts';
import type { DrbdNow, NodeNow } from '../../app/live/cluster.ts';
import type { LabNow, MachineNow } from '../../app/live/now.ts';
import { text } from '../../app/live/text.ts';

// Where everything in the picture of a lab stands. Pure: the same lab and width give the same drawing. A length of 16 is as
// high as the page's letters, so the picture grows with them.

export interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

export interface Card extends Box {
  readonly name: string;
  readonly machine: Cell;
  /** As a node of the cluster, see clusterCells; null for the third machine. */
  readonly node: {
    readonly standing: Cell;
    readonly has: Cell;
    readonly isDc: boolean;
  } | null;
  /** Nothing in it is running. */
  readonly isDark: boolean;
}

/** A thing that is on a machine. With the same key in the next drawing it moves there. */
export interface Chip extends Box {
  readonly key: string;
  readonly kind: 'resource' | 'disk' | 'address' | 'more';
  readonly label: string;
  readonly cell: Cell;
}

/** What holds two nodes together. `done`: how much is copied from one to the other, in percent, and which way. */
export interface Link {
  readonly key: string;
  readonly from: number;
  readonly to: number;
  readonly y: number;
  readonly label: string;
  readonly isWhole: boolean;
  readonly copying: { readonly done: number; readonly isForward: boolean } | null;
}

/** A machine's cable to the cluster network; `isIn`: null when that is not known. */
export interface Cable {
  readonly machine: string;
  readonly x: number;
  readonly from: number;
  readonly isIn: boolean | null;
}

export interface Drawing {
  readonly width: number;
  readonly height: number;
  readonly cards: readonly Card[];
  readonly chips: readonly Chip[];
  readonly links: readonly Link[];
  readonly cables: readonly Cable[];
  /** The height of the cluster network's line. */
  readonly network: number;
  /** Where the client's row has its place. */
  readonly client: Box;
  /** The cables by which a client's questions go to who has the address and are answered: its own, and theirs. */
  readonly way: { readonly from: Cable; readonly to: readonly Cable[] } | null;
}

const margin = 14;
const head = 62;
const row = 30;
const chipHeight = 25;
/** More rows of resources are counted, not drawn. */
const mostRows = 4;
/** Below this width the client stands under the nodes. */
const wide = 860;

const between = (least: number, value: number, most: number): number =>
  Math.min(Math.max(least, value), most);

/** Draws a lab that is so many units wide. */
export function drawLab(now: LabNow, width: number): Drawing {
  const nodes = now.machines.filter(({ node }) => node !== null);
  const other = now.machines.find(({ node }) => node === null);
  const isWide = width >= wide;
  const gap = between(84, width * 0.13, 200);
  const side = isWide ? between(230, width * 0.27, 480) : width;
  const across = isWide ? width - side - 28 : width;
  const cardWidth = (across - gap * (nodes.length - 1)) / nodes.length;

  const columns = Math.max(1, Math.floor((cardWidth - 2 * margin + 8) / 168));
  const rows = Math.min(Math.ceil(now.resources.length / columns), mostRows);
  const disks = Math.min(now.drbd.length, 2);
  const hasAddress = now.address.on.length > 0 || now.client !== null;
  const inside = rows + disks + (hasAddress ? 1 : 0);
  const height = Math.max(head + inside * row + (inside > 0 ? 8 : 0), isWide ? 122 : 0);

  const place = (index: number): number => index * (cardWidth + gap);
  const cards = nodes.map((machine, index) =>
    cardOf(machine, { x: place(index), y: 0, width: cardWidth, height }),
  );
  const network = height + 18;
  const client: Box = isWide
    ? { x: width - side, y: 0, width: side, height }
    : { x: 0, y: network + 18, width, height: 122 };
  if (other !== undefined) cards.push(cardOf(other, client));

  const yOf = (line: number): number => head + line * row;
  const spots: Spots = { columns, rows, yOf };
  const chips = [
    ...cards.flatMap((card) => resourceChips(now, card, spots)),
    ...(nodes.length === 2 ? idleChips(now, cardWidth, gap, spots) : []),
    ...now.drbd.slice(0, disks).flatMap((drbd, index) => diskChips(drbd, cards, yOf(rows + index))),
    ...addressChips(now, cards, yOf(rows + disks)),
  ];
  const cables = now.machines.flatMap(({ name, cable, power }) => {
    const card = cards.find((one) => one.name === name);
    if (card === undefined) return [];
    const isBelow = card.y > network;
    const x = card.x + card.width / 2;
    const isIn = power === 'on' || power === 'silent' ? cable : null;
    return [{ machine: name, x, from: isBelow ? card.y : card.y + card.height, isIn }];
  });
  return {
    width,
    height: isWide ? network + 8 : client.y + client.height + 2,
    cards,
    // In the order of their keys: one that is put elsewhere among its neighbours would jump, not move.
    chips: chips.toSorted((a, b) => (a.key < b.key ? -1 : 1)),
    links: linksOf(now, nodes, {
      from: cardWidth,
      to: cardWidth + gap,
      ring: 45,
      disk: (index) => yOf(rows + index) + chipHeight / 2,
    }),
    cables,
    network,
    client,
    way: wayOf(now, cables),
  };
}

/** Nothing is running in it. */
export const isDown = ({ power }: MachineNow): boolean => power === 'off' || power === 'absent';

/** What is known of a machine as a node; null: it is none, or it is off and nobody has seen it. */
export const nodeOf = (machine: MachineNow): NodeNow | null =>
  isDown(machine) && machine.node?.standing === 'unknown' && machine.node.heartbeat === null
    ? null
    : machine.node;

function cardOf(machine: MachineNow, box: Box): Card {
  const node = nodeOf(machine);
  return {
    ...box,
    name: machine.name,
    machine: machineCell(machine),
    // That it is the DC stands beside its name, not in the cell.
    node: node && { ...clusterCells({ ...node, isDc: false }), isDc: node.isDc },
    isDark: isDown(machine),
  };
}

/** How resources stand in a card: in so many columns and rows. */
interface Spots {
  readonly columns: number;
  readonly rows: number;
  readonly yOf: (line: number) => number;
}

type Loose = Pick<Chip, 'key' | 'kind' | 'label' | 'cell'>;

function resourceChips({ resources }: LabNow, card: Card, spots: Spots): Chip[] {
  const here = resources.flatMap((resource) =>
    resource.on
      .filter(({ node }) => node === card.name)
      .map((where): Loose => {
        const key = resource.on.length > 1 ? `${resource.id} ${card.name}` : resource.id;
        const { sign, text: words } = placeCell(resource, where);
        // There is room for one word.
        const cell = {
          sign,
          text: resource.trouble === null ? words : text.cells.trouble[resource.trouble],
        };
        return { key, kind: 'resource', label: resource.id, cell };
      }),
  );
  const { columns, rows, yOf } = spots;
  const width = (card.width - 2 * margin - 8 * (columns - 1)) / columns;
  return fitting(here, columns * rows, card.name).map((chip, index) => ({
    ...chip,
    x: card.x + margin + (index % columns) * (width + 8),
    y: yOf(Math.floor(index / columns)),
    width,
    height: chipHeight,
  }));
}

/** What runs nowhere stands between the nodes. */
function idleChips({ resources }: LabNow, x: number, gap: number, { rows, yOf }: Spots): Chip[] {
  const idle = resources
    .filter(({ on }) => on.length === 0)
    .map((resource): Loose => {
      return { key: resource.id, kind: 'resource', label: resource.id, cell: idleCell(resource) };
    });
  return fitting(idle, rows, 'idle').map((chip, index) => ({
    ...chip,
    x: x + 6,
    y: yOf(index),
    width: gap - 12,
    height: chipHeight,
  }));
}

const isCalm = ({ cell }: Loose): boolean => cell.sign === 'bullet' || cell.sign === 'open';

/** As many as there is room for, those with something to tell first; the rest is counted. */
export function fitting(chips: readonly Loose[], room: number, where: string): Loose[] {
  if (chips.length <= room) return [...chips];
  const ordered = chips.toSorted((a, b) => Number(isCalm(a)) - Number(isCalm(b)));
  const left = ordered.slice(Math.max(0, room - 1));
  const odd = left.find((chip) => !isCalm(chip));
  const words =
    odd === undefined ? text.allFine : text.notAllFine(left.filter((chip) => !isCalm(chip)).length);
  return [
    ...ordered.slice(0, Math.max(0, room - 1)),
    {
      key: `more ${where}`,
      kind: 'more',
      label: text.more(left.length),
      cell: { sign: odd?.cell.sign ?? 'bullet', text: words },
    },
  ];
}

function diskChips({ name, on }: DrbdNow, cards: readonly Card[], y: number): Chip[] {
  return on.flatMap((side) => {
    const card = cards.find((one) => one.name === side.node);
    if (card === undefined) return [];
    const role = drbdRoleCell(side);
    const disk = diskCell(side);
    const isFine = disk.sign === 'good';
    const cell = isFine ? role : { sign: disk.sign, text: `${role.text}, ${disk.text}` };
    const box = { x: card.x + margin, y, width: card.width - 2 * margin, height: chipHeight };
    return [
      {
        ...box,
        key: `disk ${name} ${side.node}`,
        kind: 'disk' as const,
        label: text.disk(name),
        cell,
      },
    ];
  });
}

function addressChips({ address }: LabNow, cards: readonly Card[], y: number): Chip[] {
  return address.on.flatMap((holder) => {
    const card = cards.find(({ name }) => name === holder.machine);
    if (card === undefined) return [];
    const key = address.on.length > 1 ? `address ${holder.machine}` : 'address';
    const width = Math.min(card.width - 2 * margin, 260);
    const x = card.x + (card.width - width) / 2;
    const top = card.node === null ? card.y + card.height - row - 4 : y;
    const box = { x, y: top, width, height: chipHeight };
    return [
      {
        ...box,
        key,
        kind: 'address' as const,
        label: address.ip,
        cell: holderCell(holder, address.on),
      },
    ];
  });
}

interface Between {
  readonly from: number;
  readonly to: number;
  readonly ring: number;
  readonly disk: (index: number) => number;
}

/** The ring and DRBD's connections, between two nodes. */
function linksOf(now: LabNow, [one, two]: readonly MachineNow[], at: Between): Link[] {
  if (one?.node == null || two?.node == null) return [];
  const { from, to } = at;
  const rings = [one.node.ring, two.node.ring];
  const isTogether =
    rings[0]?.with.includes(two.name) === true && rings[1]?.with.includes(one.name) === true;
  const ring: Link = {
    key: 'ring',
    from,
    to,
    y: at.ring,
    label: isTogether ? text.ring : text.noRing,
    isWhole: isTogether,
    copying: null,
  };
  const disks = now.drbd.slice(0, 2).map(({ name, on }, index): Link => {
    const broken = on.map(linkCell).find(({ sign }) => sign === 'bad');
    const target = on.find(({ done }) => done !== null);
    const isWhole = broken === undefined && on.length === 2;
    const link = { key: `disk ${name}`, from, to, y: at.disk(index), isWhole };
    if (target?.done == null) {
      const label = isWhole ? text.inSync : (broken?.text ?? text.notConnected);
      return { ...link, label, copying: null };
    }
    const { node, done } = target;
    return {
      ...link,
      label: text.percent(done),
      copying: { done, isForward: node === two.name },
    };
  });
  return rings.every((ring) => ring === null) ? disks : [ring, ...disks];
}

function wayOf({ client, address }: LabNow, cables: readonly Cable[]): Drawing['way'] {
  const from = cables.find(({ machine }) => machine === client?.from);
  if (client?.marks.at(-1) !== 'answered' || from === undefined) return null;
  return {
    from,
    to: cables.filter(
      ({ machine, isIn }) =>
        isIn !== false && address.on.some((holder) => holder.machine === machine),
    ),
  };
}
