import stringWidth from 'fast-string-width';
import {
  type Cell,
  cell,
  getAddressHolderCell,
  getDrbdConnectionCell,
  getDrbdDiskCell,
  getDrbdRoleCell,
  getHeartbeatCell,
  getHeldResourcesCell,
  getInactiveResourceCell,
  getMachineCell,
  getMembershipCell,
  getNetworkCell,
  getPacemakerCell,
  getQuorumCell,
  getResourceLocationCell,
  getServiceCell,
  hasKnownPacemakerStatus,
  isHealthyClone,
  type SymbolName,
} from '../../app/live/cells.ts';
import type { DrbdView, ResourceView } from '../../app/live/cluster-view.ts';
import type { LabView, MachineView } from '../../app/live/lab-view.ts';
import { hasSeveralLinks } from '../../app/live/links.ts';
import { messages } from '../../app/live/messages.ts';
import { stripControlChars } from '../../util/sanitize.ts';
import { pad, type Style, truncate } from './style.ts';

// Lays out a lab as a grid with one column per machine and one row per service, so that a failover
// is visible as a move from one column to another.

/** The width of the label column, which fits a 15-character IPv4 address and a space. */
export const LABEL_COLUMNS = 16;

/** A row's label and its cells by machine name. A machine without a cell is left blank. */
type Row = readonly [label: string, cells: Readonly<Record<string, Cell | null>>];

const labels = messages.watch.rows;

/**
 * Builds the upper rows of the status table in `halab watch`. The table has one column per machine.
 * The first row shows the machines' states. Rows for the networks, Corosync, Pacemaker and
 * Heartbeat follow. Empty rows are omitted.
 */
export function buildMachineRows({ machines, networks }: LabView): Row[] {
  const row = (label: string, getCell: (machine: MachineView) => Cell | null): Row => [
    label,
    Object.fromEntries(machines.map((machine) => [machine.name, getCell(machine)])),
  ];
  const hardware = [
    row(labels.machine, getMachineCell),
    ...(hasSeveralLinks({ machines }) ? networks : []).map((network) =>
      row(messages.network(network), (machine) => getNetworkCell(machine, network)),
    ),
  ];
  const pacemaker = row(labels.pacemaker, ({ node }) => node && getPacemakerCell(node));
  const nodes = machines.flatMap(({ node }) => node ?? []);
  const heartbeat = nodes.some((node) => node.heartbeat !== null)
    ? [
        row(labels.heartbeat, ({ node }) =>
          node?.heartbeat ? getHeartbeatCell(node.heartbeat) : null,
        ),
        row(labels.heldResources, ({ node }) =>
          node?.heartbeat ? getHeldResourcesCell(node.heartbeat) : null,
        ),
      ]
    : [];
  if (nodes.every(({ status, membership }) => status === 'unknown' && membership === null))
    return [...hardware, ...heartbeat];
  if (nodes.every((node) => !hasKnownPacemakerStatus(node) && node.membership === null))
    return [...hardware, ...(heartbeat.length > 0 ? heartbeat : [pacemaker])];
  return [
    ...hardware,
    ...heartbeat,
    row(labels.membership, ({ node }) => node && getMembershipCell(node)),
    row(labels.quorum, ({ node }) => node && getQuorumCell(node)),
    pacemaker,
  ];
}

/**
 * Builds the service rows of the status table in `halab watch`: first the virtual IP address, then
 * the systemd services, the Pacemaker resources and DRBD.
 * @param isCondensed Whether to save rows, and to put resources with problems first.
 */
export function buildServiceRows(view: LabView, isCondensed: boolean): Row[] {
  const nodes = view.machines.filter(({ role }) => role === 'node').map(({ name }) => name);
  const resources = isCondensed ? condenseResources(view.resources) : view.resources;
  return [
    ...[view.address, ...view.otherAddresses].flatMap((address) =>
      buildAddressRows({ ...view, address }),
    ),
    ...buildUnitRows(view),
    ...resources.map((resource) => buildResourceRow(resource, nodes)),
    ...view.drbd.flatMap(buildDrbdRows),
  ];
}

/** Merges the healthy clones that run on the same nodes, and sorts resources with problems first. */
function condenseResources(resources: readonly ResourceView[]): ResourceView[] {
  const joinNodes = ({ locations }: ResourceView): string =>
    locations
      .map(({ node }) => node)
      .sort()
      .join();
  const clones = resources.filter(isHealthyClone);
  return resources
    .flatMap((resource) => {
      const alike = clones.filter((clone) => joinNodes(clone) === joinNodes(resource));
      if (alike.length < 2 || !alike.includes(resource)) return resource;
      return resource === alike[0] ? { ...resource, id: labels.clones(alike.length) } : [];
    })
    .toSorted((a, b) => Number(a.problem === null) - Number(b.problem === null));
}

function buildUnitRows({ machines }: LabView): Row[] {
  const rows = new Map<string, Row[1]>();
  for (const { name, services } of machines)
    for (const service of services)
      rows.set(service.name, { ...rows.get(service.name), [name]: getServiceCell(service) });
  return [...rows];
}

