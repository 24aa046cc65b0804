import { describe, expect, it } from 'vitest';
import { diagnoseLabFacts } from '../../../src/app/diagnosis/diagnose.ts';
import { parseVitals, readVitals, type Vitals } from '../../../src/app/diagnosis/vitals.ts';
import type { PowerState } from '../../../src/lab/engine/engine.ts';
import type { Shell } from '../../../src/lab/state/machine.ts';
import { editState, getMachine } from '../../checks/state-builder.ts';
import { machines, recordedState } from '../../fixtures/load.ts';

const fine: Vitals = { freeMiB: 900, missingPackages: [] };
const power: Record<string, PowerState> = {
  node1: 'running',
  node2: 'running',
  storage: 'running',
};
const vitals = { node1: fine, node2: fine, storage: fine };
const healthy = { labName: 'b', machines, power, vitals, state: recordedState('vip-started') };

/** Returns each result as "ID TITLE". */
const listResults = (facts: typeof healthy): string[] =>
  diagnoseLabFacts(facts).map(({ id, title }) => `${id} ${title}`);

describe('diagnose', () => {
  it.each(['bare', 'two-online', 'vip-started', 'drbd-promotable', 'node2-standby-until-reboot'])(
    'finds no problem in %s',
    (name) => {
      // The age of a recording does not matter, because clock offsets are relative to the recorder.
      expect(diagnoseLabFacts({ ...healthy, state: recordedState(name) })).toMatchObject([
        { id: 'lab', status: 'ok' },
      ]);
    },
  );

  it.each([
    ['off', 'off node2'],
    ['paused', 'paused node2'],
    ['absent', 'absent node2'],
  ] as const)('reports a machine that is %s', (state, expected) => {
    expect(listResults({ ...healthy, power: { ...power, node2: state } })).toEqual([expected]);
  });

  it('reports a running machine that is unreachable', () => {
    expect(listResults({ ...healthy, state: recordedState('one-node-down') })).toContain(
      'unreachable node2',
    );
  });

  it('reports a full disk and removed packages', () => {
    const node1 = { freeMiB: 0, missingPackages: ['corosync'] };
    expect(listResults({ ...healthy, vitals: { ...vitals, node1 } })).toEqual([
      'disk node1',
      'packages node1',
    ]);
  });

  it('reports a wrong clock', () => {
    const state = editState('vip-started', (draft) => {
      getMachine(draft, 'node1').clockOffsetMs = -61_000;
    });
    const [result] = diagnoseLabFacts({ ...healthy, state });
    expect(result).toMatchObject({
      id: 'clock',
      found: "the VM's clock is 61 s behind the host's clock",
    });
  });

  it.each([
    ['corosync-conf-broken', 'corosync-conf node2'],
    ['corosync-conf-differs', 'corosync-conf-differs Cluster'],
    ['vip-stop-failed-blocked', 'blocked Cluster'],
  ])('reports the problem in %s', (name, expected) => {
    expect(listResults({ ...healthy, state: recordedState(name) })).toContain(expected);
  });

  it('names the lab in every suggested command', () => {
    const state = recordedState('vip-stop-failed-blocked');
    const node1 = { freeMiB: 0, missingPackages: ['corosync'] };
    const facts = { ...healthy, state, vitals: { ...vitals, node1 } };
    const commands = diagnoseLabFacts({ ...facts, power: { ...power, storage: 'off' } }).flatMap(
      ({ fix }) => fix?.commands ?? [],
    );
    expect(commands.length).toBeGreaterThan(5);
    for (const command of commands) expect(command).toMatch(/^halab --lab b /);
  });

  it('suggests a command for every problem', () => {
    for (const name of ['corosync-conf-broken', 'vip-stop-failed-blocked', 'one-node-down'])
      for (const { fix, id } of diagnoseLabFacts({ ...healthy, state: recordedState(name) }))
        expect(fix?.commands.length, id).toBeGreaterThan(0);
  });
});

describe("a machine's vitals", () => {
  const all = ['corosync', 'pacemaker', 'pcs', 'crmsh', 'resource-agents', 'drbd-utils']
    .concat(['nfs-kernel-server', 'apache2', 'cups'])
    .map((name) => `package ${name} installed\n`)
    .join('');

  it("are parsed from the script's output", () => {
    expect(parseVitals(`free 256 4096\n${all}`)).toEqual({ freeMiB: 1, missingPackages: [] });
  });

  it('list removed packages, even if their configuration files remain', () => {
    const text = all.replace('pcs installed', 'pcs config-files').replace(/package cups .*\n/, '');
    expect(parseVitals(`free 256 4096\n${text}`)?.missingPackages).toEqual(['pcs', 'cups']);
  });

  it.each(['', 'free 25', 'free 256 4096\n'])('are null if the output ends after "%s"', (text) => {
    expect(parseVitals(text)).toBeNull();
  });

  it('that cannot be read are reported as a problem of the machine', async () => {
    const shell: Shell = {
      runAsRoot: async (name) => ({
        reached: name !== 'storage',
        exitCode: 127,
        stdout: name === 'node2' ? `free 256 4096\n${all}` : '',
        stderr: 'bash: line 1: /usr/bin/stat: Input/output error\n',
        durationMs: 1,
      }),
    };
    const results = await readVitals(shell, machines);
    expect(results).toEqual({
      node1: { unreadable: 'bash: line 1: /usr/bin/stat: Input/output error' },
      node2: { freeMiB: 1, missingPackages: [] },
    });
    const [result] = diagnoseLabFacts({ ...healthy, vitals: { ...vitals, ...results } });
    expect(result).toMatchObject({
      id: 'vitals',
      title: 'node1',
      found: expect.stringContaining('Input/output error'),
    });
  });
});
