import './file-lock-mocks.ts';
import { rmSync, writeFileSync } from 'node:fs';
import { vi } from 'vitest';
import type { observe } from '../../src/cluster/observe.ts';
import type { ClusterState } from '../../src/cluster/state.ts';

// The module mocks of simulated-shop.ts. A test file must import this file before any other.

export const world = {
  sleptMs: 0,
  context: {},
  /** Returns the host's load average. */
  getLoad: () => 0,
  simulate: (state: ClusterState, _commands: readonly string[]) => state,
};

vi.mock('node:timers/promises', () => ({
  async setTimeout(milliseconds: number) {
    world.sleptMs += milliseconds;
    await new Promise(setImmediate);
  },
}));
vi.mock('../../src/app/images/context.ts', () => ({
  createImageContext: (options: object) => ({ ...world.context, ...options }),
}));
vi.mock('../../src/app/lab/preflight.ts', () => ({ ensureHostReady: async () => {} }));
vi.mock('../../src/cluster/observe.ts', async (importOriginal) => {
  const original = await importOriginal<{ observe: typeof observe }>();
  return {
    observe: async (...args: Parameters<typeof observe>) =>
      world.simulate(
        await original.observe(...args),
        args[2]?.commands?.map(({ run }) => run) ?? [],
      ),
  };
});
vi.mock('node:os', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  loadavg: () => [world.getLoad()],
}));
// The real module flushes every file to disk, which would take most of the time.
vi.mock('../../src/util/durable-file.ts', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  writeFileDurably(paths: string | string[], text: string) {
    for (const file of [paths].flat()) {
      rmSync(file, { force: true });
      writeFileSync(file, text);
    }
  },
}));
