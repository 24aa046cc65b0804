// biome-ignore-all lint/suspicious/noThenProperty: a CIB attribute name; never awaited

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { findCommonMistakes } from '../../src/checks/common-mistakes.ts';
import { checkSchema, getRequiredCommands } from '../../src/checks/index.ts';
import type { VerdictStatus } from '../../src/checks/verdict.ts';
import type { CibConstraint } from '../../src/cluster/pacemaker-state.ts';
import type { ClusterState } from '../../src/cluster/state.ts';
import { machines, recordedState } from '../fixtures/load.ts';
import { editBothViews, editState, evaluate, getMachine, powerOff } from './state-builder.ts';

const vip = { agent: 'ocf:heartbeat:IPaddr2', with: { ip: '192.168.56.100' } };
const dummy = { agent: 'ocf:pacemaker:Dummy' };
const disk = { agent: 'ocf:linbit:drbd' };

type Case = [state: string, check: object, evidence: string];

const passes = (cases: Case[]): void =>
  it.each(cases)('%s: %j', (name, check, evidence) => {
    const verdict = evaluate(recordedState(name), check);
    expect(verdict).toMatchObject({ status: 'passed' });
    expect(verdict.evidence).toContain(evidence);
  });
const fails = (cases: Case[]): void =>
  it.each(cases)('%s: %j', (name, check, evidence) => {
    const verdict = evaluate(recordedState(name), check);
    expect(verdict).toMatchObject({ status: 'failed' });
    expect(verdict.evidence).toContain(evidence);
  });

describe('drbd', () => {
  describe('passes', () => {
    passes([
      ['drbd-two-nodes', { drbd: { connected: true, disk: 'UpToDate' } }, 'primary on node1'],
      ['drbd-two-nodes', { drbd: { primary: 'one-node' } }, 'the disks are UpToDate.'],
      ['drbd-two-nodes', { drbd: { primary: 'node1' } }, 'primary on node1'],
      ['drbd-new', { drbd: { connected: true, primary: 'none' } }, 'not primary on any node'],
      ['drbd-standalone', { drbd: { connected: false } }, 'primary on node1'],
    ]);
  });

  describe('fails', () => {
    fails([
      [
        'drbd-new',
        { drbd: { disk: 'UpToDate' } },
        'Inconsistent (not synced, so its data cannot be used yet), but it should be UpToDate',
      ],
      ['drbd-standalone', { drbd: { connected: true } }, 'is not connected to its peer'],
      [
        'drbd-two-nodes',
        { drbd: { connected: false } },
        'is connected to its peer, but it should be disconnected',
      ],
      [
        'drbd-two-nodes',
        { drbd: { standalone: true } },
        'DRBD should be StandAlone (disconnected) on at least one node. The connection states are: Connected on node1, Connected on node2.',
      ],
      ['drbd-two-nodes', { drbd: { primary: 'node2' } }, 'DRBD is primary on node1.'],
      ['drbd-two-nodes', { drbd: { primary: 'none' } }, 'DRBD is primary on node1.'],
      ['vip-started', { drbd: { connected: true } }, 'No DRBD resource is up on node1.'],
    ]);
  });

  it('finds a StandAlone node even if its peer is still waiting to connect', () => {
    const state = editState('drbd-two-nodes', (draft) => {
      for (const [name, connection] of [
        ['node1', 'WFConnection'],
        ['node2', 'StandAlone'],
      ] as const)
        for (const { peers } of getMachine(draft, name).drbd)
          for (const peer of peers) peer.connection = connection;
    });
    expect(evaluate(state, { drbd: { standalone: true, primary: 'one-node' } })).toMatchObject({
      status: 'passed',
      evidence: 'DRBD is StandAlone on node2 and primary on node1; the disks are UpToDate.',
    });
  });

  it('ignores a node that is off', () => {
    const state = editState('drbd-two-nodes', (draft) => powerOff(draft, 'node2'));
    expect(evaluate(state, { drbd: { primary: 'one-node' } }).status).toBe('passed');
  });
});

