import {
  type Cell,
  getAddressHolderCell,
  getClusterCells,
  getDrbdConnectionCell,
  getDrbdDiskCell,
  getDrbdRoleCell,
  getInactiveResourceCell,
  getMachineCell,
  getResourceLocationCell,
  getServiceCell,
  isHealthyClone,
  STARTED_ROLE,
} from '../../app/live/cells.ts';
import type { DrbdView, NodeView } from '../../app/live/cluster-view.ts';
import type { LabView, MachineView } from '../../app/live/lab-view.ts';
import { messages } from '../../app/live/messages.ts';
import { findClientMachine } from '../../lab/state/topology.ts';
import {
  type Box,
  getNetworkOffset,
  JOIN_WIDTH,
  layOutNetworks,
  type NetworkLayout,
} from './network-layout.ts';

// Computes the layout of the cluster diagram as a pure function of the lab view and the width. 16
// units equal 1 rem, so the diagram scales with the page's font size.

export interface Card extends Box {
  readonly name: string;
  readonly machine: Cell;
  /** The VM's status as a cluster node, or null if it is not a node. */
  readonly node: {
    readonly status: Cell;
    readonly detail: Cell;
    readonly isDc: boolean;
  } | null;
  /** True if the VM is off or does not exist. */
  readonly isDown: boolean;
}

/**
 * A resource, disk or address drawn on a VM. A chip that keeps its key is animated when it moves.
 */
export interface Chip extends Box {
  readonly key: string;
  readonly kind: 'resource' | 'disk' | 'address' | 'more';
  readonly label: string;
  readonly cell: Cell;
  /** True if the symbol says enough, so that the cell's text is left out instead of truncated. */
  readonly isTextOptional?: boolean;
}

/**
 * A membership or DRBD link between two nodes. `resync` has the percentage and direction of a sync.
 */
export interface Link {
  readonly key: string;
  readonly from: number;
  readonly to: number;
  readonly y: number;
  readonly label: string;
  readonly isUp: boolean;
  readonly resync: { readonly percent: number; readonly isForward: boolean } | null;
}

export interface DiagramLayout extends NetworkLayout {
  readonly width: number;
  readonly height: number;
  readonly cards: readonly Card[];
  readonly chips: readonly Chip[];
  readonly links: readonly Link[];
  /** The area for the client's samples. */
  readonly client: Box;
  /** True if a VM's card lies under the client's samples. */
  readonly hasClientCard: boolean;
  /** True if the cards are so narrow that a node's status and votes need a line each. */
  readonly isStatusStacked: boolean;
}

const CARD_PADDING = 10;
const CARD_TITLE_HEIGHT = 38;
/** The height of one line of a node's status. */
export const STATUS_HEIGHT = 20;
const CLIENT_HEIGHT = 108;
const IDLE_CLIENT_HEIGHT = 80;
const CARD_GAP = 12;
/** A card of this width fits the chip of an IP address. */
const MIN_CARD_WIDTH = 166;
const ROW_HEIGHT = 25;
const CHIP_GAP = 4;
const CHIP_HEIGHT = 22;
/** Resources beyond this many rows are summarised in one chip. */
const MAX_RESOURCE_ROWS = 4;
/** Below this width, the client is drawn under a pair of nodes. */
const WIDE_LAYOUT_MIN_WIDTH = 760;

const clamp = (min: number, value: number, max: number): number =>
  Math.min(Math.max(min, value), max);

/** The horizontal arrangement of all cards except the client's. */
interface CardColumns {
  readonly perRow: number;
  readonly left: number;
  readonly cardWidth: number;
  readonly gap: number;
  /** The width of the client at the right edge, or null if the client is under the cards. */
  readonly clientWidth: number | null;
}

/** Arranges two nodes with a gap that is wide enough for the links between them. */
function arrangePair(width: number): CardColumns {
  const gap = clamp(84, width * 0.15, 160);
  const clientWidth = width >= WIDE_LAYOUT_MIN_WIDTH ? clamp(226, width * 0.24, 400) : null;
  const nodesWidth = clientWidth === null ? width : width - clientWidth - CARD_GAP;
  return { perRow: 2, left: 0, cardWidth: (nodesWidth - gap) / 2, gap, clientWidth };
}

