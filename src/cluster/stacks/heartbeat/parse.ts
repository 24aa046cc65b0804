import { createHash } from 'node:crypto';
import type {
  Authkeys,
  HaCf,
  Haresources,
  Heartbeat,
  HeartbeatStatus,
  HeldResources,
  ResourceScript,
} from '../../heartbeat-state.ts';

/**
 * Parses Heartbeat's status and configuration files, as collected from one machine. Returns null if
 * Heartbeat is neither configured nor running there.
 * @param section A function that looks up one part of the machine's output by name, such as
 * "ha.cf". It returns null if that part is absent.
 */
export function parseHeartbeat(section: (name: string) => string | null): Heartbeat | null {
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

/**
 * Splits a Heartbeat configuration file into lines, and each line into words. Comments and blank
 * lines are dropped.
 */
const splitDirectives = (text: string): string[][] =>
  text
    // A trailing backslash continues the line.
    .replaceAll(/\\\n/g, ' ')
    .split('\n')
    .map((line) => line.replace(/#.*/, '').trim())
    .filter((line) => line !== '')
    .map((line) => line.split(/\s+/));

/** Converts an ha.cf time such as "10" or "1500ms" to seconds. Returns null if it is invalid. */
function parseSeconds(text: string | undefined): number | null {
  const [, number, unit] = /^(\d+(?:\.\d+)?)(ms|us|s)?$/.exec(text ?? '') ?? [];
  if (number === undefined) return null;
  return Number(number) / (unit === 'ms' ? 1000 : unit === 'us' ? 1_000_000 : 1);
}

const TRUE_PATTERN = /^(true|on|yes|y|1)$/i;
const FALSE_PATTERN = /^(false|off|no|n|0)$/i;

/**
 * Parses /etc/ha.d/ha.cf (ha.cf(5)). Only the directives that halab's lesson checks use are
 * returned.
 */
export function parseHaCf(text: string): HaCf {
  const lines = splitDirectives(text);
  /** Returns the value of an ha.cf directive. If the directive is repeated, the last one wins. */
  const value = (name: string): string | undefined =>
    lines.findLast(([directive]) => directive === name)?.[1];
  const time = (name: string): number | null => parseSeconds(value(name));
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
  // mcast ignores udpport, because its line includes a port.
  const firstUdpLink = lines.findIndex(([directive = '']) =>
    ['bcast', 'ucast'].includes(directive),
  );
  return {
    nodes: lines.flatMap(([directive, ...names]) => (directive === 'node' ? names : [])),
    links,
    keepalive: time('keepalive'),
    warntime: time('warntime'),
    deadtime: time('deadtime'),
    initdead: time('initdead'),
    autoFailback: TRUE_PATTERN.test(failback) ? true : FALSE_PATTERN.test(failback) ? false : null,
    hasLatePort: firstUdpLink !== -1 && port > firstUdpLink,
    pings: lines.flatMap(([directive, ...addresses]) => (directive === 'ping' ? addresses : [])),
    respawns: lines.flatMap(([directive, _user, program = '']) =>
      directive === 'respawn' ? [program] : [],
    ),
  };
}

/** Parses /etc/ha.d/haresources. Each line is a preferred node followed by a group of resources. */
export const parseHaresources = (text: string): Haresources => ({
  groups: splitDirectives(text).map(([preferredNode = '', ...resources]) => ({
    preferredNode,
    resources: resources.map(parseResourceScript),
  })),
});

function parseResourceScript(text: string): ResourceScript {
  const [script = '', ...args] = text.split('::');
  return /^\d+(\.\d+){3}(\/|$)/.test(script)
    ? { script: 'IPaddr', args: [script] }
    : { script, args };
}

/**
 * Parses Heartbeat's /etc/ha.d/authkeys (authkeys(5)). In that file, a line such as "1 sha1 SECRET"
 * defines key number 1, and the line "auth 1" selects that key. The result contains a hash of the
 * key, never the key itself.
 */
export function parseAuthkeys(text: string, mode: string): Authkeys {
  const lines = splitDirectives(text);
  const selectedKeyId = lines.find(([directive]) => directive === 'auth')?.[1];
  const [, method, key = ''] = lines.find(([number]) => number === selectedKeyId) ?? [];
  return {
    mode: mode.trim(),
    method: method ?? null,
    // Each packet names its key by number, so the same secret under another number does not match.
    sha256: createHash('sha256').update(`${selectedKeyId} ${method} ${key}`).digest('hex'),
  };
}

const HELD_RESOURCES: readonly HeldResources[] = ['all', 'local', 'foreign', 'none', 'transition'];

/**
 * Parses the output of `cl_status hbstatus -v` and `cl_status rscstatus` (cl_status(1)). Returns
 * null if Heartbeat has no status yet. That is the case after startup, until Heartbeat hears from
 * the other node or declares that node dead.
 */
export function parseStatus(status: string, resources: string): HeartbeatStatus | null {
  const held = HELD_RESOURCES.find((value) => value === resources.trim());
  if (held === undefined) return null;
  // The other entries are indented links, and ping targets, which have another node type.
  const entries = status.matchAll(/^(\S+)[ \t]+(\S+)[ \t]+\(nodetype: normal\)$/gm);
  return {
    nodes: [...entries].map(([, name = '', status = '']) => ({ name, status })),
    holds: held,
  };
}
