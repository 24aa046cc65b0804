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
} from '../../app/live/cells.ts';
import type { DrbdView, NodeView } from '../../app/live/cluster-view.ts';
import type { LabView, MachineView } from '../../app/live/lab-view.ts';
import { messages } from '../../app/live/messages.ts';

// Computes the layout of the cluster diagram as a pure function of the lab view and the width. 16
// units equal 1 rem, so the diagram scales with the page's font size.

export interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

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

/** A VM's link to the cluster network. `isConnected` is null if its state is unknown. */
export interface Cable {
  readonly machine: string;
  readonly x: number;
  readonly from: number;
  readonly isConnected: boolean | null;
}

export interface DiagramLayout {
  readonly width: number;
  readonly height: number;
  readonly cards: readonly Card[];
  readonly chips: readonly Chip[];
  readonly links: readonly Link[];
  readonly cables: readonly Cable[];
  /** The y coordinate of the cluster network's line. */
  readonly network: number;
  /** The area for the client's samples. */
  readonly client: Box;
  /** The cables of the client and of the VMs that hold the address, while requests succeed. */
  readonly requestPath: { readonly from: Cable; readonly to: readonly Cable[] } | null;
}

const CARD_PADDING = 14;
const CARD_HEADER_HEIGHT = 62;
const ROW_HEIGHT = 30;
const CHIP_HEIGHT = 25;
/** Resources beyond this many rows are summarised in one chip. */
const MAX_RESOURCE_ROWS = 4;
/** Below this width, the client is drawn under the nodes. */
const WIDE_LAYOUT_MIN_WIDTH = 860;

const clamp = (min: number, value: number, max: number): number =>
  Math.min(Math.max(min, value), max);

/** Computes the position of every element of the cluster diagram for the given width. */
export function layOutDiagram(lab: LabView, width: number): DiagramLayout {
  const nodes = lab.machines.filter(({ node }) => node !== null);
  const nonNodeMachine = lab.machines.find(({ node }) => node === null);
  const isWide = width >= WIDE_LAYOUT_MIN_WIDTH;
  const gap = clamp(84, width * 0.13, 200);
  const clientWidth = isWide ? clamp(230, width * 0.27, 480) : width;
  const nodesWidth = isWide ? width - clientWidth - 28 : width;
  const cardWidth = (nodesWidth - gap * (nodes.length - 1)) / nodes.length;

  const columns = Math.max(1, Math.floor((cardWidth - 2 * CARD_PADDING + 8) / 168));
  const rows = Math.min(Math.ceil(lab.resources.length / columns), MAX_RESOURCE_ROWS);
  const disks = Math.min(lab.drbd.length, 2);
  const hasAddress = lab.address.holders.length > 0 || lab.client !== null;
  const rowCount = rows + disks + (hasAddress ? 1 : 0);
  const height = Math.max(
    CARD_HEADER_HEIGHT + rowCount * ROW_HEIGHT + (rowCount > 0 ? 8 : 0),
    isWide ? 122 : 0,
  );

  const getCardX = (index: number): number => index * (cardWidth + gap);
  const cards = nodes.map((machine, index) =>
    createCard(machine, { x: getCardX(index), y: 0, width: cardWidth, height }),
  );
  const network = height + 18;
  const client: Box = isWide
    ? { x: width - clientWidth, y: 0, width: clientWidth, height }
    : { x: 0, y: network + 18, width, height: 122 };
  if (nonNodeMachine !== undefined) cards.push(createCard(nonNodeMachine, client));

  const getRowY = (row: number): number => CARD_HEADER_HEIGHT + row * ROW_HEIGHT;
  const grid: ResourceGrid = { columns, rows, getRowY };
  const chips = [
    ...cards.flatMap((card) => layOutResourceChips(lab, card, grid)),
    ...(nodes.length === 2 ? layOutStoppedChips(lab, cardWidth, gap, grid) : []),
    ...lab.drbd
      .slice(0, disks)
      .flatMap((drbd, index) => layOutDiskChips(drbd, cards, getRowY(rows + index))),
    ...layOutAddressChips(lab, cards, getRowY(rows + disks)),
  ];
  const cables = lab.machines.flatMap(({ name, isCableConnected, power }) => {
    const card = cards.find((candidate) => candidate.name === name);
    if (card === undefined) return [];
    const isBelow = card.y > network;
    const x = card.x + card.width / 2;
    const isConnected = power === 'on' || power === 'unreachable' ? isCableConnected : null;
    return [{ machine: name, x, from: isBelow ? card.y : card.y + card.height, isConnected }];
  });
  return {
    width,
    height: isWide ? network + 8 : client.y + client.height + 2,
    cards,
    // Sort by key: a chip whose position in the DOM changed would jump instead of being animated.
    chips: chips.toSorted((a, b) => (a.key < b.key ? -1 : 1)),
    links: layOutLinks(lab, nodes, {
      from: cardWidth,
      to: cardWidth + gap,
      membershipY: 45,
      getDiskY: (index) => getRowY(rows + index) + CHIP_HEIGHT / 2,
    }),
    cables,
    network,
    client,
    requestPath: findRequestPath(lab, cables),
  };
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

type UnplacedChip = Pick<Chip, 'key' | 'kind' | 'label' | 'cell'>;

function layOutResourceChips({ resources }: LabView, card: Card, grid: ResourceGrid): Chip[] {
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
        return { key, kind: 'resource', label: resource.id, cell };
      }),
  );
  const { columns, rows, getRowY } = grid;
  const width = (card.width - 2 * CARD_PADDING - 8 * (columns - 1)) / columns;
  return limitChips(chips, columns * rows, card.name).map((chip, index) => ({
    ...chip,
    x: card.x + CARD_PADDING + (index % columns) * (width + 8),
    y: getRowY(Math.floor(index / columns)),
    width,
    height: CHIP_HEIGHT,
  }));
}