describe('promoted', () => {
  passes([['drbd-promotable', { promoted: { ...disk, monitor: false } }, 'is promoted on node1']]);
  fails([
    ['vip-started', { promoted: disk }, 'but no such resource exists.'],
    ['vip-started', { promoted: vip }, 'vip is not a clone'],
    ['cups-clone', { promoted: { agent: 'systemd:cups' } }, 'without promotable=true'],
  ]);

  it('requires a monitor for each role', () => {
    const state = editState('drbd-promotable', (draft) =>
      editBothViews(draft, (_, cib) => {
        for (const { operations } of cib.resources)
          operations.splice(
            0,
            operations.length,
            ...operations.filter((item) => item.role !== 'Promoted'),
          );
      }),
    );
    expect(evaluate(state, { promoted: disk }).evidence).toContain(
      'no effective monitor for the role Promoted',
    );
  });
});

describe('colocated and ordered', () => {
  const together = { colocated: { resource: vip, with: dummy } };
  const dummyFirst = { ordered: { first: dummy, then: vip } };
  const vipFirst = { ordered: { first: vip, then: dummy } };
  const members = recordedState('vip-in-group');
  const [first] = (getMachine(members as never, 'node1').cib?.resources ?? []).filter(
    ({ kind }) => kind === 'primitive',
  );
  const rightOrder = first?.agent === dummy.agent ? dummyFirst : vipFirst;
  const wrongOrder = rightOrder === dummyFirst ? vipFirst : dummyFirst;

  it('both pass for the members of a group', () => {
    const follows =
      rightOrder === dummyFirst ? together : { colocated: { resource: dummy, with: vip } };
    expect(evaluate(members, follows)).toMatchObject({ status: 'passed' });
    expect(evaluate(members, rightOrder)).toMatchObject({ status: 'passed' });
  });

  it('report a group in the wrong order as reversed', () => {
    const verdict = evaluate(members, wrongOrder);
    expect(verdict).toMatchObject({ status: 'failed' });
    expect(verdict.evidence).toContain('The order is reversed');
  });

  /** Returns the recorded state with these constraints instead of the group. */
  const withoutGroup = (...constraints: Partial<CibConstraint>[]): ClusterState =>
    editState('vip-in-group', (draft) =>
      editBothViews(draft, (_, cib) => {
        cib.resources = cib.resources
          .filter(({ kind }) => kind === 'primitive')
          .map((resource) => ({ ...resource, parent: null }));
        cib.constraints = constraints.map((constraint) => ({
          id: 'c',
          kind: 'colocation',
          attributes: {},
          sets: [],
          hasRules: false,
          ...constraint,
        })) as typeof cib.constraints;
      }),
    );
  const colocation = (attributes: Record<string, string>): ClusterState =>
    withoutGroup({ attributes: { rsc: 'vip', 'with-rsc': 'dummy', ...attributes } });
  const order = (attributes: Record<string, string>): ClusterState =>
    withoutGroup({ kind: 'order', attributes: { first: 'dummy', then: 'vip', ...attributes } });

  it.each<[string, ClusterState, object, VerdictStatus, string]>([
    [
      'rejects resources that share a node by chance',
      withoutGroup(),
      together,
      'failed',
      'happen to be on the same node',
    ],
    [
      'accepts a mandatory colocation',
      colocation({ score: 'INFINITY' }),
      together,
      'passed',
      'The configuration keeps',
    ],
    [
      'rejects a finite score',
      colocation({ score: '100' }),
      together,
      'failed',
      'is only a preference',
    ],
    [
      'rejects a negative score',
      colocation({ score: '-INFINITY' }),
      together,
      'failed',
      'nothing in the configuration',
    ],
    [
      'accepts a resource set',
      withoutGroup({
        attributes: { score: 'INFINITY' },
        sets: [{ attributes: {}, resources: ['dummy', 'vip'] }],
      }),
      together,
      'passed',
      'The configuration keeps',
    ],
    [
      'accepts a mandatory order',
      order({ kind: 'Mandatory' }),
      dummyFirst,
      'passed',
      'and stopped after vip stops',
    ],
    [
      'accepts an order without a kind',
      order({}),
      dummyFirst,
      'passed',
      'and stopped after vip stops',
    ],
    [
      'rejects an optional order',
      order({ kind: 'Optional' }),
      dummyFirst,
      'failed',
      'does not enforce the order',
    ],
    [
      'rejects an asymmetrical order',
      order({ symmetrical: 'false' }),
      dummyFirst,
      'failed',
      'does not enforce the order',
    ],
    [
      'rejects a missing order',
      withoutGroup(),
      dummyFirst,
      'failed',
      'No group or order constraint',
    ],
    [
      'accepts consecutive sets',
      withoutGroup({
        kind: 'order',
        sets: [
          { attributes: {}, resources: ['dummy'] },
          { attributes: {}, resources: ['vip'] },
        ],
      }),
      dummyFirst,
      'passed',
      'and stopped after vip stops',
    ],
  ])('%s', (_, state, check, status, evidence) => {
    const verdict = evaluate(state, check);
    expect(verdict.evidence).toContain(evidence);
    expect(verdict.status).toBe(status);
  });

  describe('with a role', () => {
    const promotedSide = { colocated: { resource: vip, with: disk, role: 'Promoted' } };
    const afterPromotion = { ordered: { first: disk, then: vip, action: 'promote' } };
    const withConstraint = (
      attributes: Record<string, string>,
      kind: 'colocation' | 'order',
    ): ClusterState =>
      editState('drbd-promotable', (draft) =>
        editBothViews(draft, (_, cib) => {
          cib.constraints = [{ id: 'c', kind, attributes, sets: [], hasRules: false }];
        }),
      );
    it.each<[string, ClusterState, object, VerdictStatus, string]>([
      [
        'accepts the Promoted role',
        withConstraint(
          { rsc: 'vip', 'with-rsc': 'data-clone', 'with-rsc-role': 'Promoted', score: 'INFINITY' },
          'colocation',
        ),
        promotedSide,
        'passed',
        'promoted',
      ],
      [
        'accepts the legacy role Master',
        withConstraint(
          { rsc: 'vip', 'with-rsc': 'data-clone', 'with-rsc-role': 'Master', score: 'INFINITY' },
          'colocation',
        ),
        promotedSide,
        'passed',
        'promoted',
      ],
      [
        'rejects a colocation without a role',
        withConstraint({ rsc: 'vip', 'with-rsc': 'data-clone', score: 'INFINITY' }, 'colocation'),
        promotedSide,
        'failed',
        'does not require the Promoted role',
      ],
      [
        'accepts promote, then start',
        withConstraint(
          { first: 'data-clone', 'first-action': 'promote', then: 'vip', 'then-action': 'start' },
          'order',
        ),
        afterPromotion,
        'passed',
        'is promoted before',
      ],
      [
        'rejects start, then start',
        withConstraint({ first: 'data-clone', then: 'vip' }, 'order'),
        afterPromotion,
        'failed',
        'to start, not for its promotion',
      ],
    ])('%s', (_, state, check, status, evidence) => {
      const verdict = evaluate(state, check);
      expect(verdict.evidence).toContain(evidence);
      expect(verdict.status).toBe(status);
    });
  });
});

