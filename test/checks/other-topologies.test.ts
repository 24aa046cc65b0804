import { describe, expect, it } from 'vitest';
import {
  checkSchema,
  evaluateCheck,
  findActiveNode,
  getFollowUpCommands,
} from '../../src/checks/index.ts';
import { createLayout, getMachines } from '../../src/lab/state/topology.ts';
import { findServiceNode } from '../../src/trial/active-node.ts';
import { balancers, threeNodes } from '../course/topologies.ts';
import { editBothViews, editState, getMachine } from './state-builder.ts';

describe('a virtual IP address on a bonded second network', () => {
  const machines = getMachines(createLayout(balancers));
  const vip = '192.168.57.100';
  const createAddress = (device: string, ip: string) => ({
    device,
    ip,
    family: 'inet' as const,
  });

  /** Returns a state in which each given machine has the address on the given interface. */
  const placeAddress = (holders: Readonly<Record<string, string>>) =>
    editState('bare', (draft) => {
      const template = getMachine(draft, 'node1');
      draft.machines = {};
      for (const { name, links } of machines) {
        const addresses = links.map(({ device, ip }) =>
          createAddress(device.replace('eth2', 'bond0'), ip ?? ''),
        );
        if (holders[name] !== undefined) addresses.push(createAddress(holders[name], vip));
        draft.machines[name] = { ...template, name, addresses };
      }
    });

  it.each([
    [{ lb2: 'bond0' }, 'address.present'],
    [{ lb2: 'vrrp.51' }, 'address.present'],
    [{ lb2: 'bond0', web: 'lo' }, 'address.present'],
    [{ lb2: 'bond0', web: 'bond0' }, 'address.conflict'],
    [{ lb2: 'bond0', lb1: 'lo' }, 'address.conflict'],
    [{ lb2: 'eth1' }, 'address.wrong-interface'],
  ])('is judged on %j as %s', (holders, code) => {
    const check = { address: { ip: vip, on: 'one-node' } };
    expect(evaluateCheck(check, placeAddress(holders), machines).code).toBe(code);
  });

  it('identifies the active node without a resource manager', () => {
    const state = placeAddress({ lb2: 'bond0', web: 'lo' });
    expect(findActiveNode({ address: vip }, state, machines)).toEqual({ node: 'lb2' });
    expect(findServiceNode(state, machines)).toBe('lb2');
    expect(findServiceNode(placeAddress({}), machines)).toBeNull();
  });
});

describe('a cluster of three nodes', () => {
  const machines = getMachines(createLayout(threeNodes));

  it.each([
    ['192.168.57.11', 'corosync-conf.ok'],
    ['192.168.57.12', 'corosync-conf.wrong-link'],
  ])('judges %s as the second link of node1 as %s', (address, code) => {
    const state = editState('vip-started', (draft) => {
      getMachine(draft, 'node1').corosyncConf?.nodes[0]?.addresses.push(address);
    });
    const check = checkSchema.parse({ 'corosync-conf': { nodes: ['node1', 'node2'] } });
    expect(evaluateCheck(check, state, machines).code).toBe(code);
  });

  it('simulates the failure of each node once, on another node', () => {
    const state = editState('vip-started', (draft) => {
      editBothViews(draft, ({ nodes }) => {
        nodes.push(...nodes.slice(1).map((node) => ({ ...node, name: 'node3' })));
      });
      draft.machines.node3 = { ...getMachine(draft, 'node2'), name: 'node3' };
    });
    const simulations = getFollowUpCommands([{ failover: {} }], state, machines)
      .filter(({ run }) => run.includes('crm_simulate'))
      .map(({ run, on }) => `${/node\d/.exec(run)?.[0]} on ${on}`);
    expect(simulations).toEqual(['node1 on node2', 'node2 on node3', 'node3 on node1']);
  });
});
