import { inside } from '../inside.ts';
import type { FaultKind } from '../kind.ts';
import { netem } from '../netem.ts';

export const loss = {
  name: 'loss',
  does: 'Loses 30 % of the packets that leave for the cluster network.',
  expect: 'Corosync sends again; look at the retransmit list in its log. Membership may flap.',
  lasts: 300,
  ...inside('loss', netem('loss 30%')),
  foresees: [],
} as const satisfies FaultKind;