describe('absent, managed and operation', () => {
  passes([
    ['vip-started', { absent: dummy }, 'No such resource is configured.'],
    ['vip-unmanaged', { managed: { ...vip, is: false, role: 'Started' } }, 'is unmanaged'],
    ['vip-maintenance-mode', { managed: { ...vip, is: false } }, 'maintenance mode'],
    ['vip-started', { managed: { ...vip, is: true, role: 'Started' } }, 'vip is managed.'],
    [
      'vip-started',
      { operation: { ...vip, name: 'monitor', 'interval-at-most': 10 } },
      'every 10 s',
    ],
    ['vip-started', { operation: { ...vip, name: 'stop', 'timeout-at-least': 20 } }, '20 s'],
  ]);
  fails([
    [
      'vip-started',
      { absent: vip },
      'vip is still in the cluster configuration, but should be removed.',
    ],
    [
      'vip-started',
      { managed: { ...vip, is: false } },
      'vip should be unmanaged, but the cluster still manages it and would react',
    ],
    ['vip-unmanaged', { managed: { ...vip, is: true } }, 'is-managed=false'],
    [
      'vip-resource-stopped',
      { managed: { ...vip, is: true, role: 'Started' } },
      'as stopped, but it should be started.',
    ],
    [
      'vip-no-monitor',
      { operation: { ...vip, name: 'monitor', 'interval-at-most': 10 } },
      'no recurring monitor operation',
    ],
    [
      'vip-started',
      { operation: { ...vip, name: 'stop', 'timeout-at-least': 60 } },
      'it needs at least 60 s',
    ],
    ['vip-started', { operation: { ...vip, name: 'stop', 'on-fail': 'fence' } }, 'no on-fail'],
  ]);
});

