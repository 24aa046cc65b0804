import { describe, expect, it } from 'vitest';
import { checkSchema, findActiveNode } from '../../src/checks/index.ts';
import { formatMessage } from '../../src/checks/messages.ts';
import type { VerdictStatus } from '../../src/checks/verdict.ts';
import type { ClusterState } from '../../src/cluster/state.ts';
import { machines, recordedState } from '../fixtures/load.ts';
import {
  type Draft,
  editBothViews,
  editState,
  evaluate,
  getMachine,
  getNodeView,
  makeUnreachable,
  powerOff,
} from './state-builder.ts';

const ip = '192.168.56.100';
const agent = 'ocf:heartbeat:IPaddr2';
const vip = { agent, with: { ip } };
const started = { resource: { ...vip, started: 'once', monitor: true } };
const managed = { address: { ip, on: 'one-node', managed: true } };
const manual = { address: { ip, on: 'node1', managed: false } };
const apache = { resource: { agent: 'ocf:heartbeat:apache', started: 'once' } };
const online = { online: { nodes: 'all', dc: true } };
const member = { membership: { nodes: 'all', quorate: true } };
const conf = { 'corosync-conf': { nodes: ['node1', 'node2'], 'two-node': true } };
const node2IsKnown = { hosts: { name: 'node2', ip: '192.168.56.12', on: 'all' } };
const stickiness = { 'resource-default': { name: 'resource-stickiness', 'at-least': 1 } };

type Recorded = [state: string, check: object, evidence: string, status?: VerdictStatus];

describe('passes a correct recorded state', () => {
  const right: Recorded[] = [
    [
      'hosts-right',
      node2IsKnown,
      '/etc/hosts on node1, node2 and storage maps node2 to 192.168.56.12.',
    ],
    ['bare', { address: { ip, on: 'nowhere' } }, 'No machine has 192.168.56.100.'],
    [
      'vip-by-hand-and-cluster-running',
      manual,
      'node1 has 192.168.56.100 on eth1, added manually.',
    ],
    ['vip-started', { address: { ip, on: 'node1' } }, 'node1 has 192.168.56.100 on eth1.'],
    ['corosync-conf-only', conf, 'corosync.conf is the same on node1 and node2'],
    ['corosync-only', member, 'Corosync on node1 and node2 sees node1 and node2, with quorum.'],
    ['two-online', online, 'Online: node1 and node2. The DC is node2.'],
    ['node1-standby', { standby: { nodes: 'one' } }, 'node1 is in standby.'],
    ['node1-standby', { standby: { nodes: ['node1'] } }, 'node1 is in standby.'],
    ['node2-standby-until-reboot', { standby: { nodes: ['node2'] } }, 'node2 is in standby.'],
    ['two-online', { standby: { nodes: 'none' } }, 'No node is in standby.'],
    [
      'two-online',
      { property: { name: 'stonith-enabled', is: false } },
      'stonith-enabled is false.',
    ],
    [
      'two-online',
      { property: { name: 'stonith-enabled', is: 'off' } },
      'stonith-enabled is false.',
    ],
    ['stickiness-set', stickiness, 'The resource default resource-stickiness is 100.'],
    ['stickiness-set', { 'resource-default': { name: 'resource-stickiness', is: 100 } }, 'is 100.'],
    [
      'stickiness-set',
      { resource: { ...vip, started: 'once', meta: { 'resource-stickiness': 100 } } },
      'vip is started on node2',
    ],
    [
      'apache-enabled',
      { unit: { name: 'apache2', active: false, on: 'nodes' } },
      'apache2.service is not running on node1 and node2.',
    ],
    [
      'apache-enabled',
      { unit: { name: 'apache2', enabled: true, on: 'node1' } },
      'starts at boot on node1.',
    ],
    [
      'apache-started-outside',
      { unit: { name: 'apache2.service', active: true, on: ['node1'] } },
      'apache2.service is running on node1.',
    ],
    ['vip-started', started, 'vip is started on node1, managed and monitored.'],
    ['vip-started', managed, 'node1 has 192.168.56.100 on eth1, managed by vip.'],
    [
      'vip-started',
      { resource: { ...vip, started: 'once', on: 'node1', 'monitor-at-most': 10 } },
      'vip is started on node1',
    ],
    [
      'vip-started',
      { resource: { agent, with: { ip, cidr_netmask: '255.255.255.0' }, started: 'once' } },
      'vip is started on node1',
    ],
    [
      'vip-started',
      { resource: { agent, with: { ip, nic: 'eth1' }, started: 'once' } },
      'vip is started on node1',
    ],
    ['vip-in-group', started, 'vip is started on node1'],
    ['vip-in-group', managed, 'managed by vip.'],
    ['vip-on-node2', started, 'vip is started on node2'],
    [
      'vip-no-monitor',
      { resource: { ...vip, started: 'once', monitor: false } },
      'vip is started on node1, managed.',
    ],
    ['node1-standby', started, 'vip is started on node2'],
    ['apache-resource', apache, 'web is started on node1'],
    ['one-node-down', started, 'vip is started on node1, managed and monitored.'],
    ['one-node-down', managed, 'node1 has 192.168.56.100 on eth1, managed by vip.'],
    [
      'one-node-down',
      { online: { nodes: ['node1'], dc: true } },
      'Online: node1. The DC is node1.',
    ],
    [
      'one-node-down',
      { membership: { nodes: ['node1'], quorate: true } },
      'Corosync on node1 sees node1, with quorum.',
    ],
    ['node2-pacemaker-stopped', started, 'vip is started on node1'],
    ['vip-started', { 'no-leftovers': vip }, 'No move constraint, ban or failure remains for vip.'],
  ];
  it.each(right)('%s: %j', (name, check, evidence) => {
    const verdict = evaluate(recordedState(name), check);
    expect(verdict).toMatchObject({
      status: 'passed',
      evidence: expect.stringContaining(evidence),
    });
  });
});

