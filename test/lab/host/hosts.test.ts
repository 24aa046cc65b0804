import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { renderFindings } from '../../../src/cli/terminal/render.ts';
import { makeStyle } from '../../../src/cli/terminal/style.ts';
import type { ExamineOptions } from '../../../src/lab/host/examination.ts';
import { examine } from '../../../src/lab/host/examine.ts';
import { type Finding, isBlocking, isToMend } from '../../../src/lab/host/findings.ts';
import { type FixPlan, planFix, planSentence } from '../../../src/lab/host/fix.ts';
import { orphanTest } from '../../../src/lab/host/needs/reaping.ts';
import { readOs } from '../../../src/lab/host/os.ts';
import type { Surroundings } from '../../../src/lab/host/surroundings.ts';
import { changed, hosts, type RecordedHost, says } from './hosts.ts';
import { type Answer, keyOf, type Recording, recordedRunner } from './recording.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'halab-hosts-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

interface Seen {
  readonly findings: readonly Finding[];
  readonly plan: FixPlan;
}

/** What the doctor finds there, and the plan for it. What it remembers goes into a folder of the test's. */
async function look({ recording, options = {} }: RecordedHost): Promise<Seen> {
  const shown =
    options.dataDir ??
    (recording.computer.uid === 0 ? '/root' : `/home/${recording.computer.user}`);
  const dataDir = options.dataDir === undefined ? folder : join(folder, options.dataDir);
  const found = await examine(
    recordedRunner(recording),
    {
      provider: 'rootless',
      machines: 3,
      runDir: '/tmp/halab-1000/01234567',
      needBox: true,
      ...options,
      dataDir,
    },
    { computer: () => recording.computer, kvm: async () => recording.kvm },
  );
  const usual = options.dataDir ?? `${shown}/.local/share/halab`;
  const findings = JSON.parse(JSON.stringify(found).replaceAll(dataDir, usual)) as Finding[];
  const { platform, osRelease } = recording.computer;
  return { findings, plan: planFix(findings.filter(isToMend), readOs(platform, osRelease)) };
}

/** What a person reads: the doctor's findings, and what is said and asked with --fix. */
function transcript({ findings, plan }: Seen): string {
  const lines = ['$ halab doctor', renderFindings(findings, makeStyle())];
  if (findings.some(isToMend)) {
    lines.push('', '$ halab doctor --fix', '...', ...plan.manual.map((text) => `\n${text}`));
    const sentence = planSentence(plan);
    if (sentence !== null) lines.push('', `? ${sentence}`);
  }
  return `${lines.join('\n')}\n`;
}

describe('what the doctor says', () => {
  test.each(Object.keys(hosts))('on %s', async (name) => {
    const host = hosts[name];
    if (host === undefined) throw new Error(`no host ${name}`);
    await expect(transcript(await look(host))).toMatchFileSnapshot(`golden/${name}.txt`);
  });
});

/** A host by its name, with other answers, another computer, in other surroundings. */
function host(
  name: string,
  commands: Readonly<Record<string, Answer>> = {},
  computer: Partial<Recording['computer']> = {},
  surroundings: Partial<Surroundings> = {},
  options: Partial<ExamineOptions> = {},
): RecordedHost {
  const found = hosts[name];
  if (found === undefined) throw new Error(`no host ${name}`);
  return {
    recording: changed(found.recording, commands, computer, surroundings),
    options: { ...found.options, ...options },
  };
}

const findingOf = async (of: RecordedHost, id: string): Promise<Finding | undefined> =>
  (await look(of)).findings.find((finding) => finding.id === id);

test('where all is well it says little', async () => {
  const { findings } = await look(host('debian-13'));
  expect(findings.filter(({ status }) => status !== 'ok')).toEqual([]);
  expect(renderFindings(findings, makeStyle()).split('\n').length).toBeLessThanOrEqual(17);
});

test.each(Object.keys(hosts))(
  'on %s, --fix has nothing removed and runs apt alone',
  async (name) => {
    const { plan } = await look(host(name));
    expect(plan.commands).toHaveLength(plan.packages.length === 0 ? 0 : 2);
    for (const [program, verb, ...words] of plan.commands) {
      expect(program).toBe('apt-get');
      expect(['update', 'install']).toContain(verb);
      if (verb === 'install') expect(words).toContain('--no-remove');
    }
  },
);

