import type { Stack } from '../stack.ts';
import { getActiveNodes, getHeartbeatBusyReason } from './status.ts';

const unit = 'heartbeat.service';

/** The Heartbeat 3 stack in haresources mode, without Pacemaker. */
export const heartbeat: Stack = {
  units: [unit],
  collector: {
    scriptPath: 'cluster/stacks/heartbeat/scripts/collect.sh',
    functionName: 'collect_heartbeat',
  },
  getMembers: (node) => getActiveNodes(node.heartbeat),
  getBusyReason: (node) => getHeartbeatBusyReason(node, node.units[unit]?.active === 'active'),
};
