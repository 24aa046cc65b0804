import { inside } from '../inside.ts';
import type { FaultKind } from '../kind.ts';
import { netem } from '../netem.ts';

export const delay = {
  name: 'delay',
  does: 'Delays all that leaves for the cluster network by 300 ms, give or take 100 ms.',
  expect: 'The cluster stands it: the token timeout is longer. DRBD writes become slow.',
  lasts: 300,
  ...inside('delay', netem('delay 300ms 100ms')),
  foresees: ['unharmed'],
} as const satisfies FaultKind;
