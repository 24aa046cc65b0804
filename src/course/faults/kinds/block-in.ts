import { dropping } from '../firewall.ts';
import { inside } from '../inside.ts';
import type { FaultKind } from '../kind.ts';

export const blockIn = {
  name: 'block-in',
  does: 'Drops what comes in from the cluster network; what goes out still goes.',
  expect:
    'The node hears nobody, and the others hear it. knet wants answers in both directions, so the link counts as down.',
  lasts: 120,
  ...inside('block-in', dropping('in')),
  foresees: ['moved', 'outlived'],
} as const satisfies FaultKind;
