import { createHash } from 'node:crypto';
import type {
  Authkeys,
  HaCf,
  Haresources,
  Heartbeat,
  HeartbeatNode,
  HeartbeatStatus,
  Holds,
  ResourceScript,
} from './state.ts';

/** Reads what the probe says of Heartbeat, by section (heartbeatProbe); null when there is nothing of it on the machine. */
export function readHeartbeat(section: (name: string) => string | null): Heartbeat | null {
  const [haCf, haresources, authkeys] = ['ha.cf', 'haresources', 'authkeys'].map(section);
  const outdated = section('heartbeat.outdated');
  if (haCf == null && haresources == null && authkeys == null && outdated === null) return null;
  return {
    status: parseStatus(section('heartbeat') ?? '', section('heartbeat.holds') ?? ''),
    haCf: haCf == null ? null : parseHaCf(haCf),
    haresources: haresources == null ? null : parseHaresources(haresources),
    authkeys: authkeys == null ? null : parseAuthkeys(authkeys, section('authkeys.mode') ?? ''),
    isOutdated: (outdated ?? '').trim() !== '',
  };
}

/** The lines of a file of Heartbeat's, in words; what stands behind a # is a remark. */
const linesOf = (text: string): string[][] =>
  text
    // A backslash at a line's end joins it with the next.
    .replaceAll(/\\\n/g, ' ')
    .split('\n')
    .map((line) => line.replace(/#.*/, '').trim())
    .filter((line) => line !== '')
    .map((line) => line.split(/\s+/));

/** A time as ha.cf has it, in seconds: "10", "1500ms"; null when it is none. */
function secondsIn(text: string | undefined): number | null {
  const [, number, unit] = /^(\d+(?:\.\d+)?)(ms|us|s)?$/.exec(text ?? '') ?? [];
  if (number === undefined) return null;
  return Number(number) / (unit === 'ms' ? 1000 : unit === 'us' ? 1_000_000 : 1);
}

const isTrue = /^(true|on|yes|y|1)$/i;
const isFalse = /^(false|off|no|n|0)$/i;

/** Reads /etc/ha.d/ha.cf (ha.cf(5)). */
export function parseHaCf(text: string): HaCf {
  const lines = linesOf(text);
  /** What a directive says that stands there once; of several the last counts. */
  const value = (name: string): string | undefined =>
    lines.findLast(([directive]) => directive === name)?.[1];
  const time = (name: string): number | null => secondsIn(value(name));
  const failback = value('auto_failback') ?? '';
  const isLink = ([directive = '']: readonly string[]): boolean =>
    ['bcast', 'ucast', 'mcast', 'mcast6'].includes(directive);
  const links = lines.filter(isLink).flatMap(([directive, first = '', second = '', ...rest]) => {
    if (directive !== 'bcast')
      return [{ device: first, to: directive === 'ucast' ? second : null }];
    return [first, second, ...rest]
      .filter((device) => device !== '')
      .map((device) => ({ device, to: null }));
  });
  const port = lines.findLastIndex(([directive]) => directive === 'udpport');
  // mcast has a port of its own in its line.
  const portUser = lines.findIndex(([directive = '']) => ['bcast', 'ucast'].includes(directive));
  return {
    nodes: lines.flatMap(([directive, ...names]) => (directive === 'node' ? names : [])),
    links,
    keepalive: time('keepalive'),
    warntime: time('warntime'),
    deadtime: time('deadtime'),
    initdead: time('initdead'),
    autoFailback: isTrue.test(failback) ? true : isFalse.test(failback) ? false : null,
    hasLatePort: portUser !== -1 && port > portUser,
    pings: lines.flatMap(([directive, ...addresses]) => (directive === 'ping' ? addresses : [])),
    respawns: lines.flatMap(([directive, _user, program = '']) =>
      directive === 'respawn' ? [program] : [],
    ),
  };
}

/** Reads /etc/ha.d/haresources. */
export const parseHaresources = (text: string): Haresources => ({
  groups: linesOf(text).map(([home = '', ...resources]) => ({
    home,
    resources: resources.map(scriptIn),
  })),
});

function scriptIn(text: string): ResourceScript {
  const [script = '', ...args] = text.split('::');
  return /^\d+(\.\d+){3}(\/|$)/.test(script)
    ? { script: 'IPaddr', args: [script] }
    : { script, args };
}

/** Reads /etc/ha.d/authkeys (authkeys(5)): "auth 1" names the key that is used, "1 sha1 KEY" is one. */
export function parseAuthkeys(text: string, mode: string): Authkeys {
  const lines = linesOf(text);
  const used = lines.find(([word]) => word === 'auth')?.[1];
  const [, method, key = ''] = lines.find(([number]) => number === used) ?? [];
  return {
    mode: mode.trim(),
    method: method ?? null,
    sum: createHash('sha256').update(`${method} ${key}`).digest('hex'),
  };
}

const holds: readonly Holds[] = ['all', 'local', 'foreign', 'none', 'transition'];

/**
 * Reads `cl_status hbstatus -v` and `cl_status rscstatus` (cl_status(1)); null while Heartbeat tells nothing: until it has heard the
 * other node, or given it up.
 */
export function parseStatus(status: string, resources: string): HeartbeatStatus | null {
  const held = holds.find((word) => word === resources.trim());
  if (held === undefined) return null;
  return { nodes: status.split(/\n(?=\S)/).flatMap(nodeIn), holds: held };
}

/** A node with its links, below it; [] for what is none, such as an address that is only pinged. */
function nodeIn(text: string): HeartbeatNode[] {
  const [first = '', ...rest] = text.split('\n');
  const [, name, status] = /^(\S+)\s+(\S+)\s+\(nodetype: normal\)$/.exec(first) ?? [];
  if (name === undefined || status === undefined) return [];
  const links = rest.flatMap((line) => {
    const [, device, link] = /^\s+(\S+)\s+(up|dead)$/.exec(line) ?? [];
    return device === undefined ? [] : [{ device, isUp: link === 'up' }];
  });
  return [{ name, status, links }];
}
