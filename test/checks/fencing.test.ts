import { describe, expect, it } from 'vitest';
import { needsFencingHistory } from '../../src/checks/index.ts';
import type { CibResource, Fencing } from '../../src/cluster/pacemaker-state.ts';
import type { ClusterState } from '../../src/cluster/state.ts';
import type { FenceEvent } from '../../src/lab/engine/engine.ts';
import { recordedState } from '../fixtures/load.ts';
import { type Draft, editBothViews, editState, evaluate } from './state-builder.ts';

// These helpers add fencing setups that have no recording to a recorded cluster.

const device = (overrides: Partial<CibResource> = {}): CibResource => ({
  id: 'fence',
  kind: 'primitive',
  agent: 'stonith:fence_virt',
  parameters: {
    serial_device: '/dev/ttyS1',
    pcmk_host_map: 'node1:halab_node1;node2:halab_node2',
  },
  meta: {},
  operations: [
    {
      name: 'monitor',
      intervalSeconds: 60,
      timeoutSeconds: null,
      onFail: null,
      role: null,
      enabled: true,
    },
  ],
  parent: null,
  ...overrides,
});

const at = Date.UTC(2026, 11, 17, 12);
const fencing = (target: string, by: string | null, overrides: Partial<Fencing> = {}): Fencing => ({
  ...{ target, by, action: 'reboot', status: 'success', at, reason: '' },
  ...overrides,
});
const fenceEvent = (by: string, machine: string, seconds = -3): FenceEvent => ({
  ...{ by, machine, action: 'reboot', at: new Date(at + seconds * 1000).toISOString() },
});

const bothFenced = [fencing('node1', 'node2'), fencing('node2', 'node1')];
const bothLogged = [fenceEvent('node2', 'node1'), fenceEvent('node1', 'node2')];

interface Setup {
  readonly devices?: readonly CibResource[];
  readonly on?: boolean;
  readonly fencings?: readonly Fencing[] | null;
  readonly fenceEvents?: readonly FenceEvent[];
  readonly edit?: Parameters<typeof editBothViews>[1];
}

const cluster = ({
  devices = [device()],
  on = true,
  fencings = bothFenced,
  fenceEvents = bothLogged,
  edit = () => {},
}: Setup = {}): ClusterState =>
  editState('vip-started', (draft) => {
    draft.fenceEvents = fenceEvents as Draft<FenceEvent[]>;
    editBothViews(draft, (status, cib) => {
      cib.resources.push(...(devices as Draft<CibResource>[]));
      cib.properties['stonith-enabled'] = String(on);
      status.options['stonith-enabled'] = String(on);
      status.fencings = fencings as Draft<Fencing>[] | null;
      for (const { id, agent } of devices)
        status.resources.push({
          ...{ id, agent, role: 'Started', targetRole: null, active: true, pending: null },
          ...{ managed: true, maintenance: false, failed: false, blocked: false, orphaned: false },
          ...{ nodes: ['node1'], parents: [] },
        });
      edit(status, cib);
    });
  });

const configured = { fencing: { proven: false } };
const proven = { fencing: { proven: true } };

describe('working fencing', () => {
  it('passes and reports which node fenced which', () => {
    expect(evaluate(cluster(), proven)).toMatchObject({
      status: 'passed',
      evidence:
        'Fencing with fence has been tested: node1 was fenced by node2 and node2 was fenced by node1.',
    });
    expect(evaluate(cluster({ fencings: [] }), configured)).toMatchObject({
      status: 'passed',
      evidence: 'These fence devices are started and configured to fence node1 and node2: fence.',
    });
    expect(needsFencingHistory([{ fencing: { proven: true } }])).toBe(true);
  });

  it('accepts one device per node, with a host list or a host map', () => {
    const devices = [
      device({ id: 'one', parameters: { pcmk_host_list: 'Node1' } }),
      device({ id: 'two', parameters: { pcmk_host_map: 'node2=7' } }),
    ];
    expect(evaluate(cluster({ devices }), proven).status).toBe('passed');
  });

  it('needs no device log if the nodes use SBD', () => {
    expect(evaluate(recordedState('fence-by-sbd'), proven).status).toBe('passed');
  });
});

