import { excerpt } from '../../util/excerpt.ts';
import { unescapeOctal } from '../../util/octal.ts';
import { jsonIn } from '../../util/read-file.ts';
import type { Address, HostsEntry, Mount, NfsExport } from '../state.ts';

interface IpLink {
  ifname?: string;
  flags?: string[];
  addr_info?: { family?: string; local?: string; prefixlen?: number }[];
}

/** Reads `ip -j addr` (ip-address(8)): what addresses the devices have, and whether their cables are in (IFF_LOWER_UP of netdevice(7)). */
export function parseDevices(text: string): {
  addresses: Address[];
  cables: Record<string, boolean>;
} {
  const links = jsonIn(text) as IpLink[] | undefined;
  if (!Array.isArray(links)) throw new Error(`ip -j addr: ${excerpt(text)}`);
  const addresses = links.flatMap(({ ifname, addr_info }) =>
    (addr_info ?? []).flatMap(({ family, local, prefixlen }) => {
      if (ifname === undefined || local === undefined || prefixlen === undefined) return [];
      if (family !== 'inet' && family !== 'inet6') return [];
      return [{ device: ifname, ip: local, prefix: prefixlen, family } as const];
    }),
  );
  const cables = links.flatMap(({ ifname, flags = [] }) =>
    ifname === undefined ? [] : [[ifname, flags.includes('LOWER_UP')] as const],
  );
  return { addresses, cables: Object.fromEntries(cables) };
}

/** Reads /etc/hosts (hosts(5)); lines that are no entry are skipped, as the resolver does. */
export function parseHosts(text: string): HostsEntry[] {
  return text.split('\n').flatMap((line) => {
    const [ip, ...names] = line.replace(/#.*/, '').trim().split(/\s+/);
    return ip === undefined || ip === '' || names.length === 0 ? [] : [{ ip, names }];
  });
}

/** Reads /proc/self/mounts (proc_pid_mounts(5), fstab(5)). */
export function parseMounts(text: string): Mount[] {
  return lines(text).map((line) => {
    const [source, target, type, options] = line.split(' ').map(unescapeOctal);
    if (
      source === undefined ||
      target === undefined ||
      type === undefined ||
      options === undefined
    ) {
      throw new Error(`/proc/self/mounts: ${excerpt(line)}`);
    }
    return { source, target, type, options: options.split(',') };
  });
}

/** Reads /var/lib/nfs/etab, what is exported now (exportfs(8)): "PATH<tab>CLIENT(OPTION,...)". */
export function parseExports(text: string): NfsExport[] {
  return lines(text).map((line) => {
    const match = /^(\S+)\s+(\S*?)\(([^)]*)\)$/.exec(line.trim());
    if (match === null) throw new Error(`/var/lib/nfs/etab: ${excerpt(line)}`);
    const [, path = '', client = '', options = ''] = match;
    return { path: unescapeOctal(path), client, options: options.split(',') };
  });
}

const lines = (text: string): string[] => text.split('\n').filter((line) => line.trim() !== '');
