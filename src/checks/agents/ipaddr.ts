import type { Agent } from './agent.ts';

/** See ocf_heartbeat_IPaddr(7). It is the predecessor of IPaddr2. */
export const ipaddr: Agent = { name: 'ocf:heartbeat:IPaddr', assignsAddress: true };
