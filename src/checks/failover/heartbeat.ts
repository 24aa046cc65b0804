import type { ResourceScript } from '../../cluster/heartbeat-state.ts';
import { getResourceAddress } from '../../cluster/stacks/heartbeat/status.ts';
import { authkeysCheck } from '../authkeys.ts';
import { heartbeatMembersCheck } from '../heartbeat-members.ts';
import type { CheckContext } from '../machines.ts';
import { defineMessages, type Strings } from '../messages.ts';
import { type CheckResult, isPassed, misconfigured } from '../verdict.ts';
import { createClientCondition } from './client.ts';
import {
  type Cluster,
  type Condition,
  createStateCondition,
  listNodeFailures,
} from './condition.ts';
import { listBootConditions } from './reboot.ts';

const message = defineMessages({
  'failover.haresources-differs': ({ node, other }: Strings<'node' | 'other'>) =>
    `haresources lists different resources on ${node} and ${other}, so a takeover would not start the same resources.`,
  'failover.ha-cf-changed': ({ node }: Strings<'node'>) =>
    `ha.cf on ${node} has changed since Heartbeat read it, so a reboot would change the cluster. Restart Heartbeat there to test the new file.`,
});

const listResources = ({ nodes }: Cluster): ResourceScript[] =>
  (nodes[0]?.heartbeat?.haresources?.groups ?? []).flatMap(({ resources }) => resources);

const keepProblem = (result: CheckResult): Condition =>
  createStateCondition(isPassed(result) ? null : result);

/** Heartbeat has no scheduler. The survivor starts whatever its own haresources file lists. */
export const listHeartbeatPlacementConditions = (
  cluster: Cluster,
  context: CheckContext,
): Condition[] => [
  keepProblem(heartbeatMembersCheck.evaluate({ nodes: 'all' }, context)),
  ...listNodeFailures(cluster).map(({ failed, survivor }) => {
    const [own, others] = [failed, survivor].map(({ heartbeat }) =>
      (heartbeat?.haresources?.groups ?? [])
        .map((group) => JSON.stringify(group))
        .toSorted()
        .join(),
    );
    return createStateCondition(
      own === others
        ? null
        : misconfigured(
            message('failover.haresources-differs', { node: failed.name, other: survivor.name }),
          ),
    );
  }),
];

export function listHeartbeatRebootConditions(
  cluster: Cluster,
  context: CheckContext,
): Condition[] {
  const mounts = listResources(cluster)
    .filter(({ script }) => script === 'Filesystem')
    .map(({ args: [device = '', directory = ''] }) => ({ device, directory }));
  return [
    keepProblem(authkeysCheck.evaluate({ nodes: 'all' }, context)),
    ...cluster.nodes.map(({ name: node, heartbeat }) =>
      createStateCondition(
        heartbeat?.isOutdated === true
          ? misconfigured(message('failover.ha-cf-changed', { node }))
          : null,
      ),
    ),
    ...listBootConditions(cluster, mounts, []),
  ];
}

/** Each address must respond to ping. halab cannot know which service a resource script starts. */
export const listHeartbeatClientConditions = (cluster: Cluster): Condition[] =>
  listResources(cluster)
    .flatMap((resource) => getResourceAddress(resource) ?? [])
    .flatMap((ip) => {
      const server = cluster.nodes.find(({ addresses }) => addresses.some((its) => its.ip === ip));
      return server === undefined ? [] : [createClientCondition(cluster, server, 'ping', [ip])];
    });
