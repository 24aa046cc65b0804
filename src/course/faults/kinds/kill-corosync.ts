import { killed } from '../killed.ts';

export const killCorosync = killed('kill-corosync', 'corosync', {
  expect:
    'Pacemaker on that node ends too: without membership it may not act. The other node takes over.',
  // systemd may have started both again before anybody looked.
  foresees: ['moved', 'rejoined'],
});
