import '../../support/shop-mocks.ts';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { updateLab } from '../../../src/lab/state/lab.ts';
import { createCluster } from '../../../src/trial/cluster-handle.ts';
import { endFaults, listFaults } from '../../../src/trial/faults/plain.ts';
import { createInMemoryLab, type InMemoryLab } from '../../support/in-memory-lab.ts';
import { world } from '../../support/shop-mocks.ts';

let memory: InMemoryLab;

beforeEach(() => {
  memory = createInMemoryLab();
  world.sleptMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => world.sleptMs);
});
afterEach(() => {
  vi.restoreAllMocks();
  memory.remove();
});

it.each([
  ['power-off', 'running'],
  // The machine has turned itself off, because it could not mount its root file system.
  ['fail-disk', 'running'],
  // Fencing has turned the machine off.
  ['hang', 'off'],
])('after the end of the fault %s, a machine that was off is %s', async (kind, power) => {
  const fault = {
    ...{ kind, machine: 'node1', since: new Date().toISOString(), until: null },
    ...{ units: [], parameters: {}, timer: null, timerStarted: null, drill: null },
  };
  updateLab(memory.lab, { activeFaults: [fault] });
  memory.power.node1 = 'off';
  const cluster = createCluster(memory.lab, memory.deps);

  expect(await endFaults(cluster, 'node1', { timeoutMs: 60_000, signal: undefined })).toBe(true);
  expect([memory.power.node1, listFaults(cluster)]).toEqual([power, []]);
});
