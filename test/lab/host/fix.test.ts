import { mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { checkHost } from '../../../src/lab/host/check-host.ts';
import type { Finding } from '../../../src/lab/host/findings.ts';
import {
  applyFix,
  areAptListsStale,
  createAptProgressParser,
  describePlan,
  type FixPlan,
  planFix,
} from '../../../src/lab/host/fix.ts';
import { identifyOs, type Os } from '../../../src/lab/host/os.ts';
import { HalabError } from '../../../src/util/errors.ts';
import type { WorkEvent } from '../../../src/util/events.ts';
import type { Runner } from '../../../src/util/run.ts';
import { commandOutput, overrideRecording, releases } from './hosts.ts';
import {
  createRecordedRunner,
  type RecordedResult,
  readRecording,
  recordedDir,
} from './recording.ts';

const osReleases = {
  bookworm: readRecording('debian-12-bare').facts.osRelease,
  trixie: readRecording('debian-13-complete').facts.osRelease,
  noble: releases.noble,
  mint: releases.mint,
  fedora: releases.fedora,
  arch: releases.arch,
  nixos: releases.nixos,
  mac: '',
} as const;
type System = keyof typeof osReleases;
const getPlatform = (system: System): string => (system === 'mac' ? 'darwin' : 'linux');
const getOs = (system: System): Os => identifyOs(getPlatform(system), osReleases[system]);

/**
 * Returns the findings for a bare system, simulated by the bare Debian recording with another
 * os-release.
 */
async function getBareFindings(
  system: System,
  provider: 'rootless' | 'virtualbox' = 'rootless',
  results: Readonly<Record<string, RecordedResult>> = {},
): Promise<Finding[]> {
  const bare = readRecording('debian-12-bare');
  const recording = overrideRecording(bare, results, {
    platform: getPlatform(system),
    osRelease: osReleases[system],
  });
  const dataDir = mkdtempSync(join(tmpdir(), 'halab-fix-'));
  try {
    return await checkHost(
      createRecordedRunner(recording),
      {
        labName: 'default',
        provider,
        dataDir,
        machines: 3,
        runDir: '/tmp/halab-0/01234567',
        needsBoxBuild: true,
      },
      { readFacts: () => recording.facts, checkKvm: async () => recording.kvm },
    );
  } finally {
    rmSync(dataDir, { recursive: true, force: true });
  }
}

const getPlan = async (
  system: System,
  provider: 'rootless' | 'virtualbox' = 'rootless',
  results: Readonly<Record<string, RecordedResult>> = {},
): Promise<FixPlan> =>
  planFix(await getBareFindings(system, provider, results), getOs(system), () => false);

describe('planFix', () => {
  test('installs the minimal tested set on Debian 12, without the system daemon', async () => {
    const plan = await getPlan('bookworm');
    expect(plan.packages).toEqual([
      'e2fsprogs',
      'fence-virtd',
      'libvirt-clients',
      'libvirt-daemon',
      'libvirt-daemon-driver-qemu',
      'mmdebstrap',
      'openssh-client',
      'qemu-system-x86',
      'qemu-utils',
      'vagrant',
      'vagrant-libvirt',
    ]);
    expect(plan.commands.map(([program, verb]) => `${program} ${verb}`)).toEqual([
      'apt-get update',
      'apt-get install',
    ]);
    expect(plan.commands[1]).toContain('--no-install-recommends');
    expect(plan.commands[1]).toContain('--no-remove');
    expect(plan.commands[1]?.slice(-plan.packages.length)).toEqual(plan.packages);
    expect(plan.manual).toEqual([]);
    expect(describePlan(plan)).toBe(
      'Install these 11 packages and their dependencies with apt, as root: e2fsprogs, fence-virtd, libvirt-clients, libvirt-daemon, libvirt-daemon-driver-qemu, mmdebstrap, openssh-client, qemu-system-x86, qemu-utils, vagrant and vagrant-libvirt. Installing libvirt-daemon does not create a virtual network on the host. Then stop and disable the system service fence_virtd, which the fence-virtd package starts as root and the lab does not need.',
    );
  });

  test('adds the separate driver packages on Debian 13', async () => {
    const { packages } = await getPlan('trixie');
    expect(packages).toEqual(
      expect.arrayContaining(['libvirt-daemon-driver-network', 'libvirt-daemon-driver-storage']),
    );
    expect(packages).not.toContain('libvirt-daemon-system');
  });

  test('leaves Vagrant and its plugin to the user on Ubuntu', async () => {
    const plan = await getPlan('noble');
    expect(plan.packages).toContain('libvirt-daemon');
    expect(plan.packages).not.toContain('vagrant');
    expect(plan.packages).not.toContain('libvirt-daemon-driver-storage');
    expect(plan.manual).toHaveLength(2);
    expect(plan.manual[0]).toContain("HashiCorp's repository");
    expect(plan.manual[1]).toContain('vagrant plugin install vagrant-libvirt');
  });

  test("treats Linux Mint like its Ubuntu base and does not use Mint's code name", async () => {
    const plan = await getPlan('mint');
    const ubuntu = await getPlan('noble');
    expect(plan.packages).toEqual(ubuntu.packages);
    expect(plan.manual[0]).toEqual(ubuntu.manual[0]);
    expect(plan.manual.join()).not.toContain('wilma');
  });

  test('gives one pacman command on Arch, plus steps for the plugin and mmdebstrap', async () => {
    const plan = await getPlan('arch');
    expect(plan).toMatchObject({ packages: [], commands: [] });
    expect(plan.manual[0]).toMatch(/sudo pacman -S --needed .*libvirt.*qemu-system-x86.*vagrant$/);
    expect(plan.manual.join()).toContain('vagrant plugin install vagrant-libvirt');
    expect(plan.manual.join()).toContain('Install mmdebstrap from the Arch User Repository (AUR)');
  });

  describe('when apt would have to remove packages', () => {
    const removes = (names: readonly string[]): Readonly<Record<string, RecordedResult>> => ({
      'apt-get --simulate': commandOutput(
        names.map((name) => `Remv ${name} [7.2.0-dfsg-1]`).join('\n'),
      ),
    });

    test('installs nothing and names the conflicting package', async () => {
      const findings = await getBareFindings('trixie', 'rootless', removes(['virtualbox-7.1']));
      expect(findings.at(-1)).toMatchObject({
        id: 'package-conflict',
        status: 'missing',
        found: 'apt would have to remove virtualbox-7.1 to install the missing packages',
      });
      const plan = planFix(findings, getOs('trixie'));
      expect(plan).toMatchObject({ packages: [], commands: [] });
      expect(describePlan(plan)).toBeNull();
      expect(plan.manual).toHaveLength(1);
      expect(plan.manual[0]).toContain('halab doctor --provider virtualbox');
    });

    test("suggests HashiCorp's Vagrant for the VirtualBox provider", async () => {
      const plan = await getPlan('trixie', 'virtualbox', removes(['virtualbox']));
      expect(plan.packages).toEqual([]);
      expect(plan.manual.join()).toContain('https://apt.releases.hashicorp.com bookworm main');
      expect(plan.manual.join()).not.toContain('apt-get remove');
    });

    test('leaves the removal of other packages to the user', async () => {
      const plan = await getPlan('bookworm', 'rootless', removes(['a-tool', 'its-library']));
      expect(plan.packages).toEqual([]);
      expect(plan.manual[0]).toContain('sudo apt-get remove a-tool its-library');
    });

    test('does not treat packages that apt cannot locate as a conflict', async () => {
      const plan = await getPlan('bookworm', 'rootless', {
        'apt-get --simulate': commandOutput('', 100, 'E: Unable to locate package vagrant'),
      });
      expect(plan.packages).toContain('vagrant');
    });
  });

  test('gives one dnf command on Fedora and runs nothing', async () => {
    const plan = await getPlan('fedora');
    expect(plan).toMatchObject({ packages: [], commands: [] });
    expect(plan.manual).toHaveLength(1);
    expect(plan.manual[0]).toMatch(
      /^Install the packages:\n {4}sudo dnf install .*\bvagrant-libvirt\b/,
    );
    expect(describePlan(plan)).toBeNull();
  });

  test('uses brew on a Mac, and suggests VirtualBox instead of a rootless lab', async () => {
    const plan = await getPlan('mac', 'virtualbox');
    expect(plan).toMatchObject({ packages: [], commands: [] });
    expect(plan.manual.join('\n')).toMatch(
      /brew install hashicorp\/tap\/hashicorp-vagrant[\s\S]*brew install --cask virtualbox/,
    );
    expect((await getPlan('mac')).manual).toEqual([
      'Operating system: Use VirtualBox on this host.\n    halab doctor --provider virtualbox',
    ]);
  });

  test('says so if it does not know the distribution', async () => {
    const plan = await getPlan('nixos');
    expect(plan).toMatchObject({ packages: [], commands: [] });
    expect(plan.manual[0]).toContain(
      'halab does not know the package names on NixOS 25.05 (Warbler). Search for Vagrant',
    );
  });

  test('is empty if there is nothing to fix', () => {
    const okFinding: Finding = {
      id: 'ssh',
      title: 'ssh',
      status: 'ok',
      found: 'ssh',
      needed: 'ssh',
      fix: null,
    };
    expect(planFix([okFinding], getOs('bookworm'))).toEqual({
      packages: [],
      commands: [],
      disablesFenceService: false,
      manual: [],
    });
  });
});

describe('applyFix', () => {
  const os: Os = getOs('bookworm');
  const missing: Finding = {
    id: 'mmdebstrap',
    title: 'mmdebstrap',
    status: 'missing',
    found: 'no mmdebstrap',
    needed: 'mmdebstrap',
    fix: { explanation: 'Install mmdebstrap.', packages: ['mmdebstrap'], commands: [] },
  };
  const fixed: Finding = { ...missing, status: 'ok', found: 'mmdebstrap 1.3.5', fix: null };
  const plan = planFix([missing], os);
  const aptOutput = readFileSync(join(recordedDir, 'apt-install.txt'), 'utf8').split('\n');

  /**
   * Creates a fake runner. `getExitCode` decides each command's result, and `apt-get install`
   * prints recorded output.
   */
  function createFakeRunner(getExitCode: (line: string) => number | null = () => 0): {
    run: Runner;
    commands: string[];
  } {
    const commands: string[] = [];
    const run: Runner = async (command, options) => {
      const line = command.join(' ');
      commands.push(line);
      if (line.includes('apt-get install'))
        for (const outputLine of aptOutput) options?.onLine?.(outputLine);
      return {
        command,
        exitCode: getExitCode(line),
        stdout: '',
        stderr: 'E: something',
        timedOut: false,
        durationMs: 1000,
      };
    };
    return { run, commands };
  }
  const options = {
    labName: 'default',
    uid: 0,
    terminal: false,
    recheck: async () => [fixed],
    listsAreStale: true,
  };

  test('updates, installs and checks again as root', async () => {
    const { run, commands } = createFakeRunner();
    const events: WorkEvent[] = [];
    expect(await applyFix(run, plan, (event) => events.push(event), options)).toEqual([fixed]);
    expect(commands).toHaveLength(2);
    expect(commands[0]).toMatch(/^env DEBIAN_FRONTEND=noninteractive .* apt-get update/);
    expect(commands[1]).toMatch(
      /^env DEBIAN_FRONTEND=noninteractive .* apt-get install --yes .* mmdebstrap$/,
    );
    expect(events.filter(({ type }) => type === 'step-done')).toHaveLength(3);
    const fractions = events.flatMap((event) =>
      event.type === 'step-progress' && event.fraction !== undefined ? [event.fraction] : [],
    );
    expect(fractions.length).toBeGreaterThan(40);
    expect(fractions).toEqual([...fractions].sort((a, b) => a - b));
    expect(fractions.at(-1)).toBe(1);
  });

  describe('with the fence-virtd package', () => {
    const unit = '/usr/lib/systemd/system/fence_virtd.service';
    const initScript = '/etc/init.d/fence_virtd';
    const systemd = '/run/systemd/system';
    const finding: Finding = {
      ...missing,
      fix: { explanation: 'Install it.', packages: ['fence-virtd'], commands: [] },
    };

    /** The paths that exist when halab plans, appear at the prompt, and come with the package. */
    type Paths = Partial<Record<'atPlan' | 'atPrompt' | 'inPackage', readonly string[]>>;

    /** Returns the prompt, the events and the commands that ran after apt. */
    async function install({ atPlan = [], atPrompt = [], inPackage = [] }: Paths, exitCode = 0) {
      const paths = [...atPlan];
      const exists = (path: string): boolean => paths.includes(path);
      const fencePlan = planFix([finding], os, exists);
      paths.push(...atPrompt);
      const { run, commands } = createFakeRunner((line) => {
        if (line.includes('apt-get install')) paths.push(...inPackage);
        return line.includes('fence_virtd') ? exitCode : 0;
      });
      const events: WorkEvent[] = [];
      const userOptions = { ...options, uid: 1000, exists };
      await applyFix(run, fencePlan, (event) => events.push(event), userOptions);
      const afterApt = commands.slice(3).map((line) => line.replace(/ env( \w+=\S+)+/, ''));
      return { prompt: describePlan(fencePlan), events, afterApt };
    }

    test.each([
      [[systemd], [unit, initScript], ['sudo -n systemctl disable --now fence_virtd.service']],
      [
        [],
        [unit, initScript],
        ['sudo -n update-rc.d fence_virtd disable', 'sudo -n invoke-rc.d fence_virtd stop'],
      ],
      [['/usr/bin/systemctl'], [unit], ['sudo -n systemctl disable fence_virtd.service']],
      [[], [unit], []],
    ])('disables the new service on a host with %j and %j', async (atPlan, inPackage, expected) => {
      const { prompt, afterApt } = await install({ atPlan, inPackage });
      expect(prompt).toContain('disable the system service fence_virtd');
      expect(afterApt).toEqual(expected);
    });

    test.each([unit, initScript, '/etc/systemd/system/fence_virtd.service'])(
      'leaves the service alone if %s already exists',
      async (path) => {
        const { prompt, afterApt } = await install({ atPlan: [systemd, path], inPackage: [unit] });
        expect(prompt).not.toContain('disable');
        expect(afterApt).toEqual([]);
      },
    );

    test('leaves a service alone that appeared while halab was prompting', async () => {
      expect((await install({ atPlan: [systemd], atPrompt: [unit] })).afterApt).toEqual([]);
    });

    test('reports a failure to disable the service, and still checks the host', async () => {
      const { events } = await install({ atPlan: [systemd], inPackage: [unit] }, 1);
      expect(events).toContainEqual(
        expect.objectContaining({ code: 'fence-service-not-disabled' }),
      );
      expect(events.at(-1)).toMatchObject({ type: 'step-done', step: 'verify' });
    });
  });

  test('does not repeat the package list in progress events', async () => {
    const events: WorkEvent[] = [];
    const largePlan = await getPlan('bookworm');
    await applyFix(createFakeRunner().run, largePlan, (event) => events.push(event), options);
    // Without a terminal, each progress line starts with the step's title.
    expect(events).toContainEqual({
      type: 'step-started',
      step: 'install',
      title: 'Installing 11 packages',
    });
    expect(JSON.stringify(events)).not.toContain('libvirt-daemon-driver-qemu');
  });

  test('skips the update for fresh lists, and continues if the update fails', async () => {
    const fresh = createFakeRunner();
    await applyFix(fresh.run, plan, () => {}, { ...options, listsAreStale: false });
    expect(fresh.commands).toHaveLength(1);
    const broken = createFakeRunner((line) => (line.includes('apt-get update') ? 100 : 0));
    expect(await applyFix(broken.run, plan, () => {}, options)).toEqual([fixed]);
  });

  test("reports apt's output and the command to retry if the installation fails", async () => {
    const { run } = createFakeRunner((line) => (line.includes('apt-get install') ? 100 : 0));
    const error = await applyFix(run, plan, () => {}, options).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(HalabError);
    expect((error as HalabError).reason).toContain(
      [...aptOutput.slice(-3), 'E: something'].join('\n'),
    );
    expect((error as HalabError).next).toContain(
      'apt-get install --no-install-recommends --no-remove mmdebstrap',
    );
  });

  test.each(['apt-get update', 'apt-get install'])(
    'starts nothing more and exits with 130 if aborted during %s',
    async (during) => {
      const controller = new AbortController();
      const { run, commands } = createFakeRunner((line) => {
        if (!line.includes(during)) return 0;
        controller.abort();
        // A command that is interrupted exits with an error.
        return 100;
      });
      const recheck = vi.fn();
      await expect(
        applyFix(run, plan, () => {}, { ...options, recheck, signal: controller.signal }),
      ).rejects.toMatchObject({ exitCode: 130, next: 'To continue, run: halab doctor --fix' });
      expect(commands.at(-1)).toContain(during);
      expect(recheck).not.toHaveBeenCalled();
    },
  );

  test('uses passwordless sudo for an unprivileged user', async () => {
    const { run, commands } = createFakeRunner();
    await applyFix(run, plan, () => {}, { ...options, uid: 1000 });
    expect(commands[0]).toBe('sudo -n true');
    expect(commands[1]).toMatch(/^sudo -n env .* apt-get update/);
  });

  test('lets sudo prompt on a terminal, and fails if it cannot get root access', async () => {
    const prompting = createFakeRunner((line) => (line === 'sudo -n true' ? 1 : 0));
    await applyFix(prompting.run, plan, () => {}, { ...options, uid: 1000, terminal: true });
    expect(prompting.commands.slice(0, 2)).toEqual(['sudo -n true', 'sudo -v']);
    const noTerminal = createFakeRunner((line) => (line === 'sudo -n true' ? 1 : 0));
    await expect(
      applyFix(noTerminal.run, plan, () => {}, { ...options, uid: 1000 }),
    ).rejects.toThrow('without a terminal');
    expect(noTerminal.commands).toEqual(['sudo -n true']);
    const wrong = createFakeRunner(() => 1);
    await expect(
      applyFix(wrong.run, plan, () => {}, { ...options, uid: 1000, terminal: true }),
    ).rejects.toThrow('did not grant root access');
    const none = createFakeRunner(() => null);
    await expect(applyFix(none.run, plan, () => {}, { ...options, uid: 1000 })).rejects.toThrow(
      'sudo is not available',
    );
  });

  test('reports what is still missing afterwards', async () => {
    const events: WorkEvent[] = [];
    await applyFix(createFakeRunner().run, plan, (event) => events.push(event), {
      ...options,
      recheck: async () => [missing],
    });
    expect(events.at(-1)).toEqual({
      type: 'step-failed',
      step: 'verify',
      text: 'still missing: mmdebstrap',
    });
  });

  test('runs nothing for a plan without packages', async () => {
    const { run, commands } = createFakeRunner();
    await applyFix(run, planFix([fixed], os), () => {}, options);
    expect(commands).toEqual([]);
  });
});

test("parses progress from apt's output", () => {
  const progress = createAptProgressParser();
  const updates = readFileSync(join(recordedDir, 'apt-install.txt'), 'utf8')
    .split('\n')
    .map(progress)
    .filter((step) => step !== null);
  // The lists are downloaded before apt prints the number of packages.
  expect(updates[0]).toEqual({ text: 'downloading Packages' });
  expect(updates.map(({ text }) => text)).toEqual(
    expect.arrayContaining(['downloading vde2', 'unpacking vde2', 'setting up vde2']),
  );
  expect(updates.at(-1)?.fraction).toBe(1);
});

test("treats apt's lists as stale if they are missing or older than a day", () => {
  const dir = mkdtempSync(join(tmpdir(), 'halab-lists-'));
  try {
    expect(areAptListsStale(join(dir, 'none'))).toBe(true);
    expect(areAptListsStale(dir)).toBe(true);
    mkdirSync(join(dir, 'partial'));
    writeFileSync(
      join(dir, 'deb.debian.org_debian_dists_bookworm_main_binary-amd64_Packages.lz4'),
      '',
    );
    expect(areAptListsStale(dir)).toBe(false);
    const old = Date.now() / 1000 - 2 * 24 * 60 * 60;
    utimesSync(join(dir, 'partial'), old, old);
    expect(areAptListsStale(dir)).toBe(true);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
});
