import type { FaultKind } from '../kind.ts';

/** The lab daemon refuses the requests while this fault is in the lab's state. */
export const failBmc = {
  name: 'fail-bmc',
  description: "Makes every fencing action on a node fail, as if the node's BMC had no power.",
  expectation:
    'Nothing changes until the node fails too. The cluster then takes over only if it has a second fencing method.',
  durationSeconds: null,
  inject: ({ engine }) => engine.prepare(),
  revert: ({ engine }) => engine.prepare(),
  expectedOutcomes: [],
} as const satisfies FaultKind;
