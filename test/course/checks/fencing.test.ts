import { describe, expect, it } from 'vitest';
import type { CibResource, Fencing } from '../../../src/cluster/stacks/pacemaker/state.ts';
import type { ClusterState } from '../../../src/cluster/state.ts';
import { lookAtFencing } from '../../../src/course/checks/index.ts';
import type { Switching } from '../../../src/lab/providers/provider.ts';
import { recordedState } from '../../fixtures/load.ts';
import { bothViews, type Draft, varied, verdictOn } from './varied.ts';

// What was not set up on machines is put into a recorded cluster by hand.

const device = (part: Partial<CibResource> = {}): CibResource => ({
  id: 'fence',
  kind: 'primitive',
  agent: 'stonith:fence_virt',
  parameters: {
    serial_device: '/dev/ttyS1',
    pcmk_host_map: 'node1:halab_node1;node2:halab_node2',
  },
  meta: {},
  operations: [
    { name: 'monitor', interval: 60, timeout: null, onFail: null, role: null, enabled: true },
  ],
  parent: null,
  ...part,
});

const at = Date.UTC(2026, 11, 17, 12);
const fencing = (target: string, by: string | null, part: Partial<Fencing> = {}): Fencing => ({
  ...{ target, by, action: 'reboot', status: 'success', at, reason: '' },
  ...part,
});
const switching = (by: string, machine: string, seconds = -3): Switching => ({
  ...{ by, machine, did: 'reboot', at: new Date(at + seconds * 1000).toISOString() },
});

const both = [fencing('node1', 'node2'), fencing('node2', 'node1')];
const seen = [switching('node2', 'node1'), switching('node1', 'node2')];

interface SetUp {
  readonly devices?: readonly CibResource[];
  readonly on?: boolean;
  readonly fencings?: readonly Fencing[] | null;
  readonly switchings?: readonly Switching[] | null;
  readonly edit?: Parameters<typeof bothViews>[1];
}

