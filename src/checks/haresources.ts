import * as z from 'zod';
import type { ResourceGroup, ResourceScript } from '../cluster/heartbeat-state.ts';
import { parseHaresources } from '../cluster/stacks/heartbeat/parse.ts';
import {
  findGroupHolders,
  getGroupAddresses,
  getResourceAddress,
} from '../cluster/stacks/heartbeat/status.ts';
import type { ReachableMachine } from '../cluster/state.ts';
import { formatList } from '../util/format-list.ts';
import { defineCheck } from './check.ts';
import { buildHostMap, type HostMap, normalizeMountSource } from './host-names.ts';
import { createNodeSchema, ipSchema } from './machine-selector.ts';
import {
  type CheckContext,
  checkEachMachine,
  getNodeNames,
  getReachableNodes,
} from './machines.ts';
import { defineMessages, type Message, type Strings } from './messages.ts';
import { type CheckResult, failed, misconfigured, passed } from './verdict.ts';

const schema = z.strictObject({
  ip: ipSchema,
  'preferred-node': createNodeSchema(),
  /**
   * Resources that must precede the address on its line, in this order and in haresources syntax.
   * The line may have more resources, and they may have more arguments.
   */
  before: z
    .array(z.string().regex(/^[^\s:]\S*$/))
    .min(1)
    .optional(),
});

type Spec = z.infer<typeof schema>;

/** Identifies the haresources line for an address on one node. */
type Line = Strings<'node' | 'ip'>;

/** An IP address or a mount point that is present on a node. */
type Holding = Strings<'node' | 'resource'> & { kind: 'address' | 'mount' };

const formatHaresourcesLine = ({ node, ip }: Line): string =>
  `In haresources on ${node}, the line with ${ip}`;
const formatResourceOnNode = ({ node, resource, kind }: Holding): string =>
  kind === 'address' ? `${node} has ${resource}` : `${resource} is mounted on ${node}`;

const message = defineMessages({
  'haresources.expected': ({
    nodes,
    ip,
    'preferred-node': preferredNode,
    before,
  }: Spec & { nodes: string[] }) =>
    `haresources is the same on ${formatList(nodes)}, and starts ${ip} on its preferred node ${preferredNode}${before === undefined ? '' : `, after ${formatList(before)}`}`,
  'haresources.ok': ({ nodes }: { nodes: string[] }) =>
    `haresources is correct on ${formatList(nodes)}.`,
  'haresources.missing': ({ node }: Strings<'node'>) => `${node} has no /etc/ha.d/haresources.`,
  'haresources.address-missing': ({ node, ip }: Line) =>
    `No line of haresources on ${node} has an IPaddr or IPaddr2 resource for ${ip}.`,
  'haresources.address-repeated': ({ node, ip }: Line) =>
    `haresources on ${node} has ${ip} in more than one line, but only one line should have it.`,
  'haresources.wrong-preferred-node': (line: Line & Strings<'actual' | 'wanted'>) =>
    `${formatHaresourcesLine(line)} begins with ${line.actual}, but it should begin with the preferred node ${line.wanted}.`,
  'haresources.resource-missing': (line: Line & Strings<'resource'>) =>
    `${formatHaresourcesLine(line)} has no ${line.resource}.`,
  'haresources.wrong-order': (line: Line & Strings<'early' | 'late'>) =>
    `${formatHaresourcesLine(line)} has ${line.early} to the left of ${line.late}, so Heartbeat starts these two resources in the wrong order.`,
  'haresources.differs': ({ nodes }: { nodes: string[] }) =>
    `haresources is not the same on ${formatList(nodes)}, so different resources would run after a takeover.`,
  'haresources.not-on-peer': (holding: Holding & Strings<'peer'>) =>
    `${formatResourceOnNode(holding)}, but haresources on ${holding.peer} does not list this resource, so ${holding.peer} would never take it over.`,
  'haresources.heartbeat-not-running': (holding: Holding) =>
    `${formatResourceOnNode(holding)}, but Heartbeat is not running there, so this resource is not managed.`,
  'haresources.not-held': (holding: Holding & Strings<'rscstatus'>) =>
    `${formatResourceOnNode(holding)}, but Heartbeat does not manage this resource on that node ("cl_status rscstatus" reports "${holding.rscstatus}"). Either the resource was ${holding.kind === 'address' ? 'added' : 'mounted'} manually, or its preferred node in haresources was changed after Heartbeat started the resource.`,
});

/**
 * Checks that Heartbeat's haresources is the same on all nodes and assigns an address to its
 * preferred node, after the resources that the address depends on.
 */
export const haresourcesCheck = defineCheck(schema, {
  describe: (spec, machines) =>
    message('haresources.expected', { ...spec, nodes: getNodeNames(machines) }),
  evaluate(spec, context) {
    const nodes = getNodeNames(context.machines);
    const contents = new Set<string>();
    const problem = checkEachMachine(context, nodes, ({ name: node, heartbeat }) => {
      const file = heartbeat?.haresources ?? null;
      if (file === null) return misconfigured(message('haresources.missing', { node }));
      contents.add(JSON.stringify(file.groups));
      const error = findHaresourcesLineError(node, file.groups, spec, buildHostMap(context));
      return error === null ? null : misconfigured(error);
    });
    if (problem !== null) return problem;
    if (contents.size > 1) {
      return misconfigured(message('haresources.differs', { nodes }));
    }
    return passed(message('haresources.ok', { nodes }));
  },
});

