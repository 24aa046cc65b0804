import * as z from 'zod';
import type { HaCf } from '../cluster/heartbeat-state.ts';
import type { ReachableMachine } from '../cluster/state.ts';
import { formatList } from '../util/format-list.ts';
import { defineCheck } from './check.ts';
import { ipSchema, nodesOrAllSchema } from './machine-selector.ts';
import {
  type CheckContext,
  checkEachMachine,
  findClusterInterface,
  hasSameNames,
  resolveNodeNames,
} from './machines.ts';
import { defineMessages, type Message, type Strings } from './messages.ts';
import { misconfigured, passed } from './verdict.ts';

const schema = z.strictObject({
  nodes: nodesOrAllSchema,
  'auto-failback': z.boolean().optional(),
  /** The address that a node pings to find out whether it still has network connectivity. */
  ping: ipSchema.optional(),
});

const IPFAIL_PATH = '/usr/libexec/heartbeat/ipfail';

type Options = { nodes: string[]; autoFailback: boolean | undefined; ping: string | undefined };
type NodeDeadtime = { node: string; deadtime: number };

const formatOnOff = (isOn: boolean): string => (isOn ? 'on' : 'off');
const formatOptions = ({ autoFailback, ping }: Options): string =>
  (autoFailback === undefined ? '' : `, and auto_failback is ${formatOnOff(autoFailback)}`) +
  (ping === undefined ? '' : `, and ipfail monitors ${ping}`);

const message = defineMessages({
  'ha-cf.expected': (options: Options) =>
    `ha.cf on ${formatList(options.nodes)} defines the nodes, their link and the timeouts${formatOptions(options)}`,
  'ha-cf.ok': (options: Options & { deadtime: number | null }) =>
    `ha.cf is correct on ${formatList(options.nodes)}; deadtime is ${options.deadtime} s${formatOptions(options)}.`,
  'ha-cf.missing': ({ node }: Strings<'node'>) => `${node} has no /etc/ha.d/ha.cf.`,
  'ha-cf.wrong-nodes': ({
    node,
    actual,
    wanted: expected,
  }: {
    node: string;
    actual: readonly string[];
    wanted: string[];
  }) =>
    `ha.cf on ${node} lists ${actual.length === 0 ? 'no node' : `${formatList(actual)} as nodes`}; expected ${formatList(expected)}, each as "uname -n" prints it on that node.`,
  'ha-cf.no-link': ({ node, device: interfaceName }: Strings<'node' | 'device'>) =>
    `ha.cf on ${node} does not configure heartbeats on ${interfaceName}, the interface of the cluster network. Add a "ucast", "bcast" or "mcast" line.`,
  'ha-cf.peer-not-addressed': ({ node, peer, ip }: Strings<'node' | 'peer' | 'ip'>) =>
    `ha.cf on ${node} has no "ucast" line with the address of ${peer} (${ip}), so no heartbeats are sent to ${peer}.`,
  'ha-cf.udpport-after-link': ({ node }: Strings<'node'>) =>
    `ha.cf on ${node} has its "udpport" line below a ucast, bcast or mcast line. Heartbeat reads the file from top to bottom, so that link uses the default port. Move "udpport" above the link.`,
  'ha-cf.no-deadtime': ({ node }: Strings<'node'>) =>
    `ha.cf on ${node} does not set deadtime, the time after which a silent node is declared dead.`,
  'ha-cf.no-warntime': ({ node, deadtime }: NodeDeadtime) =>
    `ha.cf on ${node} does not set warntime, the delay after which a late heartbeat is logged. It must be less than deadtime (${deadtime} s).`,
  'ha-cf.warntime-too-long': ({ node, deadtime }: NodeDeadtime) =>
    `ha.cf on ${node} has a warntime that is too long, so Heartbeat would declare a node dead without a warning. Set warntime below deadtime (${deadtime} s).`,
  'ha-cf.initdead-too-short': ({
    node,
    deadtime,
    initdead,
  }: NodeDeadtime & { initdead: number | null }) =>
    `ha.cf on ${node} has ${initdead === null ? 'no initdead' : `an initdead of ${initdead} s`}. The network can be slow to start after a boot, so set initdead to at least ${2 * deadtime} s, which is twice the deadtime.`,
  'ha-cf.no-auto-failback': ({ node }: Strings<'node'>) =>
    `ha.cf on ${node} does not set auto_failback to "on" or "off", so Heartbeat uses its legacy failback behaviour.`,
  'ha-cf.ping-missing': ({
    node,
    actual,
    wanted: expected,
  }: Strings<'node' | 'wanted'> & { actual: readonly string[] }) =>
    `ha.cf on ${node} ${actual.length === 0 ? 'has no ping target' : `pings ${formatList(actual)}`}; expected the line "ping ${expected}".`,
  'ha-cf.no-ipfail': ({ node, ping: pingAddress }: Strings<'node' | 'ping'>) =>
    `ha.cf on ${node} pings ${pingAddress} but does not start ipfail, so Heartbeat would detect a network failure and not react. Add the line "respawn hacluster ${IPFAIL_PATH}".`,
  'ha-cf.wrong-ipfail-path': ({ node, path }: Strings<'node' | 'path'>) =>
    `ha.cf on ${node} starts ${path}, which does not exist. On Debian 13 the path is ${IPFAIL_PATH}.`,
  'ha-cf.directive-differs': ({ directive, nodes }: { directive: string; nodes: string[] }) =>
    `The ha.cf directive ${directive} is not the same on ${formatList(nodes)}, so the nodes would behave differently.`,
  'ha-cf.wrong-auto-failback': ({ nodes, actual }: { nodes: string[]; actual: boolean }) =>
    `On ${formatList(nodes)}, auto_failback is ${formatOnOff(actual)}, but it should be ${formatOnOff(!actual)}.`,
  'ha-cf.not-reloaded': ({ node }: Strings<'node'>) =>
    `ha.cf on ${node} changed after Heartbeat read it. Reload it with "sudo /usr/libexec/heartbeat/heartbeat -r".`,
});

