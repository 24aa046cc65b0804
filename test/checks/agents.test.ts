import { describe, expect, it } from 'vitest';
import { getAgentUnits } from '../../src/checks/agents/index.ts';
import type { VerdictStatus } from '../../src/checks/verdict.ts';
import type { ClusterState } from '../../src/cluster/state.ts';
import { recordedState } from '../fixtures/load.ts';
import { editBothViews, editState, evaluate, getMachine } from './state-builder.ts';

type Case = [
  what: string,
  state: ClusterState,
  check: object,
  status: VerdictStatus,
  evidence: string,
];
const testCases = (cases: Case[]): void =>
  it.each(cases)('%s', (_, state, check, status, evidence) => {
    const verdict = evaluate(state, check);
    expect(verdict.evidence).toBe(evidence);
    expect(verdict.status).toBe(status);
  });

/**
 * Returns a recorded state in which a resource has another agent, and its unit is active where it
 * runs.
 */
const withAgent = (name: string, id: string, agent: string, unit: string): ClusterState =>
  editState(name, (draft) => {
    editBothViews(draft, (status, cib) => {
      for (const resource of [...status.resources, ...cib.resources])
        if (resource.id === id) resource.agent = agent;
    });
    for (const machine of ['node1', 'node2']) {
      const isRunning = getMachine(draft, machine).pacemaker?.resources.some(
        (resource) => resource.id === id && resource.active && resource.nodes.includes(machine),
      );
      getMachine(draft, machine).units[unit] = {
        load: 'loaded',
        active: isRunning === true ? 'active' : 'inactive',
        sub: isRunning === true ? 'running' : 'dead',
        enabled: 'disabled',
      };
    }
  });

const apache = { resource: { agent: 'ocf:heartbeat:apache', started: 'once' } };
const cups = { resource: { agent: 'systemd:cups', started: 'on every node' } };

describe('a service that runs under another agent', () => {
  testCases([
    [
      'rejects systemd:apache2 in place of ocf:heartbeat:apache',
      withAgent('apache-resource', 'web', 'systemd:apache2', 'apache2.service'),
      apache,
      'failed',
      'The cluster has no resource with the agent ocf:heartbeat:apache. There is a similar resource, web, but it uses the agent systemd:apache2.',
    ],
    [
      'rejects service:apache2 in place of ocf:heartbeat:apache',
      withAgent('apache-resource', 'web', 'service:apache2', 'apache2.service'),
      apache,
      'failed',
      'The cluster has no resource with the agent ocf:heartbeat:apache. There is a similar resource, web, but it uses the agent service:apache2.',
    ],
    [
      'accepts systemd:cups.service as systemd:cups',
      withAgent('cups-clone', 'cups', 'systemd:cups.service', 'cups.service'),
      cups,
      'passed',
      'cups is started on node2 and node1, managed and monitored.',
    ],
    [
      'accepts systemd:cups as systemd:cups.service',
      withAgent('cups-clone', 'cups', 'systemd:cups', 'cups.service'),
      { resource: { ...cups.resource, agent: 'systemd:cups.service' } },
      'passed',
      'cups is started on node2 and node1, managed and monitored.',
    ],
    [
      'rejects service:cups in place of systemd:cups',
      withAgent('cups-clone', 'cups', 'service:cups', 'cups.service'),
      cups,
      'failed',
      'The cluster has no resource with the agent systemd:cups. There is a similar resource, cups, but it uses the agent service:cups.',
    ],
    [
      'rejects systemd:cups.socket, which only starts cups on demand',
      editState('cups-clone', (draft) => {
        editBothViews(draft, (status, cib) => {
          for (const resource of [...status.resources, ...cib.resources])
            if (resource.id === 'cups') resource.agent = 'systemd:cups.socket';
        });
        for (const machine of ['node1', 'node2'])
          Object.assign(getMachine(draft, machine).units['cups.service'] ?? {}, {
            active: 'active',
          });
      }),
      cups,
      'failed',
      'The cluster has no resource with the agent systemd:cups. There is a similar resource, cups, but it uses the agent systemd:cups.socket.',
    ],
    [
      'accepts an alias of the unit',
      withAgent('cups-clone', 'cups', 'systemd:nfs-kernel-server', 'nfs-server.service'),
      { resource: { ...cups.resource, agent: 'systemd:nfs-server' } },
      'passed',
      'cups is started on node2 and node1, managed and monitored.',
    ],
    [
      'rejects systemd:srv-web.mount in place of a Filesystem resource',
      withAgent('apache-resource', 'web', 'systemd:srv-web.mount', 'srv-web.mount'),
      {
        resource: {
          agent: 'ocf:heartbeat:Filesystem',
          with: { directory: '/srv/web/' },
          started: 'once',
        },
      },
      'failed',
      'The cluster has no resource with the agent ocf:heartbeat:Filesystem. There is a similar resource, web, but it uses the agent systemd:srv-web.mount.',
    ],
    [
      'accepts a mount unit when the check names that unit',
      withAgent('apache-resource', 'web', 'systemd:srv-web.mount', 'srv-web.mount'),
      { resource: { agent: 'systemd:srv-web.mount', started: 'once' } },
      'passed',
      'web is started on node1, managed and monitored.',
    ],
  ]);

  it('also reports an instance that systemd started on the other node', () => {
    const state = editState('apache-resource', (draft) => {
      editBothViews(draft, (status, cib) => {
        for (const resource of [...status.resources, ...cib.resources])
          if (resource.id === 'web') resource.agent = 'systemd:apache2';
      });
      for (const machine of ['node1', 'node2'])
        Object.assign(getMachine(draft, machine).units['apache2.service'] ?? {}, {
          active: 'active',
        });
    });
    expect(evaluate(state, apache).evidence).toBe(
      'The cluster has no resource with the agent ocf:heartbeat:apache. There is a similar resource, web, but it uses the agent systemd:apache2. systemd started apache2.service on node2, outside the cluster, so that instance would not fail over.',
    );
  });

  it('ignores the same service on a machine that is not a node', () => {
    const state = editState('apache-resource', (draft) => {
      const unit = getMachine(draft, 'storage').units['apache2.service'];
      expect(unit).toBeDefined();
      Object.assign(unit ?? {}, { active: 'active' });
    });
    expect(evaluate(state, apache).status).toBe('passed');
  });

  it('escapes mount unit names as systemd does', () => {
    expect(getAgentUnits('ocf:heartbeat:Filesystem', { directory: '/srv/my-data' })).toEqual([
      'srv-my\\x2ddata.mount',
    ]);
    expect(getAgentUnits('ocf:heartbeat:Filesystem', { directory: '/' })).toEqual(['-.mount']);
  });
});

