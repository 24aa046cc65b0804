import type { Agent } from './agent.ts';

/** ocf_heartbeat_apache(7): its monitor looks at the processes and the status page. Killed, as nothing stops in good order by accident. */
export const apache: Agent = {
  name: 'ocf:heartbeat:apache',
  units: () => ['apache2.service'],
  // It starts the program itself.
  unitIsRival: true,
  takeAway: () => 'pkill -KILL -x apache2',
};