const repeatCell = (machines: readonly string[], repeated: Cell): Row[1] =>
  Object.fromEntries(machines.map((name) => [name, repeated]));

function buildAddressRows({ address, client, machines }: LabView): Row[] {
  const { ip, holders } = address;
  if (holders.length === 0) {
    const nodes = machines.filter(({ role }) => role === 'node');
    const cells = nodes.map((node) => [node.name, getMissingAddressCell(node)]);
    return client === null ? [] : [[ip, Object.fromEntries(cells)]];
  }
  const cells = holders.map((holder) => [holder.machine, getAddressHolderCell(holder, holders)]);
  return [[ip, Object.fromEntries(cells)]];
}

/** A node whose interfaces could not be read may still have the address, unless it is off. */
const getMissingAddressCell = ({ power, links }: MachineView): Cell =>
  power !== 'off' && links.every(({ state }) => state === null)
    ? cell('locked', messages.cells.unknown)
    : cell('bad', messages.cells.address.notAssigned);

function buildResourceRow(resource: ResourceView, nodes: readonly string[]): Row {
  const { id, locations } = resource;
  if (locations.length === 0) return [id, repeatCell(nodes, getInactiveResourceCell(resource))];
  const cells = locations.map((location) => [
    location.node,
    getResourceLocationCell(resource, location),
  ]);
  return [id, Object.fromEntries(cells)];
}

/**
 * Builds the `halab watch` rows for one DRBD resource. The first row shows each node's role. A row
 * for the disk state is added if a node's disk is not "UpToDate". A row for the connection state is
 * added if a node is not "Connected".
 */
function buildDrbdRows({ name, nodes }: DrbdView): Row[] {
  const row = (label: string, getCell: (entry: DrbdView['nodes'][number]) => Cell): Row => [
    label,
    Object.fromEntries(nodes.map((entry) => [entry.node, getCell(entry)])),
  ];
  const rows = [row(messages.drbdResource(name), getDrbdRoleCell)];
  if (nodes.some(({ disk }) => disk !== 'UpToDate'))
    rows.push(row(labels.drbdDisk, getDrbdDiskCell));
  if (nodes.some(({ connection }) => connection !== 'Connected'))
    rows.push(row(labels.drbdConnection, getDrbdConnectionCell));
  return rows;
}

/** The columns of a cell that its symbol and the spaces around its text take. */
const CELL_MARGIN_COLUMNS = 3;

/**
 * Returns the width of each machine's column. The widths are equal, except that a column whose text
 * does not fit takes the space that other columns do not need.
 */
function getColumnWidths(names: readonly string[], rows: readonly Row[], total: number): number[] {
  const columns = names.map((name) => ({
    width: Math.floor(total / names.length),
    needed: Math.max(
      name.length + 1,
      ...rows.map(([, cells]) => stringWidth(cells[name]?.text ?? '') + CELL_MARGIN_COLUMNS),
    ),
  }));
  const remainder = { width: total % names.length, needed: 0 };
  for (const column of columns)
    for (const other of [remainder, ...columns.toReversed()]) {
      const moved = Math.max(0, Math.min(column.needed - column.width, other.width - other.needed));
      column.width += moved;
      other.width -= moved;
    }
  return columns.map(({ width }) => width);
}

/**
 * Renders the status table of `halab watch`, with one column per machine and the machine names as
 * its header. Text that does not fit is truncated.
 */
export function renderGrid({ machines }: LabView, rows: readonly Row[], style: Style): string[] {
  const names = machines.map(({ name }) => name);
  const widths = getColumnWidths(names, rows, style.width - LABEL_COLUMNS);
  const { symbols } = style;
  const fitText = (text: string, width: number): string =>
    truncate(stripControlChars(text), width, symbols.ellipsis);
  const renderCell = (content: Cell | null | undefined, columns = 0): string => {
    if (content == null) return ' '.repeat(columns);
    const symbol = getSymbolColor(content.sign, style)(symbols[content.sign]);
    return pad(`${symbol} ${fitText(content.text, columns - CELL_MARGIN_COLUMNS)}`, columns);
  };
  const header = widths.map((width, index) =>
    style.bold(pad(fitText(names[index] ?? '', width - 1), width)),
  );
  return [
    `${' '.repeat(LABEL_COLUMNS)}${header.join('')}`,
    ...rows.map(([label, cells]) => {
      const rendered = names.map((name, index) => renderCell(cells[name], widths[index]));
      return `${pad(fitText(label, LABEL_COLUMNS - 1), LABEL_COLUMNS)}${rendered.join('')}`;
    }),
  ].map((line) => line.trimEnd());
}

function getSymbolColor(symbol: SymbolName, style: Style): (text: string) => string {
  if (symbol === 'good' || symbol === 'bullet') return style.good;
  if (symbol === 'bad') return style.bad;
  return symbol === 'warning' || symbol === 'started' ? style.warning : (text) => text;
}
