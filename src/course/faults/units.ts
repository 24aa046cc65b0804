import { clusterUnits } from '../../cluster/stacks/index.ts';
import type { ClusterState } from '../../cluster/state.ts';

/** Those of the cluster's units that run on a machine: it must get them back after its power was cut. */
export function runningUnits(state: ClusterState, name: string): string[] {
  const machine = state.machines[name];
  if (machine === undefined || !machine.reachable) return [];
  return clusterUnits.filter((unit) => machine.units[unit]?.active === 'active');
}