describe('effective operation settings', () => {
  const operations = (
    edit: (
      list: { name: string; intervalSeconds: number; timeoutSeconds: number | null }[],
    ) => void,
    defaults: Record<string, string> = {},
    properties: Record<string, string> = {},
  ): ClusterState =>
    editState('vip-started', (draft) =>
      editBothViews(draft, (_, cib) => {
        const list = cib.resources.find(({ id }) => id === 'vip')?.operations ?? [];
        edit(list);
        cib.operationDefaults = defaults;
        Object.assign(cib.properties, properties);
      }),
    );
  const op = (
    name: string,
    intervalSeconds: number,
    timeoutSeconds: number | null,
    overrides: object = {},
  ) => ({
    name,
    intervalSeconds,
    timeoutSeconds,
    onFail: null,
    role: null,
    enabled: true,
    ...overrides,
  });
  const only =
    (...list: ReturnType<typeof op>[]) =>
    (actual: unknown[]): unknown =>
      actual.splice(0, actual.length, ...list);
  const stop = { operation: { ...vip, name: 'stop', 'timeout-at-least': 60 } };
  const monitor = { operation: { ...vip, name: 'monitor', 'timeout-at-least': 60 } };
  const writes = { operation: { ...vip, name: 'monitor', 'check-level': 20 } };
  const stopFails = (onFail: string) => ({
    operation: { ...vip, name: 'stop', 'on-fail': onFail },
  });
  it.each<[string, ClusterState, object, VerdictStatus, string]>([
    [
      'reports the default check level',
      operations(only(op('monitor', 10, 60))),
      writes,
      'failed',
      'runs with OCF_CHECK_LEVEL=0; it should be 20.',
    ],
    [
      'accepts the check level on a second monitor',
      operations(only(op('monitor', 10, 60), op('monitor', 120, 60, { checkLevel: '20' }))),
      writes,
      'passed',
      'runs every 120 s',
    ],
    [
      'accepts the check level as a parameter of the resource',
      editState('vip-started', (draft) =>
        editBothViews(draft, (_, cib) => {
          for (const { parameters } of cib.resources) parameters.OCF_CHECK_LEVEL = '20';
        }),
      ),
      writes,
      'passed',
      'The monitor operation of vip',
    ],
    [
      'rejects a check level that applies only to the probe',
      operations(only(op('monitor', 0, 60, { checkLevel: '20' }))),
      writes,
      'failed',
      'no recurring monitor operation',
    ],
    ...['Stopped', 'Promoted'].map(
      (role): [string, ClusterState, object, VerdictStatus, string] => [
        `ignores a monitor for the role ${role}, which does not watch the running resource`,
        operations(only(op('monitor', 10, 60, { role }), op('monitor', 60, 60))),
        { operation: { ...vip, name: 'monitor', 'interval-at-most': 10 } },
        'failed',
        'runs every 60 s',
      ],
    ),
    [
      'ignores a stop operation that has an interval',
      operations(only(op('stop', 60, 60))),
      stop,
      'failed',
      'The stop operation of vip has a timeout of 20 s; it needs at least 60 s. Pacemaker ignores the stop operation with interval=60s, because a stop operation must have interval 0.',
    ],
    [
      'uses a stop operation with interval 0',
      operations(only(op('stop', 0, 60))),
      stop,
      'passed',
      'has a timeout of 60 s.',
    ],
    [
      'uses the first of two entries with interval 0',
      operations(only(op('stop', 0, 20), op('stop', 0, 90))),
      stop,
      'failed',
      'has a timeout of 20 s',
    ],
    [
      'uses the timeout of a disabled stop operation',
      operations(only(op('stop', 0, 60, { enabled: false }))),
      stop,
      'passed',
      'has a timeout of 60 s.',
    ],
    [
      'uses the operation defaults',
      operations(only(), { timeout: '2min' }),
      stop,
      'passed',
      'has a timeout of 120 s.',
    ],
    [
      'ignores an invalid default timeout',
      operations(only(), { timeout: 'PT2M' }),
      stop,
      'failed',
      'has a timeout of 20 s',
    ],
    [
      'does not treat the probe as the recurring monitor',
      operations(only(op('monitor', 0, 90), op('monitor', 10, 20))),
      monitor,
      'failed',
      'The monitor operation of vip has a timeout of 20 s; it needs at least 60 s.',
    ],
    [
      'defaults to on-fail=fence for stop',
      operations(only(), {}, { 'stonith-enabled': 'true' }),
      stopFails('fence'),
      'passed',
      'has a timeout of 20 s.',
    ],
    [
      'defaults to on-fail=block for stop without fencing',
      operations(only()),
      stopFails('fence'),
      'failed',
      'has no on-fail setting, so it defaults to block; it should be fence',
    ],
    [
      'treats on-fail=fence as stop without fencing',
      operations(only(op('stop', 0, 20, { onFail: 'fence' }))),
      stopFails('fence'),
      'failed',
      'has on-fail=stop; it should be fence',
    ],
    [
      'ignores an on-fail value that is invalid for stop',
      operations(only(op('stop', 0, 20, { onFail: 'standby' })), {}, { 'stonith-enabled': 'true' }),
      stopFails('fence'),
      'passed',
      'has a timeout of 20 s.',
    ],
  ])('%s', (_, state, check, status, evidence) => {
    const verdict = evaluate(state, check);
    expect(verdict.evidence).toContain(evidence);
    expect(verdict.status).toBe(status);
  });

  it('rejects two monitors with the same interval, even for different roles', () => {
    const state = editState('drbd-promotable', (draft) =>
      editBothViews(draft, (_, cib) => {
        for (const { operations: list } of cib.resources)
          for (const item of list) if (item.name === 'monitor') item.intervalSeconds = 20;
      }),
    );
    expect(evaluate(state, { promoted: disk })).toMatchObject({
      status: 'failed',
      evidence: expect.stringContaining(
        'two monitors with the interval 20 s, and Pacemaker runs neither of them',
      ),
    });
  });
});