describe('a check on several machines', () => {
  it.each([
    [node2IsKnown, 'node2 and storage'],
    [conf, 'node2'],
    [{ unit: { name: 'corosync', active: true, on: 'nodes' } }, 'node2'],
  ])('names the other machines on which %j fails', (check, others) => {
    expect(evaluate(recordedState('bare'), check).evidence).toContain(`also fails on ${others}.`);
  });

  it('still fails if a later machine does not respond, and does not name that machine', () => {
    const state = editState('bare', (draft) => makeUnreachable(draft, 'node2'));
    expect(evaluate(state, node2IsKnown)).toMatchObject({
      status: 'failed',
      evidence: '/etc/hosts on node1 has no line for node2. This check also fails on storage.',
    });
  });
});

describe('reports the reason for a wrong or unreadable recorded state', () => {
  const wrong: Recorded[] = [
    ['bare', node2IsKnown, '/etc/hosts on node1 has no line for node2.'],
    [
      'hosts-wrong-address',
      node2IsKnown,
      '/etc/hosts on node1 maps node2 to 192.168.56.13, not 192.168.56.12.',
    ],
    [
      'hosts-duplicate',
      node2IsKnown,
      ' as well as 192.168.56.12. Remove the name from the wrong line.',
    ],
    [
      'hosts-duplicate',
      { hosts: { name: 'node1', ip: '192.168.56.11', on: 'node1' } },
      'maps node1 to 127.0.1.1 as well as 192.168.56.11',
    ],
    [
      'vip-by-hand-and-cluster-running',
      { address: { ip, on: 'nowhere' } },
      '192.168.56.100 is still on node1 (eth1), but no machine should have this address.',
    ],
    [
      'vip-by-hand-and-cluster-running',
      { address: { ip, on: 'node2', managed: false } },
      '192.168.56.100 is on node1 (eth1), but it should be on node2.',
    ],
    [
      'vip-started',
      manual,
      'but the cluster resource vip is configured to manage this address. In this task, add the address to node1 manually',
    ],
    ['bare', conf, 'node1 has no /etc/corosync/corosync.conf.'],
    [
      'corosync-conf-only',
      { 'corosync-conf': { nodes: ['node1'] } },
      'corosync.conf on node1 also lists node2, which should not be in the node list.',
    ],
    [
      'corosync-conf-only',
      { 'corosync-conf': { nodes: ['node1', 'node2'], 'two-node': false } },
      'sets two_node, but should not',
    ],
    [
      'corosync-conf-only',
      member,
      'Corosync is not running on node1 (corosync.service is inactive).',
    ],
    [
      'corosync-only',
      { membership: { nodes: 'all', quorate: false } },
      'Corosync on node1 has quorum (2 of 2 votes), but it should not have quorum.',
    ],
    [
      'corosync-only',
      { membership: { nodes: ['node1'], quorate: true } },
      'Corosync on node1 also sees node2, which should not be in the membership.',
    ],
    [
      'corosync-only',
      online,
      'Pacemaker is not running on node1 and node2, or is not responding yet.',
    ],
    [
      'node1-standby',
      online,
      'node1 is in standby, so it runs no resources. Take it out of standby.',
    ],
    ['node1-maintenance', online, 'node1 is in maintenance mode'],
    [
      'two-online',
      { standby: { nodes: 'one' } },
      'No node is in standby, but exactly one node should be.',
    ],
    [
      'node1-standby',
      { standby: { nodes: 'none' } },
      'node1 is in standby, but no node should be.',
    ],
    [
      'fencing-unset',
      { property: { name: 'stonith-enabled', is: false } },
      'stonith-enabled is not set, so its default applies. Set it to false.',
    ],
    [
      'two-online',
      { property: { name: 'stonith-enabled', is: true } },
      'stonith-enabled is false, but it should be true.',
    ],
    [
      'no-quorum-policy-ignore',
      { property: { name: 'no-quorum-policy', is: 'stop' } },
      'no-quorum-policy is ignore, but it should be stop.',
    ],
    [
      'vip-started',
      stickiness,
      'The resource default resource-stickiness is not set; it should be at least 1.',
    ],
    [
      'stickiness-set',
      { 'resource-default': { name: 'resource-stickiness', 'at-least': 200 } },
      'resource-stickiness is 100; it should be at least 200.',
    ],
    [
      'apache-enabled',
      { unit: { name: 'apache2', enabled: false, on: 'nodes' } },
      'On node1, apache2.service is enabled, but it should not start at boot.',
    ],
    [
      'two-online',
      { unit: { name: 'apache2', active: true, on: 'node1' } },
      'On node1, apache2.service is inactive, but it should be running.',
    ],
    [
      'two-online',
      { unit: { name: 'apache2', enabled: true, on: 'node1' } },
      'is disabled, but it should start at boot.',
    ],
    [
      'two-online',
      { unit: { name: 'never-asked', active: false, on: 'node1' } },
      'The state of never-asked.service on node1 is not known.',
      'unknown',
    ],
    ['two-online', started, 'The cluster has no resource with the agent ocf:heartbeat:IPaddr2.'],
    ['bare', started, 'Pacemaker is not running on node1 and node2'],
    ['two-online', { 'no-leftovers': vip }, 'but no such resource exists.'],
    [
      'vip-started',
      { resource: { ...vip, started: 'once', on: 'node2' } },
      'vip is started on node1, but not on node2, where it should run.',
    ],
    [
      'vip-started',
      { resource: { ...vip, started: 'on every node' } },
      'vip is started on node1, but not on node2, where it should run.',
    ],
    [
      'vip-started',
      { resource: { ...vip, started: 'once', 'monitor-at-most': 5 } },
      'runs every 10 s; it should run at least every 5 s.',
    ],
    [
      'vip-started',
      { resource: { ...vip, started: 'once', meta: { 'resource-stickiness': 100 } } },
      'vip does not set the meta attribute resource-stickiness; it should be 100.',
    ],
    [
      'vip-started',
      { resource: { agent, with: { ip, cidr_netmask: 32 }, started: 'once' } },
      'vip: cidr_netmask is 24, not 32.',
    ],
    [
      'vip-start-failed',
      started,
      'No ocf:heartbeat:IPaddr2 resource has the required parameters. vip: ip is 192.168.56.300, not 192.168.56.100.',
    ],
    [
      'vip-start-failed',
      { resource: { agent, started: 'once' } },
      'vip is not started: its start failed on node',
    ],
    [
      'vip-fencing-unset',
      started,
      'Fencing is enabled and there is no fence device, so the cluster starts nothing.',
    ],
    [
      'just-started',
      online,
      'Pacemaker is running but has no DC (Designated Controller) yet. The first election takes about 20 s.',
    ],
    ['just-started', started, 'Pacemaker is running but has no DC (Designated Controller) yet'],
    ['one-node-down', online, 'To start it, run "halab up".'],
    ['one-node-down', member, 'node2 is powered off.'],
    ['one-node-down', { 'corosync-conf': { nodes: ['node1', 'node2'] } }, 'node2 is powered off.'],
    ['one-node-down', { address: { ip, on: 'node2' } }, 'node2 is powered off.'],
    [
      'node2-back-not-started',
      member,
      'Corosync on node1 sees only node1. Check that Corosync is running on node2 with the same corosync.conf, and that the link is up.',
    ],
    [
      'node2-back-not-started',
      online,
      'Pacemaker shows node2 as offline. Is Pacemaker running there?',
    ],
    [
      'node2-pacemaker-stopped',
      online,
      'Pacemaker shows node2 as offline. Is Pacemaker running there?',
    ],
    [
      'node2-joining',
      online,
      'node2 is still joining the cluster: its Pacemaker has not found the other nodes yet.',
    ],
    [
      'clone-one-failed',
      { resource: { agent: 'systemd:cups', started: 'on every node' } },
      'cups is started on node1, but not on node2, where it should run: its start failed on node2 (No DBus object found',
    ],
    [
      'split-membership',
      online,
      'The cluster is partitioned: node1 says the DC is node1, but node2 says the DC is node2. Is their network link down?',
    ],
    ['split-membership', started, 'The cluster is partitioned'],
    [
      'split-membership',
      managed,
      'is on node1 (eth1) and node2 (eth1) at the same time. This is an address conflict',
    ],
    ['split-membership', member, 'Corosync on node1 sees only node1.'],
    [
      'vip-on-both-nodes',
      started,
      'vip is blocked: its stop failed on node1 (Resource agent did not complete within 20s), and the cluster cannot continue safely without fencing.',
    ],
    [
      'vip-on-both-nodes',
      { 'no-leftovers': vip },
      'vip has a fail count of INFINITY on node1, so it cannot run there.',
    ],
    [
      'vip-failed',
      { 'no-leftovers': vip },
      'vip has a fail count of 1 on node1. Fix the cause, then run "crm_resource --cleanup',
    ],
    [
      'leftover-ban',
      { 'no-leftovers': vip },
      'The constraint cli-ban-vip-on-node2 is left over from a manual move. It bans vip from node2 permanently.',
    ],
    [
      'leftover-prefer',
      { 'no-leftovers': vip },
      'The constraint cli-prefer-vip is left over from a manual move. It pins vip to node2 permanently.',
    ],
  ];
  it.each(wrong)('%s: %j', (name, check, evidence, status = 'failed') => {
    const verdict = evaluate(recordedState(name), check);
    expect(verdict).toMatchObject({ status, evidence: expect.stringContaining(evidence) });
  });
});

