import '../support/shop-mocks.ts';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { ClusterState } from '../../src/cluster/state.ts';
import { type ActiveFault, readLab, updateLab } from '../../src/lab/state/lab.ts';
import { createCluster } from '../../src/trial/cluster-handle.ts';
import { waitForReaction } from '../../src/trial/reaction.ts';
import { editBothViews, editState, getMachine } from '../checks/state-builder.ts';
import { recordedState } from '../fixtures/load.ts';
import { createInMemoryLab, type InMemoryLab } from '../support/in-memory-lab.ts';
import { world } from '../support/shop-mocks.ts';

let memory: InMemoryLab;

beforeEach(() => {
  memory = createInMemoryLab();
  const startedMs = Date.now();
  world.sleptMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => world.sleptMs);
  vi.spyOn(Date, 'now').mockImplementation(() => startedMs + world.sleptMs);
});
afterEach(() => {
  vi.restoreAllMocks();
  memory.remove();
});

type State = string | ClusterState;
const load = (state: State) => (typeof state === 'string' ? recordedState(state) : state);
const loadHeartbeat = (name: string) => recordedState(name, 'heartbeat-3.0.6');

const createFault = (overrides: Partial<ActiveFault>): ActiveFault => ({
  ...{ kind: 'crash', machine: 'node1', since: new Date().toISOString(), until: null },
  ...{ units: [], parameters: {}, timer: null, timerStarted: null, drill: null },
  ...overrides,
});

/** Shows one of the states in each poll, and then repeats the last one. */
function react(fault: Partial<ActiveFault>, before: State, states: State[], signal?: AbortSignal) {
  let polls = 0;
  const cluster = {
    ...createCluster(memory.lab, memory.deps),
    observe: async () => load(states[Math.min(polls++, states.length - 1)] ?? before),
    waitForIdle: async () => {},
  };
  const injected = { fault: createFault(fault), before: load(before) };
  return waitForReaction(cluster, injected, { emit: () => {}, signal });
}

const editViews = (name: string, values: object): ClusterState =>
  editState(name, (draft) => editBothViews(draft, (status) => Object.assign(status, values)));

describe('a failover', () => {
  it('passes when another node runs the service', async () => {
    expect(
      await react({}, 'vip-started', ['vip-started', 'vip-resource-stopped', 'vip-on-node2']),
    ).toEqual({ status: 'passed', message: 'Now on node2: vip.' });
  });

  it.each([
    ['vip-started', 'Still on node1: vip.'],
    ['vip-resource-stopped', 'Stopped: vip.'],
  ])('fails if the cluster stays in the state %s', async (state, place) => {
    expect(await react({}, 'vip-started', [state])).toEqual({
      status: 'failed',
      message: `No other node has taken over from node1. ${place}`,
    });
  });

  it('does not pass before the other node has noticed the loss', async () => {
    const state = editState('vip-on-node2', (draft) => {
      draft.machines.node1 = {
        name: 'node1',
        reachable: false,
        reason: 'no response',
        down: 'off',
      };
    });
    const reaction = await react({}, 'vip-started', [state]);
    expect(reaction?.status).toBe('failed');
    expect(reaction?.message).toContain('node2 has not detected the failure yet');
  });

  it.each(['two-online', 'bare'])('is not required in the state %s', async (state) => {
    expect(await react({}, state, [])).toEqual({
      status: null,
      message: 'No service ran on node1, so nothing had to move.',
    });
  });

  it.each(['unplug', 'kill-corosync'])('is not required after %s on the standby', async (kind) => {
    expect(await react({ kind, machine: 'node2' }, 'vip-started', [])).toEqual({
      status: null,
      message: 'No service ran on node2, so nothing had to move.',
    });
  });

  it('is not required of a fault that expires first', async () => {
    const until = new Date(Date.now() + 5000).toISOString();
    expect(await react({ kind: 'hang', until }, 'vip-started', [])).toEqual({
      status: null,
      message: 'The fault is too short for a verdict. Still on node1: vip.',
    });
  });

  it('is no longer awaited once another command has reverted the fault', async () => {
    const fault = createFault({ kind: 'unplug' });
    updateLab(memory.lab, { activeFaults: [fault] });
    const reaction = react(fault, 'vip-started', ['vip-started']);
    updateLab(memory.lab, { activeFaults: [] });
    expect(await reaction).toMatchObject({ status: null });
    expect(world.sleptMs).toBeLessThan(10_000);
  });

  it('is required of a fault with the default duration', async () => {
    const until = new Date(Date.now() + 120_000).toISOString();
    expect((await react({ kind: 'hang', until }, 'vip-started', []))?.status).toBe('failed');
  });

  it('is recognized with Heartbeat', async () => {
    const states = ['node1-unnoticed', 'node1-gone'].map(loadHeartbeat);
    expect(await react({}, loadHeartbeat('pair-with-address'), states)).toEqual({
      status: 'passed',
      message: 'Now on node2: IPaddr2::192.168.56.100/24/eth1.',
    });
  });

  it.each([
    ['node1', 'Still on node1: 192.168.56.100.'],
    ['node2', 'Now on node2: 192.168.56.100.'],
  ])('is only reported with keepalived, if the address ends up on %s', async (holder, message) => {
    const placeAddress = (node: string) =>
      editState('bare', (draft) => {
        const { addresses, units } = getMachine(draft, node);
        addresses.push({ device: 'eth1', ip: '192.168.56.100', family: 'inet' });
        units['keepalived.service'] = {
          load: 'loaded',
          active: 'active',
          sub: 'running',
          enabled: 'enabled',
        };
      });
    const reaction = await react({}, placeAddress('node1'), [placeAddress(holder)]);
    expect(reaction).toEqual({ status: null, message });
  });
});

