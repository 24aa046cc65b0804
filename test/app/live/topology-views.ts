import type { LabView } from '../../../src/app/live/lab-view.ts';
import { checkSchema } from '../../../src/checks/index.ts';
import type { ClusterState, ReachableMachine } from '../../../src/cluster/state.ts';
import { createStubLab, type Lab } from '../../../src/lab/state/lab.ts';
import type { Topology } from '../../../src/lab/state/topology.ts';
import {
  type Draft,
  editState,
  getMachine,
  getNodeView,
  makeUnreachable,
} from '../../checks/state-builder.ts';
import { buildTestView, heartbeatCourse, labWithFault, samples } from './view-builder.ts';

// Lab views for other topologies than the default. Their states are edited copies of a recording.

const createLab = (topology: Topology): Lab =>
  createStubLab('default', { complete: true, topology });

export const balancerLab = createLab({
  networks: ['front', 'back'],
  machines: [
    { name: 'lb1', role: 'node' },
    { name: 'lb2', role: 'node' },
    { name: 'web1', role: 'server' },
    { name: 'web2', role: 'server' },
    { name: 'client', role: 'client', networks: ['front'] },
  ],
});

const nodes = ['node1', 'node2', 'node3'];
export const threeNodeLab = createLab({
  networks: ['cluster', 'backup'],
  machines: [
    ...nodes.map((name) => ({
      name,
      role: 'node' as const,
      networks: ['cluster', 'backup', 'backup'],
    })),
    { name: 'storage', role: 'storage' },
  ],
});

/** Returns the state of a new lab, in which only the interfaces with an address are up. */
export function createBareState({ machines }: Lab): Draft<ClusterState> {
  return editState('bare', (draft) => {
    const template = getMachine(draft, 'node1');
    draft.machines = {};
    for (const { name, links } of machines) {
      const carrier = Object.fromEntries(links.map(({ device, ip }) => [device, ip !== null]));
      draft.machines[name] = { ...structuredClone(template), name, carrier };
    }
  }) as Draft<ClusterState>;
}

function addVip(machine: Draft<ReachableMachine>, device = 'eth1'): void {
  machine.addresses.push({ device, ip: balancerLab.variables.vip, family: 'inet' });
}

function setService(machine: Draft<ReachableMachine>, name: string, active = 'active'): void {
  machine.units[`${name}.service`] = { load: 'loaded', active, sub: '', enabled: 'enabled' };
}

/** lb1 holds the virtual IP address. The back ends have it on lo, as for direct routing. */
export function createBalancerState(): Draft<ClusterState> {
  const state = createBareState(balancerLab);
  for (const number of [1, 2]) {
    setService(getMachine(state, `lb${number}`), 'keepalived');
    setService(getMachine(state, `lb${number}`), 'haproxy');
    setService(getMachine(state, `web${number}`), 'apache2');
    addVip(getMachine(state, `web${number}`), 'lo');
  }
  addVip(getMachine(state, 'lb1'));
  return state;
}

const clones = ['ping', 'dlm', 'lvmlockd', 'shared-lv', 'shared-fs', 'health'];

/** Three nodes with bonds run six clones and six other resources. One resource is stopped. */
export function createThreeNodeState(): Draft<ClusterState> {
  const state = createBareState(threeNodeLab);
  editState('vip-started', (recorded) => {
    const { status, cib } = getNodeView(recorded, 'node1');
    const { corosync, corosyncConf } = getMachine(recorded, 'node1');
    const [resource] = status.resources;
    if (resource === undefined || corosync === null) throw new Error('no cluster was recorded');
    const repeatFirst = <T>([first]: T[]) => nodes.map((name) => ({ ...(first as T), name }));
    status.dc = 'node2';
    status.nodes = repeatFirst(status.nodes);
    status.resources = [
      ...clones.flatMap((id) =>
        nodes.map((node) => ({
          ...resource,
          id,
          nodes: [node],
          parents: [{ kind: 'clone' as const, id: `${id}-clone` }],
        })),
      ),
      ...['vip', 'fence', 'report1', 'report2', 'report3'].map((id, index) => ({
        ...resource,
        id,
        nodes: [`node${(index % 3) + 1}`],
      })),
      { ...resource, id: 'archive', nodes: [] },
    ];
    Object.assign(corosync, {
      members: repeatFirst(corosync.members),
      totalVotes: 3,
      expectedVotes: 3,
    });
    for (const name of nodes)
      Object.assign(
        getMachine(state, name),
        structuredClone({ pacemaker: status, cib, corosync, corosyncConf }),
        {
          carrier: { eth1: true, eth2: true, eth3: true },
          masters: { eth2: 'bond0', eth3: 'bond0' },
        },
      );
  });
  addVip(getMachine(state, 'node1'));
  return state;
}

const entry = ['keepalived', 'haproxy', 'apache2'].map((name) =>
  checkSchema.parse({ unit: { name, active: true, on: 'all' } }),
);
export const balancerCourse = {
  ...heartbeatCourse,
  track: 'keepalived',
  lessons: heartbeatCourse.lessons.slice(0, 1).map((lesson) => ({ ...lesson, entry })),
};

/** Returns the lab with one active fault on a link. */
export const addLinkFault = (lab: Lab, kind: string, machine: string, link: string): Lab => ({
  ...lab,
  state: {
    ...lab.state,
    activeFaults: labWithFault(kind, null, 20).state.activeFaults.map((fault) => ({
      ...fault,
      machine,
      parameters: { link },
    })),
  },
});

const pingFrom = (from: string) => ({
  from,
  samples: samples(`${'|'.repeat(80)}____${'|'.repeat(20)}`)?.samples ?? [],
});

const failing = createBalancerState();
getMachine(failing, 'lb1').carrier.eth1 = false;
addVip(getMachine(failing, 'lb2'));
setService(getMachine(failing, 'lb1'), 'haproxy', 'failed');
getMachine(failing, 'lb2').addresses.push({
  device: 'eth1',
  ip: balancerLab.variables.vip2,
  family: 'inet',
});
makeUnreachable(failing, 'web2');

const degraded = createThreeNodeState();
getMachine(degraded, 'node3').carrier.eth2 = false;

const balancers = { lab: balancerLab, course: balancerCourse, client: pingFrom('client') };

const buildBareView = (topology: Topology): LabView => {
  const lab = createLab(topology);
  return { ...buildTestView(createBareState(lab), { lab }), position: null };
};

export const topologyViews = {
  balancers: buildTestView(createBalancerState(), balancers),
  'balancers-failing': buildTestView(failing, {
    ...balancers,
    lab: addLinkFault(balancerLab, 'unplug', 'lb1', 'front'),
  }),
  'three-nodes': buildTestView(degraded, {
    lab: addLinkFault(threeNodeLab, 'unplug', 'node3', 'eth2'),
    client: pingFrom('storage'),
  }),
  'five-nodes': buildBareView({
    networks: ['public', 'replication', 'san'],
    machines: ['amsterdam', 'berlin', 'copenhagen12', 'dublin', 'espoo'].map((name) => ({
      name,
      role: 'node',
    })),
  }),
  'one-node': buildBareView({
    networks: ['lan'],
    machines: [
      { name: 'laptop', role: 'client' },
      { name: 'solo', role: 'node' },
    ],
  }),
};
