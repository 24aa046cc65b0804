import type { FaultKind } from '../kind.ts';

export const hang = {
  name: 'hang',
  does: 'Stops the machine in the middle of an instruction; then it runs on as if nothing had been.',
  expect:
    'The cluster takes over. When the node wakes it still believes to be active: without fencing both are, for a moment.',
  lasts: 120,
  begin: ({ power, machine }) => power.pause(machine),
  async undo({ power, machine, back }) {
    await power.prepare();
    await power.start(machine);
    await back([]);
  },
  foresees: ['moved'],
} as const satisfies FaultKind;
