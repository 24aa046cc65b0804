import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { checkHost } from '../../../src/lab/host/check-host.ts';
import type { Finding } from '../../../src/lab/host/findings.ts';
import type { HostCheckOptions } from '../../../src/lab/host/requirement.ts';
import { isVersionAtLeast } from '../../../src/lab/host/requirement.ts';
import { describeLowMemory } from '../../../src/lab/host/requirements/system.ts';
import { defaultTopology } from '../../../src/lab/state/topology.ts';
import { commandNotFound, commandOutput, overrideRecording } from './hosts.ts';
import { createRecordedRunner, type Recording, readRecording } from './recording.ts';

let dataDir = '';
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'halab-examine-'));
});
afterEach(() => rmSync(dataDir, { recursive: true, force: true }));

const complete = readRecording('debian-12-complete');
const bare = readRecording('debian-12-bare');
const trixie = readRecording('debian-13-complete');

/** Checks a recorded host and returns the findings by ID. */
async function getFindings(
  recording: Recording,
  options: Partial<HostCheckOptions> = {},
): Promise<Record<string, Finding>> {
  const findings = await checkHost(
    createRecordedRunner(recording),
    {
      labName: 'default',
      provider: 'rootless',
      dataDir,
      machines: 3,
      runDir: '/tmp/halab-0/01234567',
      needsBoxBuild: true,
      ...options,
    },
    { readFacts: () => recording.facts, checkKvm: async () => recording.kvm },
  );
  return Object.fromEntries(findings.map((finding) => [finding.id, finding]));
}

const listProblemIds = (findings: Record<string, Finding>): string[] =>
  Object.values(findings)
    .filter(({ status }) => status !== 'ok')
    .map(({ id }) => id);

const virshSession =
  "virsh --quiet --connect qemu:///session 'version; pool-list --all; net-list --all'";
const virshSystem = 'virsh --quiet --connect qemu:///system version';

describe('a Debian 12 host with everything installed', () => {
  test('only has a warning about KVM', async () => {
    const findings = await getFindings(complete);
    expect(listProblemIds(findings)).toEqual(['acceleration']);
    expect(findings.acceleration).toMatchObject({ status: 'warning', fix: null });
    expect(findings.acceleration?.found).toContain(
      'Software emulation works but is 3 to 5 times slower',
    );
  });

  test('reports the installed versions', async () => {
    const findings = await getFindings(complete);
    expect(Object.values(findings).map(({ id, found: finding }) => `${id}: ${finding}`)).toEqual(
      expect.arrayContaining([
        'vagrant: Vagrant 2.3.4',
        'provider-plugin: vagrant-libvirt 0.11.2-1',
        'qemu: QEMU 7.2.22',
        'platform: Debian GNU/Linux 12 (bookworm)',
        'qemu-network: QEMU supports stream and user',
        'libvirt: libvirt 9.0.0 with a working session daemon',
        'ssh: OpenSSH_9.2p1 Debian-2+deb12u6',
      ]),
    );
  });

  test('reports working KVM', async () => {
    const findings = await getFindings({
      ...complete,
      kvm: { usable: true, method: 'kernel', reason: "KVM booted the box's kernel" },
    });
    expect(findings.acceleration).toMatchObject({
      status: 'ok',
      found: "KVM booted the box's kernel",
    });
  });
});

test('a Debian 13 host with everything installed only has a warning about KVM', async () => {
  const findings = await getFindings(trixie);
  expect(listProblemIds(findings)).toEqual(['acceleration']);
  expect(findings.vagrant?.found).toBe('Vagrant 2.3.8.dev');
});

