import type { FaultKind } from '../kind.ts';

export const unplug = {
  name: 'unplug',
  description: 'Unplugs the cable of the cluster network. SSH still works.',
  expectation:
    'The nodes lose contact with each other, and the side with quorum keeps running. With the two_node option both sides have quorum, so fencing decides which node survives.',
  needs: 'unplug',
  durationSeconds: 120,
  inject: ({ provider, machine }) => provider.setLink(machine, false),
  async revert({ provider, machine, waitForRecovery }) {
    await provider.prepare();
    await provider.setLink(machine, true);
    await waitForRecovery([]);
  },
  expectedOutcomes: ['failover', 'peer-fenced'],
} as const satisfies FaultKind;
