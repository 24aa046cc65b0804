import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { RunningResource } from '../../src/cluster/pacemaker-state.ts';
import type { ReachableMachine } from '../../src/cluster/state.ts';
import { recordedNames, recordedState } from '../fixtures/load.ts';
import { readAll, serializeStates } from '../fixtures/recorded.ts';

/** Returns a machine of a recorded state. Throws if the machine was unreachable. */
function getMachine(machine: string, name: string): ReachableMachine {
  const state = recordedState(name).machines[machine];
  if (!state?.reachable) throw new Error(`${machine} is unreachable in ${name}`);
  return state;
}
const vip = (name: string, machine = 'node1'): RunningResource | undefined =>
  getMachine(machine, name).pacemaker?.resources.find(({ id }) => id === 'vip');
const hasVip = (machine: string, name: string): boolean =>
  getMachine(machine, name).addresses.some(({ ip }) => ip === '192.168.56.100');

/** The recorded states that are expected to have unreadable parts. */
const EXPECTED_PROBLEMS: Readonly<Record<string, readonly string[]>> = {
  'corosync-conf-broken': ['corosyncConf'],
  // node1 has learned that it was fenced, and its Pacemaker does not respond.
  'fence-own-yes': ['pacemaker', 'cib'],
};

describe('every recorded state', () => {
  it.each(recordedNames())('%s parses without unexpected problems', (name) => {
    const { machines } = recordedState(name);
    expect(Object.keys(machines)).toEqual(['node1', 'node2', 'storage']);
    for (const machine of Object.values(machines)) {
      if (!machine.reachable) continue;
      expect(machine.addresses.some(({ device }) => device === 'eth1')).toBe(true);
      expect(machine.mounts.some(({ target, type }) => target === '/' && type === 'ext4')).toBe(
        true,
      );
      expect(Object.keys(machine.units)).toContain('corosync.service');
      // The machines were slow when these were recorded.
      expect(Math.abs(machine.clockOffsetMs)).toBeLessThan(20_000);
      const parts = machine.problems.map(({ part }) => part);
      expect(parts.filter((part) => !EXPECTED_PROBLEMS[name]?.includes(part))).toEqual([]);
    }
  });
});

describe('the recorded state files', () => {
  const versions = 'pacemaker-3.0.0';

  it("match the recorder's format and contain no long text twice", () => {
    const files = serializeStates(readAll(versions), versions);
    for (const [file, text] of files) expect(readFileSync(file, 'utf8'), file).toBe(text);
  });
});

describe('before there is a cluster', () => {
  it('shows no running cluster software', () => {
    const machine = getMachine('node1', 'bare');
    expect(machine).toMatchObject({
      corosync: null,
      corosyncConf: null,
      pacemaker: null,
      cib: null,
      drbd: [],
    });
    expect(machine.hosts.flatMap(({ names }) => names)).not.toContain('node2');
    expect(machine.units['corosync.service']).toEqual({
      load: 'loaded',
      active: 'inactive',
      sub: 'dead',
      enabled: 'disabled',
    });
  });

  it('shows the entries of /etc/hosts', () => {
    const ips = (name: string, host: string): string[] =>
      getMachine('storage', name)
        .hosts.filter(({ names }) => names.includes(host))
        .map(({ ip }) => ip);
    expect(ips('hosts-right', 'node2')).toEqual(['192.168.56.12']);
    expect(ips('hosts-wrong-address', 'node2')).toEqual(['192.168.56.13']);
    expect(ips('hosts-duplicate', 'node1')).toEqual(['127.0.1.1', '192.168.56.11']);
    expect(ips('hosts-duplicate', 'node2')).toEqual(['192.168.56.12', '192.168.56.99']);
  });

  it('shows a manually added address only on its machine', () => {
    expect([hasVip('node1', 'vip-by-hand'), hasVip('node2', 'vip-by-hand')]).toEqual([true, false]);
    expect(getMachine('node1', 'vip-by-hand').pacemaker).toBeNull();
  });

  it('parses corosync.conf and detects differences by hash', () => {
    const conf = getMachine('node1', 'corosync-conf-only').corosyncConf;
    expect(conf).toMatchObject({ clusterName: 'halab', twoNode: true, defect: null });
    expect(conf?.nodes).toEqual([
      { name: 'node1', addresses: ['192.168.56.11'] },
      { name: 'node2', addresses: ['192.168.56.12'] },
    ]);
    expect(getMachine('node2', 'corosync-conf-only').corosyncConf).toEqual(conf);
    const other = getMachine('node2', 'corosync-conf-differs').corosyncConf;
    expect(other?.twoNode).toBe(false);
    expect(other?.sha256).not.toBe(conf?.sha256);
  });

  it('reports an invalid corosync.conf as a problem and its unit as failed', () => {
    const machine = getMachine('node2', 'corosync-conf-broken');
    expect(machine.corosyncConf).toBeNull();
    expect(machine.problems).toEqual([
      { part: 'corosyncConf', message: expect.stringContaining('corosync.conf:2: ') },
    ]);
    expect(machine.units['corosync.service']?.active).toBe('failed');
  });
});

