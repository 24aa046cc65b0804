import { inside } from '../inside.ts';
import type { FaultKind } from '../kind.ts';

export const detachDisk = {
  name: 'detach-disk',
  does: 'Takes the disk away from DRBD on that machine.',
  expect:
    'DRBD goes on diskless: it reads and writes over the network. Look at the disk state: cat /proc/drbd',
  lasts: null,
  ...inside('detach-disk', {
    begin: 'drbdadm detach --force all',
    end: 'drbdadm attach all 2>/dev/null || true',
  }),
  foresees: ['diskless'],
} as const satisfies FaultKind;
