import * as z from 'zod';
import type { DrbdResource, ReachableMachine } from '../cluster/state.ts';
import { formatList } from '../util/format-list.ts';
import { defineCheck } from './check.ts';
import { createNodeSchema } from './machine-selector.ts';
import {
  checkEachMachine,
  getReachableNodes,
  hasSameNames,
  reportNoNodeReachable,
} from './machines.ts';
import { defineMessages, type Message, type Strings } from './messages.ts';
import { type CheckResult, failed, passed, unknown } from './verdict.ts';

const schema = z
  .strictObject({
    connected: z.boolean().optional(),
    disk: z.string().optional(),
    primary: createNodeSchema('one-node', 'none').optional(),
    /** At least one node is StandAlone, so it no longer tries to connect to its peer. */
    standalone: z.literal(true).optional(),
  })
  .refine(
    (spec) => Object.values(spec).some((value) => value !== undefined),
    'a drbd check needs at least one of the keys "connected", "disk", "primary" and "standalone"',
  );

type Spec = z.infer<typeof schema>;
type DiskMismatch = Strings<'node' | 'resource' | 'actual' | 'wanted'>;

/** Explanations of the disk states that are not obvious (drbdsetup(8), "disk states"). */
const diskStateNotes: Readonly<Record<string, string>> = {
  Inconsistent: ' (not synced, so its data cannot be used yet)',
  Outdated: " (consistent, but older than the peer's data)",
  Diskless: ' (no disk is attached: all reads and writes go to the peer)',
};

const formatDiskMismatch = ({ actual, wanted }: DiskMismatch): string =>
  `${actual}${diskStateNotes[actual] ?? ''}, but it should be ${wanted}`;

const formatPrimaries = (nodes: readonly string[]): string =>
  nodes.length === 0 ? 'not primary on any node' : `primary on ${formatList(nodes)}`;

function formatExpectation({ connected, disk, primary, standalone }: Spec): string {
  const primaryNode = primary === 'one-node' ? 'exactly one node' : primary;
  return `DRBD ${formatList([
    ...(connected === undefined ? [] : [connected ? 'is connected' : 'is not connected']),
    ...(disk === undefined ? [] : [`has every disk ${disk}`]),
    ...(standalone === undefined ? [] : ['is StandAlone on at least one node']),
    ...(primaryNode === undefined
      ? []
      : [`is ${formatPrimaries(primaryNode === 'none' ? [] : [primaryNode])}`]),
  ])}`;
}

const message = defineMessages({
  'drbd.expected': formatExpectation,
  'drbd.ok': ({
    standalone,
    primaries,
    disks,
  }: Record<'standalone' | 'primaries' | 'disks', string[]>) =>
    `DRBD is ${standalone.length === 0 ? '' : `StandAlone on ${formatList(standalone)} and `}${formatPrimaries(primaries)}; the disks are ${formatList(disks)}.`,
  'drbd.unreadable': ({ node, error }: Strings<'node' | 'error'>) =>
    `The DRBD status on ${node} could not be read: ${error}.`,
  'drbd.down': ({ node }: Strings<'node'>) => `No DRBD resource is up on ${node}.`,
  'drbd.not-standalone': ({ nodes }: { nodes: { node: string; connections: string[] }[] }) => {
    const states = nodes.map(
      ({ node, connections }) =>
        `${connections.length === 0 ? 'no peer' : formatList(connections)} on ${node}`,
    );
    return `DRBD should be StandAlone (disconnected) on at least one node. The connection states are: ${states.join(', ')}.`;
  },
  'drbd.wrong-primary': ({ primaries }: { primaries: string[] }) =>
    `DRBD is ${formatPrimaries(primaries)}.`,
  'drbd.not-connected': ({
    node,
    resource,
    connection,
  }: Strings<'node' | 'resource'> & { connection: string | null }) =>
    `On ${node}, the DRBD resource ${resource} is not connected to its peer (${connection ?? 'no peer is configured'}).`,
  'drbd.connected': ({ node, resource }: Strings<'node' | 'resource'>) =>
    `On ${node}, the DRBD resource ${resource} is connected to its peer, but it should be disconnected.`,
  'drbd.no-disk': ({ node, resource }: Strings<'node' | 'resource'>) =>
    `On ${node}, the DRBD resource ${resource} has no disk.`,
  'drbd.wrong-disk-state': (data: DiskMismatch) =>
    `On ${data.node}, the disk of ${data.resource} is ${formatDiskMismatch(data)}.`,
  'drbd.wrong-peer-disk-state': (data: DiskMismatch) =>
    `On ${data.node}, the DRBD resource ${data.resource} reports its peer's disk as ${formatDiskMismatch(data)}.`,
});

