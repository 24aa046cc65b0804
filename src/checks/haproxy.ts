import * as z from 'zod';
import type { Machine } from '../lab/state/machine.ts';
import { formatList } from '../util/format-list.ts';
import { defineCheck } from './check.ts';
import { urlSchema } from './http.ts';
import { createMachineSchema, machineSelectorSchema } from './machine-selector.ts';
import { checkEachName, resolveMachineNames } from './machines.ts';
import { defineMessages, type Strings } from './messages.ts';
import { loadScriptCommand } from './script-command.ts';
import { requireScriptOutput } from './script-output.ts';
import { type CheckResult, failed, isCheckResult, misconfigured, passed } from './verdict.ts';

const STATES = {
  up: 'in service',
  backup: 'a backup server',
  drain: 'draining',
  maint: 'in maintenance',
  down: 'down',
} as const;
type State = keyof typeof STATES;

const schema = z.strictObject({
  on: machineSelectorSchema,
  servers: z
    .array(
      z.strictObject({
        machine: createMachineSchema(),
        state: z.enum(Object.keys(STATES) as State[]).default('up'),
        weight: z.int().positive().optional(),
      }),
    )
    .min(1),
  'health-check': z.string().startsWith('/').optional(),
  redispatch: urlSchema.optional(),
});

type Spec = z.infer<typeof schema>;
type Summary = Spec & { nodes: string[] };
type OnServer<Key extends string = never> = Strings<'node' | 'machine' | Key>;

/** A server in the output of "show stat" (HAProxy Management Guide, "CSV format"). */
interface Server {
  readonly backend: string;
  /** The lab's machine that has the server's address, or else the address. */
  readonly machine: string;
  readonly address: string;
  readonly state: State;
  readonly weight: number;
  /** The result of the last health check, such as "L7OK". Empty without a health check. */
  readonly checkStatus: string;
  readonly checkCode: string;
}

function summarize({ nodes, servers, 'health-check': path, redispatch }: Summary): string {
  const weights = servers.flatMap(({ weight }) => weight ?? []);
  const facts = [
    ...servers.map(({ machine, state }) => `${machine} is ${STATES[state]}`),
    ...(weights.length === 0 ? [] : [`the ratio of the weights is ${weights.join(':')}`]),
    ...(path === undefined ? [] : [`the health checks request ${path}`]),
    ...(redispatch === undefined ? [] : ['a failed connection is retried on another server']),
  ];
  return `In HAProxy on ${formatList(nodes)}, ${formatList(facts)}`;
}

function explainCheck(status: string, code: string): string {
  if (status === 'L7STS') return `gets the HTTP status ${code}`;
  if (status === 'L4CON') return 'cannot connect';
  return status.endsWith('TOUT') ? 'times out' : `last ended with ${status}`;
}

const message = defineMessages({
  'haproxy.expected': summarize,
  'haproxy.ok': (summary: Summary) => `${summarize(summary)}.`,
  'haproxy.not-running': ({ node }: Strings<'node'>) => `HAProxy is not running on ${node}.`,
  'haproxy.file-changed': ({ node, file }: Strings<'node' | 'file'>) =>
    `${file} on ${node} has changed since HAProxy last loaded it. Reload HAProxy, and read its journal if the reload fails.`,
  'haproxy.no-server': ({ node, machine }: OnServer) =>
    `HAProxy on ${node} has no server with an address of ${machine}.`,
  'haproxy.server-down': ({
    node,
    machine,
    checkStatus,
    checkCode,
  }: OnServer<'checkStatus' | 'checkCode'>) =>
    `HAProxy on ${node} has taken ${machine} out of service. The health check ${explainCheck(checkStatus, checkCode)}.`,
  'haproxy.wrong-state': ({
    node,
    machine,
    state,
    wanted,
  }: OnServer & { state: State; wanted: State }) =>
    `In HAProxy on ${node}, ${machine} is ${STATES[state]}, but it should be ${STATES[wanted]}.`,
  'haproxy.wrong-weights': ({
    node,
    weights,
  }: {
    node: string;
    weights: { machine: string; weight: number }[];
  }) =>
    `In HAProxy on ${node}, ${formatList(weights.map(({ machine, weight }) => `${machine} has the weight ${weight}`))}.`,
  'haproxy.unchecked': ({ node, machine }: OnServer) =>
    `HAProxy on ${node} runs no health check for ${machine}.`,
  'haproxy.no-http-check': ({ node, machine }: OnServer) =>
    `The health check of HAProxy on ${node} sends no HTTP request to ${machine}.`,
  'haproxy.wrong-check-path': ({ node, machine, path, wanted }: OnServer<'path' | 'wanted'>) =>
    `The health check of HAProxy on ${node} requests ${path} from ${machine}, not ${wanted}.`,
  'haproxy.unserved': ({ node, url }: Strings<'node' | 'url'>) =>
    `With the configuration of ${node}, HAProxy does not serve ${url}.`,
  'haproxy.no-redispatch': ({ node, machine }: OnServer) =>
    `HAProxy on ${node} does not retry on another server. In a test with its configuration, a request failed when ${machine} became unreachable.`,
});

const getCommand = (spec: Spec): string =>
  loadScriptCommand('read-haproxy.sh', {
    trial: (spec['health-check'] ?? spec.redispatch) ? loadScriptCommand('try-haproxy.py') : '',
    url: spec.redispatch ?? '',
  });