test('a bare Debian 12 host lacks all software, and each fix names packages', async () => {
  const findings = await getFindings(bare);
  const missing = Object.values(findings).filter(({ status }) => status === 'missing');
  expect(missing.map(({ id }) => id)).toEqual([
    'vagrant',
    'provider-plugin',
    'qemu',
    'qemu-img',
    'libvirt',
    'ssh',
    'box-tools',
  ]);
  for (const { id, fix } of missing) expect(fix?.packages, id).not.toHaveLength(0);
  expect(findings.acceleration?.found).toBe('KVM was not tested, because QEMU is not installed');
});

test.each([
  ['qemu-img --version', 'qemu-img', 'qemu-img', ['qemu-utils']],
  ['ssh -V', 'ssh', 'ssh', ['openssh-client']],
  ["ssh-keygen '-?'", 'ssh-keygen', 'ssh', ['openssh-client']],
  ['mmdebstrap --version', 'mmdebstrap', 'box-tools', ['mmdebstrap']],
  ['mke2fs -V', 'mke2fs', 'box-tools', ['e2fsprogs']],
  [
    'libvirtd --version',
    'libvirtd',
    'libvirt',
    ['libvirt-clients', 'libvirt-daemon', 'libvirt-daemon-driver-qemu'],
  ],
  [
    virshSession,
    'virsh',
    'libvirt',
    ['libvirt-clients', 'libvirt-daemon', 'libvirt-daemon-driver-qemu'],
  ],
] as const)(
  'reports only one finding if the executable of `%s` is missing',
  async (command, program, id, packages) => {
    const findings = await getFindings(
      overrideRecording(complete, { [command]: commandNotFound(program) }),
    );
    expect(listProblemIds(findings).filter((other) => other !== 'acceleration')).toEqual([id]);
    expect(findings[id]).toMatchObject({ status: 'missing', fix: { packages } });
  },
);

test('distinguishes a broken executable from a missing one', async () => {
  const broken = commandOutput('', 127, 'error while loading shared libraries: libvdeplug.so.2');
  const { qemu } = await getFindings(
    overrideRecording(complete, { 'qemu-system-x86_64 --version': broken }),
  );
  expect(qemu).toMatchObject({
    status: 'missing',
    found: 'QEMU does not work: error while loading shared libraries: libvdeplug.so.2',
    fix: { packages: [] },
  });
});

describe('Vagrant', () => {
  test("reports 2.2 as too old and suggests HashiCorp's package", async () => {
    const { vagrant } = await getFindings(
      overrideRecording(complete, { 'vagrant --version': commandOutput('Vagrant 2.2.19') }),
    );
    expect(vagrant).toMatchObject({
      status: 'too-old',
      found: 'Vagrant 2.2.19',
      fix: { packages: [] },
    });
    expect(vagrant?.fix?.commands.at(-1)).toContain('apt-get install --no-remove vagrant');
  });

  test("queries HashiCorp's Vagrant directly, because it cannot see Debian's plugin", async () => {
    const dpkg =
      Object.keys(complete.commands).find((command) => command.startsWith('dpkg-query')) ?? '';
    const packages = commandOutput('vagrant installed 2.4.9-1\nvagrant-libvirt installed 0.11.2-1');
    const without = await getFindings(
      overrideRecording(complete, {
        [dpkg]: packages,
        'vagrant plugin list': commandOutput('No plugins installed.'),
      }),
    );
    expect(without['provider-plugin']).toMatchObject({ status: 'missing', fix: { packages: [] } });
    // A rootless lab has its own VAGRANT_HOME and therefore its own plugins.
    expect(without['provider-plugin']?.fix?.commands.at(-1)).toBe(
      `VAGRANT_HOME=${join(dataDir, 'vagrant')} vagrant plugin install vagrant-libvirt`,
    );
    const withPlugin = await getFindings(
      overrideRecording(complete, {
        [dpkg]: packages,
        'vagrant plugin list': commandOutput('vagrant-libvirt (0.12.2, global)'),
      }),
    );
    expect(withPlugin['provider-plugin']).toMatchObject({
      status: 'ok',
      found: 'vagrant-libvirt 0.12.2',
    });
  });
});

