import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { renderFindings } from '../../../src/cli/terminal/render/findings.ts';
import { createStyle } from '../../../src/cli/terminal/style.ts';
import { checkHost } from '../../../src/lab/host/check-host.ts';
import type { HostEnvironment } from '../../../src/lab/host/environment.ts';
import { type Finding, isBlocking, needsFix } from '../../../src/lab/host/findings.ts';
import { describePlan, type FixPlan, planFix } from '../../../src/lab/host/fix.ts';
import { identifyOs } from '../../../src/lab/host/os.ts';
import type { HostCheckOptions } from '../../../src/lab/host/requirement.ts';
import { getOrphanTestCommand } from '../../../src/lab/host/requirements/reaping.ts';
import { commandOutput, hosts, overrideRecording, type RecordedHost } from './hosts.ts';
import {
  createRecordedRunner,
  getCommandKey,
  type RecordedResult,
  type Recording,
} from './recording.ts';

let tempDir = '';
beforeEach(() => {
  tempDir = mkdtempSync(join(tmpdir(), 'halab-hosts-'));
});
afterEach(() => rmSync(tempDir, { recursive: true, force: true }));

interface DoctorResult {
  readonly findings: readonly Finding[];
  readonly plan: FixPlan;
}

/**
 * Checks a recorded host and plans its fixes. The cache goes into a temporary directory, whose path
 * is replaced by a realistic one in the findings.
 */
async function runDoctor({ recording, options = {} }: RecordedHost): Promise<DoctorResult> {
  const userHome =
    options.dataDir ?? (recording.facts.uid === 0 ? '/root' : `/home/${recording.facts.user}`);
  const dataDir = options.dataDir === undefined ? tempDir : join(tempDir, options.dataDir);
  const found = await checkHost(
    createRecordedRunner(recording),
    {
      labName: 'default',
      provider: 'rootless',
      machines: 3,
      runDir: '/tmp/halab-1000/01234567',
      needsBoxBuild: true,
      ...options,
      dataDir,
    },
    { readFacts: () => recording.facts, checkKvm: async () => recording.kvm },
  );
  const displayedDir = options.dataDir ?? `${userHome}/.local/share/halab`;
  const findings = JSON.parse(JSON.stringify(found).replaceAll(dataDir, displayedDir)) as Finding[];
  const { platform, osRelease } = recording.facts;
  return {
    findings,
    plan: planFix(findings.filter(needsFix), identifyOs(platform, osRelease), () => false),
  };
}

/** Renders what the user sees from `halab doctor` and `halab doctor --fix`. */
function renderTranscript({ findings, plan }: DoctorResult): string {
  const lines = ['$ halab doctor', renderFindings(findings, createStyle())];
  if (findings.some(needsFix)) {
    lines.push('', '$ halab doctor --fix', '...', ...plan.manual.map((text) => `\n${text}`));
    const prompt = describePlan(plan);
    if (prompt !== null) lines.push('', `? ${prompt}`);
  }
  return `${lines.join('\n')}\n`;
}

describe("doctor's output", () => {
  test.each(Object.keys(hosts))('matches the golden file on %s', async (name) => {
    const host = hosts[name];
    if (host === undefined) throw new Error(`no host ${name}`);
    await expect(renderTranscript(await runDoctor(host))).toMatchFileSnapshot(`golden/${name}.txt`);
  });
});

/** Returns a named host with overridden command results, facts, environment or options. */
function host(
  name: string,
  commands: Readonly<Record<string, RecordedResult>> = {},
  facts: Partial<Recording['facts']> = {},
  environment: Partial<HostEnvironment> = {},
  options: Partial<HostCheckOptions> = {},
): RecordedHost {
  const found = hosts[name];
  if (found === undefined) throw new Error(`no host ${name}`);
  return {
    recording: overrideRecording(found.recording, commands, facts, environment),
    options: { ...found.options, ...options },
  };
}

const getFinding = async (recordedHost: RecordedHost, id: string): Promise<Finding | undefined> =>
  (await runDoctor(recordedHost)).findings.find((finding) => finding.id === id);

test('prints a short report on a healthy host', async () => {
  const { findings } = await runDoctor(host('debian-13'));
  expect(findings.filter(({ status }) => status !== 'ok')).toEqual([]);
  expect(renderFindings(findings, createStyle()).split('\n').length).toBeLessThanOrEqual(17);
});

test.each(Object.keys(hosts))(
  '--fix only runs apt and never removes packages on %s',
  async (name) => {
    const { plan } = await runDoctor(host(name));
    expect(plan.commands).toHaveLength(plan.packages.length === 0 ? 0 : 2);
    for (const [program, verb, ...args] of plan.commands) {
      expect(program).toBe('apt-get');
      expect(['update', 'install']).toContain(verb);
      if (verb === 'install') expect(args).toContain('--no-remove');
    }
  },
);

