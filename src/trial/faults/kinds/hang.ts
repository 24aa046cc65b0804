import type { FaultKind } from '../kind.ts';

export const hang = {
  name: 'hang',
  description:
    'Pauses the VM. When the fault ends, the VM resumes without knowing that it was paused.',
  expectation:
    'Another node takes over the resources. When the paused node resumes, it still considers itself active. Without fencing, both nodes then briefly run the same resources.',
  durationSeconds: 120,
  inject: ({ engine, machine }) => engine.pause(machine),
  async revert({ engine, machine, waitForRecovery }) {
    await engine.prepare();
    await engine.start(machine);
    await waitForRecovery([]);
  },
  expectedOutcomes: ['failover'],
} as const satisfies FaultKind;