describe('QEMU', () => {
  const netdevs = (): string =>
    complete.commands['qemu-system-x86_64 -netdev help']?.stdout ?? 'not recorded';

  test.each(['stream', 'user'])(
    'cannot run a rootless lab if built without the %s backend',
    async (kind) => {
      expect(netdevs()).toContain(`${kind}\n`);
      const findings = await getFindings(
        overrideRecording(complete, {
          'qemu-system-x86_64 -netdev help': commandOutput(netdevs().replace(`${kind}\n`, '')),
        }),
      );
      expect(findings['qemu-network']).toMatchObject({
        status: 'missing',
        found: `this QEMU was built without the required network backends: ${kind}`,
        fix: { packages: [], commands: ['halab doctor --provider libvirt'] },
      });
    },
  );

  test.each([
    ['7.1.0', 'too-old'],
    ['7.2.0', 'ok'],
    ['11.1.2', 'ok'],
  ])(
    'version %s is %s for a rootless lab, and ok for the system libvirt',
    async (version, status) => {
      const recording = overrideRecording(complete, {
        'qemu-system-x86_64 --version': commandOutput(
          `QEMU emulator version ${version} (Debian 1:x)`,
        ),
      });
      expect((await getFindings(recording)).qemu?.status).toBe(status);
      expect((await getFindings(recording, { provider: 'libvirt' })).qemu?.status).toBe('ok');
    },
  );
});

describe('libvirt daemons', () => {
  test('quotes the error of a failing session daemon', async () => {
    const stderr =
      "error: failed to connect to the hypervisor\nerror: Failed to find user record for uid '1000'";
    const { libvirt } = await getFindings(
      overrideRecording(complete, { [virshSession]: commandOutput('', 1, stderr) }),
    );
    expect(libvirt).toMatchObject({
      status: 'missing',
      found: "libvirt's session daemon does not work: Failed to find user record for uid '1000'",
      fix: { packages: [] },
    });
  });

  test('suggests the driver package on Debian 13 if a driver is missing', async () => {
    const stderr =
      'error: Failed to list pools\nerror: this function is not supported by the connection driver: virConnectNumOfStoragePools';
    const { libvirt } = await getFindings(
      overrideRecording(trixie, {
        [virshSession]: commandOutput('Using library: libvirt 11.3.0', 1, stderr),
      }),
    );
    expect(libvirt?.fix?.packages).toContain('libvirt-daemon-driver-storage');
  });

  test('suggests starting a system daemon that is not running', async () => {
    const findings = await getFindings(complete, { provider: 'libvirt' });
    expect(findings.libvirt).toMatchObject({
      status: 'missing',
      fix: { packages: [], commands: ['sudo systemctl start libvirtd'] },
    });
    expect(findings).not.toHaveProperty('qemu-network');
  });

  test('suggests the libvirt group if the system daemon denies access', async () => {
    const stderr =
      "error: failed to connect to the hypervisor\nerror: Failed to connect socket to '/var/run/libvirt/libvirt-sock': Permission denied";
    const { libvirt } = await getFindings(
      overrideRecording(complete, { [virshSystem]: commandOutput('', 1, stderr) }, { user: 'ada' }),
      { provider: 'libvirt' },
    );
    expect(libvirt?.fix?.commands).toEqual(['sudo usermod --append --groups libvirt ada']);
  });
});