describe('fails a recorded state that only looks correct', () => {
  const fakes: Recorded[] = [
    [
      'vip-by-hand-and-cluster-running',
      managed,
      'node1 has 192.168.56.100 on eth1, but no cluster resource manages it. An address that was added manually does not fail over.',
    ],
    [
      'vip-by-hand-and-cluster-running',
      started,
      'The cluster has no resource with the agent ocf:heartbeat:IPaddr2.',
    ],
    [
      'vip-disabled-but-address-by-hand',
      managed,
      'but the address was added manually, not by the cluster. vip is configured but disabled (target-role=Stopped).',
    ],
    [
      'vip-disabled-but-address-by-hand',
      started,
      'vip is configured but disabled (target-role=Stopped)',
    ],
    ['vip-resource-stopped', started, 'vip is configured but disabled (target-role=Stopped)'],
    ['vip-resource-stopped', managed, 'No reachable machine has 192.168.56.100.'],
    [
      'vip-unmanaged',
      started,
      'vip is unmanaged (is-managed=false), so the cluster would not recover it.',
    ],
    [
      'vip-unmanaged',
      managed,
      'but its resource vip has a problem. vip is unmanaged (is-managed=false)',
    ],
    [
      'vip-maintenance-mode',
      started,
      'The whole cluster is in maintenance mode (maintenance-mode)',
    ],
    ['vip-maintenance-mode', managed, 'has a problem. The whole cluster is in maintenance mode'],
    ['node1-maintenance', started, 'vip runs on node1, which is in maintenance mode'],
    ['vip-no-monitor', started, 'vip has no monitor operation, so a failure would go undetected.'],
    [
      'vip-two-resources',
      started,
      'vip and vip2 are duplicate resources and would conflict. Keep only one.',
    ],
    [
      'vip-two-resources',
      managed,
      'more than one resource manages this address: vip and vip2. Keep only one of these resources.',
    ],
    [
      'apache-started-outside',
      apache,
      'The cluster has no resource with the agent ocf:heartbeat:apache. systemd started apache2.service on node1, outside the cluster, so that instance would not fail over.',
    ],
  ];
  it.each(fakes)('%s: %j', (name, check, evidence, status = 'failed') => {
    const verdict = evaluate(recordedState(name), check);
    expect(verdict).toMatchObject({ status, evidence: expect.stringContaining(evidence) });
  });
});

type Variation = [
  what: string,
  of: string,
  edit: (draft: Draft<ClusterState>) => void,
  check: object,
  evidence: string,
  status?: VerdictStatus,
];

