import { loadShellScript } from '../../../util/shell-script.ts';
import { createGuestInjector } from '../guest-script.ts';
import type { FaultKind } from '../kind.ts';

export const crash = {
  name: 'crash',
  description: 'Crashes the kernel (sysrq c). The machine hangs for 20 s and then reboots.',
  expectation:
    'The cluster reacts as it does to a power cut. The node reboots by itself, and rejoins the cluster only if the cluster services are enabled at boot.',
  durationSeconds: null,
  inject: createGuestInjector('crash', {
    buildInject: () => loadShellScript('trial/faults/scripts/crash.sh'),
    revert: 'true',
  }),
  revert: ({ units, waitForRecovery }) => waitForRecovery(units),
  expectedOutcomes: ['failover'],
} as const satisfies FaultKind;
