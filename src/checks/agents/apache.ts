import type { Agent } from './agent.ts';

/** See ocf_heartbeat_apache(7). Its monitor checks the processes and the status page. */
export const apache: Agent = {
  name: 'ocf:heartbeat:apache',
  getUnits: () => ['apache2.service'],
  // The agent starts apache2 directly, without systemd.
  conflictsWithUnit: true,
  // SIGKILL simulates a crash; a real failure does not shut down cleanly.
  buildKillScript: () => 'pkill -KILL -x apache2',
};