describe('user privileges', () => {
  test('requires user namespaces for root', async () => {
    const forbidden = commandOutput('', 1, 'unshare: unshare failed: Operation not permitted');
    const findings = await getFindings(
      overrideRecording(complete, { true: forbidden, [virshSession]: forbidden }),
    );
    expect(findings['user-namespace']).toMatchObject({
      status: 'missing',
      found: 'cannot create a user namespace: unshare: unshare failed: Operation not permitted',
    });
    // The session daemon's failure is only a consequence, so it is not reported.
    expect(findings).not.toHaveProperty('libvirt');
    expect(
      (await getFindings(overrideRecording(complete, { [virshSession]: forbidden }))).libvirt
        ?.status,
    ).toBe('missing');
  });

  test('reports a missing virsh even if user namespaces also fail', async () => {
    const forbidden = commandOutput('', 1, 'unshare: unshare failed: Operation not permitted');
    const noVirsh = commandOutput(
      '',
      127,
      'unshare: failed to execute virsh: No such file or directory',
    );
    const findings = await getFindings(
      overrideRecording(complete, { true: forbidden, [virshSession]: noVirsh }),
    );
    expect(findings.libvirt?.found).toBe('virsh is not installed');
  });

  describe('an unprivileged box build', () => {
    const ada = overrideRecording(
      complete,
      {},
      { uid: 1000, user: 'ada', hasSubordinateIds: true },
    );
    const getIdFinding = async (facts: Partial<Recording['facts']>, commands = {}) =>
      (await getFindings(overrideRecording(ada, commands, facts)))['subordinate-ids'];

    test('is possible with subordinate IDs and a build directory', async () => {
      const findings = await getFindings(ada);
      expect(findings).not.toHaveProperty('user-namespace');
      expect(listProblemIds(findings)).toEqual(['acceleration']);
      expect(findings['box-dir']?.found).toBe('/var/tmp');
    });

    test('is not checked once the box exists', async () => {
      const without = overrideRecording(ada, {}, { hasSubordinateIds: false, buildLocations: [] });
      expect(listProblemIds(await getFindings(without, { needsBoxBuild: false }))).toEqual([
        'acceleration',
      ]);
    });

    test('gets an unused ID range suggested', async () => {
      const finding = await getIdFinding({ hasSubordinateIds: false, firstFreeId: 165_536 });
      expect(finding).toMatchObject({ status: 'missing' });
      expect(finding?.fix?.commands[0]).toBe(
        'sudo usermod --add-subuids 165536-231071 --add-subgids 165536-231071 ada',
      );
      expect(finding?.fix?.commands[1]).toMatch(/--print-hash\) && mkdir .* sudo bash .*build\.sh/);
    });

    test('avoids usermod for a user who is not in /etc/passwd', async () => {
      const directoryUser = { user: 'CORP\\ada', isLocalUser: false, hasSubordinateIds: false };
      expect((await getIdFinding(directoryUser))?.fix?.commands[0]).toBe(
        "echo 'CORP\\ada:100000:65536' | sudo tee -a /etc/subuid /etc/subgid",
      );
    });

    test('names the sysctl that forbids user namespaces', async () => {
      const refused = {
        'mmdebstrap --unshare-helper true': commandOutput(
          '',
          1,
          'E: unshare() failed: Permission denied',
        ),
      };
      const setting = 'kernel.apparmor_restrict_unprivileged_userns=0';
      const finding = await getIdFinding({ namespaceSettings: [setting] }, refused);
      expect(finding).toMatchObject({
        status: 'missing',
        found:
          'mmdebstrap cannot set up its user namespace: E: unshare() failed: Permission denied',
      });
      expect(finding?.fix?.commands[0]).toBe(`sudo sysctl ${setting}`);
      expect((await getIdFinding({}, refused))?.fix?.commands).toHaveLength(1);
    });

    test('reports a build directory that another user has created', async () => {
      const buildLocations = [{ dir: '/var/tmp', problem: null, isTaken: true }];
      const uid = process.getuid?.();
      expect(
        (await getFindings(overrideRecording(ada, {}, { buildLocations })))['box-dir'],
      ).toMatchObject({
        status: 'missing',
        fix: { commands: [`sudo rm -r /var/tmp/halab-build-${uid}`] },
      });
    });

    test('suggests building the box that the course and the provider need', async () => {
      const host = overrideRecording(ada, {}, { buildLocations: [] });
      const findings = await getFindings(host, {
        boxCourse: 'production',
        provider: 'libvirt',
        topology: { ...defaultTopology, addons: ['postgresql'] },
      });
      expect(findings['box-dir']?.fix?.commands).toEqual([
        'TMPDIR=DIR halab box build --provider libvirt --course production',
      ]);
    });

    test('lists the problem of every unsuitable directory', async () => {
      const buildLocations = [
        { dir: '/var/tmp', problem: 'it is mounted noexec', isTaken: false },
        { dir: '/tmp', problem: 'it has 100 MiB free and the build needs 4096', isTaken: false },
      ];
      expect(
        (await getFindings(overrideRecording(ada, {}, { buildLocations })))['box-dir'],
      ).toMatchObject({
        status: 'missing',
        found: '/var/tmp: it is mounted noexec; /tmp: it has 100 MiB free and the build needs 4096',
      });
    });
  });

  test('suggests the kvm group to a user who cannot open /dev/kvm', async () => {
    const outside: Recording = {
      ...overrideRecording(complete, {}, { uid: 1000, user: 'ada', kvm: 'forbidden' }),
      kvm: { usable: false, method: 'none', reason: 'ada has no permission to open /dev/kvm' },
    };
    const { acceleration } = await getFindings(outside, { needsBoxBuild: false });
    expect(acceleration?.fix?.commands).toEqual(['sudo usermod --append --groups kvm ada']);
  });
});