describe('mount and exported', () => {
  const nfs = {
    source: 'storage:/srv/export',
    target: '/srv/web',
    type: 'nfs4',
    options: ['rw', 'hard'],
  };
  const mounted = editState('vip-started', (draft) => {
    getMachine(draft, 'node1').mounts.push(nfs);
    getMachine(draft, 'storage').exports.push({
      path: '/srv/export',
      client: '192.168.56.0/24',
      options: ['rw'],
    });
  });
  const target = '/srv/web';
  it.each<[object, VerdictStatus, string]>([
    [{ mount: { target, type: 'nfs', on: 'one-node' } }, 'passed', 'mounted on node1.'],
    [
      { mount: { target, source: 'storage:/srv/export/', on: 'node1' } },
      'passed',
      'mounted on node1.',
    ],
    [
      { mount: { target, on: 'nowhere' } },
      'failed',
      '/srv/web is mounted on node1, but it should be unmounted.',
    ],
    [{ mount: { target: '/srv/x', on: 'nowhere' } }, 'passed', 'is not mounted anywhere.'],
    [{ mount: { target, on: 'nodes' } }, 'failed', 'should be mounted on node2, but is not.'],
    [
      { mount: { target, source: 'node2:/srv', on: 'one-node' } },
      'failed',
      'from storage:/srv/export, not from node2:/srv',
    ],
    [{ mount: { target, type: 'ext4', on: 'one-node' } }, 'failed', 'of type nfs4, not ext4'],
    [
      { mount: { target, options: ['soft'], on: 'one-node' } },
      'failed',
      'should be mounted with soft, but is not',
    ],
    [
      { mount: { target, on: 'one-node', managed: true } },
      'failed',
      'not by a cluster resource with the Filesystem agent',
    ],
    [
      { exported: { path: '/srv/export', to: '192.168.56.0/24', options: ['rw'], on: 'storage' } },
      'passed',
      'storage exports',
    ],
    [
      { exported: { path: '/srv/export', to: '*', on: 'storage' } },
      'failed',
      'but it should export that directory to *',
    ],
    [
      { exported: { path: '/srv/export', options: ['sync'], on: 'storage' } },
      'failed',
      'without sync',
    ],
    [
      { exported: { path: '/srv/export', on: 'one-node' } },
      'failed',
      'exported by storage, but exactly one cluster node should export it.',
    ],
    [
      { exported: { path: '/srv/export', on: 'nowhere' } },
      'failed',
      'exported by storage, but no machine should export it.',
    ],
    [
      { exported: { path: '/srv/other', on: 'nowhere' } },
      'passed',
      'No machine exports /srv/other.',
    ],
  ])('%j', (check, status, evidence) => {
    const verdict = evaluate(mounted, check);
    expect(verdict.evidence).toContain(evidence);
    expect(verdict.status).toBe(status);
  });
});