/** Arranges any number of cards in as few rows as the width allows. */
function arrangeRows(count: number, networkCount: number, width: number): CardColumns {
  const countFitting = (space: number): number =>
    clamp(1, Math.floor((space + CARD_GAP) / (MIN_CARD_WIDTH + CARD_GAP)), count);
  const clientWidth = clamp(226, width * 0.2, 480);
  const isClientBeside = width - clientWidth >= count * (MIN_CARD_WIDTH + CARD_GAP);
  const left = countFitting(width) < count ? networkCount * JOIN_WIDTH + 4 : 0;
  const space = width - (isClientBeside ? clientWidth + CARD_GAP : left);
  const perRow = Math.ceil(count / Math.ceil(count / countFitting(space)));
  const cardWidth = (space + CARD_GAP) / perRow - CARD_GAP;
  return {
    perRow,
    left,
    cardWidth,
    gap: CARD_GAP,
    clientWidth: isClientBeside ? clientWidth : null,
  };
}

/** Plans the rows and columns of resources and services that all cards share. */
function planResourceGrid(lab: LabView, cardWidth: number, top: number): ResourceGrid {
  const columns = Math.max(1, Math.floor((cardWidth - 2 * CARD_PADDING + 8) / 108));
  // Any resource can move to any node, and the diagram must keep its height when one does.
  const count = Math.max(
    ...lab.machines.map(
      ({ role, services }) => services.length + (role === 'node' ? lab.resources.length : 0),
    ),
  );
  const rows = Math.min(Math.ceil(count / columns), MAX_RESOURCE_ROWS);
  return { columns, rows, getRowY: (row) => top + row * ROW_HEIGHT };
}

/** Computes the position of every element of the cluster diagram for the given width. */
export function layOutDiagram(lab: LabView, width: number): DiagramLayout {
  // The client's samples fill a card, which would leave a server no space for its services.
  const clientMachine = findClientMachine(lab.machines, ({ role }) => role !== 'server');
  const machines = lab.machines.filter((machine) => machine !== clientMachine);
  const isPair = machines.length === 2 && machines.every(({ role }) => role === 'node');
  const { perRow, left, cardWidth, gap, clientWidth } = isPair
    ? arrangePair(width)
    : arrangeRows(machines.length, lab.networks.length, width);

  const isStatusStacked = cardWidth < 230;
  const statusLines = machines.every(({ node }) => node === null) ? 0 : isStatusStacked ? 2 : 1;
  const grid = planResourceGrid(lab, cardWidth, CARD_TITLE_HEIGHT + statusLines * STATUS_HEIGHT);
  const { rows, getRowY } = grid;
  const disks = lab.drbd.slice(0, 2);
  const hasAddress = lab.address.holders.length > 0 || lab.client !== null;
  const addresses = [...(hasAddress ? [lab.address] : []), ...lab.otherAddresses];
  const rowCount = rows + disks.length + addresses.length;
  const clientHeight = hasAddress ? CLIENT_HEIGHT : IDLE_CLIENT_HEIGHT;
  const height = Math.max(
    getRowY(rowCount) + (rowCount > 0 ? 5 : 0),
    clientWidth === null ? 0 : clientHeight,
  );

  const cards = machines.map((machine, index) =>
    createCard(machine, {
      x: left + (index % perRow) * (cardWidth + gap),
      y: Math.floor(index / perRow) * (height + getNetworkOffset(lab) + 18),
      width: cardWidth,
      height,
    }),
  );
  const rowBottoms = [...new Set(cards.map(({ y }) => y + height))];
  const lastNetworkY = Math.max(...rowBottoms) + getNetworkOffset(lab);
  const client: Box =
    clientWidth === null
      ? {
          x: left,
          y: lastNetworkY + getNetworkOffset(lab, 0),
          width: width - left,
          height: clientHeight,
        }
      : { x: width - clientWidth, y: 0, width: clientWidth, height };
  const bottom = Math.max(lastNetworkY + 8, client.y + client.height + 2);
  const resourceChips = cards.flatMap((card) => layOutResourceChips(lab, card, grid));
  if (clientMachine !== undefined) cards.push(createCard(clientMachine, client));

  const chips = [
    ...resourceChips,
    ...(isPair
      ? layOutStoppedColumn(lab, cardWidth, gap, grid)
      : layOutStoppedRow(lab, bottom + 4, width)),
    ...disks.flatMap((drbd, index) => layOutDiskChips(drbd, cards, getRowY(rows + index), isPair)),
    ...addresses.flatMap((address, index) =>
      layOutAddressChips(address, cards, getRowY(rows + disks.length + index)),
    ),
  ];
  return {
    ...layOutNetworks(lab, cards, rowBottoms, width),
    width,
    height: Math.max(bottom, ...chips.map(({ y }) => y + CHIP_HEIGHT)),
    cards,
    // Sort by key: a chip whose position in the DOM changed would jump instead of being animated.
    chips: chips.toSorted((a, b) => (a.key < b.key ? -1 : 1)),
    links: layOutLinks(lab, isPair ? machines : [], {
      from: cardWidth,
      to: cardWidth + gap,
      membershipY: 45,
      getDiskY: (index) => getRowY(rows + index) + CHIP_HEIGHT / 2,
    }),
    client,
    hasClientCard: clientMachine !== undefined,
    isStatusStacked,
  };
}

