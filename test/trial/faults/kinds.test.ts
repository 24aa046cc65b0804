import { execFileSync, spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createStubLab } from '../../../src/lab/state/lab.ts';
import type { ShellResult } from '../../../src/lab/state/machine.ts';
import { buildInjectScript, buildRevertScript } from '../../../src/trial/faults/guest-script.ts';
import type { FaultContext } from '../../../src/trial/faults/kind.ts';
import { faultNames, getFaultKind } from '../../../src/trial/faults/kinds/index.ts';
import { isManagedUnit } from '../../../src/trial/faults/kinds/stop-service.ts';
import { loadShellScript } from '../../../src/util/shell-script.ts';
import { recordedState } from '../../fixtures/load.ts';

/** Returns a fault that logs its calls to the engine and the machine. */
function createFault(
  calls: string[],
  parameters: Record<string, string>,
  durationSeconds: number | null,
): FaultContext {
  const logCall = async (call: string): Promise<void> => void calls.push(call);
  return {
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
      failDisk: (_, disk) => logCall(`fail disk ${disk}`),
      countDiskErrors: async () => 0,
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
}

/** Injects or reverts a fault and returns its calls to the engine and the machine, in order. */
async function recordCalls(
  name: string,
  operation: 'inject' | 'revert',
  parameters: Record<string, string> = {},
  durationSeconds: number | null = null,
): Promise<string[]> {
  const calls: string[] = [];
  await getFaultKind(name)[operation](createFault(calls, parameters, durationSeconds));
  return calls;
}

const done: ShellResult = { reached: true, exitCode: 0, stdout: '', stderr: '', durationMs: 1 };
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
    const [script = ''] = await recordCalls(name, 'inject', {}, 120);
    const rules = runWithFakeCommands(script).matchAll(
      /hook (\w+) .* [io]ifname "eth1" counter drop;/g,
    );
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

// The scripts need GNU sync, as on the VMs.
describe.skipIf(process.platform !== 'linux')('a firewall fault that does not expire', () => {
  /** Returns a machine whose files are in a temporary directory, and whose nft only keeps rules. */
  function createMachine(name: string, parameters: Record<string, string> = {}) {
    const root = mkdtempSync(join(tmpdir(), 'halab-fault-'));
    onTestFinished(() => rmSync(root, { recursive: true }));
    mkdirSync(join(root, 'run'));
    const nft = { packets: 0, fails: false };
    const rulesFile = join(root, 'rules');
    const run = (script: string): ShellResult => {
      const fakes = `systemctl() { :; }
nft() {
  ${nft.fails} && return 1
  case $1 in
    -f) cat > ${rulesFile} ;;
    delete) rm ${rulesFile} ;;
    list) grep -q "table $3 $4 " ${rulesFile} && sed 's/counter/& packets ${nft.packets}/' ${rulesFile} ;;
  esac
}`;
      const moved = script.replaceAll(/\/(etc|var|run)\//g, `${root}$&`);
      return { ...done, exitCode: spawnSync('bash', ['-c', `${fakes}\n${moved}`]).status ?? 1 };
    };
    const fault: FaultContext = {
      ...createFault([], parameters, null),
      shell: { runAsRoot: async (_, script) => run(script) },
      waitForRecovery: async (_, script = '') => void run(script),
    };
    const id = [name, ...Object.values(parameters)].join('_');
    const boot = (): void => {
      rmSync(rulesFile, { force: true });
      const wantsDir = join(root, 'etc/systemd/system/sysinit.target.wants');
      const unit = readFileSync(join(wantsDir, `halab-fault-${id}.service`), 'utf8');
      const [, variable, file = ''] = /Environment=(.*)\nExecStart=\S+ (.*)/.exec(unit) ?? [];
      run(`${variable}\n${readFileSync(file, 'utf8').replaceAll(root, '')}`);
    };
    const readRules = () => (existsSync(rulesFile) ? readFileSync(rulesFile, 'utf8') : '');
    return { kind: getFaultKind(name), fault, nft, boot, readRules };
  }

  const faults: [string, Record<string, string>, RegExp][] = [
    ['block', {}, /ingress device "eth1".* drop;/],
    ['block-port', { port: '80' }, /dport 80 counter drop/],
    ['block-replication', {}, /table inet .*l4proto tcp counter drop/s],
    ['partition', {}, /table inet .*\n +counter drop/s],
  ];

  it.each(faults)('returns at each boot until it is reverted: %s', async (name, inputs, rule) => {
    const { kind, fault, boot, readRules } = createMachine(name, inputs);
    await kind.inject(fault);
    boot();
    expect(readRules()).toMatch(rule);
    await kind.revert(fault);
    expect(readRules()).toBe('');
    boot();
    expect(readRules()).toBe('');
  });

  it.each(faults)(
    'has had an effect only after it has dropped a packet: %s',
    async (name, inputs) => {
      const { kind, fault, nft } = createMachine(name, inputs);
      await kind.inject(fault);
      expect(await kind.findMissingEffect?.(fault)).toBe(
        'Its firewall rules have dropped no packet.',
      );
      nft.packets = 10;
      expect(await kind.findMissingEffect?.(fault)).toBeNull();
    },
  );

  it('drops every protocol in a partition, and spares only the machines that are no nodes', async () => {
    const { kind, fault, readRules } = createMachine('partition');
    await kind.inject({ ...fault, machines: createStubLab('default').machines });
    expect(
      readRules()
        .match(/.* return/g)
        ?.map((rule) => rule.trim()),
    ).toEqual([
      'ip saddr { 192.168.56.13, 127.0.0.1 } return',
      'ip daddr { 192.168.56.13, 127.0.0.1 } return',
      'meta l4proto { igmp, ipv6-icmp } return',
    ]);
  });

  it.each([
    [false, null],
    [true, 'Its firewall rules have dropped no packet.'],
  ])(
    'counts a reboot as an effect, unless nft has failed at the boot (%s)',
    async (fails, text) => {
      const { kind, fault, nft, boot } = createMachine('partition');
      await kind.inject(fault);
      nft.fails = fails;
      boot();
      expect(await kind.findMissingEffect?.(fault)).toBe(text);
    },
  );
});

// The script needs GNU stat and find, as on the VMs.
it.runIf(process.platform === 'linux').each([
  [5, null],
  [600, 'Nothing was writing to a file below its path.'],
])('judges the effect of fill-disk on data that is %i s old', async (ageSeconds, text) => {
  const path = mkdtempSync(join(tmpdir(), 'halab-fault-'));
  onTestFinished(() => rmSync(path, { recursive: true }));
  for (const name of ['data', 'halab-fault-fill']) writeFileSync(join(path, name), '');
  utimesSync(join(path, 'data'), 0, Date.now() / 1000 - ageSeconds);
  const runAsRoot = async (_: string, input: string) => ({
    ...done,
    exitCode: spawnSync('bash', { input }).status ?? 1,
  });
  const fault = { ...createFault([], { path }, null), shell: { runAsRoot } };
  expect(await getFaultKind('fill-disk').findMissingEffect?.(fault)).toBe(text);
});

// On GFS2, fallocate refuses every size that fill-disk tries.
it.runIf(process.platform === 'linux').each([
  ['No space left on device', 0],
  ['Read-only file system', 1],
])('lets fill-disk without fallocate depend on the error "%s" of dd', (error, status) => {
  const path = mkdtempSync(join(tmpdir(), 'halab-fault-'));
  onTestFinished(() => rmSync(path, { recursive: true }));
  const input = `set -e; path=${path}
    fallocate() { : > "$3"; false; }; dd() { echo "dd: ${error}" >&2; false; }; systemd-run() { :; }
    ${loadShellScript('trial/faults/scripts/fill-disk.sh')}`;
  expect(spawnSync('bash', { input }).status).toBe(status);
});

describe('fail-disk', () => {
  const kind = getFaultKind('fail-disk');
  const prepare = (stdout: string) => {
    const shell = { runAsRoot: async () => ({ ...done, stdout }) };
    return kind.prepare?.({ ...createFault([], {}, null), shell }, { path: '/srv' });
  };

  it('finds the local disk below a directory, and refuses any other device', async () => {
    expect(await prepare('drbd0\nvg-data\nvdb\n')).toEqual({ path: '/srv', disk: '1' });
    await expect(prepare('sda\n')).rejects.toThrow('needs a directory on a local disk');
  });

  it('has had an effect only after a request has failed', async () => {
    const fault = createFault([], {}, null);
    expect(await kind.findMissingEffect?.(fault)).toBe('Nothing has tried to use the disk.');
    const engine = { ...fault.engine, countDiskErrors: async () => 1 };
    expect(await kind.findMissingEffect?.({ ...fault, engine })).toBeNull();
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
    ['fail-disk', ['prepare', 'power off', 'start', 'recover corosync.service']],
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
    expect(faultNames).toHaveLength(28);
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