describe('the readability of an NFS mount', () => {
  const spec = { target: '/srv/web', type: 'nfs', on: 'one-node', managed: true };
  const run = getRequiredCommands([checkSchema.parse({ mount: spec })], machines)[0]?.run ?? '';
  const runOn = (output: string, exitCode: number | null): ClusterState =>
    editState('nfs-mount-done', (draft) => {
      for (const name of ['node1', 'node2'])
        getMachine(draft, name).commandOutputs = { [run]: { output, exitCode } };
    });

  it.each<[string, ClusterState, VerdictStatus, string]>([
    ['passes when the server responds', runOn('nfs\n', 0), 'passed', 'by the cluster.'],
    [
      'passes when the poll did not request the test',
      recordedState('nfs-mount-done'),
      'passed',
      'by the cluster.',
    ],
    [
      'is unknown when the collector output ends early',
      editState('nfs-mount-done', (draft) => {
        for (const name of ['node1', 'node2'])
          getMachine(draft, name).problems.push({
            part: 'collector',
            isUnanswered: true,
            message: 'the output ends after "cib"',
          });
      }),
      'unknown',
      'could not read the state of node1',
    ],
    [
      'is unknown when the test times out',
      runOn('', null),
      'unknown',
      'is mounted from storage:/srv/export, but storage is not responding, so reads will hang. Check that storage is powered on ("halab status") and that its NFS server is running.',
    ],
    [
      'fails when a soft mount returns an error',
      runOn("stat: cannot read file system information for '/srv/web': Input/output error\n", 1),
      'failed',
      "cannot be read: stat: cannot read file system information for '/srv/web': Input/output error.",
    ],
  ])('%s', (_, state, status, evidence) => {
    const verdict = evaluate(state, { mount: spec });
    expect(verdict.evidence).toContain(evidence);
    expect(verdict.status).toBe(status);
  });

  it('is only tested for mounts that may be remote', () => {
    const getTargets = (mount: object): readonly (readonly string[])[] =>
      getRequiredCommands([checkSchema.parse({ mount })], machines).map(({ on }) => on);
    expect(getTargets(spec)).toEqual([['node1', 'node2']]);
    expect(getTargets({ target: '/mnt', source: 'www:/srv', on: 'storage' })).toEqual([
      ['storage'],
    ]);
    expect(getTargets({ target: '/srv/data', source: '/dev/drbd0', on: 'one-node' })).toEqual([]);
    expect(getTargets({ target: '/srv/data', type: 'ext4', on: 'one-node' })).toEqual([]);
    expect(getTargets({ target: '/srv/web', type: 'nfs', on: 'nowhere' })).toEqual([]);
  });

  it.runIf(process.platform === 'linux')('runs statfs only on an NFS mount', () => {
    const dir = mkdtempSync(join(tmpdir(), "it's a mount "));
    const statfsCommand =
      getRequiredCommands([checkSchema.parse({ mount: { ...spec, target: dir } })], machines)[0]
        ?.run ?? '';
    const mounts = join(dir, 'mounts');
    const runWithType = (type: string): string => {
      writeFileSync(
        mounts,
        `/dev/vda1 / ext4 rw 0 0\nnas:/srv ${dir.replaceAll(' ', '\\040')} ${type} rw 0 0\n`,
      );
      const command = statfsCommand.replace('/proc/self/mounts', `"${mounts}"`);
      return execFileSync('bash', ['-c', command], { encoding: 'utf8' });
    };
    expect(runWithType('nfs4')).toMatch(/^\S+\n$/);
    expect(runWithType('ext4')).toBe('');
    rmSync(dir, { recursive: true });
  });

  it.runIf(process.platform === 'linux')(
    'prints nothing for a directory that is not an NFS mount, whatever its name',
    () => {
      for (const target of ['/', "/it's here", '/a b'])
        expect(
          execFileSync(
            'bash',
            [
              '-c',
              getRequiredCommands([checkSchema.parse({ mount: { ...spec, target } })], machines)[0]
                ?.run ?? 'false',
            ],
            { encoding: 'utf8' },
          ),
        ).toBe('');
    },
  );
});