describe('a cluster', () => {
  it('has members before Pacemaker runs', () => {
    const { corosync, pacemaker, units } = getMachine('node2', 'corosync-only');
    expect(corosync).toMatchObject({ nodeId: 2, quorate: true, expectedVotes: 2, totalVotes: 2 });
    expect(corosync?.flags).toContain('2Node');
    expect(corosync?.members.map(({ name }) => name)).toEqual(['node1', 'node2']);
    expect(units['corosync.service']).toMatchObject({ active: 'active', sub: 'running' });
    expect(pacemaker).toBeNull();
  });

  it('is idle when its DC is in S_IDLE', () => {
    const { dc, nodes, quorate } = getMachine('node1', 'two-online').pacemaker ?? {};
    expect({ quorate, online: nodes?.map(({ name, online }) => [name, online]) }).toEqual({
      quorate: true,
      online: [
        ['node1', true],
        ['node2', true],
      ],
    });
    expect(getMachine(dc ?? '', 'two-online').pacemaker?.dcState).toBe('S_IDLE');
    expect(getMachine('node1', 'two-online').cib?.properties['stonith-enabled']).toBe('false');
    expect(getMachine('node1', 'fencing-unset').cib?.properties).not.toHaveProperty(
      'stonith-enabled',
    );
  });

  it('shows standby and maintenance with their node attributes', () => {
    const flags = (name: string): unknown => {
      const { pacemaker, cib } = getMachine('node1', name);
      return pacemaker?.nodes.map((node) => [
        node.name,
        node.standby,
        node.maintenance,
        cib?.nodeAttributes[node.name]?.standby,
      ]);
    };
    expect(flags('node1-standby')).toEqual([
      ['node1', true, false, 'on'],
      ['node2', false, false, undefined],
    ]);
    expect(flags('node2-standby-until-reboot')).toEqual([
      ['node1', false, false, undefined],
      ['node2', true, false, 'on'],
    ]);
    expect(flags('node1-maintenance')).toEqual([
      ['node1', false, true, undefined],
      ['node2', false, false, undefined],
    ]);
  });

  it('shows its defaults and properties', () => {
    expect(getMachine('node1', 'stickiness-set').cib?.resourceDefaults).toEqual({
      'resource-stickiness': '100',
    });
    expect(getMachine('node1', 'no-quorum-policy-ignore').cib?.properties['no-quorum-policy']).toBe(
      'ignore',
    );
  });
});

