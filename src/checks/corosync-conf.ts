import * as z from 'zod';
import type { CorosyncConf } from '../cluster/pacemaker-state.ts';
import type { ReachableMachine } from '../cluster/state.ts';
import { findLinkTo } from '../cluster/virtual-addresses.ts';
import type { Machine } from '../lab/state/machine.ts';
import { formatList } from '../util/format-list.ts';
import { defineCheck } from './check.ts';
import { nodesSchema } from './machine-selector.ts';
import { checkEachMachine } from './machines.ts';
import { defineMessages, type Message, type Strings } from './messages.ts';
import { reportUnreadable } from './unknown.ts';
import { type CheckResult, isCheckResult, misconfigured, passed } from './verdict.ts';

const schema = z.strictObject({
  nodes: nodesSchema,
  'two-node': z.boolean().optional(),
});

type Spec = z.infer<typeof schema>;

/** An address as written in corosync.conf, and the IP address that it resolves to. */
type LinkAddress = Strings<'address' | 'ip'>;

const formatLinkAddress = ({ address, ip }: LinkAddress): string =>
  address === ip ? address : `${address} (${ip} in /etc/hosts)`;

const message = defineMessages({
  'corosync-conf.expected': ({ nodes, 'two-node': twoNode }: Spec) =>
    `/etc/corosync/corosync.conf is the same on ${formatList(nodes)} and lists ${formatList(nodes)}${twoNode ? ', with two_node' : ''}`,
  'corosync-conf.ok': ({ nodes }: { nodes: string[] }) =>
    `corosync.conf is the same on ${formatList(nodes)} and lists ${formatList(nodes)}.`,
  'corosync-conf.differs': ({ nodes }: { nodes: string[] }) =>
    `corosync.conf differs between ${formatList(nodes)}. It must be identical on all nodes, including spaces and empty lines. Use "cat -A" to see such differences.`,
  'corosync-conf.missing': ({ machine }: Strings<'machine'>) =>
    `${machine} has no /etc/corosync/corosync.conf.`,
  'corosync-conf.unparsable': ({ machine, error }: Strings<'machine' | 'error'>) =>
    `corosync.conf on ${machine} cannot be read: ${error}. Fix it, then test it with "corosync -t".`,
  'corosync-conf.invalid': ({ machine, error }: Strings<'machine' | 'error'>) =>
    `On ${machine}, ${error}.`,
  'corosync-conf.node-missing': ({
    machine,
    node,
    listed,
  }: Strings<'machine' | 'node'> & { listed: string[] }) =>
    `corosync.conf on ${machine} has no node with the name ${node}: it lists ${formatList(listed)}.`,
  'corosync-conf.no-address': ({ machine, node }: Strings<'machine' | 'node'>) =>
    `corosync.conf on ${machine} gives ${node} no address: its node block lacks "ring0_addr" (spelled with the digit zero).`,
  'corosync-conf.wrong-address': ({
    machine,
    node,
    addresses,
    wanted,
  }: Strings<'machine' | 'node'> & { addresses: LinkAddress[]; wanted: string | undefined }) =>
    `corosync.conf on ${machine} gives ${node} the address ${formatList(addresses.map(formatLinkAddress))}, but that node's address on the cluster network is ${wanted}.`,
  'corosync-conf.wrong-link': (
    link: LinkAddress & Strings<'machine' | 'node' | 'network' | 'wanted'>,
  ) =>
    `corosync.conf on ${link.machine} gives ${link.node} the address ${formatLinkAddress(link)}, but that node's address on the network "${link.network}" is ${link.wanted}.`,
  'corosync-conf.extra-nodes': ({ machine, nodes }: { machine: string; nodes: string[] }) =>
    `corosync.conf on ${machine} also lists ${formatList(nodes)}, which should not be in the node list.`,
  'corosync-conf.duplicate-node': ({ machine, node }: Strings<'machine' | 'node'>) =>
    `corosync.conf on ${machine} has two nodes with the name ${node}.`,
  'corosync-conf.two-node-set': ({ machine }: Strings<'machine'>) =>
    `corosync.conf on ${machine} sets two_node, but should not. That option is only for a cluster with exactly two nodes and no quorum device.`,
  'corosync-conf.two-node-missing': ({ machine }: Strings<'machine'>) =>
    `corosync.conf on ${machine} does not set "two_node: 1" in its quorum section, so a single surviving node would have no quorum.`,
});

/**
 * Checks that the nodes have an identical corosync.conf(5) that lists exactly those nodes, each
 * with its address on the cluster network.
 */
