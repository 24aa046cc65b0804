import type { FaultKind } from '../kind.ts';
import { defineSignalFault } from '../signal-service.ts';

/** A unit that is not enabled belongs to the cluster, which may run it elsewhere by now. */
const revert =
  'if systemctl is-enabled --quiet -- "$unit" 2>/dev/null; then systemctl start -- "$unit"; fi';

export const killService = {
  name: 'kill-service',
  description: 'Kills a service with SIGKILL. Name it with --unit NAME or --process NAME.',
  expectation:
    "systemd restarts the service if its unit says so. Otherwise the resource's next monitor operation fails, and the cluster restarts or moves the resource.",
  durationSeconds: null,
  ...defineSignalFault('kill-service', 'KILL', revert),
  expectedOutcomes: ['restarted'],
} as const satisfies FaultKind;
