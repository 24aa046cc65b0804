import type { Agent } from './agent.ts';

/** ocf_heartbeat_nfsserver(7) */
export const nfsserver: Agent = {
  name: 'ocf:heartbeat:nfsserver',
  units: () => ['nfs-server.service'],
};
