import { describe, expect, it } from 'vitest';
import { whereTheServiceIs } from '../../../src/app/session/active.ts';
import { settlingReason } from '../../../src/cluster/settling.ts';
import { parseHaresources } from '../../../src/cluster/stacks/heartbeat/parse.ts';
import type { ClusterState } from '../../../src/cluster/state.ts';
import { missingFrom, wholenessOf } from '../../../src/cluster/whole.ts';
import { type CheckSpec, findActiveNode, judge } from '../../../src/course/checks/index.ts';
import { wrongTurns } from '../../../src/course/checks/wrong-turns.ts';
import { defaultTarget } from '../../../src/course/faults/begin.ts';
import { judgeForeseen } from '../../../src/course/faults/foreseen.ts';
import { machines, recordedState } from '../../fixtures/load.ts';

const stateOf = (name: string) => recordedState(name, 'heartbeat-3.0.6');
const vip = '192.168.56.100';
const judged = (check: CheckSpec, name: string) => judge(check, stateOf(name), machines);
const managed: CheckSpec = { address: { ip: vip, on: 'one-node', managed: true } };

describe('an address that Heartbeat keeps', () => {
  it.each(['pair-with-address', 'address-away', 'node1-gone'])('is its work: %s', (name) => {
    expect(judged(managed, name)).toMatchObject({
      passed: true,
      evidence: expect.stringContaining('put there by Heartbeat'),
    });
  });

  it.each([
    ['by-hand-without-heartbeat', 'Heartbeat does not run there'],
    ['keys-differ', 'on node1 (eth1) and node2 (eth1) at once'],
    ['node1-unnoticed', 'No machine that answers has it'.replace('it', vip)],
  ])('is refused: %s', (name, why) => {
    expect(judged(managed, name)).toMatchObject({
      passed: false,
      evidence: expect.stringContaining(why),
    });
  });

  it('is not one that was added by hand', () => {
    const byHand: CheckSpec = { address: { ip: vip, on: 'node1', managed: false } };
    expect(judged(byHand, 'pair-with-address')).toMatchObject({
      passed: false,
      evidence: expect.stringContaining('put there by Heartbeat: haresources names it'),
    });
    expect(judged(byHand, 'by-hand-without-heartbeat').passed).toBe(true);
  });

  it('makes a node the active one', () => {
    const active = (name: string) => findActiveNode({ address: vip }, stateOf(name), machines).node;
    expect(active('pair-with-address')).toBe('node1');
    expect(active('address-away')).toBe('node2');
    expect(active('keys-differ')).toBeNull();
    expect(active('one-listens')).toBeNull();
    expect(whereTheServiceIs(stateOf('address-away'))).toBe('node2');
  });
});

describe('a pair', () => {
  const pair: CheckSpec = { pair: { nodes: 'all' } };
  const alone: CheckSpec = { pair: { nodes: ['node2'] } };

  it('is whole when each has both as active', () => {
    expect(judged(pair, 'pair-with-address').passed).toBe(true);
    expect(judged(alone, 'pair-with-address').passed).toBe(false);
    expect(judged(alone, 'node1-gone').passed).toBe(true);
  });

  it.each([
    ['one-listens', 'has heard of nobody yet'],
    ['keys-differ', 'Heartbeat on node1 has node1 as active.'],
    ['heartbeat-refused', 'Heartbeat does not run on node1'],
    ['node1-gone', 'node1 cannot be reached'],
  ])('is refused: %s', (name, why) => {
    expect(judged(pair, name)).toMatchObject({
      passed: false,
      evidence: expect.stringContaining(why),
    });
  });

  it.each([
    ['pair-with-address', null],
    ['node1-gone', null],
    ['one-listens', 'On node1 Heartbeat has started and listens'],
    ['node1-unnoticed', 'node1 cannot be reached, and node2 has not noticed it yet.'],
  ])('is at rest or not: %s', (name, reason) => {
    const found = settlingReason(stateOf(name));
    if (reason === null) expect(found).toBeNull();
    else expect(found).toContain(reason);
  });

  it('is as whole as it was when both hear each other again', () => {
    const whole = wholenessOf(stateOf('pair-with-address'));
    expect(whole.online).toEqual(['node1', 'node2']);
    expect(missingFrom(whole, stateOf('address-away'))).toBeNull();
    expect(missingFrom(whole, stateOf('keys-differ'))).toBe('node1 does not see node2 online yet.');
  });
});

