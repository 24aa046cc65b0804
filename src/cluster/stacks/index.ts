import type { ClusterState, ReachableMachine } from '../state.ts';
import { getActiveNodes } from './heartbeat/status.ts';

/** The systemd units that run a cluster, for all stacks and in start order. */
export const clusterUnits = ['corosync.service', 'pacemaker.service', 'heartbeat.service'];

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
export const getMembersSeenBy = ({ pacemaker, heartbeat }: ReachableMachine): string[] => [
  ...(pacemaker?.nodes ?? []).filter(({ online }) => online).map(({ name }) => name),
  ...getActiveNodes(heartbeat),
];