/** Returns an edit that changes the crm_mon entry and the CIB primitive of vip on both nodes. */
const editVip =
  (
    edit: (
      instance: Draft<ReturnType<typeof findVipInstance>>,
      primitive: Draft<ReturnType<typeof findVipPrimitive>>,
    ) => void,
  ) =>
  (draft: Draft<ClusterState>): void =>
    editBothViews(draft, (status, cib) => edit(findVipInstance(status), findVipPrimitive(cib)));

function findVipInstance(status: ReturnType<typeof getNodeView>['status']) {
  const match = status.resources.find(({ id }) => id === 'vip');
  if (match === undefined) throw new Error('crm_mon has no resource vip.');
  return match;
}

function findVipPrimitive(cib: ReturnType<typeof getNodeView>['cib']) {
  const match = cib.resources.find(({ id }) => id === 'vip');
  if (match === undefined) throw new Error('The CIB has no resource vip.');
  return match;
}

const addAddress = (draft: Draft<ClusterState>, name: string, device = 'eth1'): void =>
  void getMachine(draft, name).addresses.push({ device, ip, family: 'inet' });

describe('does not pass an edited state with', () => {
  const variations: Variation[] = [
    [
      'a failed resource',
      'vip-started',
      editVip((instance) => {
        instance.failed = true;
      }),
      started,
      'vip has failed. Run "crm_mon -1" for details.',
    ],
    [
      'an orphan of the same agent',
      'vip-started',
      (draft) =>
        editBothViews(draft, (status, cib) => {
          findVipInstance(status).orphaned = true;
          cib.resources = [];
        }),
      started,
      'vip is still running, but is orphaned: it is no longer in the configuration.',
    ],
    [
      'one resource in maintenance mode',
      'vip-started',
      editVip((instance) => {
        instance.maintenance = true;
        instance.managed = false;
      }),
      started,
      'vip is in maintenance mode, so the cluster does not manage it.',
    ],
    [
      'a disabled monitor',
      'vip-started',
      editVip((_, { operations }) => {
        for (const operation of operations) operation.enabled = false;
      }),
      started,
      'The monitor of vip never runs: it is disabled (enabled=false).',
    ],
    [
      'a monitor with interval 0',
      'vip-started',
      editVip((_, { operations }) => {
        for (const operation of operations) operation.intervalSeconds = 0;
      }),
      started,
      'The monitor of vip never runs: its interval is 0.',
    ],
    [
      'only a monitor for the role Stopped',
      'vip-started',
      editVip((_, { operations }) => {
        for (const operation of operations) operation.role = 'Stopped';
      }),
      started,
      'has no monitor operation',
    ],
    [
      'a monitor for the role Promoted, which an address never has',
      'vip-started',
      editVip((_, { operations }) => {
        for (const operation of operations) operation.role = 'Promoted';
      }),
      started,
      'The monitor of vip never runs: it is configured for the role Promoted, and vip is never in that role.',
    ],
    [
      'a monitor with on-fail=ignore',
      'vip-started',
      editVip((_, { operations }) => {
        for (const operation of operations) operation.onFail = 'ignore';
      }),
      started,
      'the cluster ignores its failures (on-fail=ignore).',
    ],
    [
      'on-fail=ignore in the operation defaults',
      'vip-started',
      (draft) =>
        editBothViews(draft, (_, cib) => {
          cib.operationDefaults = { 'on-fail': 'Ignore' };
        }),
      started,
      'the cluster ignores its failures (on-fail=ignore).',
    ],
    [
      'two monitors with the same interval',
      'vip-started',
      editVip((_, { operations }) => {
        const monitor = operations.find(({ name }) => name === 'monitor');
        if (monitor) operations.push({ ...monitor, timeoutSeconds: 90 });
      }),
      started,
      'vip has two monitors with the interval 10 s, and Pacemaker runs neither of them.',
    ],
    [
      'the right parameters under another agent',
      'vip-started',
      editVip((instance, primitive) => {
        primitive.agent = 'ocf:pacemaker:Dummy';
        instance.agent = 'ocf:pacemaker:Dummy';
      }),
      started,
      'The cluster has no resource with the agent ocf:heartbeat:IPaddr2. There is a similar resource, vip, but it uses the agent ocf:pacemaker:Dummy.',
    ],
    [
      'a Dummy with the address as a parameter',
      'vip-started',
      editVip((instance, primitive) => {
        primitive.agent = 'ocf:pacemaker:Dummy';
        instance.agent = 'ocf:pacemaker:Dummy';
      }),
      managed,
      'The resource vip has this address in its "ip" parameter, but its agent ocf:pacemaker:Dummy does not assign addresses.',
    ],
    [
      'a clone where a single instance is required',
      'vip-started',
      (draft) =>
        editBothViews(draft, (_, cib) => {
          cib.resources.push({
            id: 'vip-clone',
            kind: 'clone',
            agent: '',
            parameters: {},
            meta: {},
            operations: [],
            parent: null,
          });
          findVipPrimitive(cib).parent = 'vip-clone';
        }),
      started,
      'vip should run on only one node, but it is in the clone vip-clone, so it can run on every node at once.',
    ],
    [
      'a resource that is active on two nodes',
      'vip-started',
      editVip((instance) => {
        instance.nodes = ['node1', 'node2'];
      }),
      started,
      'vip is started on node1 and node2 at once',
    ],
    [
      'a resource that is still starting',
      'vip-started',
      editVip((instance) => {
        instance.pending = 'Starting';
      }),
      started,
      'vip is still starting.',
    ],
    [
      'stop-all-resources set',
      'vip-started',
      (draft) =>
        editBothViews(draft, (status, cib) => {
          cib.properties['stop-all-resources'] = 'true';
          Object.assign(findVipInstance(status), { role: 'Stopped', active: false, nodes: [] });
        }),
      started,
      'the cluster property stop-all-resources stops everything.',
    ],
    [
      'a resource that is not started anywhere',
      'vip-started',
      (draft) =>
        editBothViews(draft, (status) => {
          Object.assign(findVipInstance(status), { role: 'Stopped', active: false, nodes: [] });
        }),
      started,
      'vip is configured, but not started anywhere.',
    ],
    [
      'no quorum',
      'vip-started',
      (draft) =>
        editBothViews(draft, (status) => {
          status.quorate = false;
          Object.assign(findVipInstance(status), { role: 'Stopped', active: false, nodes: [] });
        }),
      started,
      'vip is not started: the cluster has no quorum.',
    ],
    ...(
      [
        [
          'both nodes in standby',
          (status) => {
            for (const node of status.nodes) node.standby = true;
          },
          'vip is not started: no node can run it. node1 and node2 are in standby.',
        ],
        [
          'both nodes in maintenance mode',
          (status) => {
            for (const node of status.nodes) node.maintenance = true;
          },
          'vip is not started: no node can run it. node1 and node2 are in maintenance mode.',
        ],
        [
          'the other node in standby',
          (status) => {
            for (const node of status.nodes) node.standby = node.name === 'node2';
          },
          "vip is not started: no node can run it. The resource's monitor operation failed on node1 (Not running). node2 is in standby.",
        ],
        [
          'bans from both nodes',
          (status) => {
            for (const { name } of status.nodes)
              status.bans.push({
                id: `never-${name}`,
                resource: 'vip',
                node: name,
                weight: Number.NEGATIVE_INFINITY,
                promotedOnly: false,
              });
          },
          'vip is not started: no node can run it. The constraint never-node1 bans the resource from node1. The constraint never-node2 bans the resource from node2.',
        ],
        [
          'a node that is waiting to be fenced',
          (status, cib) => {
            for (const node of status.nodes) node.unclean = node.name === 'node2';
            status.options['stonith-enabled'] = 'true';
            cib.resources.push({
              ...findVipPrimitive(cib),
              id: 'fence',
              agent: 'stonith:fence_virt',
              parameters: {},
            });
          },
          'vip is not started: node2 is unclean, and the cluster waits until it is fenced.',
        ],
        [
          'no quorum',
          (status) => {
            status.quorate = false;
          },
          'vip is not started: the cluster has no quorum.',
        ],
        [
          'fencing without a device',
          (status, cib) => {
            cib.properties['stonith-enabled'] = 'true';
            status.options['stonith-enabled'] = 'true';
          },
          'vip is not started. Fencing is enabled and there is no fence device, so the cluster starts nothing.',
        ],
        [
          'no other obstacle',
          (status) => {
            status.quorate = false;
            status.options['no-quorum-policy'] = 'ignore';
          },
          'vip is not started: its monitor failed on node1 (',
        ],
      ] as [string, Parameters<typeof editBothViews>[1], string][]
    ).map(
      ([title, edit, evidence]): Variation => [
        `an old monitor failure and ${title}`,
        'vip-failed',
        (draft) =>
          editBothViews(draft, (status, cib) => {
            Object.assign(findVipInstance(status), { role: 'Stopped', active: false, nodes: [] });
            edit(status, cib);
          }),
        started,
        evidence,
      ],
    ),
    [
      'a resource blocked by on-fail=block on its monitor',
      'vip-failed',
      (draft) =>
        editBothViews(draft, (status, cib) => {
          Object.assign(findVipInstance(status), { blocked: true, managed: false, failed: true });
          for (const item of findVipPrimitive(cib).operations)
            if (item.name === 'monitor') item.onFail = 'block';
        }),
      started,
      'and on-fail=block prevents recovery. Fix the cause, then run "crm_resource --cleanup --resource vip".',
    ],
    [
      'a resource blocked by on-fail=block in the operation defaults',
      'vip-failed',
      (draft) =>
        editBothViews(draft, (status, cib) => {
          Object.assign(findVipInstance(status), { blocked: true, managed: false, failed: true });
          cib.operationDefaults = { 'on-fail': 'block' };
        }),
      started,
      'vip is blocked: its monitor failed on node1 (',
    ],
    [
      'a resource blocked by multiple-active=block',
      'vip-started',
      (draft) =>
        editBothViews(draft, (status, cib) => {
          Object.assign(findVipInstance(status), {
            blocked: true,
            managed: false,
            nodes: ['node1', 'node2'],
          });
          findVipPrimitive(cib).meta['multiple-active'] = 'block';
        }),
      started,
      'vip is blocked: it is active on node1 and node2 at the same time, and multiple-active=block prevents recovery.',
    ],
    [
      'a group blocked because another member is active twice',
      'vip-in-group',
      (draft) =>
        editBothViews(draft, (status, cib) => {
          Object.assign(findVipInstance(status), { blocked: true, managed: false });
          for (const item of status.resources)
            if (item.id === 'dummy') item.nodes = ['node1', 'node2'];
          for (const item of cib.resources)
            if (item.kind === 'group') item.meta['multiple-active'] = 'block';
        }),
      started,
      'vip is blocked: dummy is active on node1 and node2 at the same time, and multiple-active=block',
    ],
    [
      'a resource blocked by a failed stop, with fencing enabled and no device',
      'vip-on-both-nodes',
      (draft) =>
        editBothViews(draft, (status) => {
          status.options['stonith-enabled'] = 'true';
        }),
      started,
      'and the cluster cannot continue safely without a fence device.',
    ],
    [
      'a resource blocked by a lost ticket',
      'vip-started',
      (draft) =>
        editBothViews(draft, (status, cib) => {
          Object.assign(findVipInstance(status), { blocked: true, managed: false });
          cib.constraints.push({
            id: 't',
            kind: 'ticket',
            attributes: { rsc: 'vip', ticket: 'site-a', 'loss-policy': 'freeze' },
            sets: [],
            hasRules: false,
          });
        }),
      started,
      'vip is blocked: it needs the cluster ticket site-a, which is not granted, and the constraint t sets loss-policy=freeze.',
    ],
    [
      'a resource blocked for an unknown reason',
      'vip-started',
      editVip((instance) => {
        Object.assign(instance, { blocked: true, managed: false });
      }),
      started,
      'vip is blocked: the cluster no longer acts on it. Run "crm_mon -1rf" to see why.',
    ],
    [
      'a property name that this Pacemaker does not support',
      'fencing-unset',
      (draft) =>
        editBothViews(draft, (_, cib) => {
          cib.properties['fencing-enabled'] = 'false';
        }),
      { property: { name: 'stonith-enabled', is: false } },
      'fencing-enabled is false, but Pacemaker 3.0.0-3.0.0 does not support that property name. The name was added in Pacemaker 3.0.2. Set stonith-enabled instead. According to crm_mon, the value in effect is stonith-enabled=true.',
    ],
    [
      'both names of a property, of which this Pacemaker supports the old one',
      'two-online',
      (draft) =>
        editBothViews(draft, (_, cib) => {
          cib.properties['fencing-enabled'] = 'true';
        }),
      { property: { name: 'stonith-enabled', is: true } },
      'stonith-enabled is false, but it should be true.',
    ],
    [
      'a property that is set but not in effect',
      'two-online',
      (draft) =>
        editBothViews(draft, (status) => {
          status.options['stonith-enabled'] = 'true';
        }),
      { property: { name: 'stonith-enabled', is: false } },
      'stonith-enabled is set to false, but that value is not in effect. According to crm_mon, the value in effect is stonith-enabled=true.',
    ],
    [
      'the address added manually on the other node',
      'vip-resource-stopped',
      (draft) => {
        editBothViews(draft, (status) => {
          Object.assign(findVipInstance(status), {
            role: 'Started',
            active: true,
            targetRole: null,
            nodes: ['node1'],
          });
        });
        addAddress(draft, 'node2');
      },
      managed,
      'but the resource for this address, vip, is running on node1. The address on node2 was added manually.',
    ],
    [
      'the address on two machines',
      'vip-started',
      (draft) => addAddress(draft, 'node2'),
      managed,
      'is on node1 (eth1) and node2 (eth1) at the same time. This is an address conflict',
    ],
    [
      'the address twice on one node',
      'vip-started',
      (draft) => addAddress(draft, 'node1', 'eth0'),
      managed,
      'node1 has 192.168.56.100 on eth1 and eth0, but it should have this address only once.',
    ],
    [
      'the address on storage',
      'two-online',
      (draft) => addAddress(draft, 'storage'),
      managed,
      'is on storage (eth1), but it should be on a cluster node.',
    ],
    [
      'the address in a partitioned cluster',
      'vip-started',
      (draft) => {
        for (const name of ['node1', 'node2']) {
          const machine = getMachine(draft, name);
          Object.assign(machine, { pacemaker: { ...machine.pacemaker, dc: name } });
        }
      },
      managed,
      'The cluster is partitioned',
    ],
    [
      'Pacemaker too busy to respond',
      'vip-started',
      (draft) => {
        for (const name of ['node1', 'node2'])
          Object.assign(getMachine(draft, name), {
            pacemaker: null,
            cib: null,
            problems: [{ part: 'cib', message: 'no answer in time' }],
          });
      },
      managed,
      'halab cannot tell whether the cluster added it. The Pacemaker status on node1 could not be read: no answer in time.',
      'unknown',
    ],
    [
      'a manual address while Pacemaker is too busy to confirm that',
      'vip-started',
      (draft) => {
        for (const name of ['node1', 'node2'])
          Object.assign(getMachine(draft, name), { pacemaker: null, cib: null });
      },
      manual,
      'halab cannot tell whether the cluster added it',
      'unknown',
    ],
    [
      'apache started by both the cluster and systemd',
      'apache-resource',
      (draft) => {
        Object.assign(getMachine(draft, 'node2').units['apache2.service'] ?? {}, {
          active: 'active',
          sub: 'running',
        });
      },
      apache,
      'The cluster runs web, but the same service is also running outside the cluster. systemd started apache2.service on node2, outside the cluster',
    ],

    [
      'an isolated node that still runs the resource',
      'vip-started',
      (draft) => {
        const isolated = getNodeView(draft, 'node1').status;
        Object.assign(isolated, { dc: 'node1', quorate: false });
        findVipInstance(getNodeView(draft, 'node2').status).nodes = ['node2'];
      },
      started,
      'node2 and node1 both claim to run vip: the cluster is partitioned.',
    ],
    [
      'nodes that disagree about where the resource runs',
      'vip-started',
      (draft) => {
        findVipInstance(getNodeView(draft, 'node1').status).nodes = ['node2'];
      },
      started,
      'The nodes do not agree: node2 sees vip on node1, but node1 sees it on node2.',
    ],
    [
      'nodes that have different configurations',
      'vip-started',
      (draft) => {
        getNodeView(draft, 'node1').cib.version = '0.99.0';
      },
      started,
      'do not have the same configuration (CIB 0.99.0',
    ],
    [
      'nodes that disagree about the DC',
      'two-online',
      (draft) => {
        getNodeView(draft, 'node1').status.dc = null;
      },
      online,
      'The nodes do not agree on one DC',
    ],

    [
      'a resource on a dead node that the cluster still shows as online',
      'vip-on-node2',
      (draft) => powerOff(draft, 'node2'),
      started,
      'node1 reports vip as started on node2, but node2 cannot be reached (connection refused).',
    ],
    [
      'a resource on an unclean node',
      'vip-on-node2',
      (draft) =>
        editBothViews(draft, (status) => {
          for (const node of status.nodes) node.unclean = node.name === 'node2';
        }),
      started,
      'vip was last seen on node2, which is unclean.',
    ],
    [
      'an unclean node',
      'two-online',
      (draft) =>
        editBothViews(draft, (status) => {
          for (const node of status.nodes) node.unclean = node.name === 'node1';
        }),
      online,
      'node1 is UNCLEAN',
    ],
    [
      'a pending node',
      'two-online',
      (draft) =>
        editBothViews(draft, (status) => {
          for (const node of status.nodes) node.pending = node.name === 'node1';
        }),
      online,
      'node1 is still joining the cluster (Pacemaker shows it as pending).',
    ],
    [
      'all machines powered off',
      'vip-started',
      (draft) => {
        for (const name of Object.keys(draft.machines)) powerOff(draft, name);
      },
      started,
      'node1 is powered off.',
    ],
    [
      'an unreachable machine that might have the address',
      'bare',
      (draft) => makeUnreachable(draft, 'storage'),
      { address: { ip, on: 'nowhere' } },
      'halab could not read the state of storage (no answer within 10 s).',
      'unknown',
    ],

    [
      'a wrong address in corosync.conf',
      'corosync-conf-only',
      (draft) => {
        const node = getMachine(draft, 'node1').corosyncConf?.nodes[1];
        if (node) node.addresses = ['10.0.2.15'];
      },
      conf,
      "corosync.conf on node1 gives node2 the address 10.0.2.15, but that node's address on the cluster network is 192.168.56.12.",
    ],
    [
      'a name in corosync.conf that resolves to the wrong address',
      'corosync-conf-only',
      (draft) => {
        const machine = getMachine(draft, 'node1');
        machine.hosts = [{ ip: '127.0.1.1', names: ['node1'] }];
        const node = machine.corosyncConf?.nodes[0];
        if (node) node.addresses = ['node1'];
      },
      conf,
      'gives node1 the address node1 (127.0.1.1 in /etc/hosts)',
    ],
    [
      'a node without an address in corosync.conf',
      'corosync-conf-only',
      (draft) => {
        const node = getMachine(draft, 'node1').corosyncConf?.nodes[1];
        if (node) node.addresses = [];
      },
      conf,
      'gives node2 no address: its node block lacks "ring0_addr"',
    ],
    [
      'a different corosync.conf on each node',
      'corosync-conf-only',
      (draft) => {
        const match = getMachine(draft, 'node2').corosyncConf;
        if (match) match.sha256 = '0';
      },
      conf,
      'corosync.conf differs between node1 and node2.',
    ],
    [
      'no two_node in corosync.conf',
      'corosync-conf-only',
      (draft) => {
        const match = getMachine(draft, 'node1').corosyncConf;
        if (match) match.twoNode = false;
      },
      conf,
      'does not set "two_node: 1" in its quorum section',
    ],
    [
      'a duplicate nodeid in corosync.conf',
      'corosync-conf-only',
      (draft) => {
        for (const name of ['node1', 'node2']) {
          const match = getMachine(draft, name).corosyncConf;
          if (match)
            match.defect = 'corosync.conf is refused by Corosync: "Nodeid 1 appears twice"';
        }
      },
      conf,
      'On node1, corosync.conf is refused by Corosync: "Nodeid 1 appears twice".',
    ],
    [
      'a duplicate node block in corosync.conf',
      'corosync-conf-only',
      (draft) => {
        const nodes = getMachine(draft, 'node1').corosyncConf?.nodes;
        if (nodes?.[1]) nodes.push({ ...nodes[1] });
      },
      conf,
      'corosync.conf on node1 has two nodes with the name node2.',
    ],
    [
      'a syntax error in corosync.conf',
      'corosync-conf-only',
      (draft) => {
        Object.assign(getMachine(draft, 'node1'), {
          corosyncConf: null,
          problems: [{ part: 'corosyncConf', message: 'line 3: a "}" without its "{"' }],
        });
      },
      conf,
      'corosync.conf on node1 cannot be read: line 3',
    ],
    [
      'a ban that does not come from a manual move',
      'vip-started',
      (draft) =>
        editBothViews(draft, (status) => {
          status.bans.push({
            id: 'my-rule',
            resource: 'vip',
            node: 'node2',
            weight: Number.NEGATIVE_INFINITY,
            promotedOnly: false,
          });
        }),
      { 'no-leftovers': vip },
      'The constraint my-rule bans vip from node2.',
    ],
    [
      'a fatal failure',
      'vip-started',
      (draft) =>
        editBothViews(draft, (status) => {
          status.failCounts.push({
            resource: 'vip',
            node: 'node2',
            count: Number.POSITIVE_INFINITY,
          });
        }),
      { 'no-leftovers': vip },
      'vip has a fail count of INFINITY on node2, so it cannot run there.',
    ],
    [
      'a group that was moved',
      'vip-in-group',
      (draft) =>
        editBothViews(draft, (_, cib) => {
          cib.constraints.push({
            id: 'cli-prefer-web',
            kind: 'location',
            attributes: { rsc: 'web', node: 'node1' },
            sets: [],
            hasRules: false,
          });
        }),
      { 'no-leftovers': vip },
      'crm_resource --clear --resource web".',
    ],
  ];
  it.each(variations)('%s', (_, name, edit, check, evidence, status = 'failed') => {
    const verdict = evaluate(editState(name, edit), check);
    expect(verdict).toMatchObject({ status, evidence: expect.stringContaining(evidence) });
  });
});

