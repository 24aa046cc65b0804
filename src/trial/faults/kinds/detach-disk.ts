import { defineGuestFault } from '../guest-script.ts';
import type { FaultKind } from '../kind.ts';

export const detachDisk = {
  name: 'detach-disk',
  description: 'Detaches DRBD from its backing disk on the machine.',
  expectation:
    'DRBD continues without its local disk, and reads and writes through its peer. To see the disk state, run: cat /proc/drbd',
  durationSeconds: null,
  ...defineGuestFault('detach-disk', {
    buildInject: () => 'drbdadm detach --force all',
    revert: 'drbdadm attach all 2>/dev/null || true',
  }),
  expectedOutcomes: ['diskless'],
} as const satisfies FaultKind;
