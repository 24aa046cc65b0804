import { describe, expect, it } from 'vitest';
import { auditCluster } from '../../../scripts/audit/audit.ts';
import { editState, getMachine } from '../../checks/state-builder.ts';
import { recordedState } from '../../fixtures/load.ts';

describe('auditCluster', () => {
  it.each([
    'bare',
    'two-online',
    'vip-started',
    'vip-on-node2',
    'one-node-down',
    'node1-standby',
    'drbd-promotable',
    'cups-clone',
    'quorum-done',
  ])('finds no violation in %s', (name) => {
    expect(auditCluster(recordedState(name), 'eth1')).toEqual([]);
  });

  it('finds an address that is active on two machines', () => {
    expect(auditCluster(recordedState('vip-on-both-nodes'), 'eth1')).toContain(
      'Address conflict: 192.168.56.100 is active on node1 and node2 at the same time.',
    );
  });

  it('finds a resource that is active on two nodes', () => {
    const state = editState('vip-started', (draft) => {
      const vip = getMachine(draft, 'node2').pacemaker?.resources[0];
      if (vip === undefined) throw new Error('no resource');
      vip.nodes = ['node2'];
    });
    expect(auditCluster(state, 'eth1')).toContain(
      'The resource vip is active on node1 and node2 at the same time, but must run on only one node.',
    );
  });

  it('finds a haresources group that both nodes hold', () => {
    const state = editState(
      'pair-with-address',
      (draft) => {
        const status = getMachine(draft, 'node2').heartbeat?.status;
        if (!status) throw new Error('no status');
        status.holds = 'all';
      },
      'heartbeat-3.0.6',
    );
    expect(auditCluster(recordedState('pair-with-address', 'heartbeat-3.0.6'), 'eth1')).toEqual([]);
    expect(auditCluster(state, 'eth1')).toEqual([
      'Split brain: both nodes are running the same Heartbeat resources, which normally run only on node1.',
    ]);
  });

  it('finds a clone that is promoted on two nodes', () => {
    const state = editState('quorum-done', (draft) => {
      for (const node of ['node1', 'node2'])
        for (const resource of getMachine(draft, node).pacemaker?.resources ?? [])
          if (resource.role === 'Unpromoted') resource.role = 'Promoted';
    });
    expect(auditCluster(state, 'eth1')).toEqual([
      'The resource disk is active on node1 and node2 at the same time, but must run on only one node.',
    ]);
  });

  it('finds different CIB versions in one cluster', () => {
    const state = editState('two-online', (draft) => {
      const { cib } = getMachine(draft, 'node1');
      if (cib === null) throw new Error('no CIB');
      cib.version = '0.99.0';
    });
    expect(auditCluster(state, 'eth1').join()).toMatch(
      /out of sync: the CIB version is 0\.99\.0 on node1 but /,
    );
  });

  it.each([
    {
      totalVotes: 2,
      quorate: false,
      flags: ['2Node'],
      expected: 'has all 2 votes and should have quorum, but Corosync reports no quorum',
    },
    {
      totalVotes: 1,
      quorate: true,
      flags: ['Quorate'],
      expected: 'reports quorum, although it has only 1 of 2 votes',
    },
    {
      expectedVotes: 3,
      expected: 'Corosync on node1 expects 3 votes, but its corosync.conf defines 2',
    },
    { flags: ['Quorate'], expected: 'Corosync on node1 lacks the quorum flag 2Node' },
    { flags: ['2Node', 'Qdevice'], expected: 'Corosync on node1 has the quorum flag Qdevice' },
  ])('finds an inconsistent quorum: $expected', (testCase) => {
    const { expected, ...change } = testCase;
    const state = editState('two-online', (draft) => {
      Object.assign(getMachine(draft, 'node1').corosync ?? {}, change);
    });
    expect(auditCluster(state, 'eth1').join()).toContain(expected);
  });

  it('finds diverged DRBD peers', () => {
    const state = editState('drbd-promotable', (draft) => {
      const peer = getMachine(draft, 'node1').drbd[0]?.peers[0];
      if (peer === undefined) throw new Error('no peer');
      peer.connection = 'StandAlone';
    });
    expect(auditCluster(state, 'eth1')).toEqual([
      'DRBD resource r0 on node1 is disconnected (StandAlone): the data on the two nodes has diverged.',
    ]);
  });
});