/**
 * Checks one node's haresources file. Exactly one line must contain the given IP address. That line
 * must begin with the preferred node and list the required resources in the right order. Returns a
 * message about the first error, or null.
 */
function findHaresourcesLineError(
  node: string,
  groups: readonly ResourceGroup[],
  { ip, 'preferred-node': preferredNode, before = [] }: Spec,
  hostMap: HostMap,
): Message | null {
  const line = { node, ip };
  const [group, ...others] = groups.filter((candidate) =>
    getGroupAddresses(candidate).includes(ip),
  );
  if (group === undefined) return message('haresources.address-missing', line);
  if (others.length > 0) return message('haresources.address-repeated', line);
  if (group.preferredNode !== preferredNode)
    return message('haresources.wrong-preferred-node', {
      ...line,
      actual: group.preferredNode,
      wanted: preferredNode,
    });
  const positions = before.map((text) => {
    const wanted = parseHaresources(`node ${text}`).groups[0]?.resources[0];
    return group.resources.findIndex(
      (actual) => wanted !== undefined && matchesScript(actual, wanted, hostMap),
    );
  });
  const resource = before.find((_, index) => positions[index] === -1);
  if (resource !== undefined) return message('haresources.resource-missing', { ...line, resource });
  positions.push(group.resources.findIndex((script) => getResourceAddress(script) === ip));
  const misplaced = positions.findIndex(
    (position, index) => position < (positions[index - 1] ?? -1),
  );
  const late = before[misplaced - 1];
  if (late === undefined) return null;
  return message('haresources.wrong-order', { ...line, early: before[misplaced] ?? ip, late });
}

/**
 * Returns true if an entry in haresources, such as "drbddisk::r0", matches the expected entry. Both
 * must name the same resource script and have the same arguments, but the actual entry may have
 * extra arguments at the end. A host name and its IP address count as the same argument.
 */
const matchesScript = (
  { script, args }: ResourceScript,
  wanted: ResourceScript,
  hostMap: HostMap,
): boolean =>
  script === wanted.script &&
  wanted.args.every(
    (arg, index) =>
      normalizeMountSource(args[index] ?? '', hostMap) === normalizeMountSource(arg, hostMap),
  );

/**
 * Checks whether Heartbeat manages an IP address that is currently assigned to a node.
 * @returns One of three values:
 * - null if Heartbeat manages the address;
 * - a failure if haresources lists the address, but Heartbeat does not manage it on this node;
 * - undefined if no haresources file lists the address.
 */
export const checkHeartbeatAddress = (
  ip: string,
  node: string,
  context: CheckContext,
): CheckResult | null | undefined =>
  checkHolding(
    { kind: 'address', resource: ip, node },
    (group) => getGroupAddresses(group).includes(ip),
    context,
  );

/**
 * Returns true if Heartbeat currently manages the IP address on the given node, and haresources
 * lists the address on every reachable node.
 */
export const isAddressHeldByHeartbeat = (
  ip: string,
  node: string,
  context: CheckContext,
): boolean => checkHeartbeatAddress(ip, node, context) === null;

/**
 * Checks whether Heartbeat's Filesystem script manages a file system that is currently mounted on a
 * node.
 * @returns One of three values:
 * - null if Heartbeat manages the mount;
 * - a failure if haresources lists the mount, but Heartbeat does not manage it on this node;
 * - undefined if no haresources file lists the mount.
 */
export const checkHeartbeatMount = (
  target: string,
  node: string,
  context: CheckContext,
): CheckResult | null | undefined =>
  checkHolding(
    { kind: 'mount', resource: target, node },
    ({ resources }) =>
      resources.some(
        ({ script, args }) =>
          script === 'Filesystem' && args[1]?.replace(/(?<=.)\/+$/, '') === target,
      ),
    context,
  );

function checkHolding(
  holding: Holding,
  listsResource: (group: ResourceGroup) => boolean,
  context: CheckContext,
): CheckResult | null | undefined {
  const nodes = getReachableNodes(context);
  const findGroup = ({ heartbeat }: ReachableMachine): ResourceGroup | undefined =>
    heartbeat?.haresources?.groups.find(listsResource);
  const holder = nodes.find(({ name }) => name === holding.node);
  const group = nodes.map(findGroup).find((candidate) => candidate !== undefined);
  if (group === undefined || holder === undefined) return undefined;
  const peer = nodes.find((node) => findGroup(node) === undefined);
  if (peer !== undefined)
    return failed(message('haresources.not-on-peer', { ...holding, peer: peer.name }));
  const status = holder.heartbeat?.status ?? null;
  if (status === null) return failed(message('haresources.heartbeat-not-running', holding));
  if (findGroupHolders(group, nodes).includes(holder)) return null;
  return failed(message('haresources.not-held', { ...holding, rscstatus: status.holds }));
}