describe('command', () => {
  const check = {
    command: {
      description: 'The page is there',
      run: 'cat page',
      on: 'one-node',
      matches: '^Hello',
    },
  };
  const withOutputs = (output: Record<string, { output: string; exitCode: number | null }>) =>
    editState('vip-started', (draft) => {
      for (const [name, result] of Object.entries(output))
        getMachine(draft, name).commandOutputs = { 'cat page': result };
    });
  const matching = { output: 'Hello\n', exitCode: 0 };
  const failing = { output: 'cat: page: No such file or directory\n', exitCode: 1 };
  const timedOut = { output: '', exitCode: null };

  it.each<[string, ClusterState, string, VerdictStatus, string]>([
    [
      'passes one-node when exactly one node matches',
      withOutputs({ node1: matching, node2: failing }),
      'one-node',
      'passed',
      'On node1: "Hello".',
    ],
    [
      'quotes the output of each machine if the outputs differ',
      withOutputs({ node1: matching, node2: { ...matching, output: 'Hello again' } }),
      'nodes',
      'passed',
      'On node1: "Hello". On node2: "Hello again".',
    ],
    [
      'fails one-node when both nodes match',
      withOutputs({ node1: matching, node2: matching }),
      'one-node',
      'failed',
      'Only one node should produce this output.',
    ],
    [
      'is unknown when one node does not match and the other times out',
      withOutputs({ node1: failing, node2: timedOut }),
      'one-node',
      'unknown',
      'timed out on node2',
    ],
    [
      'passes nodes when every node matches',
      withOutputs({ node1: matching, node2: matching }),
      'nodes',
      'passed',
      'On node1 and node2',
    ],
    [
      'fails nodes when one node does not match',
      withOutputs({ node1: matching, node2: failing }),
      'nodes',
      'failed',
      '(exit code 1)',
    ],
    [
      'omits exit code 1 after a sentence',
      withOutputs({
        node1: { output: 'No page.', exitCode: 1 },
        node2: { output: 'Killed.', exitCode: 137 },
      }),
      'one-node',
      'failed',
      'On node1: "No page." On node2: "Killed." (exit code 137).',
    ],
    [
      'passes nowhere when no machine matches',
      withOutputs({ node1: failing, node2: failing, storage: failing }),
      'nowhere',
      'passed',
      'No such file',
    ],
    [
      'fails nowhere when a machine matches',
      withOutputs({ node1: matching, node2: failing, storage: failing }),
      'nowhere',
      'failed',
      'On node1',
    ],
    [
      'is unknown when the command was not run',
      recordedState('vip-started'),
      'node1',
      'unknown',
      "halab has no result for this check's shell command, because the command did not run on node1.",
    ],
  ])('%s', (_, state, on, status, evidence) => {
    const verdict = evaluate(state, { command: { ...check.command, on } });
    expect(verdict.evidence).toContain(evidence);
    expect(verdict.status).toBe(status);
  });

  it('runs the command on the machines that the selector needs', () => {
    const runOn = (on: string): readonly string[] | undefined =>
      getRequiredCommands([checkSchema.parse({ command: { ...check.command, on } })], machines)[0]
        ?.on;
    expect(runOn('one-node')).toEqual(['node1', 'node2']);
    expect(runOn('nowhere')).toEqual(['node1', 'node2', 'storage']);
    expect(runOn('storage')).toEqual(['storage']);
  });

  it('rejects an invalid pattern', () => {
    expect(checkSchema.safeParse({ command: { ...check.command, matches: '(' } }).success).toBe(
      false,
    );
  });
});