const ip = '192.168.56.100';
const withNic = (device: string): ClusterState =>
  editState('vip-started', (draft) => {
    editBothViews(draft, (_, cib) => {
      for (const { id, parameters } of cib.resources)
        if (id === 'vip') Object.assign(parameters, { nic: device });
    });
    for (const address of getMachine(draft, 'node1').addresses)
      if (address.ip === ip) address.device = device;
  });
const started = {
  resource: { agent: 'ocf:heartbeat:IPaddr2', with: { ip }, started: 'once' },
};
const managed = { address: { ip, on: 'one-node', managed: true } };
const offNetworkText = (device: string): string =>
  `but that interface is not on the network of this address, so the address is not announced to clients. The address belongs on ${device}.`;

describe('the interface of a virtual IP address', () => {
  testCases([
    [
      'fails the resource check with nic=lo',
      withNic('lo'),
      started,
      'failed',
      `vip puts the address on lo (its "nic" parameter), ${offNetworkText('eth1')}`,
    ],
    [
      'fails the address check with nic=lo',
      withNic('lo'),
      managed,
      'failed',
      `node1 has ${ip} on lo, ${offNetworkText('eth1')}`,
    ],
    [
      'rejects the SSH network (nic=eth0)',
      withNic('eth0'),
      started,
      'failed',
      `vip puts the address on eth0 (its "nic" parameter), ${offNetworkText('eth1')}`,
    ],
    [
      'accepts the cluster interface when nic names it',
      withNic('eth1'),
      started,
      'passed',
      'vip is started on node1, managed and monitored.',
    ],
    [
      'rejects an address that was added to lo manually',
      editState('vip-by-hand-and-cluster-running', (draft) => {
        for (const address of getMachine(draft, 'node1').addresses)
          if (address.ip === ip) address.device = 'lo';
      }),
      { address: { ip, on: 'node1', managed: false } },
      'failed',
      `node1 has ${ip} on lo, ${offNetworkText('eth1')}`,
    ],
  ]);
});