const cluster = ({
  devices = [device()],
  on = true,
  fencings = both,
  switchings = seen,
  edit = () => {},
}: SetUp = {}): ClusterState =>
  varied('vip-started', (draft) => {
    draft.switchings = switchings as Draft<Switching[]> | null;
    bothViews(draft, (status, cib) => {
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

const able = { fencing: { proven: false } };
const proven = { fencing: { proven: true } };

describe('fencing that works', () => {
  it('passes, and says who has fenced whom', () => {
    expect(verdictOn(cluster(), proven)).toMatchObject({
      passed: true,
      evidence: 'Fenced with fence: node1 by node2 and node2 by node1.',
    });
    expect(verdictOn(cluster({ fencings: [] }), able)).toMatchObject({
      passed: true,
      evidence: 'Set up to fence node1 and node2, and started: fence.',
    });
    expect(lookAtFencing([{ fencing: { proven: true } }])).toBe(true);
  });

  it('may be a device a node, whichever way it names them', () => {
    const devices = [
      device({ id: 'one', parameters: { pcmk_host_list: 'Node1' } }),
      device({ id: 'two', parameters: { pcmk_host_map: 'node2=7' } }),
    ];
    expect(verdictOn(cluster({ devices }), proven).passed).toBe(true);
  });

  it('is believed without a power switch that tells, and of a watchdog', () => {
    expect(verdictOn(cluster({ switchings: null }), proven).passed).toBe(true);
    expect(verdictOn(recordedState('fence-by-sbd'), proven).passed).toBe(true);
  });
});

describe('fencing that only looks like it is refused', () => {
  it.each<[string, SetUp]>([
    ['The cluster has no fence device.', { devices: [] }],
    [
      'fence (stonith:fence_dummy) says yes and switches nothing',
      { devices: [device({ agent: 'stonith:fence_dummy' })] },
    ],
    [
      'fence (stonith:external/ssh) has the node itself go down',
      { devices: [device({ agent: 'stonith:external/ssh' })] },
    ],
    [
      'fence (stonith:fence_ack_manual) waits for a human',
      { devices: [device({ agent: 'stonith:fence_ack_manual' })] },
    ],
    [
      'Nothing can fence node2: fence names node1 alone (pcmk_host_map, pcmk_host_list).',
      { devices: [device({ parameters: { pcmk_host_map: 'node1:halab_node1' } })] },
    ],
    [
      'Nothing can fence node1: fence names no node.',
      { devices: [device({ parameters: { pcmk_host_check: 'static-list' } })] },
    ],
    [
      'fence is disabled (target-role=Stopped)',
      { devices: [device({ meta: { 'target-role': 'Stopped' } })] },
    ],
    ['fence has no monitor operation', { devices: [device({ operations: [] })] }],
    [
      'Nothing can fence node2: the constraint ban-fence keeps fence from node1',
      {
        edit: (status) => {
          const ban = { id: 'ban-fence', resource: 'fence', node: 'node1', promotedOnly: false };
          status.bans.push({ ...ban, weight: Number.NEGATIVE_INFINITY });
        },
      },
    ],
    ['fencing is off: stonith-enabled (by its new name fencing-enabled) is false', { on: false }],
  ])('%s', (evidence, setUp) => {
    const verdict = verdictOn(cluster(setUp), able);
    expect(verdict).toMatchObject({ passed: false, lasting: true });
    expect(verdict.evidence).toContain(evidence);
  });

  it('a device that is not started', () => {
    const failed = cluster({
      edit: (status) => {
        for (const one of status.resources)
          if (one.id === 'fence') Object.assign(one, { active: false, role: 'Stopped', nodes: [] });
      },
    });
    expect(verdictOn(failed, able)).toMatchObject({
      passed: false,
      evidence: 'fence is configured, but not started anywhere.',
    });
  });
});

describe('what proves nothing', () => {
  const [first, second] = both as [Fencing, Fencing];
  it.each<[string, SetUp]>([
    ['node1 was never fenced, as far as the cluster remembers', { fencings: [second] }],
    ['node2 was never fenced', { fencings: [first, fencing('node2', 'node2')] }],
    ['node2 was never fenced', { fencings: [first, fencing('node2', 'node1', { action: 'on' })] }],
    [
      'Only a human has said that node2 was off',
      { fencings: [first, fencing('node2', 'a human')] },
    ],
    [
      'The cluster has tried to fence node2, and failed (No such device).',
      {
        fencings: [first, fencing('node2', null, { status: 'failed', reason: 'No such device' })],
      },
    ],
    [
      'Pacemaker says that node1 has fenced node2, but the power switch did not turn node2 off then.',
      { switchings: [switching('node2', 'node1'), switching('node1', 'node2', -900)] },
    ],
    ['the power switch did not turn node1 off then', { switchings: [] }],
    ['did not tell what was fenced', { fencings: null }],
  ])('%s', (evidence, setUp) => {
    const verdict = verdictOn(cluster(setUp), proven);
    expect(verdict.passed).toBe(false);
    expect(verdict.evidence).toContain(evidence);
  });
});

describe('a fake that was set up on machines is refused', () => {
  it.each([
    ['banned', /keeps fence from node1, and no node fences itself/],
    ['asked-to-monitor', /fence turns nobody off, with pcmk_reboot_action=monitor/],
    ['dummy', /^Nothing can fence node1: dummy .* says yes and switches nothing/],
    ['dummy-beside', /may take its word in place of a real device's/],
    ['by-ssh', /has the node itself go down/],
    ['by-hand', /waits for a human/],
    ['watchdog-without-sbd', /counts on SBD, which does not run on node1/],
    ['wrong-line', /switch is not started: its start failed/],
    ['own-yes', /node2 has fenced node1, but the power switch did not turn node1 off/],
  ])('%s', (name, evidence) => {
    expect(verdictOn(recordedState(`fence-${name}`), proven)).toMatchObject({
      passed: false,
      evidence: expect.stringMatching(evidence),
    });
  });

  it('and waited for, where SBD may only not have started yet', () => {
    expect(verdictOn(recordedState('fence-watchdog-without-sbd'), proven).lasting).toBeUndefined();
    expect(verdictOn(recordedState('fence-dummy'), proven).lasting).toBe(true);
  });
});
