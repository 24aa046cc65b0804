import { quoteFirstLine } from '../../util/excerpt.ts';
import { tryParseJson } from '../../util/read-file.ts';
import type { DrbdPeer, DrbdResource } from '../state.ts';

/**
 * Parses the output of `drbdsetup status --verbose` for DRBD 8.4 (drbd-utils 9.22). The output is a
 * tree of "key:value" fields: a resource entry contains volume entries and a peer entry. The peer
 * entry contains the peer's volumes.
 * @param proc The contents of /proc/drbd. They are needed because drbdsetup omits the peer when the
 * connection state is StandAlone.
 * @throws If the text is not a DRBD status.
 */
export function parseDrbdText(text: string, proc: string): DrbdResource[] {
  const lines = joinWrappedLines(
    text.split('\n').filter((line) => line.trim() !== '' && !line.startsWith('#')),
  ).map((line) => ({ depth: line.search(/\S/), ...parseFields(line) }));
  return groupByIndent(lines, 0).map(([head, inner]) => {
    if (head.name === '' || head.keys.role === undefined) {
      throw new Error(
        `halab cannot parse the output of "drbdsetup status": ${quoteFirstLine(text)}`,
      );
    }
    const children = groupByIndent(inner, inner[0]?.depth ?? 0);
    const volumes = children.filter(([line]) => line.name === '').map(([line]) => line);
    const peers = children.filter(([line]) => line.name !== '');
    return {
      name: head.name,
      role: head.keys.role,
      volumes: volumes.map(({ keys }) => ({ disk: keys.disk ?? 'Unknown' })),
      peers:
        peers.length > 0
          ? peers.map(([line, below]) => parsePeer(line, below))
          : findDisconnectedPeer(volumes, proc),
    };
  });
}

/**
 * Rejoins lines that drbdsetup wrapped at 80 columns. The indentation identifies a wrapped line:
 * drbdsetup indents a continuation by four extra spaces, but a nested entry by only two
 * (wrap_printf in drbd-utils, user/v84/drbdsetup.c).
 */
function joinWrappedLines(lines: readonly string[]): string[] {
  const joined: string[] = [];
  for (const line of lines) {
    const above = joined.at(-1);
    if (above !== undefined && line.search(/\S/) === above.search(/\S/) + 4)
      joined[joined.length - 1] = `${above} ${line.trim()}`;
    else joined.push(line);
  }
  return joined;
}

/**
 * Reads the state of a disconnected DRBD peer from /proc/drbd. The resource is identified there by
 * the minor device numbers of its volumes. A DRBD 8.4 resource always has one peer, but `drbdsetup
 * status` omits the peer when the connection is StandAlone.
 */
function findDisconnectedPeer(volumes: readonly Line[], proc: string): DrbdPeer[] {
  const peerVolumes = volumes.flatMap(({ keys }) => {
    // Example: " 0: cs:StandAlone ro:Primary/Unknown ds:UpToDate/DUnknown ..."
    const line = new RegExp(`^ *${keys.minor}: cs:(\\S+) ro:\\S+/(\\S+) ds:\\S+/(\\S+)`, 'm').exec(
      proc,
    );
    if (line === null) return [];
    const [, connection = '', role = '', disk = ''] = line;
    return [{ connection, role, volume: { disk, replication: 'Off' } }];
  });
  const [first] = peerVolumes;
  if (first === undefined) return [];
  const { connection, role } = first;
  return [{ name: 'peer', connection, role, volumes: peerVolumes.map(({ volume }) => volume) }];
}

interface Line {
  readonly depth: number;
  /** The field that is not a "key:value" pair, or "" if there is none. */
  readonly name: string;
  readonly keys: Readonly<Record<string, string>>;
}

function parseFields(line: string): Omit<Line, 'depth'> {
  const fields = line.trim().split(/\s+/);
  const pairs = fields.filter((field) => field.includes(':'));
  return {
    name: fields.find((field) => !field.includes(':')) ?? '',
    keys: Object.fromEntries(
      pairs.map((field) => [
        field.slice(0, field.indexOf(':')),
        field.slice(field.indexOf(':') + 1),
      ]),
    ),
  };
}

/**
 * Splits indented lines into [parent, children] pairs. A parent is a line whose indentation equals
 * `depth`. Its children are the more deeply indented lines that follow it.
 */
function groupByIndent(lines: readonly Line[], depth: number): [Line, Line[]][] {
  const groups: [Line, Line[]][] = [];
  for (const line of lines) {
    if (line.depth <= depth) groups.push([line, []]);
    else groups.at(-1)?.[1].push(line);
  }
  return groups;
}

function parsePeer({ name, keys }: Line, volumes: readonly Line[]): DrbdPeer {
  return {
    name,
    // drbdsetup omits the connection state while the peer is connected.
    connection: keys.connection ?? 'Connected',
    role: keys.role ?? 'Unknown',
    volumes: volumes.map((volume) => ({
      disk: volume.keys['peer-disk'] ?? 'DUnknown',
      replication:
        volume.keys.replication ?? (keys.connection === undefined ? 'Established' : 'Off'),
      ...(volume.keys.done === undefined ? {} : { syncPercent: Number(volume.keys.done) }),
    })),
  };
}

interface JsonResource {
  name?: string;
  role?: string;
  devices?: { 'disk-state'?: string }[];
  connections?: {
    name?: string;
    'connection-state'?: string;
    'peer-role'?: string;
    peer_devices?: {
      'peer-disk-state'?: string;
      'replication-state'?: string;
      'percent-in-sync'?: number;
    }[];
  }[];
}

/**
 * Returns `{ syncPercent }` if a DRBD 9 volume is being resynchronized, and `{}` otherwise. The
 * percentage alone does not indicate a resync, because DRBD 9 always reports it.
 */
const getSyncProgress = (device: {
  'replication-state'?: string;
  'percent-in-sync'?: number;
}): { syncPercent?: number } => {
  const syncPercent = device['percent-in-sync'];
  const isSyncing = /^(Paused)?Sync/.test(device['replication-state'] ?? '');
  return isSyncing && syncPercent !== undefined ? { syncPercent } : {};
};

/**
 * Parses the output of `drbdsetup status --json` for DRBD 9 (drbdsetup(8)).
 * @throws If the text is not a JSON array.
 */
export function parseDrbdJson(text: string): DrbdResource[] {
  const resources = tryParseJson(text) as JsonResource[] | undefined;
  if (!Array.isArray(resources))
    throw new Error(
      `halab cannot parse the output of "drbdsetup status --json": ${quoteFirstLine(text)}`,
    );
  return resources.map(({ name = '', role = 'Unknown', devices = [], connections = [] }) => ({
    name,
    role,
    volumes: devices.map((device) => ({ disk: device['disk-state'] ?? 'Unknown' })),
    peers: connections.map(({ name: peer = '', peer_devices = [], ...connection }) => ({
      name: peer,
      connection: connection['connection-state'] ?? 'Unknown',
      role: connection['peer-role'] ?? 'Unknown',
      volumes: peer_devices.map((device) => ({
        disk: device['peer-disk-state'] ?? 'DUnknown',
        replication: device['replication-state'] ?? 'Off',
        ...getSyncProgress(device),
      })),
    })),
  }));
}