/** The scales to try, largest first. Below the last one, the labels would be too small to read. */
const COMPACT_SCALES = [0.85, 0.8, 0.76];
const ENLARGED_SCALES = [1.3, 1.15, 1, 0.92];
const MIN_SCALE = 0.71;

/**
 * Lays the diagram out at the largest scale at which it fits an area, given in sixteenths of a rem.
 * If it does not fit at any scale, the result is higher than the area.
 * @param mayEnlarge Whether the diagram may grow beyond its compact size to fill the area.
 */
export function fitDiagram(
  lab: LabView,
  width: number,
  maxHeight: number,
  mayEnlarge: boolean,
): { layout: DiagramLayout; scale: number } {
  for (const scale of [...(mayEnlarge ? ENLARGED_SCALES : []), ...COMPACT_SCALES]) {
    const layout = layOutDiagram(lab, width / scale);
    if (layout.height * scale <= maxHeight) return { layout, scale };
  }
  return { layout: layOutDiagram(lab, width / MIN_SCALE), scale: MIN_SCALE };
}

/** Returns true if a VM is powered off or does not exist. */
export const isDown = ({ power }: MachineView): boolean => power === 'off' || power === 'absent';

/**
 * Returns a VM's cluster status for display. Returns null if the VM is not a cluster node. Also
 * returns null if the VM is powered off or missing, unless another node reports a status for that
 * VM.
 */
export const getNodeState = (machine: MachineView): NodeView | null =>
  isDown(machine) && machine.node?.status === 'unknown' && machine.node.heartbeat === null
    ? null
    : machine.node;

function createCard(machine: MachineView, box: Box): Card {
  const node = getNodeState(machine);
  return {
    ...box,
    name: machine.name,
    machine: getMachineCell(machine),
    // The DC badge is drawn next to the name, so leave it out of the status cell.
    node: node && { ...getClusterCells({ ...node, isDc: false }), isDc: node.isDc },
    isDown: isDown(machine),
  };
}

/** The grid in which resources are placed within a card. */
interface ResourceGrid {
  readonly columns: number;
  readonly rows: number;
  readonly getRowY: (row: number) => number;
}

type UnplacedChip = Omit<Chip, keyof Box>;

