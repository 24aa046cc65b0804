import { quoteFirstLine } from '../../util/excerpt.ts';
import { unescapeOctal } from '../../util/octal.ts';
import { tryParseJson } from '../../util/read-file.ts';
import type { Address, HostsEntry, Mount, NfsExport } from '../state.ts';

interface IpLink {
  ifname?: string;
  flags?: string[];
  master?: string;
  addr_info?: { family?: string; local?: string }[];
}

/**
 * Parses the output of `ip -j addr` (ip-address(8)). Returns the IP addresses, whether each
 * network interface has a carrier (IFF_LOWER_UP in netdevice(7)), and its bond or bridge.
 * @throws Error if the text is not a JSON array.
 */
export function parseDevices(text: string): {
  addresses: Address[];
  carrier: Record<string, boolean>;
  masters: Record<string, string>;
} {
  const links = tryParseJson(text) as IpLink[] | undefined;
  if (!Array.isArray(links))
    throw new Error(`unexpected output from ip -j addr: ${quoteFirstLine(text)}`);
  const addresses = links.flatMap(({ ifname, addr_info }) =>
    (addr_info ?? []).flatMap(({ family, local }) => {
      if (ifname === undefined || local === undefined) return [];
      if (family !== 'inet' && family !== 'inet6') return [];
      return [{ device: ifname, ip: local, family } as const];
    }),
  );
  const carrier = links.flatMap(({ ifname, flags = [] }) =>
    ifname === undefined ? [] : [[ifname, flags.includes('LOWER_UP')] as const],
  );
  const masters = links.flatMap(({ ifname, master }) =>
    ifname === undefined || master === undefined ? [] : [[ifname, master] as const],
  );
  return { addresses, carrier: Object.fromEntries(carrier), masters: Object.fromEntries(masters) };
}

/** Parses /etc/hosts (hosts(5)). Like the resolver, it skips lines that are not valid entries. */
export function parseHosts(text: string): HostsEntry[] {
  return text.split('\n').flatMap((line) => {
    const [ip, ...names] = line.replace(/#.*/, '').trim().split(/\s+/);
    return ip === undefined || ip === '' || names.length === 0 ? [] : [{ ip, names }];
  });
}

/**
 * Parses /proc/self/mounts (proc_pid_mounts(5), fstab(5)) and decodes its octal escapes.
 * @throws Error if a line has fewer than four fields.
 */
export function parseMounts(text: string): Mount[] {
  return splitNonEmptyLines(text).map((line) => {
    const [source, target, type, options] = line.split(' ').map(unescapeOctal);
    if (
      source === undefined ||
      target === undefined ||
      type === undefined ||
      options === undefined
    ) {
      throw new Error(`unexpected line in /proc/self/mounts: ${quoteFirstLine(line)}`);
    }
    return { source, target, type, options: options.split(',') };
  });
}

/**
 * Parses the active NFS exports in /var/lib/nfs/etab (exportfs(8)). Each line has the form
 * "PATH<tab>CLIENT(OPTION,...)".
 * @throws Error if a line has another form.
 */
export function parseExports(text: string): NfsExport[] {
  return splitNonEmptyLines(text).map((line) => {
    const match = /^(\S+)\s+(\S*?)\(([^)]*)\)$/.exec(line.trim());
    if (match === null)
      throw new Error(`unexpected line in /var/lib/nfs/etab: ${quoteFirstLine(line)}`);
    const [, path = '', client = '', options = ''] = match;
    return { path: unescapeOctal(path), client, options: options.split(',') };
  });
}

const splitNonEmptyLines = (text: string): string[] =>
  text.split('\n').filter((line) => line.trim() !== '');
