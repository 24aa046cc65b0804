// Normalises host names, mount sources and networks, so that checks accept any valid spelling.

import { isIPv4 } from 'node:net';
import { type CheckContext, getReachableMachines } from './machines.ts';

/** IPv4 addresses by lowercase host name. */
export type HostMap = ReadonlyMap<string, string>;

/**
 * Builds a map from host names to IP addresses. The sources are the lab's list of machines and the
 * /etc/hosts file of each reachable machine. The lab's list takes precedence over /etc/hosts.
 * Within /etc/hosts, the first line for a name takes precedence.
 */
export function buildHostMap({ state, machines }: CheckContext): HostMap {
  const hostMap = new Map<string, string>();
  const add = (name: string, ip: string): void => {
    const key = name.toLowerCase();
    if (!hostMap.has(key)) hostMap.set(key, ip);
  };
  for (const { name, ip } of machines) if (ip !== '') add(name, ip);
  for (const { ip, names } of getReachableMachines(state).flatMap(({ hosts }) => hosts)) {
    // A loopback address means a different machine on each machine.
    if (!ip.startsWith('127.') && isIPv4(ip)) for (const name of names) add(name, ip);
  }
  return hostMap;
}

/**
 * Replaces the host name at the start of a text with its IP address. The text has the form HOST,
 * HOST:PORT or HOST:/PATH. Returns the text unchanged if the name is not in the map.
 */
export function resolveHostName(text: string, hostMap: HostMap): string {
  const [, host = '', suffix = ''] = /^([^/:\s]+)((?::.*)?)$/s.exec(text.trim()) ?? [];
  const ip = hostMap.get(host.toLowerCase());
  return ip === undefined ? text : `${ip}${suffix}`;
}

/**
 * Normalises the source of a mount, such as "storage:/srv/export/". The host name is replaced with
 * its IP address, and redundant slashes are removed.
 */
export const normalizeMountSource = (source: string, hostMap: HostMap): string =>
  resolveHostName(source, hostMap)
    .replaceAll(/\/{2,}/g, '/')
    .replace(/(?<=[^:/])\/+$/, '');

/**
 * Converts an NFS export client (see exports(5)) to one canonical spelling, so that clients can be
 * compared. "10.0.0.0/255.0.0.0" becomes "10.0.0.0/8", and a host name becomes its IP address.
 */
export function normalizeExportClient(client: string, hostMap: HostMap): string {
  const [, base = '', mask = ''] = /^([^/]+)\/([^/]+)$/.exec(client.trim()) ?? [];
  const length = /^\d+$/.test(mask) ? Number(mask) : (parseNetmask(mask) ?? Number.NaN);
  if (!isIPv4(base) || !(length >= 0 && length <= 32)) return resolveHostName(client, hostMap);
  if (length === 32) return base;
  const address = base.split('.').reduce((sum, byte) => sum * 256 + Number(byte), 0);
  const size = 2 ** (32 - length);
  const network = Math.floor(address / size) * size;
  const bytes = [24, 16, 8, 0].map((shift) => Math.floor(network / 2 ** shift) % 256);
  return `${bytes.join('.')}/${length}`;
}

/** Returns the prefix length of a netmask such as "255.255.255.0", or null if it is not valid. */
export function parseNetmask(mask: string): number | null {
  if (!isIPv4(mask)) return null;
  const bits = mask
    .split('.')
    .map((byte) => Number(byte).toString(2).padStart(8, '0'))
    .join('');
  return /^1*0*$/.test(bits) ? bits.replaceAll('0', '').length : null;
}