/**
 * Checks the node list, links and timeouts in Heartbeat's ha.cf on each node, and that the running
 * Heartbeat has loaded the current file.
 */
export const haCfCheck = defineCheck(schema, {
  describe: ({ nodes, 'auto-failback': autoFailback, ping }, machines) =>
    message('ha-cf.expected', { nodes: resolveNodeNames(nodes, machines), autoFailback, ping }),
  evaluate(spec, context) {
    const { 'auto-failback': autoFailback, ping } = spec;
    const nodes = resolveNodeNames(spec.nodes, context.machines);
    const files: NodeFile[] = [];
    const problem = checkEachMachine(context, nodes, (machine) => {
      const node = machine.name;
      const haCf = machine.heartbeat?.haCf ?? null;
      if (haCf === null) return misconfigured(message('ha-cf.missing', { node }));
      const error =
        findNodeListError(node, haCf, nodes) ??
        findLinkError(machine, haCf, context) ??
        findTimingError(node, haCf) ??
        (ping === undefined ? null : findPingError(node, haCf, ping));
      if (error !== null) return misconfigured(error);
      files.push({ node, haCf, isOutdated: machine.heartbeat?.isOutdated === true });
      return null;
    });
    if (problem !== null) return problem;
    const difference = findDifferingDirective(files);
    if (difference !== null) return misconfigured(difference);
    if (
      autoFailback !== undefined &&
      files.some(({ haCf }) => haCf.autoFailback !== autoFailback)
    ) {
      return misconfigured(message('ha-cf.wrong-auto-failback', { nodes, actual: !autoFailback }));
    }
    const outdated = files.find(({ isOutdated }) => isOutdated);
    if (outdated !== undefined)
      return misconfigured(message('ha-cf.not-reloaded', { node: outdated.node }));
    const deadtime = files[0]?.haCf.deadtime ?? null;
    return passed(message('ha-cf.ok', { nodes, autoFailback, ping, deadtime }));
  },
});

