import { describe, expect, it } from 'vitest';
import { findCommonMistakes } from '../../src/checks/common-mistakes.ts';
import { type CheckSpec, evaluateCheck, findActiveNode } from '../../src/checks/index.ts';
import { formatVerdict } from '../../src/checks/verdict.ts';
import { describeUnmetBaseline, getHealthBaseline } from '../../src/cluster/health-baseline.ts';
import { getBusyReason } from '../../src/cluster/idle.ts';
import { parseHaresources } from '../../src/cluster/stacks/heartbeat/parse.ts';
import type { ClusterState } from '../../src/cluster/state.ts';
import { findServiceNode } from '../../src/trial/active-node.ts';
import { machines, recordedState } from '../fixtures/load.ts';
import { editState, getMachine } from './state-builder.ts';

const loadState = (name: string) => recordedState(name, 'heartbeat-3.0.6');
const evaluateFormatted = (check: CheckSpec, state: ClusterState) =>
  formatVerdict(evaluateCheck(check, state, machines), 'default');
const vip = '192.168.56.100';
const evaluateRecorded = (check: CheckSpec, name: string) =>
  evaluateFormatted(check, loadState(name));
const managed: CheckSpec = { address: { ip: vip, on: 'one-node', managed: true } };

describe('an address under Heartbeat', () => {
  it.each(['pair-with-address', 'address-away', 'node1-gone'])(
    'counts as managed in %s',
    (name) => {
      expect(evaluateRecorded(managed, name)).toMatchObject({
        status: 'passed',
        evidence: expect.stringContaining('managed by Heartbeat'),
      });
    },
  );

  it.each([
    ['by-hand-without-heartbeat', 'Heartbeat is not running there'],
    ['keys-differ', 'on node1 (eth1) and node2 (eth1) at the same time'],
    ['node1-unnoticed', `No reachable machine has ${vip}`],
  ])('does not pass in %s', (name, evidence) => {
    expect(evaluateRecorded(managed, name)).toMatchObject({
      status: 'failed',
      evidence: expect.stringContaining(evidence),
    });
  });

  it('does not count as added manually', () => {
    const manual: CheckSpec = { address: { ip: vip, on: 'node1', managed: false } };
    expect(evaluateRecorded(manual, 'pair-with-address')).toMatchObject({
      status: 'failed',
      evidence: expect.stringContaining(
        'but Heartbeat added the address, because haresources lists it. In this task, the address should be added manually',
      ),
    });
    expect(evaluateRecorded(manual, 'by-hand-without-heartbeat').status).toBe('passed');
  });

  it('identifies the active node', () => {
    const active = (name: string) =>
      findActiveNode({ address: vip }, loadState(name), machines).node;
    expect(active('pair-with-address')).toBe('node1');
    expect(active('address-away')).toBe('node2');
    expect(active('keys-differ')).toBeNull();
    expect(active('one-listens')).toBeNull();
    expect(findServiceNode(loadState('address-away'), machines)).toBe('node2');
  });
});

describe('a Heartbeat pair', () => {
  const pair: CheckSpec = { 'heartbeat-members': { nodes: 'all' } };
  const alone: CheckSpec = { 'heartbeat-members': { nodes: ['node2'] } };

  it('passes when each node reports exactly the listed nodes as active', () => {
    expect(evaluateRecorded(pair, 'pair-with-address').status).toBe('passed');
    expect(evaluateRecorded(alone, 'pair-with-address').status).toBe('failed');
    expect(evaluateRecorded(alone, 'node1-gone').status).toBe('passed');
  });

  it.each<[string, string, string?]>([
    ['one-listens', 'has not detected any node yet'],
    [
      'keys-differ',
      'Heartbeat on node1 reports node1 as active, but it should report exactly node1 and node2.',
    ],
    ['heartbeat-refused', 'Heartbeat is not running on node1'],
    ['node1-gone', 'node1 is powered off'],
  ])('does not pass in %s', (name, evidence, status = 'failed') => {
    expect(evaluateRecorded(pair, name)).toMatchObject({
      status,
      evidence: expect.stringContaining(evidence),
    });
  });

  it.each([
    ['pair-with-address', null],
    ['node1-gone', null],
    ['one-listens', 'Heartbeat has started on node1 and is waiting for the other node'],
    ['node1-unnoticed', 'node1 is unreachable, but node2 has not detected the failure yet.'],
  ])('is reported as idle or busy in %s', (name, reason) => {
    const actual = getBusyReason(loadState(name));
    if (reason === null) expect(actual).toBeNull();
    else expect(actual).toContain(reason);
  });

  it('meets its health baseline only when the nodes see each other', () => {
    const baseline = getHealthBaseline(loadState('pair-with-address'));
    expect(baseline.online).toEqual(['node1', 'node2']);
    expect(describeUnmetBaseline(baseline, loadState('address-away'))).toBeNull();
    expect(describeUnmetBaseline(baseline, loadState('keys-differ'))).toBe(
      'node1 does not list node2 as an online cluster node yet.',
    );
  });
});

