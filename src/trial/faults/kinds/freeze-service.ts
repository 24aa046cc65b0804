import type { FaultKind } from '../kind.ts';
import { defineSignalFault } from '../signal-service.ts';

/** The cluster may have stopped the service by now. */
const revert =
  'if [ -n "$unit" ]; then systemctl kill --signal=CONT -- "$unit"; else pkill -CONT -x -- "$process"; fi || true';

export const freezeService = {
  name: 'freeze-service',
  description: 'Freezes a service with SIGSTOP. Name it with --unit NAME or --process NAME.',
  expectation:
    'The processes still exist, and the kernel still accepts their connections. Only a monitor that sends a request detects the failure.',
  durationSeconds: 120,
  ...defineSignalFault('freeze-service', 'STOP', revert),
  expectedOutcomes: [],
} as const satisfies FaultKind;