describe('a virtual IP', () => {
  it('has a resource, an address and a monitor when it is started', () => {
    const resource = vip('vip-started');
    expect(resource).toMatchObject({
      agent: 'ocf:heartbeat:IPaddr2',
      role: 'Started',
      managed: true,
      failed: false,
      targetRole: null,
    });
    expect(resource?.nodes).toHaveLength(1);
    expect(hasVip(resource?.nodes[0] ?? '', 'vip-started')).toBe(true);
    expect(getMachine('node2', 'vip-started').cib?.resources).toEqual([
      {
        id: 'vip',
        kind: 'primitive',
        agent: 'ocf:heartbeat:IPaddr2',
        parameters: { ip: '192.168.56.100', cidr_netmask: '24' },
        meta: {},
        operations: [
          {
            name: 'monitor',
            intervalSeconds: 10,
            timeoutSeconds: 20,
            onFail: null,
            role: null,
            enabled: true,
          },
        ],
        hasParameterRules: false,
        parent: null,
      },
    ]);
    expect(getMachine('node1', 'vip-no-monitor').cib?.resources[0]?.operations).toEqual([]);
  });

  it('is shown as stopped in the status and the CIB when it is disabled', () => {
    expect(vip('vip-resource-stopped')).toMatchObject({
      role: 'Stopped',
      targetRole: 'Stopped',
      active: false,
      nodes: [],
    });
    expect(getMachine('node1', 'vip-resource-stopped').cib?.resources[0]?.meta).toEqual({
      'target-role': 'Stopped',
    });
    expect(vip('vip-disabled-but-address-by-hand')).toMatchObject({ role: 'Stopped' });
    expect(hasVip('node1', 'vip-disabled-but-address-by-hand')).toBe(true);
  });

  it('has a failure and a fail count after a failed monitor', () => {
    const { failures, failCounts } = getMachine('node2', 'vip-failed').pacemaker ?? {};
    expect(failures).toEqual([
      expect.objectContaining({ resource: 'vip', operation: 'monitor', exitStatus: 'Not running' }),
    ]);
    expect(failCounts).toEqual([expect.objectContaining({ resource: 'vip', count: 1 })]);
    expect(vip('vip-failed')?.role).toBe('Started');
  });

  it('has an infinite fail count and a reason after a failed start', () => {
    const { failures, failCounts } = getMachine('node1', 'vip-start-failed').pacemaker ?? {};
    expect(failures?.[0]).toMatchObject({
      resource: 'vip',
      operation: 'start',
      exitStatus: 'Not configured',
      exitReason: '[findif] failed',
    });
    expect(failCounts?.[0]?.count).toBe(Number.POSITIVE_INFINITY);
    expect(vip('vip-start-failed')?.role).toBe('Stopped');
    expect(vip('vip-fencing-unset')?.role).toBe('Stopped');
  });

  it('can be unmanaged or in maintenance', () => {
    expect(vip('vip-unmanaged')).toMatchObject({
      managed: false,
      maintenance: false,
      role: 'Started',
    });
    expect(vip('vip-maintenance-mode')).toMatchObject({ managed: false, maintenance: true });
    expect(vip('node1-maintenance')).toMatchObject({ maintenance: true });
  });

  it('leaves constraints behind after a manual move', () => {
    expect(getMachine('node1', 'leftover-prefer').cib?.constraints).toEqual([
      expect.objectContaining({
        id: 'cli-prefer-vip',
        kind: 'location',
        attributes: expect.objectContaining({ rsc: 'vip', score: 'INFINITY' }),
      }),
    ]);
    const { cib, pacemaker } = getMachine('node1', 'leftover-ban');
    const [ban] = pacemaker?.bans ?? [];
    expect(ban).toMatchObject({
      resource: 'vip',
      weight: Number.NEGATIVE_INFINITY,
      promotedOnly: false,
    });
    expect(cib?.constraints[0]?.id).toBe(`cli-ban-vip-on-${ban?.node}`);
    expect(vip('leftover-ban')?.nodes).not.toContain(ban?.node);
    expect(getMachine('node1', 'vip-on-node2').cib?.constraints).toEqual([]);
    expect(vip('vip-on-node2')?.nodes).toEqual(['node2']);
  });

  it('can be in a group or defined twice', () => {
    expect(vip('vip-in-group')?.parents).toEqual([{ id: 'web', kind: 'group' }]);
    expect(
      getMachine('node1', 'vip-in-group').cib?.resources.map(({ id, kind, parent }) => [
        id,
        kind,
        parent,
      ]),
    ).toEqual([
      ['web', 'group', null],
      ['vip', 'primitive', 'web'],
      ['dummy', 'primitive', 'web'],
    ]);
    expect(
      getMachine('node1', 'vip-two-resources').pacemaker?.resources.map(({ id }) => id),
    ).toEqual(['vip', 'vip2']);
  });
});

describe('services', () => {
  it('appear as units but not as resources when systemd started them', () => {
    const { units, pacemaker } = getMachine('node1', 'apache-started-outside');
    expect(units['apache2.service']).toMatchObject({ active: 'active', enabled: 'disabled' });
    expect(pacemaker?.resources.map(({ id }) => id)).toEqual(['vip']);
    expect(getMachine('node1', 'apache-enabled').units['apache2.service']).toMatchObject({
      active: 'inactive',
      enabled: 'enabled',
    });
    expect(getMachine('node2', 'apache-enabled').units['apache2.service']?.enabled).toBe(
      'disabled',
    );
  });

  it('can be colocated with and ordered after the virtual IP', () => {
    const { pacemaker, cib } = getMachine('node1', 'apache-resource');
    const web = pacemaker?.resources.find(({ id }) => id === 'web');
    expect(web).toMatchObject({ agent: 'ocf:heartbeat:apache', role: 'Started' });
    expect(web?.nodes).toEqual(vip('apache-resource')?.nodes);
    expect(cib?.constraints.map(({ id, kind }) => [id, kind])).toEqual([
      ['web-with-vip', 'colocation'],
      ['vip-then-web', 'order'],
    ]);
  });
});

