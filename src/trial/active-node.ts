import { isFenceAgent } from '../checks/agents/fencing.ts';
import { getReachableMachines } from '../checks/machines.ts';
import type { RunningResource } from '../cluster/pacemaker-state.ts';
import { findGroupHolders } from '../cluster/stacks/heartbeat/status.ts';
import type { ClusterState } from '../cluster/state.ts';
import { hasResourceManager, listVirtualAddresses } from '../cluster/virtual-addresses.ts';
import type { Machine } from '../lab/state/machine.ts';

/**
 * Tests for the resource that identifies the active node, in order of priority: the node with the
 * data (promoted DRBD, then a file system), then any resource that is neither cloned nor a fence
 * device.
 */
const ACTIVE_NODE_TESTS: readonly ((resource: RunningResource) => boolean)[] = [
  ({ role }) => role === 'Promoted',
  ({ agent, parents }) => agent === 'ocf:heartbeat:Filesystem' && isUncloned(parents),
  ({ agent, parents }) => !isFenceAgent(agent) && isUncloned(parents),
];

const isUncloned = (parents: RunningResource['parents']): boolean =>
  parents.every(({ kind }) => kind !== 'clone');

/**
 * Returns the name of the node that runs the cluster's service, or null if no service is running.
 */
export function findServiceNode(state: ClusterState, machines: readonly Machine[]): string | null {
  const groups = getReachableMachines(state).flatMap(
    ({ heartbeat }) => heartbeat?.haresources?.groups ?? [],
  );
  for (const group of groups) {
    const [holder] = findGroupHolders(group, getReachableMachines(state));
    if (holder !== undefined) return holder.name;
  }
  const views = getReachableMachines(state).flatMap(({ pacemaker }) => pacemaker ?? []);
  const view = views.find(({ quorate, dc }) => quorate && dc !== null) ?? views[0];
  const active = (view?.resources ?? []).filter(({ active, nodes }) => active && nodes.length > 0);
  const resource = ACTIVE_NODE_TESTS.map((test) => active.find(test)).find(
    (match) => match !== undefined,
  );
  return resource?.nodes[0] ?? findVirtualAddressNode(state, machines);
}

/**
 * Returns the node that has the lowest virtual IP address, which is {{vip}} if a node has it.
 * Returns null if there is none, or if Pacemaker or Heartbeat decides where the service runs.
 */
function findVirtualAddressNode(state: ClusterState, machines: readonly Machine[]): string | null {
  if (hasResourceManager(state)) return null;
  const holders = listVirtualAddresses(state, machines);
  return holders.toSorted(([a], [b]) => a.localeCompare(b))[0]?.[1] ?? null;
}
