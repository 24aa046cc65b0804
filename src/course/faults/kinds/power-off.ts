import type { FaultKind } from '../kind.ts';

export const powerOff = {
  name: 'power-off',
  does: 'Cuts the power: nothing is flushed, nobody is told.',
  expect:
    'The other node misses it after the token timeout, and takes over once it is fenced (at once where fencing is off).',
  lasts: null,
  words: (machine) => ({
    doing: `Cutting the power of ${machine}`,
    done: `The power of ${machine} was cut.`,
  }),
  begin: ({ power, machine }) => power.powerOff(machine),
  async undo({ power, machine, units, back }) {
    await power.prepare();
    await power.start(machine);
    await back(units);
  },
  foresees: ['moved'],
} as const satisfies FaultKind;
