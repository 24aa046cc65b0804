import { runScript } from '../inside.ts';
import type { FaultKind } from '../kind.ts';

export const script = {
  name: 'script',
  does: 'Runs a script of the lesson.',
  expect: 'What the drill says.',
  onlyDrills: true,
  parameters: {
    run: { is: 'a bash script that breaks something' },
    what: { is: 'what it breaks, in a sentence' },
    undo: { is: 'a bash script that puts it back', optional: true },
  },
  lasts: null,
  words(_machine, { what = '' }) {
    const sentence = what.replace(/\.$/, '');
    return { doing: sentence, done: `${sentence}.` };
  },
  begin: (fault) =>
    runScript(fault, fault.parameters.run ?? '', {
      message: `What the drill breaks could not be broken on ${fault.machine}.`,
      next: 'halab drill',
      timeout: 90_000,
    }),
  async undo({ power, machine, units, parameters, back }) {
    // Fencing may have turned it off meanwhile.
    await power.prepare();
    await power.start(machine);
    await back(units, parameters.undo);
  },
  foresees: [],
} as const satisfies FaultKind;
