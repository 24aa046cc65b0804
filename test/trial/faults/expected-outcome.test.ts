import { describe, expect, it } from 'vitest';
import type { ClusterState } from '../../../src/cluster/state.ts';
import {
  describeCluster,
  describeNewFencings,
  evaluateOutcomes,
} from '../../../src/trial/faults/expected-outcome.ts';
import type { ExpectedOutcome } from '../../../src/trial/faults/kind.ts';
import { editBothViews, editState } from '../../checks/state-builder.ts';
import { recordedState } from '../../fixtures/load.ts';

const createObservation = (before: string, now: string, seconds = 12, unit = '') => ({
  machine: 'node1',
  parameters: { unit },
  before: recordedState(before),
  now: recordedState(now),
  seconds,
});
const evaluate = (outcome: ExpectedOutcome, ...observation: Parameters<typeof createObservation>) =>
  evaluateOutcomes([outcome], createObservation(...observation));

/** Returns a copy of the state in which a machine is unreachable. */
const withUnreachable = (state: ClusterState, name: string): ClusterState => ({
  ...state,
  machines: { ...state.machines, [name]: { name, reachable: false, reason: 'no response' } },
});

describe('the failover outcome', () => {
  it('occurs when another node runs the resources, and reports the time', () => {
    const observation = { ...createObservation('vip-started', 'vip-on-node2') };
    expect(
      evaluateOutcomes(['failover'], {
        ...observation,
        now: withUnreachable(observation.now, 'node1'),
      }),
    ).toEqual({
      occurred: true,
      message: 'node2 took over the resources of node1 (vip) within 12 s.',
    });
  });

  it.each([['vip-started'], ['vip-resource-stopped'], ['vip-failed'], ['bare']])(
    'is still open in the state %s',
    (now) => expect(evaluate('failover', 'vip-started', now)).toBeNull(),
  );

  it('does not apply if the machine ran no resources', () => {
    expect(evaluate('failover', 'two-online', 'two-online')).toEqual({
      occurred: null,
      message: 'No resource ran on node1, so nothing had to move.',
    });
    expect(evaluate('failover', 'bare', 'bare')?.occurred).toBeNull();
  });

  it('is explained by a description of the cluster if it does not occur', () => {
    expect(describeCluster(createObservation('vip-started', 'vip-started'))).toBe(
      'Online: node1 and node2. vip runs on node1.',
    );
    expect(describeCluster(createObservation('vip-started', 'vip-resource-stopped'))).toContain(
      'vip runs nowhere',
    );
    expect(describeCluster(createObservation('vip-started', 'bare'))).toBe(
      'The state of the cluster is unknown, because no node reports a Pacemaker status.',
    );
  });
});

describe('the rejoined outcome', () => {
  it('occurs after the detection time if the node and its peer agree', () => {
    expect(evaluate('rejoined', 'vip-started', 'vip-started', 9)).toBeNull();
    expect(evaluate('rejoined', 'vip-started', 'vip-started')?.occurred).toBe(true);
    const observation = createObservation('vip-started', 'vip-started');
    expect(
      evaluateOutcomes(['rejoined'], {
        ...observation,
        now: withUnreachable(observation.now, 'node1'),
      }),
    ).toBeNull();
  });

  it.each([['vip-resource-stopped'], ['bare'], ['split-membership']])(
    'is still open in the state %s',
    (now) => expect(evaluate('rejoined', 'vip-started', now)).toBeNull(),
  );
});

describe('the unaffected outcome', () => {
  it('occurs after 30 seconds, and fails as soon as something is lost', () => {
    expect(evaluate('unaffected', 'vip-started', 'vip-started', 5)).toBeNull();
    expect(evaluate('unaffected', 'vip-started', 'vip-started', 30)?.occurred).toBe(true);
    expect(evaluate('unaffected', 'vip-started', 'vip-resource-stopped', 5)).toEqual({
      occurred: false,
      message: 'Within 5 s of the fault, the cluster lost these nodes or resources: vip.',
    });
  });
});

describe('the restarted outcome', () => {
  it('requires a new failure and a running resource', () => {
    expect(evaluate('restarted', 'cups-clone', 'cups-clone', 12, 'cups.service')).toBeNull();
    expect(evaluate('restarted', 'cups-clone', 'cups-clone', 12, 'a.service')).toMatchObject({
      occurred: null,
      message:
        'The cluster does not manage a.service, so it does not react when that service stops.',
    });
    const observation = createObservation('cups-clone', 'cups-clone', 12, 'cups.service');
    const { now } = observation;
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
    expect(evaluateOutcomes(['restarted'], { ...observation, now: failed })?.occurred).toBe(true);
  });
});

describe('the diskless outcome', () => {
  it('is open while the disk is attached, and does not apply without DRBD', () => {
    expect(evaluate('diskless', 'drbd-promotable', 'drbd-promotable')).toBeNull();
    expect(evaluate('diskless', 'vip-started', 'vip-started')?.occurred).toBeNull();
  });
});

describe('fencing after a fault', () => {
  const reboot = (target: string, at: number) => ({
    ...{ target, at, by: 'node2', action: 'reboot', status: 'success', reason: '' },
  });
  const withFencings = (...fencings: ReturnType<typeof reboot>[]): ClusterState =>
    editState('vip-started', (draft) =>
      editBothViews(draft, (status) => Object.assign(status, { fencings })),
    );
  const describeSince = (before: ClusterState, now: ClusterState): string =>
    describeNewFencings({ ...createObservation('vip-started', 'vip-started'), before, now });

  it('is reported only if it is new and succeeded', () => {
    const before = withFencings(reboot('node1', 1));
    const failed = { ...reboot('node1', 3), status: 'failed' };
    expect(
      describeSince(before, withFencings(reboot('node1', 1), failed, reboot('node1', 2))),
    ).toBe(' node1 was fenced by node2.');
    expect(describeSince(before, before)).toBe('');
  });

  it('of the peer gives the peer-fenced outcome', () => {
    const fencing = { ...reboot('node2', 2), by: 'node1' };
    const observation = {
      ...createObservation('vip-started', 'vip-started'),
      before: withFencings(),
    };
    expect(
      evaluateOutcomes(['failover', 'peer-fenced'], { ...observation, now: withFencings() }),
    ).toBeNull();
    expect(
      evaluateOutcomes(['failover', 'peer-fenced'], { ...observation, now: withFencings(fencing) }),
    ).toEqual({
      occurred: true,
      message: 'node1 stayed up and another node was fenced within 12 s.',
    });
  });

  it('is not reported if the history was not collected', () =>
    expect(describeSince(recordedState('vip-started'), recordedState('vip-started'))).toBe(''));
});
