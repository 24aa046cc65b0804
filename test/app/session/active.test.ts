import { describe, expect, it } from 'vitest';
import { whereTheServiceIs } from '../../../src/app/session/active.ts';
import type { ClusterState } from '../../../src/cluster/state.ts';
import { recordedState } from '../../fixtures/load.ts';

/** A recorded state in which crm_mon has other resources. */
function withResources(...resources: { agent: string; role: string; node: string }[]) {
  const state = recordedState('drbd-promotable');
  const machines = Object.entries(state.machines).map(([name, machine]) => {
    if (!machine.reachable || machine.pacemaker === null) return [name, machine];
    const [like] = machine.pacemaker.resources;
    const mine = resources.map(({ node, ...one }) => ({
      ...like,
      ...one,
      active: one.role !== 'Stopped',
      nodes: one.role === 'Stopped' ? [] : [node],
      parents: one.role === 'Unpromoted' ? [{ id: 'disk-clone', kind: 'clone' }] : [],
    }));
    return [name, { ...machine, pacemaker: { ...machine.pacemaker, resources: mine } }];
  });
  return { ...state, machines: Object.fromEntries(machines) } as ClusterState;
}

const vip = { agent: 'ocf:heartbeat:IPaddr2', role: 'Started', node: 'node2' };
const disk = { agent: 'ocf:heartbeat:Filesystem', role: 'Started', node: 'node1' };
const drbd = { agent: 'ocf:linbit:drbd', node: 'node1' };

describe('the node where the service is', () => {
  it('is that of the promoted disk, before that of a loose address', () => {
    expect(whereTheServiceIs(withResources(vip, { ...drbd, role: 'Promoted' }))).toBe('node1');
  });

  it('is that of the file system, and else of what runs once', () => {
    expect(whereTheServiceIs(withResources(vip, disk))).toBe('node1');
    expect(whereTheServiceIs(withResources({ ...drbd, role: 'Unpromoted' }, vip))).toBe('node2');
  });

  it('is none when nothing runs, or no cluster does', () => {
    expect(whereTheServiceIs(withResources({ ...vip, role: 'Stopped' }))).toBeNull();
    expect(whereTheServiceIs({ observedAt: 0, machines: {} })).toBeNull();
  });
});