describe('a release that cannot run a rootless lab', () => {
  const netdevs = commandOutput('Available netdev types:\nsocket\nstream\nuser\ntap\n');

  test.each(['ubuntu-22.04', 'pop-22.04', 'almalinux-10'])('is rejected: %s', async (name) => {
    const { findings, plan } = await runDoctor(host(name));
    expect(findings.map(({ id }) => id)).toEqual(['platform']);
    expect(findings.every(isBlocking)).toBe(true);
    expect(plan.packages).toEqual([]);
    expect(plan.manual).toHaveLength(1);
  });

  test.each(['ubuntu-22.04', 'almalinux-10'])(
    'is accepted with a newer QEMU from elsewhere: %s',
    async (name) => {
      const withQemu = host(name, {
        'qemu-system-x86_64 --version': commandOutput('QEMU emulator version 9.2.0'),
        'qemu-system-x86_64 -netdev help': netdevs,
      });
      const { findings } = await runDoctor(withQemu);
      expect(findings.find(({ id }) => id === 'platform')?.status).toBe('ok');
      expect(findings.find(({ id }) => id === 'qemu-network')?.status).toBe('ok');
    },
  );

  test("is rejected with Ubuntu 22.04's packaged QEMU", async () => {
    const packaged = host('ubuntu-22.04', {
      'qemu-system-x86_64 --version': commandOutput('QEMU emulator version 6.2.0 (Debian 1:6.2)'),
    });
    expect(await getFinding(packaged, 'platform')).toMatchObject({ status: 'too-old' });
  });

  test('is accepted for the libvirt provider', async () => {
    const system = host('ubuntu-22.04', {}, {}, {}, { provider: 'libvirt' });
    expect(await getFinding(system, 'platform')).toMatchObject({ status: 'ok' });
    expect((await getFinding(system, 'qemu'))?.fix?.packages).toEqual(['qemu-system-x86']);
  });
});

describe('logging out', () => {
  const busctl =
    'busctl get-property org.freedesktop.login1 /org/freedesktop/login1 org.freedesktop.login1.Manager KillUserProcesses';
  const desktop = '/user.slice/user-1000.slice/user@1000.service/app.slice/x.scope';
  const session = '/user.slice/user-1000.slice/session-2.scope';

  test.each([
    [desktop, false, 'b false', ['loginctl enable-linger']],
    [desktop, true, 'b false', undefined],
    [session, false, 'b false', undefined],
    [session, false, 'b true', ['loginctl enable-linger', 'systemd-run --user --scope halab up']],
    ['/system.slice/ci.service', false, 'b true', undefined],
  ])(
    'gives the right advice for cgroup %s, lingering %s, KillUserProcesses %s',
    async (cgroup, lingers, kills, commands) => {
      const recordedHost = host(
        'debian-13',
        { [busctl]: commandOutput(kills) },
        {},
        { cgroup, lingers },
      );
      const finding = await getFinding(recordedHost, 'logout');
      expect(finding?.fix?.commands).toEqual(commands);
      if (finding !== undefined) expect(finding.status).toBe('warning');
    },
  );
});

describe('WSL', () => {
  test.each([
    [{ wsl: 1, systemd: false }, 'missing', ['wsl --set-version NAME 2']],
    [{ wsl: 2, systemd: true }, 'warning', []],
  ] as const)('rates %j as %s', async (environment, status, commands) => {
    const finding = await getFinding(host('wsl-2', {}, {}, environment), 'wsl');
    expect(finding).toMatchObject({ status, fix: { commands } });
  });

  test('reports nothing if systemd and /dev/kvm are present', async () => {
    const healthy = host('wsl-2', {}, { kvm: 'accessible' }, { systemd: true });
    expect(await getFinding(healthy, 'wsl')).toBeUndefined();
  });
});

describe('unreaped orphan processes', () => {
  const zombie = commandOutput('State:\tZ (zombie)\nPPid:\t1');
  test.each([
    ['docker', ['docker run --init ...']],
    ['podman', ['podman run --init ...']],
    [null, []],
  ] as const)(
    'block the lab, with advice for the container runtime %s',
    async (container, commands) => {
      const recordedHost = host(
        'debian-13',
        { [getCommandKey(getOrphanTestCommand())]: zombie },
        {},
        { container },
      );
      expect(await getFinding(recordedHost, 'reaping')).toMatchObject({
        status: 'missing',
        fix: { commands },
      });
    },
  );

  test('are not reported while the orphan is still running', async () => {
    const recordedHost = host('debian-13', {
      [getCommandKey(getOrphanTestCommand())]: commandOutput('State:\tS (sleeping)\nPPid:\t1'),
    });
    expect(await getFinding(recordedHost, 'reaping')).toBeUndefined();
  });
});

