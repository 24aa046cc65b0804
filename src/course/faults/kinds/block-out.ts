import { dropping } from '../firewall.ts';
import { inside } from '../inside.ts';
import type { FaultKind } from '../kind.ts';

export const blockOut = {
  name: 'block-out',
  does: 'Drops what goes out to the cluster network; what comes in still comes.',
  expect:
    'The others hear nothing of the node, and it hears them. Corosync takes the link for down.',
  lasts: 120,
  ...inside('block-out', dropping('out')),
  foresees: ['moved', 'outlived'],
} as const satisfies FaultKind;
