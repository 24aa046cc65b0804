import * as z from 'zod';
import { formatList } from '../util/format-list.ts';
import { defineCheck } from './check.ts';
import { buildHostMap, normalizeExportClient, normalizeMountSource } from './host-names.ts';
import { formatSinglePlacement, singlePlacementSchema } from './machine-selector.ts';
import {
  checkStateWasRead,
  getCheckedMachines,
  getReachableMachines,
  requireMachine,
} from './machines.ts';
import { defineMessages, type Strings } from './messages.ts';
import { failed, isCheckResult, passed } from './verdict.ts';

const schema = z.strictObject({
  path: z.string().startsWith('/'),
  to: z.string().optional(),
  options: z.array(z.string()).optional(),
  on: singlePlacementSchema,
});

type Export = Strings<'server' | 'path'>;

const message = defineMessages({
  'exported.expected': ({ path, to, options = [], on }: z.infer<typeof schema>) =>
    `${formatSinglePlacement(on)} exports ${path}${to === undefined ? '' : ` to ${to}`}${options.length === 0 ? '' : ` with ${formatList(options)}`}`,
  'exported.ok': ({ server, path, clients }: Export & { clients: string[] }) =>
    `${server} exports ${path} to ${formatList(clients)}.`,
  'exported.nowhere': ({ path }: Strings<'path'>) => `No machine exports ${path}.`,
  'exported.wrong-servers': ({
    path,
    servers,
    on,
  }: Strings<'path' | 'on'> & { servers: string[] }) =>
    `${path} is exported by ${formatList(servers)}, but ${on === 'nowhere' ? 'no machine' : on === 'one-node' ? 'exactly one cluster node' : on} should export it.`,
  'exported.wrong-clients': ({
    server,
    path,
    clients,
    wanted,
  }: Export & { clients: string[]; wanted: string | undefined }) =>
    `${server} exports ${path} to ${formatList(clients)}, but it should export that directory to ${wanted}.`,
  'exported.options-missing': ({
    server,
    path,
    missing,
    actual,
  }: Export & { missing: string[]; actual: readonly string[] }) =>
    `${server} exports ${path} without ${formatList(missing)} (its options: ${actual.join(',')}).`,
});

/**
 * Checks which machine exports a directory over NFS. It reads the active exports
 * (/var/lib/nfs/etab, see exportfs(8)), not /etc/exports.
 */
export const exportedCheck = defineCheck(schema, {
  describe: (spec) => message('exported.expected', spec),
  getMachines: getCheckedMachines,
  evaluate(spec, context) {
    const { path, to, options = [], on } = spec;
    const { state, machines } = context;
    if (on !== 'one-node' && on !== 'nowhere') {
      const machine = requireMachine(state, on);
      if (isCheckResult(machine)) return machine;
    }
    const checked = getCheckedMachines(spec, machines);
    const unread = checkStateWasRead(state, checked, 'exports');
    if (unread !== null) return unread;
    const hostMap = buildHostMap(context);
    const allEntries = getReachableMachines(state).flatMap(({ name, exports }) =>
      exports
        .filter(
          (entry) =>
            normalizeMountSource(entry.path, hostMap) === normalizeMountSource(path, hostMap),
        )
        .map((entry) => ({ server: name, ...entry })),
    );
    const servers = [...new Set(allEntries.map(({ server }) => server))];
    if (servers.length === 0) {
      return (on === 'nowhere' ? passed : failed)(message('exported.nowhere', { path }));
    }
    const [server, ...others] = servers.filter((name) => checked.includes(name));
    if (on === 'nowhere' || server === undefined || others.length > 0) {
      return failed(message('exported.wrong-servers', { path, servers, on }));
    }
    const entries = allEntries.filter((entry) => entry.server === server);
    const matches = entries.filter(
      ({ client }) =>
        to === undefined ||
        normalizeExportClient(client, hostMap) === normalizeExportClient(to, hostMap),
    );
    if (matches.length === 0) {
      const clients = entries.map(({ client }) => client);
      return failed(message('exported.wrong-clients', { server, path, clients, wanted: to }));
    }
    const missing = options.filter(
      (option) => !matches.some((entry) => entry.options.includes(option)),
    );
    if (missing.length > 0) {
      const actual = entries[0]?.options ?? [];
      return failed(message('exported.options-missing', { server, path, missing, actual }));
    }
    return passed(
      message('exported.ok', { server, path, clients: matches.map(({ client }) => client) }),
    );
  },
});
