import type { FaultKind } from '../kind.ts';

export const unplug = {
  name: 'unplug',
  does: 'Pulls the cable of the cluster network. ssh still works.',
  expect:
    'Each node sees the other vanish. Who has quorum goes on; with two_node both do, and only fencing decides.',
  needs: 'unplug',
  lasts: 120,
  begin: ({ power, machine }) => power.plug(machine, false),
  async undo({ power, machine, back }) {
    await power.prepare();
    await power.plug(machine, true);
    await back([]);
  },
  foresees: ['moved', 'outlived'],
} as const satisfies FaultKind;
