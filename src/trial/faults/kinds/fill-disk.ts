import { loadShellScript } from '../../../util/shell-script.ts';
import { defineGuestFault } from '../guest-script.ts';
import type { FaultKind } from '../kind.ts';

export const fillDisk = {
  name: 'fill-disk',
  description: 'Fills the root filesystem completely.',
  expectation:
    'Logging stops and the CIB cannot be written, so configuration changes fail on this node.',
  durationSeconds: 300,
  ...defineGuestFault('fill-disk', {
    buildInject: () => loadShellScript('trial/faults/scripts/fill-disk.sh'),
    revert: 'rm -f /var/halab-fault-fill /var/halab-fault-rest',
  }),
  // The effect only appears at the next configuration change.
  expectedOutcomes: [],
} as const satisfies FaultKind;
