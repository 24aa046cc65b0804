import { describe, expect, it } from 'vitest';
import type { ClusterState } from '../../src/cluster/state.ts';
import { findServiceNode } from '../../src/trial/active-node.ts';
import { machines, recordedState } from '../fixtures/load.ts';

/** Returns a recorded state with its crm_mon resources replaced by the given ones. */
function withResources(...resources: { agent: string; role: string; node: string }[]) {
  const state = recordedState('drbd-promotable');
  const machines = Object.entries(state.machines).map(([name, machine]) => {
    if (!machine.reachable || machine.pacemaker === null) return [name, machine];
    const [template] = machine.pacemaker.resources;
    const replaced = resources.map(({ node, ...resource }) => ({
      ...template,
      ...resource,
      active: resource.role !== 'Stopped',
      nodes: resource.role === 'Stopped' ? [] : [node],
      parents: resource.role === 'Unpromoted' ? [{ id: 'disk-clone', kind: 'clone' }] : [],
    }));
    return [name, { ...machine, pacemaker: { ...machine.pacemaker, resources: replaced } }];
  });
  return { ...state, machines: Object.fromEntries(machines) } as ClusterState;
}

const vip = { agent: 'ocf:heartbeat:IPaddr2', role: 'Started', node: 'node2' };
const disk = { agent: 'ocf:heartbeat:Filesystem', role: 'Started', node: 'node1' };
const drbd = { agent: 'ocf:linbit:drbd', node: 'node1' };

describe('findServiceNode', () => {
  it('prefers the node with the promoted DRBD resource to the one with the address', () => {
    expect(findServiceNode(withResources(vip, { ...drbd, role: 'Promoted' }), machines)).toBe(
      'node1',
    );
  });

  it('falls back to the file system, then to any uncloned resource', () => {
    expect(findServiceNode(withResources(vip, disk), machines)).toBe('node1');
    expect(findServiceNode(withResources({ ...drbd, role: 'Unpromoted' }, vip), machines)).toBe(
      'node2',
    );
  });

  it('ignores a fence device', () => {
    const fence = { agent: 'stonith:fence_virt', role: 'Started', node: 'node1' };
    expect(findServiceNode(withResources(fence, vip), machines)).toBe('node2');
  });

  it('returns null when no resource or no cluster is running', () => {
    expect(findServiceNode(withResources({ ...vip, role: 'Stopped' }), machines)).toBeNull();
    expect(findServiceNode({ observedAt: 0, machines: {} }, machines)).toBeNull();
  });
});