describe('a degraded cluster', () => {
  it('shows a lost node as offline', () => {
    const { machines } = recordedState('one-node-down');
    expect(machines.node2).toEqual({
      down: 'off',
      name: 'node2',
      reachable: false,
      reason: expect.stringContaining('refused'),
    });
    const { corosync, pacemaker } = getMachine('node1', 'one-node-down');
    expect(corosync?.members.map(({ name }) => name)).toEqual(['node1']);
    expect(corosync).toMatchObject({ quorate: true, expectedVotes: 2, totalVotes: 1 });
    expect(pacemaker?.nodes.map(({ name, online }) => [name, online])).toEqual([
      ['node1', true],
      ['node2', false],
    ]);
    expect(vip('one-node-down')?.nodes).toEqual(['node1']);
  });

  it('has no DC right after it starts', () => {
    for (const machine of ['node1', 'node2']) {
      expect(getMachine(machine, 'just-started').pacemaker).toMatchObject({
        dc: null,
        dcState: null,
        quorate: false,
      });
    }
    expect(getMachine('node1', 'node2-joining').pacemaker?.dc).toBe('node1');
    expect(getMachine('node2', 'node2-joining').pacemaker?.dc).toBeNull();
    expect(getMachine('node2', 'node2-pacemaker-stopped')).toMatchObject({
      pacemaker: null,
      cib: null,
      corosync: { quorate: true },
    });
  });

  it('has a DC and the address in each partition after a split', () => {
    for (const machine of ['node1', 'node2']) {
      const { corosync, pacemaker } = getMachine(machine, 'split-membership');
      expect(corosync).toMatchObject({ quorate: true, members: [{ name: machine }] });
      expect(pacemaker?.dc).toBe(machine);
      expect(hasVip(machine, 'split-membership')).toBe(true);
    }
    expect(vip('vip-on-both-nodes')).toMatchObject({
      nodes: ['node2', 'node1'],
      blocked: true,
      failed: true,
    });
  });

  it('blocks a resource that it cannot stop', () => {
    expect(vip('vip-stop-failed-blocked')).toMatchObject({
      role: 'Started',
      failed: true,
      blocked: true,
      managed: false,
    });
    expect(getMachine('node1', 'vip-stop-failed-blocked').pacemaker?.failures[0]).toMatchObject({
      resource: 'vip',
      operation: 'stop',
    });
  });
});

describe('clones', () => {
  const instances = (name: string, id: string): unknown =>
    getMachine('node1', name)
      .pacemaker?.resources.filter((resource) => resource.id === id)
      .map(({ role, nodes, parents }) => [role, nodes, parents[0]?.id]);

  it('have one instance per node', () => {
    expect(instances('cups-clone', 'cups')).toEqual([
      ['Started', ['node2'], 'cups-clone'],
      ['Started', ['node1'], 'cups-clone'],
    ]);
    expect(instances('clone-one-failed', 'cups')).toEqual([
      ['Started', ['node1'], 'cups-clone'],
      ['Stopped', [], 'cups-clone'],
    ]);
  });

  it('can have promoted and unpromoted instances', () => {
    expect(instances('drbd-promotable', 'data')).toEqual([
      ['Promoted', ['node1'], 'data-clone'],
      ['Unpromoted', ['node2'], 'data-clone'],
    ]);
    const data = getMachine('node1', 'drbd-promotable').cib?.resources.find(
      ({ id }) => id === 'data',
    );
    expect(
      data?.operations.map(({ name, role, intervalSeconds: interval }) => [name, role, interval]),
    ).toContainEqual(['monitor', 'Promoted', 29]);
  });
});

describe('DRBD 8.4', () => {
  const r0 = (machine: string, name: string): unknown => getMachine(machine, name).drbd;
  const resource = (role: string, disk: string, peer: object): unknown => [
    {
      name: 'r0',
      role,
      volumes: [{ disk }],
      peers: [{ name: 'peer', ...peer }],
    },
  ];
  const connected = (role: string, disk: string): object => ({
    connection: 'Connected',
    role,
    volumes: [{ disk, replication: 'Established' }],
  });

  it('is Inconsistent on both sides when new, then UpToDate', () => {
    expect(r0('node1', 'drbd-new')).toEqual(
      resource('Secondary', 'Inconsistent', connected('Secondary', 'Inconsistent')),
    );
    expect(r0('node1', 'drbd-two-nodes')).toEqual(
      resource('Primary', 'UpToDate', connected('Secondary', 'UpToDate')),
    );
    expect(r0('node2', 'drbd-two-nodes')).toEqual(
      resource('Secondary', 'UpToDate', connected('Primary', 'UpToDate')),
    );
    expect(r0('storage', 'drbd-two-nodes')).toEqual([]);
  });

  it('shows a node that waits for its peer', () => {
    expect(r0('node2', 'drbd-standalone')).toMatchObject(
      resource('Secondary', 'UpToDate', { connection: 'Connecting', role: 'Unknown' }) as object,
    );
  });
});
