import { loadShellScript } from '../../util/shell-script.ts';
import type { Agent } from './agent.ts';

/**
 * See ocf_heartbeat_IPaddr2(7). Its monitor checks that the address is assigned. The netmask and
 * interface default to those in the routing table.
 */
export const ipaddr2: Agent = {
  name: 'ocf:heartbeat:IPaddr2',
  autoDetectedParameters: ['cidr_netmask', 'nic'],
  assignsAddress: true,
  buildKillScript: ({ ip = '' }) =>
    loadShellScript('checks/agents/scripts/remove-address.sh', { ip }),
};