const device = (source: string): ClusterState =>
  editState('nfs-mount-done', (draft) => {
    editBothViews(draft, (_, cib) => {
      for (const { agent, parameters } of cib.resources)
        if (agent === 'ocf:heartbeat:Filesystem') Object.assign(parameters, { device: source });
    });
    for (const name of ['node1', 'node2'])
      for (const mount of getMachine(draft, name).mounts)
        if (mount.target === '/srv/web') mount.source = source;
  });
const files = {
  resource: {
    agent: 'ocf:heartbeat:Filesystem',
    with: { device: 'storage:/srv/export', directory: '/srv/web' },
    started: 'once',
  },
};
const mounted = {
  mount: { target: '/srv/web', source: 'storage:/srv/export', on: 'one-node', managed: true },
};

describe('spellings of a mount source', () => {
  for (const source of [
    'storage:/srv/export',
    '192.168.56.13:/srv/export',
    'storage:/srv/export/',
    '192.168.56.13:/srv//export/',
    'Storage:/srv/export',
  ]) {
    it(`accepts ${source} as storage:/srv/export`, () => {
      expect(evaluate(device(source), files)).toMatchObject({ status: 'passed' });
      expect(evaluate(device(source), mounted)).toMatchObject({ status: 'passed' });
    });
  }

  it('accepts an alias only if /etc/hosts defines it', () => {
    const state = device('nas:/srv/export');
    expect(evaluate(state, files)).toMatchObject({ status: 'failed' });
    const known = structuredClone(state) as ClusterState;
    for (const name of ['node1', 'node2'])
      getMachine(known as never, name).hosts.push({
        ip: '192.168.56.13',
        names: ['nas.lan', 'nas'],
      });
    expect(evaluate(known, files)).toMatchObject({ status: 'passed' });
    expect(evaluate(known, mounted)).toMatchObject({ status: 'passed' });
  });

  it.each(['192.168.56.12:/srv/export', 'node1:/srv/export', '192.168.56.13:/srv/other'])(
    'rejects %s',
    (source) => {
      expect(evaluate(device(source), files).evidence).toContain(
        `device is ${source}, not storage:/srv/export`,
      );
      expect(evaluate(device(source), mounted).evidence).toContain(`mounted from ${source}`);
    },
  );
});

describe('spellings of an NFS export', () => {
  const exported = (client: string, path = '/srv/export'): ClusterState =>
    editState('vip-started', (draft) => {
      getMachine(draft, 'storage').exports.push({ path, client, options: ['rw'] });
    });
  const to = (client: string) => ({
    exported: { path: '/srv/export', to: client, options: ['rw'], on: 'storage' },
  });
  it.each([
    ['192.168.56.0/255.255.255.0', '192.168.56.0/24', 'passed'],
    ['192.168.56.0/24', '192.168.56.0/255.255.255.0', 'passed'],
    ['192.168.56.11/24', '192.168.56.0/24', 'passed'],
    ['192.168.56.0/255.255.0.0', '192.168.56.0/24', 'failed'],
    ['192.168.56.0/255.0.255.0', '192.168.56.0/24', 'failed'],
    ['192.168.56.0/25', '192.168.56.0/24', 'failed'],
    ['192.168.56.11', 'node1', 'passed'],
    ['node1', '192.168.56.11/32', 'passed'],
    ['node2', 'node1', 'failed'],
    ['*', '192.168.56.0/24', 'failed'],
  ])('compares the client %s with the wanted %s: %s', (client, wanted, status) => {
    expect(evaluate(exported(client), to(wanted)).status).toBe(status);
  });

  it('accepts a directory with a trailing slash', () => {
    expect(evaluate(exported('*', '/srv/export/'), to('*')).status).toBe('passed');
  });

  it('accepts a netmask in the clientspec of an exportfs resource', () => {
    const state = editState('nfs-export-done', (draft) =>
      editBothViews(draft, (_, cib) => {
        for (const { agent, parameters } of cib.resources)
          if (agent === 'ocf:heartbeat:exportfs')
            Object.assign(parameters, { clientspec: '192.168.56.0/255.255.255.0' });
      }),
    );
    const check = {
      resource: {
        agent: 'ocf:heartbeat:exportfs',
        with: { clientspec: '192.168.56.0/24' },
        started: 'once',
      },
    };
    expect(evaluate(state, check).status).toBe('passed');
  });
});

it('reports a service that systemd started outside the cluster', () => {
  expect(evaluate(recordedState('apache-started-outside'), apache).evidence).toContain(
    'systemd started apache2.service on node1, outside the cluster',
  );
});