/** Asks HAProxy about its servers, and tests its health checks and retries on a copy. */
export const haproxyCheck = defineCheck(schema, {
  describe: (spec, machines) =>
    message('haproxy.expected', { ...spec, nodes: resolveMachineNames(spec.on, machines) }),
  getMachines: ({ on }, machines) => resolveMachineNames(on, machines),
  getCommands: (spec, machines) => [
    { run: getCommand(spec), on: resolveMachineNames(spec.on, machines) },
  ],
  evaluate(spec, context) {
    const nodes = resolveMachineNames(spec.on, context.machines);
    const problem = checkEachName(context, nodes, (node) => {
      const result = requireScriptOutput(context.state, node, getCommand(spec));
      if (isCheckResult(result)) return result;
      if (result.output === '') return failed(message('haproxy.not-running', { node }));
      const lines = result.output.split('\n');
      const [file] = readRecords(lines, 'changed');
      if (file !== undefined) return failed(message('haproxy.file-changed', { node, file }));
      const servers = selectBackends(spec, parseServers(lines, context.machines));
      return checkServers(spec, node, servers) ?? checkTrial(spec, node, servers, lines);
    });
    return problem ?? passed(message('haproxy.ok', { ...spec, nodes }));
  },
});

/** Returns the rest of each line that starts with the given words. */
const readRecords = (lines: readonly string[], words: string): string[] =>
  lines.filter((line) => line.startsWith(`${words} `)).map((line) => line.slice(words.length + 1));

function parseServers(
  [header = '', ...lines]: readonly string[],
  machines: readonly Machine[],
): Server[] {
  const columns = header.split(',');
  return lines
    .map((line) => line.replaceAll(/"[^"]*"/g, '').split(','))
    .filter((fields) => fields.length === columns.length)
    .map((fields) => {
      const read = (column: string): string => fields[columns.indexOf(column)] ?? '';
      const address = read('addr');
      const weight = Number(read('weight'));
      return {
        machine:
          machines.find(({ links }) => links.some(({ ip }) => address.startsWith(`${ip}:`)))
            ?.name ?? address,
        backend: read('# pxname'),
        address,
        state: parseState(read('status'), weight, read('bck') === '1'),
        weight,
        // An asterisk marks a check that is in progress.
        checkStatus: read('check_status').replace('* ', ''),
        checkCode: read('check_code'),
      };
    });
}

function parseState(status: string, weight: number, isBackup: boolean): State {
  if (status.startsWith('DOWN')) return 'down';
  if (status.startsWith('MAINT')) return 'maint';
  if (/^(DRAIN|NOLB)/.test(status) || weight === 0) return 'drain';
  return isBackup ? 'backup' : 'up';
}

/** Returns the servers of the back ends that have every listed machine, or all if there is none. */
function selectBackends(spec: Spec, servers: readonly Server[]): readonly Server[] {
  const selected = servers.filter(({ backend }) =>
    spec.servers.every(({ machine }) =>
      servers.some((other) => other.backend === backend && other.machine === machine),
    ),
  );
  return selected.length > 0 ? selected : servers;
}

function checkServers(spec: Spec, node: string, servers: readonly Server[]): CheckResult | null {
  const weights: { machine: string; weight: number; share: number }[] = [];
  for (const { machine, state: wanted, weight: share } of spec.servers) {
    const matches = servers.filter((server) => server.machine === machine);
    if (matches.length === 0) return misconfigured(message('haproxy.no-server', { node, machine }));
    for (const { state, weight, checkStatus, checkCode } of matches) {
      if (share !== undefined) weights.push({ machine, weight, share });
      if (state === wanted) continue;
      return state === 'down' && checkStatus !== ''
        ? failed(message('haproxy.server-down', { node, machine, checkStatus, checkCode }))
        : failed(message('haproxy.wrong-state', { node, machine, state, wanted }));
    }
  }
  if (new Set(weights.map(({ weight, share }) => weight / share)).size <= 1) return null;
  return failed(message('haproxy.wrong-weights', { node, weights }));
}

function checkTrial(
  spec: Spec,
  node: string,
  servers: readonly Server[],
  lines: readonly string[],
): CheckResult | null {
  const { 'health-check': wanted, redispatch: url = '' } = spec;
  for (const { machine, address, checkStatus } of servers) {
    if (wanted === undefined || !spec.servers.some((server) => server.machine === machine))
      continue;
    const paths = readRecords(lines, `requested ${address}`);
    const [path] = paths;
    if (path === undefined)
      return misconfigured(
        message(checkStatus === '' ? 'haproxy.unchecked' : 'haproxy.no-http-check', {
          node,
          machine,
        }),
      );
    if (!paths.some((requested) => requested.split('?')[0] === wanted))
      return misconfigured(message('haproxy.wrong-check-path', { node, machine, path, wanted }));
  }
  if (lines.includes('unserved')) return misconfigured(message('haproxy.unserved', { node, url }));
  const [lost] = readRecords(lines, 'lost');
  if (lost === undefined) return null;
  const machine = servers.find(({ address }) => address.startsWith(`${lost}:`))?.machine ?? lost;
  return misconfigured(message('haproxy.no-redispatch', { node, machine }));
}