function layOutResourceChips(lab: LabView, card: Card, grid: ResourceGrid): Chip[] {
  const services = (lab.machines.find(({ name }) => name === card.name)?.services ?? []).map(
    (service): UnplacedChip => ({
      key: `service ${service.name} ${card.name}`,
      kind: 'resource',
      label: service.name,
      cell: getServiceCell(service),
      isTextOptional: service.state === 'active',
    }),
  );
  // Healthy clones look the same on every node, so they are the first to be summarised.
  const resources = lab.resources.toSorted(
    (a, b) => Number(isHealthyClone(a)) - Number(isHealthyClone(b)),
  );
  const chips = resources.flatMap((resource) =>
    resource.locations
      .filter(({ node }) => node === card.name)
      .map((location): UnplacedChip => {
        const key = resource.locations.length > 1 ? `${resource.id} ${card.name}` : resource.id;
        const { sign, text: statusText } = getResourceLocationCell(resource, location);
        // A chip has space for only one word.
        const cell = {
          sign,
          text: resource.problem === null ? statusText : messages.cells.problem[resource.problem],
        };
        return {
          key,
          kind: 'resource',
          label: resource.id,
          cell,
          isTextOptional: sign === 'bullet' && location.role === STARTED_ROLE,
        };
      }),
  );
  const { columns, rows, getRowY } = grid;
  const shown = limitChips([...services, ...chips], columns * rows, card.name);
  return shown.map((chip, index) => {
    const column = index % columns;
    const row = shown.slice(index - column, index - column + columns);
    // The chips of a row share its width in proportion to their texts.
    const unit =
      (card.width - 2 * CARD_PADDING - CHIP_GAP * (row.length - 1)) / countCharacters(row);
    return {
      ...chip,
      x: card.x + CARD_PADDING + unit * countCharacters(row.slice(0, column)) + column * CHIP_GAP,
      y: card.y + getRowY(Math.floor(index / columns)),
      width: unit * countCharacters([chip]),
      height: CHIP_HEIGHT,
    };
  });
}

/** Counts the characters that chips must show. A chip's icon and padding count as five. */
const countCharacters = (chips: readonly UnplacedChip[]): number =>
  chips.reduce(
    (sum, { label, cell, isTextOptional }) =>
      sum + 5 + label.length + (isTextOptional ? 0 : cell.text.length + 1),
    0,
  );

const listStoppedChips = ({ resources }: LabView): UnplacedChip[] =>
  resources
    .filter(({ locations }) => locations.length === 0)
    .map((resource) => ({
      key: resource.id,
      kind: 'resource',
      label: resource.id,
      cell: getInactiveResourceCell(resource),
    }));

/** Positions the chips of the stopped resources in one row under the diagram. */
function layOutStoppedRow(lab: LabView, y: number, width: number): Chip[] {
  const columns = Math.max(1, Math.floor(width / 200));
  return limitChips(listStoppedChips(lab), columns, 'not-running').map((chip, index) => ({
    ...chip,
    x: (index * width) / columns,
    y,
    width: width / columns - 8,
    height: CHIP_HEIGHT,
  }));
}

/** Positions the chips of the stopped resources in the gap between a pair of nodes. */
function layOutStoppedColumn(
  lab: LabView,
  x: number,
  gap: number,
  { rows, getRowY }: ResourceGrid,
): Chip[] {
  return limitChips(listStoppedChips(lab), rows, 'not-running').map((chip, index) => ({
    ...chip,
    x: x + 6,
    y: getRowY(index),
    width: gap - 12,
    height: CHIP_HEIGHT,
  }));
}

const isHealthy = ({ cell }: UnplacedChip): boolean =>
  cell.sign === 'bullet' || cell.sign === 'open';

/**
 * Shortens a list of chips (the resource labels in the cluster diagram) to at most `capacity`
 * entries. If the list is too long, unhealthy resources are moved to the front. The last entry then
 * summarises the omitted resources, for example "+3 all healthy".
 */
export function limitChips(
  chips: readonly UnplacedChip[],
  capacity: number,
  groupKey: string,
): UnplacedChip[] {
  if (chips.length <= capacity) return [...chips];
  const ordered = chips.toSorted((a, b) => Number(isHealthy(a)) - Number(isHealthy(b)));
  const overflow = ordered.slice(Math.max(0, capacity - 1));
  const unhealthy = overflow.find((chip) => !isHealthy(chip));
  const statusText =
    unhealthy === undefined
      ? messages.allHealthy
      : messages.unhealthyCount(overflow.filter((chip) => !isHealthy(chip)).length);
  return [
    ...ordered.slice(0, Math.max(0, capacity - 1)),
    {
      key: `more ${groupKey}`,
      kind: 'more',
      label: messages.more(overflow.length),
      cell: { sign: unhealthy?.cell.sign ?? 'bullet', text: statusText },
    },
  ];
}

