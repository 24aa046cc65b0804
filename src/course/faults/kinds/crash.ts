import { beginInside } from '../inside.ts';
import type { FaultKind } from '../kind.ts';

export const crash = {
  name: 'crash',
  does: 'Crashes the kernel (sysrq c). It hangs for 20 s and then boots.',
  expect:
    'As with a power cut. The node comes back by itself, without the cluster unless its services are enabled.',
  lasts: null,
  begin: beginInside('crash', {
    begin:
      'sysctl -q kernel.panic=20 kernel.sysrq=1; systemd-run --quiet --on-active=1 --timer-property=AccuracySec=100ms sh -c "echo c > /proc/sysrq-trigger"',
    end: 'true',
  }),
  undo: ({ units, back }) => back(units),
  foresees: ['moved'],
} as const satisfies FaultKind;
