import type { CibResource } from '../../cluster/pacemaker-state.ts';
import { findAgent } from '../agents/index.ts';
import { getAncestors } from '../cluster-view.ts';
import { defineMessages, type Strings } from '../messages.ts';
import { loadScriptCommand } from '../script-command.ts';
import { failed, misconfigured } from '../verdict.ts';
import {
  type Cluster,
  type Condition,
  listNodeFailures,
  listSharedDrbdResources,
  type PacemakerCluster,
  splitLines,
  summarizeResult,
} from './condition.ts';
import { listActiveResources } from './resources.ts';

const message = defineMessages({
  'failover.parameter-differs': ({
    id,
    name,
    node,
    other,
  }: Strings<'id' | 'node' | 'name' | 'other'>) =>
    `A rule gives the parameter "${name}" of ${id} different values on ${node} and ${other}, so the resource would not be the same after a failover.`,
  'failover.drbd-handler-missing': ({
    node,
    resource,
    path,
  }: Strings<'node' | 'resource' | 'path'>) =>
    `On ${node}, the DRBD resource ${resource} needs the fencing handler ${path}, which is missing or not executable.`,
  'failover.drbd-not-in-sync': ({ node, resource }: Strings<'node' | 'resource'>) =>
    `On ${node}, the DRBD resource ${resource} is not connected with both disks UpToDate, so a failover could lose data or fail. Run "sudo drbdadm status" to see its state.`,
});

/** Lists what can be wrong on a standby node even though a planned switchover succeeds. */
export const listStandbyConditions = (cluster: PacemakerCluster): Condition[] => [
  ...listDrbdConditions(cluster),
  ...listActiveResources(cluster.view).flatMap((resource) =>
    listParameterConditions(resource, cluster),
  ),
];

/** Each DRBD resource must be replicating, and its fencing handlers must be executable. */
export const listDrbdConditions = (cluster: Cluster): Condition[] =>
  listSharedDrbdResources(cluster).map(
    ({ node, resource: { name: resource, volumes, peers } }) => ({
      queries: [
        { machine: node, run: loadScriptCommand('list-broken-drbd-handlers.sh', { resource }) },
      ],
      evaluate({ output }) {
        const [path] = splitLines(output);
        if (path !== undefined)
          return misconfigured(message('failover.drbd-handler-missing', { node, resource, path }));
        const disks = [...volumes, ...peers.flatMap((peer) => peer.volumes)];
        const isInSync =
          peers.every(({ connection }) => /^(Connected|Verify)/.test(connection)) &&
          disks.every(({ disk }) => disk === 'UpToDate');
        return isInSync ? null : failed(message('failover.drbd-not-in-sync', { node, resource }));
      },
    }),
  );

/**
 * Each resource must have the same parameters on every node after Pacemaker has applied its rules.
 * Parameters that describe the node, such as the name of its network interface, may differ.
 */
function listParameterConditions(resource: CibResource, cluster: PacemakerCluster): Condition[] {
  const { id, agent } = resource;
  const sources = [resource, ...getAncestors(cluster.view.cib, resource)];
  if (!sources.some(({ hasParameterRules }) => hasParameterRules)) return [];
  return listNodeFailures(cluster).map(({ failed: { name: node }, survivor: { name: other } }) => ({
    queries: [node, other].map((name) => ({
      machine: name,
      run: loadScriptCommand('read-node-parameters.sh', { resource: id, node: name }),
    })),
    evaluate(first, second) {
      for (const result of [first, second])
        if (result.exitCode !== 0) throw new Error(summarizeResult(result));
      const present = splitLines(second.output);
      const name = splitLines(first.output)
        .filter((line) => !present.includes(line))
        .map((line) => line.replace(/ .*/, ''))
        .find((parameter) => !findAgent(agent)?.autoDetectedParameters?.includes(parameter));
      return name === undefined
        ? null
        : misconfigured(message('failover.parameter-differs', { id, name, node, other }));
    },
  }));
}
