import { vi } from 'vitest';

// Lets a scenario run on the in-memory lab. Import this file before halab's modules.

vi.mock('../../../src/app/scenarios/proxy.ts', () => ({
  GUEST_PROXY_URL: 'proxy',
  withProxy: (...args: (() => unknown)[]) => args.at(-1)?.(),
}));
// The images of the in-memory lab have 1 MiB of RAM.
vi.mock('../../../src/lab/state/topology.ts', async (importOriginal) => {
  const original = await importOriginal<{ createLayout: (topology: unknown) => object }>();
  return {
    ...original,
    createLayout: (topology: unknown) => ({ ...original.createLayout(topology), memory: 1 }),
  };
});