it('is told of a warntime that ha.cf lacks, not that no warning comes', () => {
  const { machines: seen, ...state } = stateOf('pair-with-address');
  const { node1 } = seen;
  if (node1?.reachable !== true || !node1.heartbeat?.haCf) throw new Error('node1 has no ha.cf.');
  const haCf = { ...node1.heartbeat.haCf, warntime: null };
  const without = { ...node1, heartbeat: { ...node1.heartbeat, haCf } };
  const check: CheckSpec = { 'ha-cf': { nodes: 'all' } };
  expect(judge(check, { ...state, machines: { ...seen, node1: without } }, machines)).toMatchObject(
    {
      passed: false,
      evidence: expect.stringContaining('ha.cf on node1 does not say warntime'),
    },
  );
});

describe('a directory that is mounted', () => {
  const check: CheckSpec = {
    mount: { target: '/srv/data', type: 'ext4', on: 'one-node', managed: true },
  };

  it("is Heartbeat's work when its line of haresources is there", () => {
    expect(judged(check, 'replicated-disk-line-without-3')).toMatchObject({
      passed: true,
      evidence: '/srv/data is mounted on node1, by the cluster.',
    });
  });

  it('is not when no line names it', () => {
    expect(judged(check, 'replicated-disk-fill-without-2')).toMatchObject({
      passed: false,
      evidence: expect.stringContaining('on node1, but no cluster resource did it'),
    });
  });
});

describe('what starts before the address', () => {
  /** The pair with another line in haresources, on both nodes. */
  const withLine = (line: string): ClusterState => {
    const state = stateOf('pair-with-address');
    const machinesThen = Object.entries(state.machines).map(([name, machine]) => [
      name,
      machine.reachable && machine.heartbeat !== null
        ? { ...machine, heartbeat: { ...machine.heartbeat, haresources: parseHaresources(line) } }
        : machine,
    ]);
    return { ...state, machines: Object.fromEntries(machinesThen) };
  };
  const files = 'Filesystem::storage:/srv/export::/srv/web';
  const check: CheckSpec = { haresources: { ip: vip, home: 'node1', before: ['Delay::5', files] } };
  const address = `IPaddr2::${vip}/24/eth1`;

  it.each([
    `node1 Delay::5 ${files}::nfs::soft ${address}`,
    `node1 Delay::5 Filesystem::192.168.56.13:/srv/export/::/srv/web/::nfs MailTo::root ${vip}`,
  ])('is there, in order: %s', (line) => {
    expect(judge(check, withLine(line), machines).evidence).toBe('So it is on node1 and node2.');
  });

  it.each([
    [`node1 ${files} ${address}`, 'has no Delay::5.'],
    [`node1 Delay::5 ${files}2 ${address}`, `has no ${files}.`],
    [
      `node1 ${files} Delay::5 ${address}`,
      `has ${files} left of Delay::5, and so starts it first.`,
    ],
    [`node1 Delay::5 ${address} ${files}`, `has ${vip} left of ${files}, and so starts it first.`],
  ])('is not: %s', (line, flaw) => {
    expect(judge(check, withLine(line), machines)).toMatchObject({
      passed: false,
      evidence: `In haresources on node1 the line with ${vip} ${flaw}`,
    });
  });
});

it('has taken over what the other node had, as a fault announces', () => {
  const moved = (before: string, now: string) =>
    judgeForeseen(['moved'], {
      ...{ machine: 'node1', parameters: {}, seconds: 15 },
      ...{ before: stateOf(before), now: stateOf(now) },
    });
  expect(moved('pair-with-address', 'node1-gone')?.sentence).toBe(
    'node2 took over what node1 ran (IPaddr2::192.168.56.100/24/eth1) within 15 s.',
  );
  expect(moved('pair-with-address', 'node1-unnoticed')).toBeNull();
  expect(moved('address-away', 'node1-gone')?.cameTrue).toBeNull();
  expect(defaultTarget(stateOf('address-away'), ['node1', 'node2'])).toBe('node2');
});

it('refuses Corosync beside Heartbeat, and tells what to do', () => {
  expect(judged({ pair: { nodes: 'all' } }, 'corosync-beside')).toMatchObject({
    passed: false,
    evidence: 'Heartbeat is not the only cluster on node2: Corosync runs too.',
  });
  const told = (name: string) => wrongTurns({ state: stateOf(name), machines });
  expect(told('corosync-beside')).toEqual([
    expect.stringContaining('On node2 Corosync runs beside Heartbeat'),
  ]);
  expect(told('pair-with-address')).toEqual([]);
});
