import type { Agent } from './agent.ts';

/** ocf_heartbeat_IPaddr(7): IPaddr2's predecessor. */
export const ipaddr: Agent = { name: 'ocf:heartbeat:IPaddr', putsAddress: true };