export const corosyncConfCheck = defineCheck(schema, {
  describe: (spec) => message('corosync-conf.expected', spec),
  evaluate(spec, context) {
    const { nodes } = spec;
    const checksums = new Set<string>();
    const problem = checkEachMachine(context, nodes, (machine) => {
      const conf = requireCorosyncConf(machine);
      if (isCheckResult(conf)) return conf;
      checksums.add(conf.sha256);
      // Corosync rejects some mistakes in the node list too, but its messages are less clear.
      const error = findNodeListError(conf, spec, machine, context.machines);
      if (error !== null) return misconfigured(error);
      return checkConfIsValid(machine, conf) ?? checkTwoNode(machine.name, conf, spec);
    });
    if (problem !== null) return problem;
    if (checksums.size > 1) return misconfigured(message('corosync-conf.differs', { nodes }));
    return passed(message('corosync-conf.ok', { nodes }));
  },
});

/**
 * Returns a machine's parsed corosync.conf. If the file is missing or unparsable, returns a failed
 * check result that is marked as permanent, because waiting cannot fix it.
 */
export function requireCorosyncConf({
  name: machine,
  corosyncConf,
  problems,
}: ReachableMachine): CorosyncConf | CheckResult {
  if (corosyncConf !== null) return corosyncConf;
  const problem = problems.find(({ part }) => /^corosync[.-]?conf$/i.test(part));
  if (problem === undefined) return misconfigured(message('corosync-conf.missing', { machine }));
  return misconfigured(message('corosync-conf.unparsable', { machine, error: problem.message }));
}

/**
 * Checks that Corosync accepts a machine's corosync.conf, and that its quorum section works.
 * Returns null if so, and an unknown result if `corosync -t` could not run.
 */
export function checkConfIsValid(
  { name: machine, problems }: ReachableMachine,
  conf: CorosyncConf,
): CheckResult | null {
  const error = conf.rejection ?? conf.defect;
  if (error !== null) return misconfigured(message('corosync-conf.invalid', { machine, error }));
  const problem = problems.find(({ part }) => part === 'corosyncConf.rejection');
  if (problem === undefined) return null;
  return reportUnreadable({ machine, part: problem.part, reason: problem.message });
}

function checkTwoNode(machine: string, { twoNode }: CorosyncConf, spec: Spec): CheckResult | null {
  if (spec['two-node'] === undefined || twoNode === spec['two-node']) return null;
  const code = twoNode ? 'corosync-conf.two-node-set' : 'corosync-conf.two-node-missing';
  return misconfigured(message(code, { machine }));
}

/** Returns a message about the first error in the node list of corosync.conf, or null. */
function findNodeListError(
  conf: CorosyncConf,
  spec: Spec,
  machineState: ReachableMachine,
  machines: readonly Machine[],
): Message | null {
  const machine = machineState.name;
  const listed = conf.nodes.map(({ name }) => name);
  for (const node of spec.nodes) {
    const entry = conf.nodes.find(({ name }) => name === node);
    if (entry === undefined)
      return message('corosync-conf.node-missing', { machine, node, listed });
    if (entry.addresses.length === 0) return message('corosync-conf.no-address', { machine, node });
    const declared = machines.find(({ name }) => name === node);
    const wanted = declared?.ip;
    const addresses = entry.addresses.map((address) => ({
      address,
      ip: resolveOnMachine(address, machineState),
    }));
    if (!addresses.some(({ ip }) => ip === wanted)) {
      return message('corosync-conf.wrong-address', { machine, node, addresses, wanted });
    }
    const wrongLink = declared && findWrongLink(declared, addresses);
    if (wrongLink) return message('corosync-conf.wrong-link', { machine, node, ...wrongLink });
  }
  const extra = listed.filter((name) => !spec.nodes.some((node) => node === name));
  if (extra.length > 0) return message('corosync-conf.extra-nodes', { machine, nodes: extra });
  const duplicate = listed.find((name, index) => listed.indexOf(name) !== index);
  if (duplicate === undefined) return null;
  return message('corosync-conf.duplicate-node', { machine, node: duplicate });
}

/** Returns an address that is in one of a node's further networks, but is not the node's own. */
function findWrongLink(node: Machine, addresses: readonly LinkAddress[]) {
  for (const address of addresses) {
    const link = findLinkTo(node, address.ip);
    if (link?.ip != null && link.ip !== node.ip && link.ip !== address.ip)
      return { ...address, network: link.network, wanted: link.ip };
  }
  return undefined;
}

/**
 * Looks up a host name in a machine's /etc/hosts, and returns the IP address from the first
 * matching line. Returns the input unchanged if no line matches.
 */
export const resolveOnMachine = (address: string, { hosts }: ReachableMachine): string =>
  hosts.find(({ names }) => names.includes(address))?.ip ?? address;
