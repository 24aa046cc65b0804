import { execFileSync, spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import type { ShellResult } from '../../../src/lab/state/machine.ts';
import { buildInjectScript, buildRevertScript } from '../../../src/trial/faults/guest-script.ts';
import type { FaultContext } from '../../../src/trial/faults/kind.ts';
import { faultNames, getFaultKind } from '../../../src/trial/faults/kinds/index.ts';
import { isManagedUnit } from '../../../src/trial/faults/kinds/stop-service.ts';
import { recordedState } from '../../fixtures/load.ts';

/** Injects or reverts a fault and returns its calls to the engine and the machine, in order. */
async function recordCalls(
  name: string,
  operation: 'inject' | 'revert',
  parameters: Record<string, string> = {},
  durationSeconds: number | null = null,
): Promise<string[]> {
  const calls: string[] = [];
  const logCall = async (call: string): Promise<void> => void calls.push(call);
  const done: ShellResult = { reached: true, exitCode: 0, stdout: '', stderr: '', durationMs: 1 };
  const fault: FaultContext = {
    labName: 'test',
    machines: [],
    machine: 'node1',
    parameters,
    durationSeconds,
    units: ['corosync.service'],
    devices: ['eth1'],
    engine: {
      prepare: () => logCall('prepare'),
      start: () => logCall('start'),
      powerOff: () => logCall('power off'),
      pause: () => logCall('pause'),
      setLink: (_, isUp) => logCall(isUp ? 'plug in' : 'plug out'),
    },
    shell: {
      async runAsRoot(_, script) {
        await logCall(script);
        return done;
      },
    },
    observe: async () => recordedState('cups-clone'),
    waitForRecovery: (units, undo) =>
      logCall(`recover ${[...units, undo ?? ''].join(' ').trim()}`.trim()),
  };
  await getFaultKind(name)[operation](fault);
  return calls;
}

const testParameters = { unit: "it's.service", agent: '/agent' };
const guestFaults = faultNames.filter((name) => !['power-off', 'hang', 'unplug'].includes(name));

/** Runs a guest script with commands that only print their arguments and standard input. */
function runWithFakeCommands(script: string, timerExitCode = 0): string {
  const fakes = `systemctl() { :; }
systemd-run() { echo systemd-run "$@"; return ${timerExitCode}; }
nft() { echo nft "$@"; cat; }`;
  return spawnSync('bash', ['-c', `${fakes}\n${script}`], { encoding: 'utf8' }).stdout;
}

describe('the guest scripts of faults', () => {
  it.each(guestFaults)('are valid bash for %s', async (name) => {
    for (const operation of ['inject', 'revert'] as const)
      for (const call of await recordCalls(
        name,
        operation,
        testParameters,
        getFaultKind(name).durationSeconds,
      ))
        if (!call.startsWith('recover')) execFileSync('bash', ['-n'], { input: call });
    expect(await recordCalls(name, 'inject', testParameters)).toHaveLength(1);
  });

  it('arm the timer before the injection, and only for a fault that expires', async () => {
    const [script = ''] = await recordCalls('block', 'inject', {}, 120);
    const [timer = '', nft] = runWithFakeCommands(script).split(/^(?=nft )/m);
    expect(timer).toMatch(/^systemd-run .*--unit=halab-undo-block --on-active=120 /m);
    expect(timer).toMatch(/bash -c devices='eth1'; .* nft delete table /);
    expect(nft).toMatch(/^nft -f -\n/);
    expect((await recordCalls('stop-service', 'inject', testParameters))[0]).not.toContain(
      'systemd-run',
    );
  });

  it('do not inject the fault if the timer cannot be armed', async () => {
    const [script = ''] = await recordCalls('block', 'inject', {}, 120);
    expect(runWithFakeCommands(script, 1)).not.toMatch(/^nft /m);
  });

  it.each([
    ['block', ['input', 'output']],
    ['block-in', ['input']],
    ['block-out', ['output']],
  ])('drop packets for %s in the hooks %j', async (name, hooks) => {
    const [script = ''] = await recordCalls(name, 'inject');
    const rules = runWithFakeCommands(script).matchAll(/hook (\w+) .* [io]ifname "eth1" drop;/g);
    expect([...rules].map(([, hook]) => hook)).toEqual(hooks);
  });

  it('have a timer and a table of their own for each link', async () => {
    const [script = ''] = await recordCalls('block', 'inject', { link: 'backup' }, 120);
    expect(runWithFakeCommands(script)).toContain('--unit=halab-undo-block_backup ');
    expect(runWithFakeCommands(script)).toContain('table inet halab_fault_inout_backup {');
    const [revert = ''] = await recordCalls('block', 'revert', { link: 'backup' });
    expect(runWithFakeCommands(revert.replace('recover ', ''))).toContain(
      'nft delete table inet halab_fault_inout_backup',
    );
  });

  it('quote their variables', () => {
    const scripts = { buildInject: () => 'echo "$unit"', revert: 'echo "$devices"' };
    const fault = { devices: ['eth1'], parameters: testParameters };
    const run = (input: string) => execFileSync('bash', ['-s'], { input, encoding: 'utf8' });
    expect(run(buildInjectScript('test', scripts, fault, null))).toBe("it's.service\n");
    const revert = buildRevertScript('test', scripts, fault).replace('systemctl', 'true');
    expect(run(revert)).toBe('eth1\n');
  });
});

describe('reverting a fault', () => {
  it.each([
    ['power-off', ['prepare', 'start', 'recover corosync.service']],
    ['hang', ['prepare', 'start', 'recover']],
    ['unplug', ['prepare', 'plug in', 'recover']],
    ['crash', ['recover corosync.service']],
    ['kill-execd', ['recover corosync.service']],
    ['script', ['prepare', 'start', 'recover corosync.service allow node2']],
    ['stop-resource', []],
  ])('of kind %s makes the calls %j', async (name, calls) => {
    expect(await recordCalls(name, 'revert', { undo: 'allow node2' })).toEqual(calls);
  });

  it('starts a stopped service unless the cluster manages it', async () => {
    expect((await recordCalls('stop-service', 'revert', { unit: 'a.service' })).at(-1)).toBe(
      'recover a.service',
    );
    expect((await recordCalls('stop-service', 'revert', { unit: 'cups.service' })).at(-1)).toBe(
      'recover',
    );
  });
});

describe('the list of kinds', () => {
  it('has unique names and hides the drill-only kinds from learners', () => {
    expect(new Set(faultNames).size).toBe(faultNames.length);
    expect(faultNames).toHaveLength(23);
    expect(faultNames).not.toContain('script');
    expect(faultNames).not.toContain('stop-resource');
  });

  it('gives a duration to faults that cut the network, pause the VM or fill the disk', () => {
    for (const name of ['hang', 'unplug', 'block', 'block-in', 'block-out', 'fill-disk'])
      expect(getFaultKind(name).durationSeconds, name).toBeGreaterThan(0);
  });

  it('rejects an unknown name from the lab state', () => {
    expect(() => getFaultKind('past')).toThrow(
      'This halab version does not know the fault "past".',
    );
  });
});

describe('isManagedUnit', () => {
  it('matches a resource by its unit name', () => {
    const state = recordedState('cups-clone');
    expect(isManagedUnit(state, 'cups.service')).toBe(true);
    expect(isManagedUnit(state, 'apache2.service')).toBe(false);
    expect(isManagedUnit(state, 'cups.socket')).toBe(false);
  });
});
