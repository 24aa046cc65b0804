import { describe, expect, it } from 'vitest';
import { describeUnmetBaseline, getHealthBaseline } from '../../src/cluster/health-baseline.ts';
import { recordedState } from '../fixtures/load.ts';

describe('getHealthBaseline', () => {
  it('lists only reachable machines in a lab without a cluster', () => {
    expect(getHealthBaseline(recordedState('bare'))).toEqual({
      reachable: ['node1', 'node2', 'storage'],
      online: [],
      quorate: false,
      connected: [],
    });
  });

  it('lists the online nodes and the quorum of a two-node cluster', () => {
    expect(getHealthBaseline(recordedState('two-online'))).toMatchObject({
      online: ['node1', 'node2'],
      quorate: true,
    });
  });

  it('lists the DRBD connections of both peers', () => {
    expect(getHealthBaseline(recordedState('drbd-promotable')).connected).toEqual([
      'node1 r0 peer',
      'node2 r0 peer',
    ]);
  });
});

describe('describeUnmetBaseline', () => {
  const healthy = getHealthBaseline(recordedState('vip-started'));

  it.each([
    ['vip-started', null],
    ['vip-on-node2', null],
    ['one-node-down', 'node2 is not reachable yet.'],
    ['just-started', 'node1 does not list node1 as an online cluster node yet.'],
    ['corosync-only', 'node1 does not list node1 as an online cluster node yet.'],
    ['bare', 'node1 has no quorum yet.'],
    ['node2-pacemaker-stopped', 'node1 does not list node2 as an online cluster node yet.'],
  ])('compares a healthy baseline with %s', (name, reason) => {
    expect(describeUnmetBaseline(healthy, recordedState(name))).toBe(reason);
  });

  it('returns null for a baseline without a cluster', () => {
    expect(
      describeUnmetBaseline(getHealthBaseline(recordedState('bare')), recordedState('bare')),
    ).toBeNull();
  });

  it('reports a missing DRBD connection', () => {
    const connected = getHealthBaseline(recordedState('drbd-promotable'));
    expect(describeUnmetBaseline(connected, recordedState('two-online'))).toBe(
      'DRBD resource r0 on node1 is not connected yet.',
    );
  });
});