describe('when root cannot create a user namespace', () => {
  test.each([
    ['unshare failed: Operation not permitted', 'docker', 'seccomp=unconfined'],
    ['unshare failed: No space left on device', 'docker', 'sysctl user.max_user_namespaces=10000'],
    ['unshare failed: Operation not permitted', null, 'sysctl user.max_user_namespaces kernel.'],
  ] as const)(
    'gives the right advice for "%s" (container: %s)',
    async (message, container, command) => {
      const recordedHost = host(
        'debian-12',
        { true: commandOutput('', 1, `unshare: ${message}`) },
        {},
        { container },
      );
      const finding = await getFinding(recordedHost, 'user-namespace');
      expect(finding?.status).toBe('missing');
      expect(finding?.fix?.commands.join()).toContain(command);
    },
  );
});

describe('VirtualBox and KVM', () => {
  test.each([
    ['6.12.48', true, 'warning'],
    ['6.1.0', true, undefined],
    ['6.12.48', false, undefined],
  ])(
    'warns only if needed: Linux %s, KVM claims the CPU at load: %s',
    async (kernelRelease, holds, status) => {
      const recordedHost = host(
        'debian-13',
        {},
        { kernelRelease },
        { kvmHoldsProcessor: holds },
        { provider: 'virtualbox' },
      );
      expect((await getFinding(recordedHost, 'kvm-and-virtualbox'))?.status).toBe(status);
    },
  );
});

describe('the QEMU provider', () => {
  const mac = 'mac-with-apple-silicon-complete';

  test.each([
    [{ dataDir: '/Users/King, Ada/halab' }, 'HALAB_HOME'],
    [{ vagrantHome: '/Users/King, Ada/.vagrant.d' }, 'VAGRANT_HOME'],
    [{ vagrantHome: `/${'x'.repeat(52)}` }, 'VAGRANT_HOME'],
    [{ vagrantHome: `/${'x'.repeat(51)}` }, undefined],
  ])('with the directory %j, asks to set: %s', async (options, variable) => {
    const finding = await getFinding(host(mac, {}, {}, {}, options), 'qemu-paths');
    expect(finding?.fix?.explanation.split(' ')[1]).toBe(variable);
  });

  test('requires a recent enough plugin', async () => {
    const older = host(mac, {
      'vagrant plugin list': commandOutput('vagrant-qemu (0.3.12, global)'),
    });
    expect(await getFinding(older, 'vagrant-qemu')).toMatchObject({ status: 'too-old' });
  });

  test.each([
    ['a Mac that is itself a VM', host(mac, { 'sysctl -n kern.hv_support': commandOutput('0') })],
    [
      'an amd64 box on an ARM Linux host',
      host(
        'debian-13',
        { 'arch-test amd64': commandOutput('amd64: ok') },
        { arch: 'arm64' },
        {},
        { provider: 'qemu', arch: 'amd64' },
      ),
    ],
  ])('falls back to emulation without a fix on %s', async (_, recordedHost) => {
    expect(await getFinding(recordedHost, 'acceleration')).toMatchObject({
      status: 'warning',
      fix: null,
    });
  });
});

describe('the libvirt plugin', () => {
  const load = 'vagrant validate --ignore-provider';

  test('is test-loaded once per set of versions, and again after each failure', async () => {
    const { recording } = host('debian-13');
    const loadAttempts: string[] = [];
    const checkWith = async (answer: RecordedResult | undefined, versions?: RecordedResult) => {
      const commands = {
        ...(answer === undefined ? {} : { [load]: answer }),
        ...(versions === undefined ? {} : { [packagesKey]: versions }),
      };
      const run = createRecordedRunner(overrideRecording(recording, commands));
      const findings = await checkHost(
        async (command, options) => {
          if (getCommandKey(command) === load) loadAttempts.push(load);
          return run(command, options);
        },
        {
          labName: 'default',
          provider: 'rootless',
          machines: 3,
          runDir: '/tmp/halab-1/01234567',
          dataDir: tempDir,
        },
        { readFacts: () => recording.facts, checkKvm: async () => recording.kvm },
      );
      return findings.find(({ id }) => id === 'provider-plugin');
    };
    const packagesKey =
      Object.keys(recording.commands).find((command) => command.startsWith('dpkg-query')) ?? '';
    const broken = commandOutput('', 1, 'Message: LoadError: cannot load such file -- fog/libvirt');

    expect(await checkWith(broken)).toMatchObject({
      status: 'missing',
      found:
        'vagrant-libvirt 0.12.2-4 is installed but does not load: LoadError: cannot load such file -- fog/libvirt',
    });
    expect(await checkWith(undefined)).toMatchObject({ status: 'ok' });
    expect(loadAttempts).toHaveLength(2);
    // The success is cached now.
    expect(await checkWith(broken)).toMatchObject({ status: 'ok' });
    expect(loadAttempts).toHaveLength(2);
    // A new version invalidates the cache.
    const upgraded = commandOutput(
      `${recording.commands[packagesKey]?.stdout.replace(/libvirt0 installed .*/, 'libvirt0 installed 12.0.0-1')}`,
    );
    expect(await checkWith(broken, upgraded)).toMatchObject({ status: 'missing' });
    expect(loadAttempts).toHaveLength(3);
  });
});
