import { halabCommand } from '../../../util/halab-command.ts';
import { runGuestScript } from '../guest-script.ts';
import type { FaultKind } from '../kind.ts';

export const script = {
  name: 'script',
  description: 'Runs a script that the lesson defines.',
  expectation: 'The effect depends on the script. See the description of the drill in the lesson.',
  drillsOnly: true,
  parameters: {
    run: { description: 'a bash script that injects the fault' },
    description: { description: 'one sentence that describes the fault' },
    undo: { description: 'a bash script that reverts the fault', optional: true },
  },
  durationSeconds: null,
  describe(_machine, { description = '' }) {
    const text = description.replace(/\.$/, '');
    return { inProgress: text, completed: `${text}.` };
  },
  inject: (fault) =>
    runGuestScript(fault, fault.parameters.run ?? '', {
      message: `The drill's fault script failed on ${fault.machine}.`,
      next: halabCommand(fault.labName, 'drill'),
      timeoutMs: 90_000,
    }),
  async revert({ engine, machine, units, parameters, waitForRecovery }) {
    // Fencing may have powered the machine off.
    await engine.prepare();
    await engine.start(machine);
    await waitForRecovery(units, parameters.undo);
  },
  expectedOutcomes: [],
} as const satisfies FaultKind;