/** Checks DRBD's own status on every reachable node, whether or not the cluster started DRBD. */
export const drbdCheck = defineCheck(schema, {
  describe: (spec) => message('drbd.expected', spec),
  evaluate(spec, context) {
    const nodes = getReachableNodes(context);
    if (nodes.length === 0) return reportNoNodeReachable(context);
    const names = nodes.map(({ name }) => name);
    const problem = checkEachMachine(context, names, (node) => checkDrbdOnNode(node, spec));
    if (problem !== null) return problem;
    const findNodes = (predicate: (resource: DrbdResource) => boolean): string[] =>
      nodes.filter(({ drbd }) => drbd.some(predicate)).map(({ name }) => name);
    const standalone = findNodes(({ peers }) =>
      peers.some(({ connection }) => connection === 'StandAlone'),
    );
    if (spec.standalone === true && standalone.length === 0) {
      const states = nodes.map(({ name, drbd }) => ({
        node: name,
        connections: drbd.flatMap(({ peers }) => peers.map(({ connection }) => connection)),
      }));
      return failed(message('drbd.not-standalone', { nodes: states }));
    }
    const primaries = findNodes(({ role }) => role === 'Primary');
    if (!hasWantedPrimary(primaries, spec))
      return failed(message('drbd.wrong-primary', { primaries }));
    const volumes = nodes.flatMap(({ drbd }) => drbd.flatMap((resource) => resource.volumes));
    const disks = [...new Set(volumes.map(({ disk }) => disk))];
    return passed(message('drbd.ok', { standalone, primaries, disks }));
  },
});

function hasWantedPrimary(primaries: readonly string[], { primary }: Spec): boolean {
  if (primary === undefined) return true;
  if (primary === 'one-node') return primaries.length === 1;
  return hasSameNames(primaries, primary === 'none' ? [] : [primary]);
}

/**
 * Checks the DRBD resources of one node.
 * @returns Null if they are as the lesson requires. The result is unknown if the DRBD status could
 * not be read. It is failed if no resource is up, or if a connection state or disk state is wrong.
 */
function checkDrbdOnNode(
  { name: node, drbd, problems }: ReachableMachine,
  spec: Spec,
): CheckResult | null {
  const problem = problems.find(({ part }) => part === 'drbd');
  if (problem !== undefined)
    return unknown(message('drbd.unreadable', { node, error: problem.message }));
  if (drbd.length === 0) return failed(message('drbd.down', { node }));
  for (const resource of drbd) {
    const mismatch = findDrbdStateMismatch(node, resource, spec);
    if (mismatch !== null) return failed(mismatch);
  }
  return null;
}

/**
 * Compares the connection state and disk states of a DRBD resource with those that the check
 * requires. Returns a message about the first difference, or null if there is none.
 */
function findDrbdStateMismatch(
  node: string,
  { name: resource, volumes, peers }: DrbdResource,
  { connected, disk: wanted }: Spec,
): Message | null {
  const disconnected = peers.find(
    ({ connection }) => connection !== 'Connected' && !/^Sync|^Paused|^Verify/.test(connection),
  );
  const isConnected = peers.length > 0 && disconnected === undefined;
  if (connected === true && !isConnected) {
    return message('drbd.not-connected', {
      node,
      resource,
      connection: disconnected?.connection ?? null,
    });
  }
  if (connected === false && isConnected) return message('drbd.connected', { node, resource });
  if (wanted === undefined) return null;
  if (volumes.length === 0) return message('drbd.no-disk', { node, resource });
  const local = volumes.find(({ disk }) => disk !== wanted);
  if (local !== undefined)
    return message('drbd.wrong-disk-state', { node, resource, actual: local.disk, wanted });
  const remote = (isConnected ? peers : [])
    .flatMap((peer) => peer.volumes)
    .find(({ disk }) => disk !== wanted);
  if (remote === undefined) return null;
  return message('drbd.wrong-peer-disk-state', { node, resource, actual: remote.disk, wanted });
}
