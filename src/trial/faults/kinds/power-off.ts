import type { FaultKind } from '../kind.ts';

export const powerOff = {
  name: 'power-off',
  description: 'Cuts the power, without flushing any data or notifying the cluster.',
  expectation:
    "The rest of the cluster detects the failure after Corosync's token timeout. It takes over the resources once the failed node is fenced, or immediately if fencing is disabled.",
  durationSeconds: null,
  describe: (machine) => ({
    inProgress: `Cutting the power to ${machine}`,
    completed: `The power to ${machine} was cut.`,
  }),
  inject: ({ engine, machine }) => engine.powerOff(machine),
  async revert({ engine, machine, units, waitForRecovery }) {
    await engine.prepare();
    await engine.start(machine);
    await waitForRecovery(units);
  },
  expectedOutcomes: ['failover'],
} as const satisfies FaultKind;
