import { describe, expect, test } from 'vitest';
import { renderDoctorResults } from '../../../src/cli/terminal/render/doctor.ts';
import { createStyle } from '../../../src/cli/terminal/style.ts';
import { checkHost } from '../../../src/lab/host/check-host.ts';
import { type DoctorResult, isBlocking } from '../../../src/lab/host/doctor-result.ts';
import type { HostEnvironment } from '../../../src/lab/host/environment.ts';
import { describePlan, type FixPlan, planFix } from '../../../src/lab/host/fix.ts';
import { identifyOs } from '../../../src/lab/host/os.ts';
import type { HostCheckOptions } from '../../../src/lab/host/requirement.ts';
import { describeAccelerationFix } from '../../../src/lab/host/requirements/acceleration.ts';
import {
  commandNotFound,
  commandOutput,
  hosts,
  overrideRecording,
  type RecordedHost,
} from './hosts.ts';
import { createRecordedRunner, type RecordedResult, type Recording } from './recording.ts';

interface DoctorRun {
  readonly results: readonly DoctorResult[];
  readonly plan: FixPlan | null;
}

/** Checks a recorded host and plans its fixes. */
async function runDoctor({ recording, options = {} }: RecordedHost): Promise<DoctorRun> {
  const { facts, kvm } = recording;
  const dataDir = `${facts.uid === 0 ? '/root' : `/home/${facts.user}`}/.local/share/halab`;
  const results = await checkHost(
    createRecordedRunner(recording),
    { labName: 'default', arch: 'amd64', machines: 3, needsBoxBuild: true, dataDir, ...options },
    { readFacts: () => facts, testAccelerator: async () => kvm },
  );
  return { results, plan: planFix(results, identifyOs(facts)) };
}

/** Renders what the user sees from `halab doctor` and `halab doctor --fix`. */
function renderTranscript({ results, plan }: DoctorRun): string {
  const lines = ['$ halab doctor', renderDoctorResults(results, createStyle())];
  if (plan !== null) lines.push('', '$ halab doctor --fix', `? ${describePlan(plan)}`);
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

const getResult = async (
  recordedHost: RecordedHost,
  id: string,
): Promise<DoctorResult | undefined> =>
  (await runDoctor(recordedHost)).results.find((result) => result.id === id);

test("quotes QEMU's error and gives advice if HVF does not work", async () => {
  const mac = host('mac-with-apple-silicon-complete');
  const kvm = { accelerator: 'hvf', status: 'unusable', reason: 'no host-arm-cpu.sme' } as const;
  const result = await getResult({ ...mac, recording: { ...mac.recording, kvm } }, 'acceleration');
  expect(result?.found).toContain(
    'Hypervisor.framework is not usable, because no host-arm-cpu.sme',
  );
  expect(result?.fix?.explanation).toContain('newest QEMU');
});

test.each([
  ['github-runner', expect.stringContaining('sudo usermod --append --groups kvm runner')],
  ['wsl-2', expect.stringContaining('nestedVirtualization=true')],
  ['debian-12', null],
  ['debian-13', null],
])('tells how to get acceleration on %s only if there is a way', async (name, advice) => {
  expect(describeAccelerationFix((await runDoctor(host(name))).results)).toEqual(advice);
});

test.each([
  ['qemu-img create', "qemu-img: Parameter 'compression-type' does not accept value 'zstd'"],
  ['qemu -monitor', "network backend 'user' is not compiled into this binary"],
])('refuses a QEMU for which `%s` fails', async (command, error) => {
  const { results } = await runDoctor(
    host('debian-13', { [command]: commandOutput('', 1, error) }),
  );
  expect(results.filter(isBlocking)).toMatchObject([
    { id: 'qemu-build', found: expect.stringContaining(error) },
  ]);
});

test('prints a short report on a healthy host', async () => {
  const { results } = await runDoctor(host('debian-13'));
  expect(results.filter(({ status }) => status !== 'ok')).toEqual([]);
  expect(renderDoctorResults(results, createStyle()).split('\n').length).toBeLessThanOrEqual(11);
});

test.each(['ubuntu-22.04', 'almalinux-10'])('needs a QEMU from elsewhere on %s', async (name) => {
  expect(await getResult(host(name), 'qemu')).toMatchObject({ fix: { packages: [] } });
  const qemu = { 'qemu-system-x86_64 --version': commandOutput('QEMU emulator version 9.2.0') };
  expect(await getResult(host(name, qemu), 'qemu')).toMatchObject({ status: 'ok' });
});

describe('a host without mmdebstrap', () => {
  const commands = { 'mmdebstrap --version': commandNotFound('mmdebstrap') };

  test('can run a lab, and is offered the package', async () => {
    const { results, plan } = await runDoctor(host('debian-13', commands));
    expect(results.filter(isBlocking)).toEqual([]);
    expect(plan).toMatchObject({ packages: ['mmdebstrap'], isOptional: true });
  });

  test('is offered nothing if it has the box or lacks apt', async () => {
    const withBox = host('debian-13', commands, {}, {}, { needsBoxBuild: false });
    expect((await runDoctor(withBox)).plan).toBeNull();
    expect((await runDoctor(host('debian-13', commands, { installers: [] }))).plan).toBeNull();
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
      const result = await getResult(recordedHost, 'logout');
      expect(result?.fix?.commands).toEqual(commands);
      if (result !== undefined) expect(result.status).toBe('warning');
    },
  );
});

describe('WSL', () => {
  test.each([
    [{ wsl: 1, systemd: false }, 'missing', ['wsl --set-version NAME 2']],
    [{ wsl: 2, systemd: true }, 'warning', []],
  ] as const)('rates %j as %s', async (environment, status, commands) => {
    const result = await getResult(host('wsl-2', {}, {}, environment), 'wsl');
    expect(result).toMatchObject({ status, fix: { commands } });
  });

  test('reports nothing if systemd and /dev/kvm are present', async () => {
    const healthy = host('wsl-2', {}, { kvm: 'accessible' }, { systemd: true });
    expect(await getResult(healthy, 'wsl')).toBeUndefined();
  });
});
