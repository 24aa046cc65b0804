import { defineKillFault } from '../kill-daemon.ts';

export const killCorosync = defineKillFault('kill-corosync', 'corosync', {
  expectation:
    'When Corosync is killed, Pacemaker on the same node exits too, because Pacemaker cannot work without Corosync. Another node takes over the resources.',
  // systemd may restart both daemons before the first poll.
  expectedOutcomes: ['failover', 'rejoined'],
});