test('reports a data directory that is not writable', async () => {
  const { disk } = await getFindings(overrideRecording(complete, {}, { dataWritable: false }));
  expect(disk).toMatchObject({ status: 'missing', found: `you cannot write to ${dataDir}` });
  expect(disk?.fix?.explanation).toContain('HALAB_HOME');
});

describe('memory and disk space', () => {
  test.each([
    [{ memoryTotalMib: 8000, memoryAvailableMib: 2784 }, 3, 'ok'],
    [{ memoryTotalMib: 8000, memoryAvailableMib: 2783 }, 3, 'warning'],
    [{ memoryTotalMib: 8000, memoryAvailableMib: 2783 }, 2, 'ok'],
    [{ memoryTotalMib: 2000, memoryAvailableMib: 1500 }, 3, 'missing'],
    [{ memoryTotalMib: 8000, memoryAvailableMib: null }, 3, 'ok'],
  ] as const)('rates the memory %j for %i VMs as %s', async (memory, machines, status) => {
    const findings = await getFindings(overrideRecording(complete, {}, memory), { machines });
    expect(findings.memory?.status).toBe(status);
  });

  test.each([
    [{ memoryAvailableMib: 2100 }, 3, 'halab up --memory small'],
    [{ memoryAvailableMib: 1900 }, 3, 'halab up --machines 2'],
    [{ memoryAvailableMib: 1400 }, 3, 'halab up --machines 2 --memory small'],
    [{ memoryAvailableMib: 1400 }, 2, 'halab up --memory small'],
    [{ memoryAvailableMib: 1300 }, 3, undefined],
  ] as const)('with %j and %i VMs, suggests: %s', async (memory, machines, command) => {
    const scarce = overrideRecording(complete, {}, { memoryTotalMib: 8000, ...memory });
    expect((await getFindings(scarce, { machines })).memory?.fix?.commands[0]).toBe(command);
    // Existing VMs cannot be resized.
    expect((await getFindings(scarce, { machines, vmsExist: true })).memory?.fix?.commands).toEqual(
      [],
    );
  });

  test('warns before creating VMs when available memory is low', async () => {
    const getWarning = async (memoryAvailableMib: number) =>
      describeLowMemory(
        Object.values(
          await getFindings(
            overrideRecording(complete, {}, { memoryTotalMib: 8000, memoryAvailableMib }),
          ),
        ).filter((finding) => finding !== undefined),
      );
    expect(await getWarning(2100)).toBe(
      '2100 of 8000 MiB of memory are available, but the lab needs 2784 MiB for 3 VMs. Close other applications to free memory, or create a smaller lab: halab up --memory small',
    );
    expect(await getWarning(2784)).toBeNull();
  });

  test("does not count the box build's space against the data directory", async () => {
    const disk = async (diskFreeMib: number, needBox: boolean) =>
      (
        await getFindings(overrideRecording(complete, {}, { diskFreeMib }), {
          needsBoxBuild: needBox,
        })
      ).disk?.status;
    expect(await disk(5000, true)).toBe('ok');
    expect(await disk(4000, true)).toBe('missing');
    expect(await disk(4000, false)).toBe('missing');
  });

  test('warns if the declared disks could fill the data directory', async () => {
    const machines = [{ name: 'san', role: 'node', disks: [16384, 16384] } as const];
    const host = overrideRecording(complete, {}, { diskFreeMib: 5000 });
    const { disk } = await getFindings(host, { topology: { networks: ['lan'], machines } });
    expect(disk).toMatchObject({
      status: 'warning',
      found: expect.stringContaining('32768 MiB more'),
    });
  });

  test('names the machine that makes a socket path too long', async () => {
    const machines = [{ name: 'loadbalancer', role: 'node' } as const];
    const findings = await getFindings(complete, {
      runDir: '/tmp/halab-1234567890/0123abcd',
      topology: { networks: ['lan'], machines },
    });
    expect(findings['run-dir']?.fix?.explanation).toMatch(/"loadbalancer".*at most 7 characters/);
  });

  test('requires a short, writable socket directory', async () => {
    expect(
      (await getFindings(complete, { runDir: `/tmp/${'x'.repeat(26)}` }))['run-dir']?.status,
    ).toBe('missing');
    const closed = overrideRecording(
      complete,
      {},
      { runParent: { dir: '/tmp/halab-0', writable: false } },
    );
    expect((await getFindings(closed))['run-dir']).toMatchObject({
      status: 'missing',
      found: 'you cannot write to /tmp/halab-0',
    });
  });
});