describe('passes an edited state with', () => {
  const variations: Variation[] = [
    [
      'any resource ID',
      'vip-started',
      editVip((instance, primitive) => {
        instance.id = 'my-own';
        primitive.id = 'my-own';
      }),
      started,
      'my-own is started on node1',
    ],
    [
      'the netmask not set',
      'vip-started',
      editVip((_, primitive) => {
        primitive.parameters = { ip };
      }),
      { resource: { agent, with: { ip, cidr_netmask: 24, nic: 'eth1' }, started: 'once' } },
      'vip is started on node1',
    ],
    [
      'the new name of a property on a Pacemaker that supports it',
      'two-online',
      (draft) =>
        editBothViews(draft, (status, cib) => {
          status.version = '3.0.2-1.fc44';
          cib.properties = { 'stonith-enabled': 'true', 'fencing-enabled': 'false' };
        }),
      { property: { name: 'stonith-enabled', is: false } },
      'stonith-enabled is false.',
    ],
    [
      'enabled=false in the operation defaults, which disables nothing',
      'vip-started',
      (draft) =>
        editBothViews(draft, (_, cib) => {
          cib.operationDefaults = { enabled: 'false' };
        }),
      started,
      'vip is started on node1, managed and monitored.',
    ],
    [
      'a monitor that overrides a default of on-fail=ignore',
      'vip-started',
      (draft) =>
        editBothViews(draft, (_, cib) => {
          cib.operationDefaults = { 'on-fail': 'ignore' };
          for (const operation of findVipPrimitive(cib).operations) operation.onFail = 'restart';
        }),
      started,
      'vip is started on node1, managed and monitored.',
    ],
    [
      'a clone that runs once',
      'vip-started',
      (draft) =>
        editBothViews(draft, (_, cib) => {
          cib.resources.push({
            id: 'vip-clone',
            kind: 'clone',
            agent: '',
            parameters: {},
            meta: { 'clone-max': '1' },
            operations: [],
            parent: null,
          });
          findVipPrimitive(cib).parent = 'vip-clone';
        }),
      started,
      'vip is started on node1',
    ],
    [
      'a clone on every node',
      'vip-started',
      (draft) =>
        editBothViews(draft, (status, cib) => {
          cib.resources.push({
            id: 'vip-clone',
            kind: 'clone',
            agent: '',
            parameters: {},
            meta: {},
            operations: [],
            parent: null,
          });
          findVipPrimitive(cib).parent = 'vip-clone';
          status.resources.push({ ...findVipInstance(status), nodes: ['node2'] });
        }),
      { resource: { ...vip, started: 'on every node' } },
      'vip is started on node1 and node2',
    ],
    [
      'an isolated node without quorum that runs nothing',
      'vip-started',
      (draft) => {
        const isolated = getNodeView(draft, 'node2').status;
        Object.assign(isolated, { dc: 'node2', quorate: false });
        Object.assign(findVipInstance(isolated), { nodes: [], active: false, role: 'Stopped' });
        getNodeView(draft, 'node1').status.dc = 'node1';
      },
      started,
      'vip is started on node1',
    ],
    [
      'a manual address and no cluster',
      'bare',
      (draft) => addAddress(draft, 'node1'),
      manual,
      'node1 has 192.168.56.100 on eth1, added manually.',
    ],
    [
      'names in corosync.conf that resolve to the right addresses',
      'corosync-conf-only',
      (draft) => {
        for (const name of ['node1', 'node2']) {
          const machine = getMachine(draft, name);
          machine.hosts = machines.map((other) => ({ ip: other.ip, names: [other.name] }));
          for (const node of machine.corosyncConf?.nodes ?? []) node.addresses = [node.name];
        }
      },
      conf,
      'corosync.conf is the same',
    ],
    [
      'members listed by address',
      'corosync-only',
      (draft) => {
        for (const name of ['node1', 'node2']) {
          for (const member of getMachine(draft, name).corosync?.members ?? []) {
            member.name = `192.168.56.1${member.nodeId}`;
          }
        }
      },
      member,
      'sees node1 and node2',
    ],
  ];
  it.each(variations)('%s', (_, name, edit, check, evidence) => {
    const verdict = evaluate(editState(name, edit), check);
    expect(verdict).toMatchObject({
      status: 'passed',
      evidence: expect.stringContaining(evidence),
    });
  });
});