describe('fencing after a network fault', () => {
  const reboot = (target: string, at: number, status = 'success') => ({
    ...{ target, at, by: 'node1', action: 'reboot', status, reason: '' },
  });
  const withFencings = (...fencings: object[]) => editViews('vip-started', { fencings });

  it('passes if the faulty node wins', async () => {
    const old = reboot('node2', 1);
    expect(
      await react({ kind: 'block' }, withFencings(old), [withFencings(old, reboot('node2', 2))]),
    ).toEqual({ status: 'passed', message: 'node2 was fenced by node1. Still on node1: vip.' });
  });

  it('counts only if it is new and has succeeded', async () => {
    const old = reboot('node2', 1);
    const now = withFencings(old, reboot('node2', 2, 'failed'));
    expect((await react({ kind: 'block' }, withFencings(old), [now]))?.status).toBe('failed');
  });
});

describe('a killed daemon', () => {
  it('passes only after the cluster has had time to notice it', async () => {
    expect((await react({ kind: 'kill-attrd' }, 'vip-started', []))?.status).toBe('passed');
    expect(world.sleptMs).toBeGreaterThanOrEqual(10_000);
  });

  it.each(['vip-resource-stopped', 'bare', 'split-membership'])(
    'does not pass in the state %s',
    async (state) =>
      expect((await react({ kind: 'kill-attrd' }, 'vip-started', [state]))?.status).toBe('failed'),
  );
});

describe('a delay', () => {
  it('passes after 30 seconds without a loss', async () => {
    expect((await react({ kind: 'delay' }, 'vip-started', []))?.status).toBe('passed');
    expect(world.sleptMs).toBeGreaterThanOrEqual(30_000);
  });

  it('fails at the first loss, even if the cluster recovers', async () => {
    const states = ['vip-started', 'vip-resource-stopped', 'vip-started'];
    expect(await react({ kind: 'delay' }, 'vip-started', states)).toEqual({
      status: 'failed',
      message: 'A service has stopped. Stopped: vip.',
    });
  });
});

describe('a stopped service', () => {
  const stop = (unit: string) => ({ kind: 'stop-service', parameters: { unit } });

  it('passes only with a new failure', async () => {
    const failCounts = [{ resource: 'cups', node: 'node1', count: 1 }];
    const failed = editViews('cups-clone', { failCounts });
    expect((await react(stop('cups.service'), 'cups-clone', []))?.status).toBe('failed');
    expect((await react(stop('cups.service'), 'cups-clone', [failed]))?.status).toBe('passed');
  });

  it('needs no reaction if only its process is named', async () => {
    const fault = { kind: 'kill-service', parameters: { process: 'cupsd' } };
    expect((await react(fault, 'cups-clone', []))?.message).toContain('cannot tell which resource');
  });

  it('needs no reaction if the cluster does not manage it', async () => {
    expect(await react(stop('a.service'), 'cups-clone', [])).toEqual({
      status: null,
      message:
        'The cluster does not manage a.service, so it does not react when that service stops.',
    });
  });
});

it('expects a detached disk only with DRBD', async () => {
  expect((await react({ kind: 'detach-disk' }, 'drbd-promotable', []))?.status).toBe('failed');
  expect((await react({ kind: 'detach-disk' }, 'vip-started', []))?.status).toBeNull();
});

it('can recognize keepalived without the units of a course', async () => {
  await createCluster(memory.lab, memory.deps).observe();
  expect(memory.calls.find((call) => call.includes('collect_state'))).toMatch(
    /keepalived\.service/,
  );
});

it('does not wait for a fault that has no expected outcome', async () => {
  expect(await react({ kind: 'loss' }, 'vip-started', [])).toBeNull();
});

it('ends when the signal aborts, and leaves the fault of a concurrent drill alone', async () => {
  const activeFaults = [createFault({ kind: 'power-off', drill: 'other' })];
  updateLab(memory.lab, { activeFaults });
  await expect(react({}, 'vip-started', [], AbortSignal.abort())).rejects.toMatchObject({
    exitCode: 130,
  });
  expect(readLab(memory.lab.state.name).state.activeFaults).toMatchObject(activeFaults);
});