describe('VirtualBox', () => {
  test('is checked instead of libvirt', async () => {
    const findings = await getFindings(complete, { provider: 'virtualbox', needsBoxBuild: false });
    expect(Object.keys(findings)).toEqual([
      'node',
      'vagrant',
      'virtualbox',
      'ssh',
      'memory',
      'disk',
    ]);
    expect(findings.virtualbox?.status).toBe('missing');
  });

  test.each([
    [commandOutput('7.0.26r168464'), 'ok'],
    [commandOutput('5.2.44r139111'), 'too-old'],
    [
      commandOutput('WARNING: The character device /dev/vboxdrv does not exist.\n7.0.26r168464'),
      'missing',
    ],
  ])('rates the version output %j as %s', async (answer, status) => {
    const findings = await getFindings(
      overrideRecording(complete, { 'VBoxManage --version': answer }),
      {
        provider: 'virtualbox',
      },
    );
    expect(findings.virtualbox?.status).toBe(status);
  });

  test.each([
    ['7.0.26r168464', 'Vagrant 2.3.4', 'ok'],
    ['7.1.4r165100', 'Vagrant 2.3.8.dev', 'too-old'],
    ['7.2.0r170228', 'Vagrant 2.4.7', 'too-old'],
    ['7.2.0r170228', 'Vagrant 2.4.9', 'ok'],
    // A VirtualBox release that halab does not know yet is accepted.
    ['7.3.0r180000', 'Vagrant 2.4.9', 'ok'],
  ])('rates %s with %s as %s', async (version, vagrant, status) => {
    const { virtualbox } = await getFindings(
      overrideRecording(complete, {
        'VBoxManage --version': commandOutput(version),
        'vagrant --version': commandOutput(vagrant),
      }),
      { provider: 'virtualbox' },
    );
    expect(virtualbox?.status).toBe(status);
    if (status !== 'ok') expect(virtualbox?.fix?.commands.join()).toContain('hashicorp');
  });

  test('requires an x86-64 processor', async () => {
    const mac = overrideRecording(
      complete,
      {},
      { platform: 'darwin', arch: 'arm64', osRelease: '' },
    );
    expect((await getFindings(mac, { provider: 'virtualbox' })).processor?.status).toBe('missing');
    expect((await getFindings(complete, { provider: 'virtualbox' })).processor).toBeUndefined();
  });

  test.each(['rootless', 'virtualbox'] as const)(
    'only suggests WSL on native Windows (provider %s)',
    async (provider) => {
      const windows = overrideRecording(complete, {}, { platform: 'win32', osRelease: '' });
      const findings = await getFindings(windows, { provider });
      expect(Object.keys(findings)).toEqual(['platform']);
      expect(findings.platform?.fix?.commands).toEqual(['wsl --install -d Debian']);
    },
  );

  test('requires GRUB to build a bootable box', async () => {
    const { 'box-boot-loader': loader } = await getFindings(complete, { provider: 'virtualbox' });
    expect(loader).toMatchObject({ status: 'missing', found: 'cannot find GRUB for BIOS' });
    expect(loader?.fix?.packages).toEqual(['grub-pc-bin']);
    expect((await getFindings(complete))['box-boot-loader']).toBeUndefined();
  });

  test('asks for a box from a Linux host if this host cannot build one', async () => {
    const mac = overrideRecording(complete, {}, { platform: 'darwin', osRelease: '' });
    const { box, ...others } = await getFindings(mac, { provider: 'virtualbox' });
    expect(box?.status).toBe('missing');
    expect(box?.fix?.explanation).toContain('"halab box build --provider virtualbox"');
    expect(box?.fix?.commands).toEqual(['halab up --provider virtualbox --box FILE']);
    expect(Object.keys(others).filter((id) => id.startsWith('box'))).toEqual([]);
    expect(
      (await getFindings(mac, { provider: 'virtualbox', needsBoxBuild: false })).box,
    ).toBeUndefined();
  });

  test('is suggested on a Mac instead of the rootless provider', async () => {
    const mac = overrideRecording(complete, {}, { platform: 'darwin', osRelease: '' });
    const findings = await getFindings(mac);
    expect(Object.keys(findings)).toEqual(['platform']);
    expect(findings.platform?.fix?.commands).toEqual(['halab doctor --provider virtualbox']);
  });
});

