import type { Agent } from './agent.ts';

/** See ocf_heartbeat_nfsserver(7). */
export const nfsserver: Agent = {
  name: 'ocf:heartbeat:nfsserver',
  getUnits: () => ['nfs-server.service'],
};
