import { inside } from '../inside.ts';
import type { FaultKind } from '../kind.ts';

export const fillDisk = {
  name: 'fill-disk',
  does: 'Fills the root filesystem to the last block.',
  expect:
    'Logs end, and the CIB can no longer be written: a change of the configuration fails on that node.',
  lasts: 300,
  ...inside('fill-disk', {
    begin: `free=$(( $(stat -f -c '%f * %S' /) ))
for spare in 0 4 16 64; do
  fallocate -l $(( free - spare * 1048576 )) /var/halab-fault-fill && break
done
dd if=/dev/zero of=/var/halab-fault-rest bs=64k 2>/dev/null || true
[ -s /var/halab-fault-fill ]`,
    end: 'rm -f /var/halab-fault-fill /var/halab-fault-rest',
  }),
  // It shows at the next change of the configuration.
  foresees: [],
} as const satisfies FaultKind;
