import { createGuestInjector } from '../guest-script.ts';
import type { FaultKind } from '../kind.ts';

/** The file disappears with the reboot, because /run is a tmpfs. */
const MARKER = '/run/halab-rebooting';

export const reboot = {
  name: 'reboot',
  description: 'Reboots the machine cleanly, as after a kernel update.',
  expectation:
    'The node hands its resources over before it leaves, so it is not fenced. It rejoins the cluster only if the cluster services are enabled at boot.',
  durationSeconds: null,
  inject: createGuestInjector('reboot', {
    // The delay lets the SSH command return first.
    buildInject: () =>
      `systemd-run --quiet --on-active=1 --timer-property=AccuracySec=100ms systemctl start --job-mode=replace-irreversibly reboot.target\n: > ${MARKER}`,
    revert: 'true',
  }),
  revert: ({ units, waitForRecovery }) =>
    waitForRecovery(units, `while [ -e ${MARKER} ]; do sleep 1; done`),
  expectedOutcomes: ['failover'],
} as const satisfies FaultKind;