describe('fails fencing that cannot work', () => {
  it.each<[string, Setup]>([
    ['The cluster has no fence device.', { devices: [] }],
    [
      'fence (stonith:fence_dummy) reports success without powering anything off',
      { devices: [device({ agent: 'stonith:fence_dummy' })] },
    ],
    [
      'fence (stonith:external/ssh) relies on the node to shut itself down',
      { devices: [device({ agent: 'stonith:external/ssh' })] },
    ],
    [
      'fence (stonith:fence_ack_manual) waits for an operator',
      { devices: [device({ agent: 'stonith:fence_ack_manual' })] },
    ],
    [
      'No fence device can fence node2. The fence device fence lists only node1 as a target in pcmk_host_map or pcmk_host_list.',
      { devices: [device({ parameters: { pcmk_host_map: 'node1:halab_node1' } })] },
    ],
    [
      'No fence device can fence node1. The fence device fence lists no node as a target in pcmk_host_map or pcmk_host_list.',
      { devices: [device({ parameters: { pcmk_host_check: 'static-list' } })] },
    ],
    [
      'fence is disabled (target-role=Stopped)',
      { devices: [device({ meta: { 'target-role': 'Stopped' } })] },
    ],
    ['fence has no monitor operation', { devices: [device({ operations: [] })] }],
    [
      'No fence device can fence node2. The constraint ban-fence bans the fence device fence from node1',
      {
        edit: (status) => {
          const ban = { id: 'ban-fence', resource: 'fence', node: 'node1', promotedOnly: false };
          status.bans.push({ ...ban, weight: Number.NEGATIVE_INFINITY });
        },
      },
    ],
    [
      'Fencing is disabled: stonith-enabled (fencing-enabled in newer versions) is false',
      { on: false },
    ],
  ])('%s', (evidence, setup) => {
    const verdict = evaluate(cluster(setup), configured);
    expect(verdict).toMatchObject({ status: 'failed', permanent: true });
    expect(verdict.evidence).toContain(evidence);
  });

  it('reports a device that is not started', () => {
    const failed = cluster({
      edit: (status) => {
        for (const resource of status.resources)
          if (resource.id === 'fence')
            Object.assign(resource, { active: false, role: 'Stopped', nodes: [] });
      },
    });
    expect(evaluate(failed, configured)).toMatchObject({
      status: 'failed',
      evidence: 'fence is configured, but not started anywhere.',
    });
  });
});

describe('does not accept a history without proof of fencing', () => {
  const [first, second] = bothFenced as [Fencing, Fencing];
  it.each<[string, Setup, string?]>([
    ["node1 was never fenced according to the cluster's history", { fencings: [second] }],
    ['node2 was never fenced', { fencings: [first, fencing('node2', 'node2')] }],
    ['node2 was never fenced', { fencings: [first, fencing('node2', 'node1', { action: 'on' })] }],
    [
      'An operator confirmed that node2 was off ("stonith_admin --confirm"), but the cluster never fenced it',
      { fencings: [first, fencing('node2', 'a human')] },
    ],
    [
      'The cluster tried to fence node2 and failed (No such device).',
      {
        fencings: [first, fencing('node2', null, { status: 'failed', reason: 'No such device' })],
      },
    ],
    [
      'Pacemaker reports that node1 fenced node2, but the fence device did not power node2 off at that time.',
      { fenceEvents: [fenceEvent('node2', 'node1'), fenceEvent('node1', 'node2', -900)] },
    ],
    ['the fence device did not power node1 off at that time', { fenceEvents: [] }],
    ['did not report its fencing history', { fencings: null }, 'unknown'],
  ])('%s', (evidence, setup, status = 'failed') => {
    const verdict = evaluate(cluster(setup), proven);
    expect(verdict.status).toBe(status);
    expect(verdict.evidence).toContain(evidence);
  });
});

describe('fails a fake fencing setup recorded on VMs', () => {
  it.each([
    [
      'banned',
      /bans the fence device fence from node1\. No node is left that could use the device to fence node2/,
    ],
    [
      'asked-to-monitor',
      /fence does not power anything off, because it is configured with "pcmk_reboot_action=monitor"/,
    ],
    [
      'dummy',
      /^No fence device can fence node1\. The fence device dummy .* reports success without powering anything off/,
    ],
    ['dummy-beside', /may use it instead of a real device/],
    ['by-ssh', /relies on the node to shut itself down/],
    ['by-hand', /waits for an operator/],
    ['watchdog-without-sbd', /relies on SBD, which is not running on node1/],
    ['wrong-line', /switch is not started: its start failed/],
    ['own-yes', /node2 fenced node1, but the fence device did not power node1 off/],
  ])('%s', (name, evidence) => {
    expect(evaluate(recordedState(`fence-${name}`), proven)).toMatchObject({
      status: 'failed',
      evidence: expect.stringMatching(evidence),
    });
  });

  it('does not treat the failure as permanent if SBD may still start', () => {
    expect(evaluate(recordedState('fence-watchdog-without-sbd'), proven).permanent).toBe(false);
    expect(evaluate(recordedState('fence-dummy'), proven).permanent).toBe(true);
  });
});

describe('fencing by SCSI reservations', () => {
  const mpath = device({
    agent: 'stonith:fence_mpath',
    parameters: { pcmk_host_map: 'node1:1;node2:2' },
    meta: { provides: 'unfencing' },
  });

  it.each([
    [{}, 'fencing.proven'],
    [{ meta: {} }, 'fencing.no-unfencing'],
    [{ parameters: { pcmk_host_map: 'node1:1;node2:1' } }, 'fencing.shared-key'],
  ])('with %j and no power cut gives %s', (overrides, code) => {
    const state = cluster({ devices: [{ ...mpath, ...overrides }], fenceEvents: [] });
    expect(evaluate(state, { fencing: { proven: true } }).code).toBe(code);
  });
});
