import { describe, expect, it } from 'vitest';
import { getBusyReason } from '../../src/cluster/idle.ts';
import type { ClusterState } from '../../src/cluster/state.ts';
import {
  type Draft,
  editBothViews,
  editState,
  getMachine,
  getNodeView,
  makeUnreachable,
} from '../checks/state-builder.ts';
import { recordedState } from '../fixtures/load.ts';

describe('reports no reason for an idle cluster', () => {
  const idle = [
    'bare',
    'hosts-right',
    'corosync-only',
    'two-online',
    'vip-started',
    'vip-unmanaged',
    'node1-standby',
    'one-node-down',
    'node2-pacemaker-stopped',
    'vip-on-both-nodes',
  ];
  it.each(idle)('%s', (name) => {
    expect(getBusyReason(recordedState(name))).toBeNull();
  });

  it('ignores a service that systemd keeps restarting', () => {
    const state = editState('two-online', (draft) => {
      Object.assign(getMachine(draft, 'node1').units['apache2.service'] ?? {}, {
        active: 'activating',
        sub: 'auto-restart',
      });
    });
    expect(getBusyReason(state)).toBeNull();
  });
});

describe('reports why a recorded cluster is busy', () => {
  it.each(['just-started', 'node2-joining'])('%s', (name) => {
    expect(getBusyReason(recordedState(name))).toBe(
      'Pacemaker has not elected a designated controller (DC) yet. The first election takes about 20 s.',
    );
  });
});

describe('reports why an edited cluster is busy', () => {
  const busy: [string, (draft: Draft<ClusterState>) => void, string][] = [
    [
      'two-online',
      (draft) =>
        editBothViews(draft, (status) => {
          status.dc = null;
        }),
      'Pacemaker has not elected a designated controller (DC) yet. The first election takes about 20 s.',
    ],
    [
      'two-online',
      (draft) => {
        Object.assign(getMachine(draft, 'node1'), { pacemaker: null, cib: null });
      },
      'Pacemaker has started on node1 but is not responding yet.',
    ],
    [
      'corosync-only',
      (draft) => {
        Object.assign(getMachine(draft, 'node2'), {
          corosync: null,
          problems: [{ part: 'corosync', message: 'exit code 1: Cannot initialize CFG service' }],
        });
      },
      'Corosync has started on node2 but is not responding yet.',
    ],
    [
      'corosync-only',
      (draft) => {
        Object.assign(getMachine(draft, 'node1').units['pacemaker.service'] ?? {}, {
          active: 'activating',
          sub: 'start',
        });
      },
      'pacemaker.service is activating on node1.',
    ],
    [
      'two-online',
      (draft) =>
        editBothViews(draft, (status) => {
          for (const node of status.nodes) node.pending = node.name === 'node2';
        }),
      'node2 is joining the cluster.',
    ],
    [
      'two-online',
      (draft) => {
        getNodeView(draft, 'node2').status.dcState = 'S_POLICY_ENGINE';
      },
      'The cluster is busy: its designated controller is in state S_POLICY_ENGINE.',
    ],
    [
      'two-online',
      (draft) => {
        getNodeView(draft, 'node2').status.dcState = null;
        getMachine(draft, 'node2').problems = [
          { part: 'pacemaker.dcState', message: 'no answer in time' },
        ];
      },
      "Pacemaker's designated controller (DC) on node2 is not responding.",
    ],
    [
      'vip-started',
      (draft) =>
        editBothViews(draft, (status) => {
          for (const resource of status.resources) resource.pending = 'Starting';
        }),
      'vip is starting.',
    ],
    [
      'vip-started',
      (draft) => makeUnreachable(draft, 'node2'),
      'node2 is unreachable, but node1 has not detected the failure yet.',
    ],
    [
      'vip-started',
      (draft) => {
        getNodeView(draft, 'node2').cib.version = '0.99.1';
      },
      'node1 and node2 do not have the same configuration yet.',
    ],
  ];
  it.each(busy)('%s', (name, edit, reason) => {
    expect(getBusyReason(editState(name, edit))).toBe(reason);
  });
});
