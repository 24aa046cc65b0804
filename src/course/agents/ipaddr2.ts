import { shellQuote } from '../../util/quote.ts';
import type { Agent } from './agent.ts';

/** ocf_heartbeat_IPaddr2(7): its monitor looks for the address; netmask and device come from the routing table. */
export const ipaddr2: Agent = {
  name: 'ocf:heartbeat:IPaddr2',
  ownChoice: ['cidr_netmask', 'nic'],
  putsAddress: true,
  takeAway: ({ ip = '' }) =>
    `ip -o address show to ${shellQuote(ip)}/32 | while read -r _ device _ address _; do ip address del "$address" dev "$device"; done`,
};