describe('a system that cannot run the lab', () => {
  const netdevs = says('Available netdev types:\nsocket\nstream\nuser\ntap\n');

  test.each(['ubuntu-22.04', 'pop-22.04', 'almalinux-10'])('%s', async (name) => {
    const { findings, plan } = await look(host(name));
    expect(findings.map(({ id }) => id)).toEqual(['platform']);
    expect(findings.every(isBlocking)).toBe(true);
    expect(plan.packages).toEqual([]);
    expect(plan.manual).toHaveLength(1);
  });

  test.each(['ubuntu-22.04', 'almalinux-10'])('%s with a QEMU from elsewhere can', async (name) => {
    const withQemu = host(name, {
      'qemu-system-x86_64 --version': says('QEMU emulator version 9.2.0'),
      'qemu-system-x86_64 -netdev help': netdevs,
    });
    const { findings } = await look(withQemu);
    expect(findings.find(({ id }) => id === 'platform')?.status).toBe('ok');
    expect(findings.find(({ id }) => id === 'qemu-network')?.status).toBe('ok');
  });

  test('Ubuntu 22.04 with its own QEMU cannot', async () => {
    const own = host('ubuntu-22.04', {
      'qemu-system-x86_64 --version': says('QEMU emulator version 6.2.0 (Debian 1:6.2)'),
    });
    expect(await findingOf(own, 'platform')).toMatchObject({ status: 'too-old' });
  });

  test("the system's libvirt is another matter", async () => {
    const system = host('ubuntu-22.04', {}, {}, {}, { provider: 'libvirt' });
    expect(await findingOf(system, 'platform')).toMatchObject({ status: 'ok' });
    expect((await findingOf(system, 'qemu'))?.fix?.packages).toEqual(['qemu-system-x86']);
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
  ])('from %s, lingering %s, KillUserProcesses %s', async (cgroup, lingers, kills, commands) => {
    const of = host('debian-13', { [busctl]: says(kills) }, {}, { cgroup, lingers });
    const finding = await findingOf(of, 'logout');
    expect(finding?.fix?.commands).toEqual(commands);
    if (finding !== undefined) expect(finding.status).toBe('warning');
  });
});

describe('WSL', () => {
  test.each([
    [{ wsl: 1, systemd: false }, 'missing', ['wsl --set-version NAME 2']],
    [{ wsl: 2, systemd: true }, 'warning', []],
  ] as const)('%j', async (around, status, commands) => {
    const finding = await findingOf(host('wsl-2', {}, {}, around), 'wsl');
    expect(finding).toMatchObject({ status, fix: { commands } });
  });

  test('with systemd and /dev/kvm nothing is said', async () => {
    const fine = host('wsl-2', {}, { kvm: 'there' }, { systemd: true });
    expect(await findingOf(fine, 'wsl')).toBeUndefined();
  });
});

describe('processes that nobody reaps', () => {
  const zombie = says('State:\tZ (zombie)\nPPid:\t1');
  test.each([
    ['docker', ['docker run --init ...']],
    ['podman', ['podman run --init ...']],
    [null, []],
  ] as const)('in a container of %s', async (container, commands) => {
    const of = host('debian-13', { [keyOf(orphanTest)]: zombie }, {}, { container });
    expect(await findingOf(of, 'reaping')).toMatchObject({ status: 'missing', fix: { commands } });
  });

  test('one that still runs is none', async () => {
    const of = host('debian-13', { [keyOf(orphanTest)]: says('State:\tS (sleeping)\nPPid:\t1') });
    expect(await findingOf(of, 'reaping')).toBeUndefined();
  });
});

describe("root's user namespace is denied", () => {
  test.each([
    ['unshare failed: Operation not permitted', 'docker', 'seccomp=unconfined'],
    ['unshare failed: No space left on device', 'docker', 'sysctl user.max_user_namespaces=10000'],
    ['unshare failed: Operation not permitted', null, 'sysctl user.max_user_namespaces kernel.'],
  ] as const)('%s (container: %s)', async (said, container, command) => {
    const of = host('debian-12', { true: says('', 1, `unshare: ${said}`) }, {}, { container });
    const finding = await findingOf(of, 'user-namespace');
    expect(finding?.status).toBe('missing');
    expect(finding?.fix?.commands.join()).toContain(command);
  });
});