/**
 * Positions the labels ("chips") of the stopped resources in the cluster diagram. These labels are
 * drawn in the gap between the two nodes.
 */
function layOutStoppedChips(
  { resources }: LabView,
  x: number,
  gap: number,
  { rows, getRowY }: ResourceGrid,
): Chip[] {
  const stopped = resources
    .filter(({ locations }) => locations.length === 0)
    .map((resource): UnplacedChip => {
      return {
        key: resource.id,
        kind: 'resource',
        label: resource.id,
        cell: getInactiveResourceCell(resource),
      };
    });
  return limitChips(stopped, rows, 'idle').map((chip, index) => ({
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

function layOutDiskChips({ name, nodes }: DrbdView, cards: readonly Card[], y: number): Chip[] {
  return nodes.flatMap((drbdNode) => {
    const card = cards.find((candidate) => candidate.name === drbdNode.node);
    if (card === undefined) return [];
    const role = getDrbdRoleCell(drbdNode);
    const disk = getDrbdDiskCell(drbdNode);
    const isUpToDate = disk.sign === 'good';
    const cell = isUpToDate ? role : { sign: disk.sign, text: `${role.text}, ${disk.text}` };
    const box = {
      x: card.x + CARD_PADDING,
      y,
      width: card.width - 2 * CARD_PADDING,
      height: CHIP_HEIGHT,
    };
    return [
      {
        ...box,
        key: `disk ${name} ${drbdNode.node}`,
        kind: 'disk' as const,
        label: messages.drbdResource(name),
        cell,
      },
    ];
  });
}

function layOutAddressChips({ address }: LabView, cards: readonly Card[], y: number): Chip[] {
  return address.holders.flatMap((holder) => {
    const card = cards.find(({ name }) => name === holder.machine);
    if (card === undefined) return [];
    const key = address.holders.length > 1 ? `address ${holder.machine}` : 'address';
    const width = Math.min(card.width - 2 * CARD_PADDING, 260);
    const x = card.x + (card.width - width) / 2;
    const top = card.node === null ? card.y + card.height - ROW_HEIGHT - 4 : y;
    const box = { x, y: top, width, height: CHIP_HEIGHT };
    return [
      {
        ...box,
        key,
        kind: 'address' as const,
        label: address.ip,
        cell: getAddressHolderCell(holder, address.holders),
      },
    ];
  });
}

interface LinkGeometry {
  readonly from: number;
  readonly to: number;
  readonly membershipY: number;
  readonly getDiskY: (index: number) => number;
}

/**
 * Positions the lines between the first two nodes in the diagram. One line shows the Corosync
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
      const label = isUp ? messages.inSync : (broken?.text ?? messages.notConnected);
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

/**
 * Returns the network cables to highlight in the diagram. These cables form the path of a ping,
 * from the sending machine to each machine that holds the virtual IP address. Returns null if the
 * last ping got no reply.
 */
function findRequestPath(
  { client, address }: LabView,
  cables: readonly Cable[],
): DiagramLayout['requestPath'] {
  const from = cables.find(({ machine }) => machine === client?.from);
  if (client?.results.at(-1) !== 'answered' || from === undefined) return null;
  return {
    from,
    to: cables.filter(
      ({ machine, isConnected }) =>
        isConnected !== false && address.holders.some((holder) => holder.machine === machine),
    ),
  };
}
