import type { ClusterState, StackNode } from '../state.ts';
import { heartbeat } from './heartbeat/index.ts';
import { pacemaker } from './pacemaker/index.ts';
import type { Stack } from './stack.ts';

/**
 * All supported cluster stacks. Every course collects all of them, because the classic course ends
 * with a migration to Pacemaker and running both stacks at once is a common mistake.
 */
export const stacks: readonly Stack[] = [pacemaker, heartbeat];

/** The systemd units that run a cluster, for all stacks. */
export const clusterUnits = stacks.flatMap(({ units }) => units);

/**
 * Returns the cluster's systemd units (such as pacemaker.service) that are active on the named
 * machine, so that halab can start them again after a boot. Returns [] if the machine is
 * unreachable.
 */
export function getRunningClusterUnits(state: ClusterState, name: string): string[] {
  const machine = state.machines[name];
  if (machine === undefined || !machine.reachable) return [];
  return clusterUnits.filter((unit) => machine.units[unit]?.active === 'active');
}

/**
 * Returns the names of the nodes that the given node currently considers members of its cluster.
 */
export const getMembersSeenBy = (node: StackNode): string[] =>
  stacks.flatMap((stack) => stack.getMembers(node));
