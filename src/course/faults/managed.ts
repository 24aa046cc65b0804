import type { ClusterState } from '../../cluster/state.ts';
import { isUnitOf } from '../agents/index.ts';

/** Whether a resource of the cluster stands for a systemd unit ("systemd:cups" for cups.service). */
export const managesUnit = (state: ClusterState, unit: string): boolean =>
  Object.values(state.machines).some(
    (machine) =>
      machine.reachable &&
      machine.pacemaker?.resources.some(({ agent }) => isUnitOf(agent, unit)) === true,
  );
