import type { FaultKind } from '../kind.ts';

export const hang = {
  name: 'hang',
  description:
    'Pauses the VM. When the fault ends, the VM resumes without knowing that it was paused.',
  expectation:
    'Another node takes over the resources. When the paused node resumes, it still considers itself active. Without fencing, both nodes then briefly run the same resources.',
  durationSeconds: 120,
  inject: ({ provider, machine }) => provider.pause(machine),
  async revert({ provider, machine, waitForRecovery }) {
    await provider.prepare();
    await provider.start(machine);
    await waitForRecovery([]);
  },
  expectedOutcomes: ['failover'],
} as const satisfies FaultKind;
