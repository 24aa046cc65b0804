import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { readLab } from '../../../src/lab/state/lab.ts';
import { type Cluster, createCluster } from '../../../src/trial/cluster-handle.ts';
import { injectFault } from '../../../src/trial/faults/inject.ts';
import { revertFault } from '../../../src/trial/faults/revert.ts';
import { describeExpectation } from '../../../src/trial/reaction.ts';
import { threeNodes } from '../../course/topologies.ts';
import { recordedState } from '../../fixtures/load.ts';
import { createInMemoryLab, type InMemoryLab } from '../../support/in-memory-lab.ts';

// The real timer would start a halab process on the host.
vi.mock('../../../src/trial/faults/timer.ts', () => ({
  startExpiryTimer: () => ({ timer: null, timerStarted: null }),
}));

let memory: InMemoryLab;
let session: Cluster;
beforeEach(() => {
  memory = createInMemoryLab({ topology: threeNodes, machineCount: 4 });
  const { lab, deps } = memory;
  session = {
    ...createCluster(lab, deps),
    engine: { ...deps.createEngine(lab), setLink: vi.fn(async () => {}) },
    observe: async () => recordedState('bare'),
  };
});
afterEach(() => memory.remove());

const emit = (): void => {};
const unplug = (link?: string) =>
  injectFault(session, 'unplug', 'node1', { emit, parameters: link === undefined ? {} : { link } });

it.each([
  [undefined, ['eth1', 'eth2', 'eth3'], 'loses contact'],
  ['backup', ['eth2', 'eth3'], 'redundant path'],
  ['eth3', ['eth3'], 'redundant path'],
])('unplugs for the link %s the interfaces %j', async (link, devices, expectation) => {
  const injection = await unplug(link);
  expect(session.engine.setLink).toHaveBeenCalledExactlyOnceWith('node1', false, devices);
  expect(describeExpectation(memory.lab.machines, injection)).toContain(expectation);
});

it('reverts the fault of one link and keeps that of another', async () => {
  const first = await unplug('eth2');
  const second = await unplug('eth3');
  await revertFault(session, first.fault, emit);
  expect(session.engine.setLink).toHaveBeenLastCalledWith('node1', true, ['eth2']);
  expect(readLab('test').state.activeFaults).toEqual([second.fault]);
});

it('rejects an unknown link, and one that already has the fault', async () => {
  await expect(unplug('eth0')).rejects.toThrow('node1 has no link named "eth0".');
  await unplug('eth2');
  await expect(unplug('backup')).rejects.toThrow('already active on node1 (eth2)');
});

it('allows delay and loss together only on different interfaces', async () => {
  const inject = (kind: 'delay' | 'loss', link: string) =>
    injectFault(session, kind, 'node1', { emit, parameters: { link } });
  await inject('delay', 'backup');
  await expect(inject('loss', 'eth2')).rejects.toThrow('"loss" would replace it');
  await inject('loss', 'eth1');
  expect(readLab('test').state.activeFaults).toHaveLength(2);
});