describe('a unit that is enabled only until the next reboot', () => {
  const state = editState('apache-enabled', (draft) => {
    const unit = getMachine(draft, 'node1').units['apache2.service'];
    if (unit === undefined) throw new Error('node1 has no apache2.service.');
    unit.enabled = 'enabled-runtime';
  });

  it('fails a check that requires a start at boot', () => {
    expect(
      evaluate(state, { unit: { name: 'apache2', enabled: true, on: 'node1' } }),
    ).toMatchObject({
      status: 'failed',
      code: 'unit.not-enabled',
      evidence: expect.stringContaining('enabled-runtime'),
    });
  });

  it('passes a check that forbids a start at boot', () => {
    const verdict = evaluate(state, { unit: { name: 'apache2', enabled: false, on: 'node1' } });
    expect(verdict.status).toBe('passed');
  });
});

describe('findActiveNode', () => {
  it('finds the node that runs the resource', () => {
    expect(findActiveNode(vip, recordedState('vip-started'), machines)).toEqual({ node: 'node1' });
    expect(findActiveNode(vip, recordedState('vip-on-node2'), machines)).toEqual({ node: 'node2' });
    for (const name of ['two-online', 'vip-resource-stopped']) {
      const result = findActiveNode(vip, recordedState(name), machines);
      expect(result).toMatchObject({ node: null, reason: { code: 'active-node.none' } });
      expect(result.node === null && formatMessage(result.reason, 'default')).toMatch(
        /^The active node cannot be identified: no node runs a resource ocf:/,
      );
    }
  });

  it('returns the reason when the cluster status is unavailable', () => {
    expect(findActiveNode(vip, recordedState('bare'), machines)).toMatchObject({
      node: null,
      reason: { code: 'cluster.not-running' },
    });
  });
});

describe('checkSchema', () => {
  const invalid: [string, object][] = [
    ['two kinds', { standby: { nodes: 'one' }, ...managed }],
    ['no kind', { machines: 3 }],
    ['no machine', { unit: { name: 'apache2', active: true, on: [] } }],
    ['an unknown key', { standby: { nodes: 'one', node: 'node1' } }],
    ['an invalid address', { address: { ip: '192.168.56', on: 'nowhere' } }],
    ['neither active nor enabled', { unit: { name: 'apache2', on: 'node1' } }],
    ['both is and at-least', { 'resource-default': { name: 'x', is: 1, 'at-least': 1 } }],
  ];
  it.each(invalid)('rejects a check with %s', (_, check) => {
    expect(checkSchema.safeParse(check).success).toBe(false);
  });
});
