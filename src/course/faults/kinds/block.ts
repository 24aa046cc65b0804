import { dropping } from '../firewall.ts';
import { inside } from '../inside.ts';
import type { FaultKind } from '../kind.ts';

export const block = {
  name: 'block',
  does: 'Drops all packets of the cluster network, in and out.',
  expect: 'As with a pulled cable, but the link stays up: nothing on the node can see the cause.',
  lasts: 120,
  ...inside('block', dropping('in', 'out')),
  foresees: ['moved', 'outlived'],
} as const satisfies FaultKind;