describe('findCommonMistakes', () => {
  const formatMistakes = (state: ClusterState): string =>
    findCommonMistakes({ state, machines }).join('\n');

  it.each([
    ['no-quorum-policy-ignore', 'no-quorum-policy is set to "ignore"'],
    ['leftover-ban', 'cli-ban-vip-on-node2 is left over from a manual move'],
    ['leftover-prefer', 'cli-prefer-vip is left over from a manual move'],
    ['apache-enabled', 'apache2.service starts at boot on'],
    ['vip-maintenance-mode', 'The whole cluster is in maintenance mode'],
    ['drbd-new', 'The disk of the DRBD resource r0 is Inconsistent on node1'],
  ])('reports the mistake in %s', (name, text) => {
    const state =
      name === 'apache-enabled'
        ? editState(name, (draft) =>
            editBothViews(draft, (_, cib) => {
              cib.resources.push({
                ...(cib.resources[0] as (typeof cib.resources)[number]),
                id: 'web',
                agent: 'ocf:heartbeat:apache',
              });
            }),
          )
        : recordedState(name);
    expect(formatMistakes(state)).toContain(text);
  });

  it('reports fencing that is set up but disabled', () => {
    const state = editState('vip-started', (draft) => {
      getMachine(draft, 'node1').units['sbd.service'] = {
        load: 'loaded',
        active: 'active',
        sub: 'running',
        enabled: 'enabled',
      };
    });
    expect(formatMistakes(state)).toContain('Fencing is disabled (stonith-enabled is false)');
  });

  it('reports an NFS server that mounts its own export by host name', () => {
    const state = editState('vip-started', (draft) => {
      const node = getMachine(draft, 'node1');
      node.hosts.push({ ip: '192.168.56.11', names: ['node1'] });
      node.mounts.push({ source: 'node1:/srv/share', target: '/mnt', type: 'nfs4', options: [] });
    });
    expect(formatMistakes(state)).toContain('node1 mounts its own NFS export node1:/srv/share');
  });

  it.each(['bare', 'vip-started', 'two-online', 'drbd-two-nodes', 'node1-standby'])(
    'finds nothing in %s',
    (name) => expect(formatMistakes(recordedState(name))).toBe(''),
  );
});