interface NodeFile {
  readonly node: string;
  readonly haCf: HaCf;
  /** True if the file changed after Heartbeat read it. */
  readonly isOutdated: boolean;
}

/**
 * Checks that the "node" lines in ha.cf name exactly the expected nodes. Repeated names are
 * allowed. Returns an error message, or null if the list is correct.
 */
function findNodeListError(node: string, { nodes }: HaCf, wanted: string[]): Message | null {
  if (hasSameNames([...new Set(nodes)], wanted)) return null;
  return message('ha-cf.wrong-nodes', { node, actual: nodes, wanted });
}

/**
 * Checks that the ucast, bcast or mcast lines in ha.cf send heartbeats to every other node over the
 * cluster network. Returns an error message, or null if the lines are correct.
 */
function findLinkError(
  machine: ReachableMachine,
  haCf: HaCf,
  { machines }: CheckContext,
): Message | null {
  const node = machine.name;
  const device = findClusterInterface(machine, machines) ?? 'eth1';
  const destinations = haCf.links.filter((link) => link.device === device).map(({ to }) => to);
  if (destinations.length === 0) return message('ha-cf.no-link', { node, device });
  // A broadcast or multicast link has no destination and reaches every peer.
  const peer = machines.find(
    ({ name, role, ip }) =>
      role === 'node' &&
      name !== node &&
      !destinations.includes(null) &&
      !destinations.includes(ip),
  );
  if (peer !== undefined)
    return message('ha-cf.peer-not-addressed', { node, peer: peer.name, ip: peer.ip });
  return haCf.hasLatePort ? message('ha-cf.udpport-after-link', { node }) : null;
}

/**
 * Checks the timeouts and the auto_failback setting in ha.cf against these rules:
 * - deadtime, warntime, initdead and auto_failback must all be set.
 * - warntime must be less than deadtime.
 * - initdead must be at least twice as long as deadtime.
 * @returns A message about the first broken rule, or null if no rule is broken.
 */
function findTimingError(
  node: string,
  { warntime, deadtime, initdead, autoFailback }: HaCf,
): Message | null {
  if (deadtime === null) return message('ha-cf.no-deadtime', { node });
  if (warntime === null) return message('ha-cf.no-warntime', { node, deadtime });
  if (warntime >= deadtime) return message('ha-cf.warntime-too-long', { node, deadtime });
  if (initdead === null || initdead < 2 * deadtime)
    return message('ha-cf.initdead-too-short', { node, deadtime, initdead });
  return autoFailback === null ? message('ha-cf.no-auto-failback', { node }) : null;
}

/**
 * Checks that ha.cf has a "ping" line for the given address and starts the ipfail program.
 * Heartbeat needs both settings to move resources off a node that loses its network. Returns an
 * error message, or null if both settings are correct.
 */
function findPingError(node: string, { pings, respawns }: HaCf, ping: string): Message | null {
  if (!pings.includes(ping))
    return message('ha-cf.ping-missing', { node, actual: pings, wanted: ping });
  const path = respawns.find((program) => program.endsWith('/ipfail'));
  if (path === undefined) return message('ha-cf.no-ipfail', { node, ping });
  return path === IPFAIL_PATH ? null : message('ha-cf.wrong-ipfail-path', { node, path });
}

/** The fields that must be equal on all nodes, each with its directive in ha.cf. */
const sharedDirectives = [
  ['keepalive', 'keepalive'],
  ['warntime', 'warntime'],
  ['deadtime', 'deadtime'],
  ['initdead', 'initdead'],
  ['autoFailback', 'auto_failback'],
] as const;

/**
 * Checks that every node's ha.cf has the same timeouts and the same auto_failback setting. Returns
 * an error message for the first directive that differs, or null if none differs.
 */
function findDifferingDirective([first, ...others]: readonly NodeFile[]): Message | null {
  if (first === undefined) return null;
  for (const [key, directive] of sharedDirectives) {
    const other = others.find(({ haCf }) => haCf[key] !== first.haCf[key]);
    if (other !== undefined)
      return message('ha-cf.directive-differs', { directive, nodes: [first.node, other.node] });
  }
  return null;
}
