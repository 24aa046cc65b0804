import { describe, expect, it } from 'vitest';
import { diagnoseLabFacts } from '../../../src/app/diagnosis/diagnose.ts';
import { getMachineCell, getNetworkCell } from '../../../src/app/live/cells.ts';
import { PingClient } from '../../../src/app/live/ping-client.ts';
import { formatLink } from '../../../src/cli/commands/status.ts';
import { parseDevices } from '../../../src/cluster/parse/system.ts';
import type { ClusterState } from '../../../src/cluster/state.ts';
import type { Lab } from '../../../src/lab/state/lab.ts';
import { getMachine, getNodeView } from '../../checks/state-builder.ts';
import { recordedState } from '../../fixtures/load.ts';
import {
  addLinkFault,
  balancerCourse,
  balancerLab,
  createBalancerState,
  createBareState,
  createThreeNodeState,
  threeNodeLab,
  topologyViews,
} from './topology-views.ts';
import { buildTestView } from './view-builder.ts';

describe('links', () => {
  const describeNode1 = (state: ClusterState, lab = threeNodeLab) =>
    buildTestView(state, { lab })
      .machines.slice(0, 1)
      .flatMap((machine) => [getMachineCell(machine), getNetworkCell(machine, 'backup')])
      .map((cell) => `${cell?.sign}: ${cell?.text}`);

  it('reads the bond of an interface', () => {
    expect(parseDevices('[{"ifname":"eth1"},{"ifname":"eth2","master":"bond0"}]').masters).toEqual({
      eth2: 'bond0',
    });
  });

  it('does not show a spare interface as down', () => {
    expect(describeNode1(createBareState(threeNodeLab))).toEqual(['good: on', 'good: eth2']);
  });

  it.each([
    [[], 'good: on', 'good: eth2+eth3'],
    [['eth1', 'eth3'], 'good: on', 'warning: eth3 down'],
    [['eth2', 'eth3'], 'good: on', 'bad: eth2+eth3 down'],
    [['eth1', 'eth2', 'eth3'], 'bad: cable unplugged', 'bad: eth2+eth3 down'],
  ])('shows a bond when %j are down', (devices, ...expected) => {
    const state = createThreeNodeState();
    for (const device of devices) getMachine(state, 'node1').carrier[device] = false;
    expect(describeNode1(state)).toEqual(expected);
  });

  it.each([
    ['node1', 'eth3', 'warning: eth3 loss'],
    ['node1', 'backup', 'warning: eth2 loss'],
    ['node1', 'cluster', 'good: eth2+eth3'],
    ['node2', 'backup', 'good: eth2+eth3'],
  ])('shows a fault on %s and %s only on that link', (machine, link, expected) => {
    const lab = addLinkFault(threeNodeLab, 'loss', machine, link);
    expect(describeNode1(createThreeNodeState(), lab)[1]).toBe(expected);
  });

  it('lists each link in the status', () => {
    expect(topologyViews['three-nodes'].machines[2]?.links.map(formatLink)).toEqual([
      '192.168.56.13 on cluster: eth1',
      '192.168.57.13 on backup: eth2 down',
      'no address on backup: eth3 (bond0)',
    ]);
  });
});

describe('a course without a resource manager', () => {
  const selectSource = (state: ClusterState, connected: string[]) => {
    const client = new PingClient(balancerLab, null);
    client.update(state);
    return client.selectSource(connected);
  };

  it('shows no cluster status, and no back end as a holder of the address', () => {
    const { machines, address } = topologyViews.balancers;
    expect(machines.filter(({ node }) => node !== null)).toEqual([]);
    expect(address.holders).toEqual([{ machine: 'lb1', isManual: false }]);
  });

  it('shows Pacemaker once the learner has set it up', () => {
    const { machines } = buildTestView(recordedState('vip-started'), { course: balancerCourse });
    expect(machines[0]?.node?.status).toBe('online');
  });

  it('pings from the client, and never from a machine that would answer itself', () => {
    expect(selectSource(createBalancerState(), ['client', 'lb2'])).toBe('client');
    expect(selectSource(createBalancerState(), ['lb1', 'lb2', 'web1'])).toBe('lb2');
  });

  it('pings while no machine holds the address, but not before keepalived is set up', () => {
    const state = createBalancerState();
    getMachine(state, 'lb1').addresses = [];
    expect(selectSource(state, ['client'])).toBe('client');
    expect(selectSource(createBareState(balancerLab), ['client'])).toBeNull();
  });
});

describe('the diagnosis', () => {
  const diagnose = ({ machines }: Lab, state: ClusterState) => {
    const power = Object.fromEntries(machines.map(({ name }) => [name, 'running' as const]));
    return diagnoseLabFacts({ labName: 'default', machines, power, state, vitals: {} });
  };

  it('mentions no cluster in a lab that has none', () => {
    expect(diagnose(balancerLab, createBalancerState())).toMatchObject([
      { status: 'ok', found: expect.not.stringContaining('cluster') },
    ]);
  });

  it('reports a link that is down, but no spare interface', () => {
    const state = createBareState(threeNodeLab);
    getMachine(state, 'node3').carrier.eth2 = false;
    expect(diagnose(threeNodeLab, state)).toMatchObject([{ id: 'link', title: 'node3' }]);
  });

  it.each(['node1', 'node3'])(
    'does not believe an isolated %s that the majority is unclean',
    (name) => {
      const state = createThreeNodeState();
      const { status } = getNodeView(state, name);
      status.quorate = false;
      for (const node of status.nodes) node.unclean = node.name !== name;
      expect(diagnose(threeNodeLab, state)).toMatchObject([
        { id: 'quorum', found: expect.stringContaining(name) },
      ]);
    },
  );
});
