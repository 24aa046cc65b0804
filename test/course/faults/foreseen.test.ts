import { describe, expect, it } from 'vitest';
import type { ClusterState } from '../../../src/cluster/state.ts';
import { judgeForeseen, whatIsSeen, whoWasFenced } from '../../../src/course/faults/foreseen.ts';
import type { Foreseen } from '../../../src/course/faults/kind.ts';
import { recordedState } from '../../fixtures/load.ts';
import { bothViews, varied } from '../checks/varied.ts';

const aftermath = (before: string, now: string, seconds = 12, unit = '') => ({
  machine: 'node1',
  parameters: { unit },
  before: recordedState(before),
  now: recordedState(now),
  seconds,
});
const judge = (foreseen: Foreseen, ...words: Parameters<typeof aftermath>) =>
  judgeForeseen([foreseen], aftermath(...words));

/** A state in which a machine does not answer. */
const without = (state: ClusterState, name: string): ClusterState => ({
  ...state,
  machines: { ...state.machines, [name]: { name, reachable: false, reason: 'no answer' } },
});

describe('that another node takes over', () => {
  it('is seen when it runs what the machine ran, with the time', () => {
    const seen = { ...aftermath('vip-started', 'vip-on-node2') };
    expect(judgeForeseen(['moved'], { ...seen, now: without(seen.now, 'node1') })).toEqual({
      cameTrue: true,
      sentence: 'node2 took over what node1 ran (vip) within 12 s.',
    });
  });

  it.each([['vip-started'], ['vip-resource-stopped'], ['vip-failed'], ['bare']])(
    'is not by the state %s',
    (now) => expect(judge('moved', 'vip-started', now)).toBeNull(),
  );

  it('cannot come true where nothing ran, and that is said', () => {
    expect(judge('moved', 'two-online', 'two-online')).toEqual({
      cameTrue: null,
      sentence: 'No resource ran on node1, so nothing had to move.',
    });
    expect(judge('moved', 'bare', 'bare')?.cameTrue).toBeNull();
  });

  it('is told as it stands when it does not come true', () => {
    expect(whatIsSeen(aftermath('vip-started', 'vip-started'))).toBe(
      'Online are node1 and node2. vip runs on node1.',
    );
    expect(whatIsSeen(aftermath('vip-started', 'vip-resource-stopped'))).toContain(
      'vip runs nowhere',
    );
    expect(whatIsSeen(aftermath('vip-started', 'bare'))).toBe('No node tells how the cluster is.');
  });
});

describe('that a machine is back', () => {
  it('is seen by itself and by the others', () => {
    expect(judge('rejoined', 'vip-started', 'vip-started', 9)).toBeNull();
    expect(judge('rejoined', 'vip-started', 'vip-started')?.cameTrue).toBe(true);
    const seen = aftermath('vip-started', 'vip-started');
    expect(judgeForeseen(['rejoined'], { ...seen, now: without(seen.now, 'node1') })).toBeNull();
  });

  it.each([['vip-resource-stopped'], ['bare'], ['split-membership']])(
    'is not by the state %s',
    (now) => expect(judge('rejoined', 'vip-started', now)).toBeNull(),
  );
});

describe('that nothing is lost', () => {
  it('is believed after a while, and refused at once', () => {
    expect(judge('unharmed', 'vip-started', 'vip-started', 5)).toBeNull();
    expect(judge('unharmed', 'vip-started', 'vip-started', 30)?.cameTrue).toBe(true);
    expect(judge('unharmed', 'vip-started', 'vip-resource-stopped', 5)).toEqual({
      cameTrue: false,
      sentence: 'After 5 s the cluster had lost vip.',
    });
  });
});

describe('that a monitor misses a service', () => {
  it('needs a failure that was not there, and a resource that runs', () => {
    expect(judge('noticed', 'cups-clone', 'cups-clone', 12, 'cups.service')).toBeNull();
    expect(judge('noticed', 'cups-clone', 'cups-clone', 12, 'a.service')).toMatchObject({
      cameTrue: null,
      sentence: 'The cluster does not manage a.service, so nobody misses it.',
    });
    const seen = aftermath('cups-clone', 'cups-clone', 12, 'cups.service');
    const { now } = seen;
    const failed: ClusterState = {
      ...now,
      machines: Object.fromEntries(
        Object.entries(now.machines).map(([name, machine]) => [
          name,
          machine.reachable && machine.pacemaker !== null
            ? {
                ...machine,
                pacemaker: {
                  ...machine.pacemaker,
                  failCounts: [{ resource: 'cups', node: 'node1', count: 1 }],
                },
              }
            : machine,
        ]),
      ),
    };
    expect(judgeForeseen(['noticed'], { ...seen, now: failed })?.cameTrue).toBe(true);
  });
});

describe('that DRBD goes on without its disk', () => {
  it('is not seen while it has one, and needs one', () => {
    expect(judge('diskless', 'drbd-promotable', 'drbd-promotable')).toBeNull();
    expect(judge('diskless', 'vip-started', 'vip-started')?.cameTrue).toBeNull();
  });
});

describe('who was fenced', () => {
  const reboot = (target: string, at: number) => ({
    ...{ target, at, by: 'node2', action: 'reboot', status: 'success', reason: '' },
  });
  const having = (...fencings: ReturnType<typeof reboot>[]): ClusterState =>
    varied('vip-started', (draft) =>
      bothViews(draft, (status) => Object.assign(status, { fencings })),
    );
  const since = (before: ClusterState, now: ClusterState): string =>
    whoWasFenced({ ...aftermath('vip-started', 'vip-started'), before, now });

  it('is told, if it was after the fault had hit and has succeeded', () => {
    const before = having(reboot('node1', 1));
    const failed = { ...reboot('node1', 3), status: 'failed' };
    expect(since(before, having(reboot('node1', 1), failed, reboot('node1', 2)))).toBe(
      ' node1 was fenced by node2.',
    );
    expect(since(before, before)).toBe('');
  });

  it('is a machine that nobody hears, when it outlives the others', () => {
    const shot = { ...reboot('node2', 2), by: 'node1' };
    const words = { ...aftermath('vip-started', 'vip-started'), before: having() };
    expect(judgeForeseen(['moved', 'outlived'], { ...words, now: having() })).toBeNull();
    expect(judgeForeseen(['moved', 'outlived'], { ...words, now: having(shot) })).toEqual({
      cameTrue: true,
      sentence: 'node1 goes on alone, within 12 s.',
    });
  });

  it('is not told by a cluster that nobody has asked', () =>
    expect(since(recordedState('vip-started'), recordedState('vip-started'))).toBe(''));
});
