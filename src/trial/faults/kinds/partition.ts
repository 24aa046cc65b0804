import { definePeerFault } from '../firewall.ts';
import type { FaultKind } from '../kind.ts';

export const partition = {
  name: 'partition',
  description: 'Cuts a node off from the other nodes. Clients still reach both sides.',
  expectation:
    'Each side loses the other, and only one of them may keep running the service. Quorum or fencing decides which.',
  durationSeconds: 120,
  ...definePeerFault('partition', ''),
  expectedOutcomes: ['failover', 'peer-fenced'],
} as const satisfies FaultKind;