it('reports a missing warntime as missing, not as too long', () => {
  const { machines: machineStates, ...state } = loadState('pair-with-address');
  const { node1 } = machineStates;
  if (node1?.reachable !== true || !node1.heartbeat?.haCf) throw new Error('node1 has no ha.cf.');
  const haCf = { ...node1.heartbeat.haCf, warntime: null };
  const editedNode = { ...node1, heartbeat: { ...node1.heartbeat, haCf } };
  const check: CheckSpec = { 'ha-cf': { nodes: 'all' } };
  expect(
    evaluateFormatted(check, { ...state, machines: { ...machineStates, node1: editedNode } }),
  ).toMatchObject({
    status: 'failed',
    evidence: expect.stringContaining('ha.cf on node1 does not set warntime'),
  });
});

describe('the mode of authkeys', () => {
  function evaluateWithMode(mode: string) {
    const state = editState(
      'pair-with-address',
      (draft) => {
        const authkeys = getMachine(draft, 'node2').heartbeat?.authkeys;
        if (authkeys == null) throw new Error('node2 has no authkeys.');
        authkeys.mode = mode;
      },
      'heartbeat-3.0.6',
    );
    return evaluateFormatted({ authkeys: { nodes: 'all' } }, state);
  }

  it.each(['600', '400'])('passes if it is %s', (mode) => {
    expect(evaluateWithMode(mode).status).toBe('passed');
  });

  it.each(['640', '620', '604', '602'])('fails permanently if it is %s', (mode) => {
    expect(evaluateWithMode(mode)).toMatchObject({
      status: 'failed',
      permanent: true,
      code: 'authkeys.wrong-mode',
      data: { node: 'node2', mode },
    });
  });
});

describe('a mount under Heartbeat', () => {
  const check: CheckSpec = {
    mount: { target: '/srv/data', type: 'ext4', on: 'one-node', managed: true },
  };

  it('counts as managed when the node holds its haresources line', () => {
    expect(evaluateRecorded(check, 'drbddisk-line-without-3')).toMatchObject({
      status: 'passed',
      evidence: '/srv/data is mounted on node1, by the cluster.',
    });
  });

  it('does not count as managed when haresources does not list it', () => {
    expect(evaluateRecorded(check, 'drbddisk-fill-without-2')).toMatchObject({
      status: 'failed',
      evidence: expect.stringContaining(
        'on node1, but not by a cluster resource with the Filesystem agent',
      ),
    });
  });
});

describe('the resources before the address in haresources', () => {
  /** Returns the recorded pair with this line as the haresources of both nodes. */
  const withLine = (line: string): ClusterState => {
    const state = loadState('pair-with-address');
    const editedMachines = Object.entries(state.machines).map(([name, machine]) => [
      name,
      machine.reachable && machine.heartbeat !== null
        ? { ...machine, heartbeat: { ...machine.heartbeat, haresources: parseHaresources(line) } }
        : machine,
    ]);
    return { ...state, machines: Object.fromEntries(editedMachines) };
  };
  const files = 'Filesystem::storage:/srv/export::/srv/web';
  const check: CheckSpec = {
    haresources: { ip: vip, 'preferred-node': 'node1', before: ['Delay::5', files] },
  };
  const address = `IPaddr2::${vip}/24/eth1`;

  it.each([
    `node1 Delay::5 ${files}::nfs::soft ${address}`,
    `node1 Delay::5 Filesystem::192.168.56.13:/srv/export/::/srv/web/::nfs MailTo::root ${vip}`,
  ])('accepts the line %s', (line) => {
    expect(evaluateFormatted(check, withLine(line)).evidence).toBe(
      'haresources is correct on node1 and node2.',
    );
  });

  it.each([
    [`node1 ${files} ${address}`, 'has no Delay::5.'],
    [`node1 Delay::5 ${files}2 ${address}`, `has no ${files}.`],
    [
      `node1 ${files} Delay::5 ${address}`,
      `has ${files} to the left of Delay::5, so Heartbeat starts these two resources in the wrong order.`,
    ],
    [
      `node1 Delay::5 ${address} ${files}`,
      `has ${vip} to the left of ${files}, so Heartbeat starts these two resources in the wrong order.`,
    ],
  ])('rejects the line %s', (line, evidence) => {
    expect(evaluateFormatted(check, withLine(line))).toMatchObject({
      status: 'failed',
      evidence: `In haresources on node1, the line with ${vip} ${evidence} This check also fails on node2.`,
    });
  });
});

it('fails and reports a mistake when Corosync and Heartbeat both run', () => {
  expect(
    evaluateRecorded({ 'heartbeat-members': { nodes: 'all' } }, 'corosync-beside'),
  ).toMatchObject({
    status: 'failed',
    evidence: 'Corosync is running on node2, but Heartbeat should be the only cluster stack there.',
  });
  const findMistakes = (name: string) => findCommonMistakes({ state: loadState(name), machines });
  expect(findMistakes('corosync-beside')).toEqual([
    expect.stringContaining('Corosync and Heartbeat are both running on node2'),
  ]);
  expect(findMistakes('pair-with-address')).toEqual([]);
});
