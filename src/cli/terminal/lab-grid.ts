import {
  type Cell,
  cell,
  diskCell,
  drbdRoleCell,
  hasPacemaker,
  heartbeatCell,
  holderCell,
  holdsCell,
  idleCell,
  linkCell,
  machineCell,
  nodeCell,
  placeCell,
  quorumCell,
  ringCell,
  type Sign,
} from '../../app/live/cells.ts';
import type { DrbdNow, ResourceNow } from '../../app/live/cluster.ts';
import type { LabNow, MachineNow } from '../../app/live/now.ts';
import { cut, pad, plain, type Style } from './style.ts';

// A lab as a grid: a column a machine, a row a thing that is on them. What moves, moves from column to column.

/** What stands on the left, and a cell for each machine that has one. */
type Row = readonly [label: string, cells: Readonly<Record<string, Cell | null>>];

/** The rows that tell of the machines and of the cluster itself. */
export function machineRows({ machines }: LabNow): Row[] {
  const row = (label: string, of: (machine: MachineNow) => Cell | null): Row => [
    label,
    Object.fromEntries(machines.map((machine) => [machine.name, of(machine)])),
  ];
  const machine = row('Machine', machineCell);
  const pacemaker = row('Pacemaker', ({ node }) => node && nodeCell(node));
  const nodes = machines.flatMap(({ node }) => node ?? []);
  const heartbeat = nodes.some((node) => node.heartbeat !== null)
    ? [
        row('Heartbeat', ({ node }) => (node?.heartbeat ? heartbeatCell(node.heartbeat) : null)),
        row('Resources', ({ node }) => (node?.heartbeat ? holdsCell(node.heartbeat) : null)),
      ]
    : [];
  if (nodes.every(({ standing, ring }) => standing === 'unknown' && ring === null))
    return [machine, ...heartbeat];
  if (nodes.every((node) => !hasPacemaker(node) && node.ring === null))
    return [machine, ...(heartbeat.length > 0 ? heartbeat : [pacemaker])];
  return [
    machine,
    ...heartbeat,
    row('Ring', ({ node }) => node && ringCell(node)),
    row('Quorum', ({ node }) => node && quorumCell(node)),
    pacemaker,
  ];
}

/** The rows of what runs on the nodes: the address, the resources, DRBD. */
export function serviceRows(now: LabNow): Row[] {
  const nodes = now.machines.filter(({ node }) => node !== null).map(({ name }) => name);
  return [
    ...addressRow(now, nodes),
    ...now.resources.map((resource) => resourceRow(resource, nodes)),
    ...now.drbd.flatMap(drbdRows),
  ];
}

/** The same on each of them. */
const onAll = (names: readonly string[], given: Cell): Row[1] =>
  Object.fromEntries(names.map((name) => [name, given]));

function addressRow(now: LabNow, nodes: readonly string[]): Row[] {
  const { address, client } = now;
  const { ip, on } = address;
  if (on.length === 0) return client === null ? [] : [[ip, onAll(nodes, cell('bad', 'not here'))]];
  return [[ip, Object.fromEntries(on.map((holder) => [holder.machine, holderCell(holder, on)]))]];
}

function resourceRow(resource: ResourceNow, nodes: readonly string[]): Row {
  const { id, on } = resource;
  if (on.length === 0) return [id, onAll(nodes, idleCell(resource))];
  return [id, Object.fromEntries(on.map((place) => [place.node, placeCell(resource, place)]))];
}

/** The roles, and below them the disks and the connection when these are not as they should be. */
function drbdRows({ name, on }: DrbdNow): Row[] {
  const row = (label: string, of: (side: DrbdNow['on'][number]) => Cell): Row => [
    label,
    Object.fromEntries(on.map((side) => [side.node, of(side)])),
  ];
  const rows = [row(`DRBD ${name}`, drbdRoleCell)];
  if (on.some(({ disk }) => disk !== 'UpToDate')) rows.push(row('  its disks', diskCell));
  if (on.some(({ connection }) => connection !== 'Connected'))
    rows.push(row('  its link', linkCell));
  return rows;
}

/** Columns of the labels: an IPv4 address may have fifteen letters. */
const labelColumns = 16;

/** The grid, a line a row, below the machines' names. */
export function gridLines({ machines }: LabNow, rows: readonly Row[], style: Style): string[] {
  const columns = Math.floor((style.width - labelColumns) / machines.length);
  const { signs } = style;
  const paint = (given: Cell | null | undefined): string => {
    if (given == null) return ' '.repeat(columns);
    const text = cut(plain(given.text), columns - 3, signs.ellipsis);
    return pad(`${colourOf(given.sign, style)(signs[given.sign])} ${text}`, columns);
  };
  const names = machines.map(({ name }) => style.bold(pad(name, columns)));
  return [
    `${' '.repeat(labelColumns)}${names.join('')}`,
    ...rows.map(([label, cells]) => {
      const name = pad(cut(plain(label), labelColumns - 1, signs.ellipsis), labelColumns);
      return `${name}${machines.map((machine) => paint(cells[machine.name])).join('')}`;
    }),
  ].map((line) => line.trimEnd());
}

function colourOf(sign: Sign, style: Style): (text: string) => string {
  if (sign === 'good' || sign === 'bullet') return style.good;
  if (sign === 'bad') return style.bad;
  return sign === 'warning' || sign === 'started' ? style.warning : (text) => text;
}