/** Returns the box of a chip that fills a row `offset` below a card's top, but within the card. */
const getRowBox = (card: Card, offset: number): Box => ({
  x: card.x + CARD_PADDING,
  y: card.y + Math.min(offset, card.height - ROW_HEIGHT - 4),
  width: card.width - 2 * CARD_PADDING,
  height: CHIP_HEIGHT,
});

/**
 * Positions the chips of one DRBD resource.
 * @param hasLink Whether a line between the nodes shows the connection. If not, the chips do.
 */
function layOutDiskChips(
  { name, nodes }: DrbdView,
  cards: readonly Card[],
  y: number,
  hasLink: boolean,
): Chip[] {
  return nodes.flatMap((drbdNode) => {
    const card = cards.find((candidate) => candidate.name === drbdNode.node);
    if (card === undefined) return [];
    const role = getDrbdRoleCell(drbdNode);
    const problem = [
      ...(hasLink ? [] : [getDrbdConnectionCell(drbdNode)]),
      getDrbdDiskCell(drbdNode),
    ].find(({ sign }) => sign !== 'good');
    // The problem comes first, because a narrow chip cuts off the end of its text.
    const cell = problem ? { ...problem, text: `${problem.text}, ${role.text}` } : role;
    return {
      ...getRowBox(card, y),
      key: `disk ${name} ${drbdNode.node}`,
      kind: 'disk',
      label: messages.drbdResource(name),
      cell,
    };
  });
}

function layOutAddressChips(
  address: LabView['address'],
  cards: readonly Card[],
  y: number,
): Chip[] {
  return address.holders.flatMap((holder) => {
    const card = cards.find(({ name }) => name === holder.machine);
    if (card === undefined) return [];
    return {
      ...getRowBox(card, y),
      key: address.holders.length > 1 ? `${address.ip} ${holder.machine}` : address.ip,
      kind: 'address',
      label: address.ip,
      cell: getAddressHolderCell(holder, address.holders),
      isTextOptional: address.holders.length === 1 && !holder.isManual,
    };
  });
}

interface LinkGeometry {
  readonly from: number;
  readonly to: number;
  readonly membershipY: number;
  readonly getDiskY: (index: number) => number;
}

/**
 * Positions the lines between a pair of nodes in the diagram. One line shows the Corosync
 * membership. Up to two more lines show DRBD replication, one line per DRBD resource.
 */
function layOutLinks(
  lab: LabView,
  [first, second]: readonly MachineView[],
  geometry: LinkGeometry,
): Link[] {
  if (first?.node == null || second?.node == null) return [];
  const { from, to } = geometry;
  const memberships = [first.node.membership, second.node.membership];
  const isTogether =
    memberships[0]?.peers.includes(second.name) === true &&
    memberships[1]?.peers.includes(first.name) === true;
  const membership: Link = {
    key: 'membership',
    from,
    to,
    y: geometry.membershipY,
    label: isTogether ? messages.membership : messages.noMembership,
    isUp: isTogether,
    resync: null,
  };
  const disks = lab.drbd.slice(0, 2).map(({ name, nodes }, index): Link => {
    const broken = nodes.map(getDrbdConnectionCell).find(({ sign }) => sign === 'bad');
    const target = nodes.find(({ syncPercent }) => syncPercent !== null);
    const isUp = broken === undefined && nodes.length === 2;
    const link = { key: `disk ${name}`, from, to, y: geometry.getDiskY(index), isUp };
    if (target?.syncPercent == null) {
      const isInSync = nodes.every(({ disk }) => disk === 'UpToDate');
      const upLabel = isInSync ? messages.inSync : messages.connected;
      const label = isUp ? upLabel : (broken?.text ?? messages.notConnected);
      return { ...link, label, resync: null };
    }
    const { node, syncPercent } = target;
    return {
      ...link,
      label: messages.percent(syncPercent),
      resync: { percent: syncPercent, isForward: node === second.name },
    };
  });
  return memberships.every((membership) => membership === null) ? disks : [membership, ...disks];
}