describe('VirtualBox and KVM', () => {
  test.each([
    ['6.12.48', true, 'warning'],
    ['6.1.0', true, undefined],
    ['6.12.48', false, undefined],
  ])('Linux %s, KVM holding the processor: %s', async (kernelRelease, holds, status) => {
    const of = host(
      'debian-13',
      {},
      { kernelRelease },
      { kvmHoldsProcessor: holds },
      { provider: 'virtualbox' },
    );
    expect((await findingOf(of, 'kvm-and-virtualbox'))?.status).toBe(status);
  });
});

describe('QEMU by itself', () => {
  const mac = 'mac-with-apple-silicon-complete';

  test.each([
    [{ dataDir: '/Users/King, Ada/halab' }, 'HALAB_HOME'],
    [{ vagrantHome: '/Users/King, Ada/.vagrant.d' }, 'VAGRANT_HOME'],
    [{ vagrantHome: `/${'x'.repeat(52)}` }, 'VAGRANT_HOME'],
    [{ vagrantHome: `/${'x'.repeat(51)}` }, undefined],
  ])('with the folder %j, what is to be set: %s', async (options, variable) => {
    const finding = await findingOf(host(mac, {}, {}, {}, options), 'qemu-paths');
    expect(finding?.fix?.explain.split(' ')[1]).toBe(variable);
  });

  test('wants a plugin that is new enough', async () => {
    const older = host(mac, { 'vagrant plugin list': says('vagrant-qemu (0.3.12, global)') });
    expect(await findingOf(older, 'vagrant-qemu')).toMatchObject({ status: 'too-old' });
  });

  test.each([
    ['a Mac that is itself a guest', host(mac, { 'sysctl -n kern.hv_support': says('0') })],
    [
      'a box for Intel on Linux for ARM',
      host(
        'debian-13',
        { 'arch-test amd64': says('amd64: ok') },
        { arch: 'arm64' },
        {},
        { provider: 'qemu', arch: 'amd64' },
      ),
    ],
  ])('is emulated, and nothing would help: %s', async (_, of) => {
    expect(await findingOf(of, 'acceleration')).toMatchObject({ status: 'warning', fix: null });
  });
});

describe("Vagrant's plugin", () => {
  const load = 'vagrant validate --ignore-provider';

  test('is loaded once for a set of versions, and again while it does not load', async () => {
    const { recording } = host('debian-13');
    const asked: string[] = [];
    const examineWith = async (answer: Answer | undefined, versions?: Answer) => {
      const commands = {
        ...(answer === undefined ? {} : { [load]: answer }),
        ...(versions === undefined ? {} : { [packagesKey]: versions }),
      };
      const run = recordedRunner(changed(recording, commands));
      const findings = await examine(
        async (command, options) => {
          if (keyOf(command) === load) asked.push(load);
          return run(command, options);
        },
        { provider: 'rootless', machines: 3, runDir: '/tmp/halab-1/01234567', dataDir: folder },
        { computer: () => recording.computer, kvm: async () => recording.kvm },
      );
      return findings.find(({ id }) => id === 'provider-plugin');
    };
    const packagesKey =
      Object.keys(recording.commands).find((command) => command.startsWith('dpkg-query')) ?? '';
    const broken = says('', 1, 'Message: LoadError: cannot load such file -- fog/libvirt');

    expect(await examineWith(broken)).toMatchObject({
      status: 'missing',
      found:
        'vagrant-libvirt 0.12.2-4 is there and does not load: LoadError: cannot load such file -- fog/libvirt',
    });
    expect(await examineWith(undefined)).toMatchObject({ status: 'ok' });
    expect(asked).toHaveLength(2);
    // Now it is known, and not tried again...
    expect(await examineWith(broken)).toMatchObject({ status: 'ok' });
    expect(asked).toHaveLength(2);
    // ... until a version changes.
    const upgraded = says(
      `${recording.commands[packagesKey]?.stdout.replace(/libvirt0 installed .*/, 'libvirt0 installed 12.0.0-1')}`,
    );
    expect(await examineWith(broken, upgraded)).toMatchObject({ status: 'missing' });
    expect(asked).toHaveLength(3);
  });
});
