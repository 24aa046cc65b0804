import { definePeerFault } from '../firewall.ts';
import type { FaultKind } from '../kind.ts';

/** The lab daemon changes its fence device while this fault is in the lab's state. */
export const shootOut = {
  name: 'shoot-out',
  description:
    'Cuts a node off from the other nodes, and gives each node a BMC that takes 10 s to act.',
  expectation:
    'Two nodes that both have quorum fence each other, unless a fencing delay of more than 10 s protects one of them.',
  durationSeconds: 120,
  describe: () => ({
    inProgress: 'Cutting the link between two nodes that have slow BMCs',
    completed: 'The link between the nodes was cut, and each had a BMC that takes 10 s to act.',
  }),
  ...definePeerFault('shoot-out', ''),
  expectedOutcomes: [],
} as const satisfies FaultKind;