test.each([
  ['20.9.0', 'too-old'],
  ['20.18.3', 'too-old'],
  ['20.19.0', 'ok'],
  ['21.7.3', 'too-old'],
  ['22.12.0', 'too-old'],
  ['22.13.0', 'ok'],
  ['23.11.0', 'too-old'],
  ['24.0.0', 'ok'],
])('rates Node.js %s as %s', async (nodeVersion, status) => {
  const { node } = await getFindings(overrideRecording(complete, {}, { nodeVersion }));
  expect(node?.status).toBe(status);
});

test('suggests commands for the lab that was checked', async () => {
  const lowMemory = overrideRecording(complete, {}, { memoryAvailableMib: 2100 });
  const { memory } = await getFindings(lowMemory, { labName: 'classic' });
  expect(memory?.fix?.commands).toEqual(['halab --lab classic up --memory small']);
});

test.each([
  ['2.3.4', '2.3', true],
  ['2.3', '2.3', true],
  ['2.10', '2.3', true],
  ['2.2.19', '2.3', false],
  ['20.9.0', '20.17', false],
  ['7.0.26r168464', '6.1', true],
])('version %s is at least %s: %s', (version, minVersion, expected) => {
  expect(isVersionAtLeast(version, minVersion)).toBe(expected);
});
