import { expect, it } from 'vitest';
import { holdersOf, nodeIn } from '../../../src/app/live/cluster.ts';
import { machines, recordedState } from '../../fixtures/load.ts';

it.each([
  ['pair-with-address', false],
  ['by-hand-without-heartbeat', true],
])("an address is Heartbeat's work or was added by hand: %s", (name, isByHand) => {
  const scene = { state: recordedState(name, 'heartbeat-3.0.6'), machines };
  expect(holdersOf('192.168.56.100', scene)).toEqual([{ machine: 'node1', isByHand }]);
});

it.each([
  ['pair-with-address', ['active', 'local'], ['active', 'local']],
  ['pair-starting', ['active', 'transition'], ['active', 'local']],
  ['address-away', ['active', 'none'], ['active', 'all']],
  ['node1-unnoticed', ['unnoticed', null], ['active', 'local']],
  ['node1-gone', ['dead', null], ['alone', 'all']],
  // Neither hears the other.
  ['keys-differ', ['alone', 'all'], ['alone', 'all']],
  ['one-listens', ['listening', null], ['stopped', null]],
])('tells how each node stands in Heartbeat, and what it holds: %s', (name, ...expected) => {
  const state = recordedState(name, 'heartbeat-3.0.6');
  const seen = ['node1', 'node2'].map(
    (node) => nodeIn(state, machines, node, 'heartbeat').heartbeat,
  );
  expect(seen.map((one) => [one?.standing, one?.holds])).toEqual(expected);
});

it('says nothing of Heartbeat where Pacemaker has taken its place, or nothing is set up', () => {
  for (const name of ['vip-started', 'bare'])
    expect(nodeIn(recordedState(name), machines, 'node1', 'pacemaker').heartbeat).toBeNull();
});

it('knows in the classic that Heartbeat is not set up, until Pacemaker has taken its place', () => {
  const inClassic = (name: string) =>
    nodeIn(recordedState(name), machines, 'node1', 'heartbeat').heartbeat;
  expect(inClassic('bare')).toEqual({ standing: 'none', holds: 'none' });
  expect(inClassic('vip-started')).toBeNull();
});
