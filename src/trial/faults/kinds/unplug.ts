import type { FaultKind } from '../kind.ts';
import { linkParameters } from '../links.ts';

export const unplug = {
  name: 'unplug',
  description: 'Unplugs a machine from the lab network, or only the given link. SSH still works.',
  expectation:
    'The node loses contact with the others, and the side with quorum keeps running. With the two_node option both sides have quorum, so fencing decides which node survives.',
  parameters: linkParameters,
  durationSeconds: 120,
  inject: ({ engine, machine, devices }) => engine.setLink(machine, false, devices),
  async revert({ engine, machine, devices, waitForRecovery }) {
    await engine.prepare();
    await engine.setLink(machine, true, devices);
    await waitForRecovery([]);
  },
  expectedOutcomes: ['failover', 'peer-fenced'],
} as const satisfies FaultKind;
