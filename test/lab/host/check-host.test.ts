import { describe, expect, test } from 'vitest';
import { checkHost } from '../../../src/lab/host/check-host.ts';
import type { DoctorResult } from '../../../src/lab/host/doctor-result.ts';
import type { HostCheckOptions } from '../../../src/lab/host/requirement.ts';
import { isVersionAtLeast } from '../../../src/lab/host/requirement.ts';
import { describeLowMemory } from '../../../src/lab/host/requirements/system.ts';
import { commandNotFound, commandOutput, overrideRecording } from './hosts.ts';
import { createRecordedRunner, type Recording, readRecording } from './recording.ts';

const dataDir = '/data';
const complete = readRecording('debian-12-complete');
const bare = readRecording('debian-12-bare');
const trixie = readRecording('debian-13-complete');

/** Checks a recorded host and returns the results by ID. */
async function getResults(
  recording: Recording,
  options: Partial<HostCheckOptions> = {},
): Promise<Record<string, DoctorResult>> {
  const results = await checkHost(
    createRecordedRunner(recording),
    {
      labName: 'default',
      arch: 'amd64',
      dataDir,
      machines: 3,
      needsBoxBuild: true,
      ...options,
    },
    { readFacts: () => recording.facts, testAccelerator: async () => recording.kvm },
  );
  return Object.fromEntries(results.map((result) => [result.id, result]));
}

const listProblemIds = (results: Record<string, DoctorResult>): string[] =>
  Object.values(results)
    .filter(({ status }) => status !== 'ok')
    .map(({ id }) => id);

describe('a Debian 12 host with everything installed', () => {
  test('only has a warning about KVM', async () => {
    const results = await getResults(complete);
    expect(listProblemIds(results)).toEqual(['acceleration']);
    expect(results.acceleration).toMatchObject({ status: 'warning', fix: null });
    expect(results.acceleration?.found).toContain(
      'Software emulation works but is several times slower',
    );
  });

  test('reports the installed versions', async () => {
    const results = await getResults(complete);
    expect(Object.values(results).map(({ id, found: result }) => `${id}: ${result}`)).toEqual(
      expect.arrayContaining([
        'vagrant: Vagrant 2.3.4',
        'qemu: QEMU 7.2.22',
        'platform: Debian GNU/Linux 12 (bookworm)',
        'ssh: OpenSSH_9.2p1 Debian-2+deb12u6',
      ]),
    );
  });

  test('reports working KVM', async () => {
    const results = await getResults({
      ...complete,
      kvm: { accelerator: 'kvm', status: 'usable', reason: 'it ran a Linux kernel' },
    });
    expect(results.acceleration).toMatchObject({
      status: 'ok',
      found: 'KVM works: it ran a Linux kernel',
    });
  });
});

test('a Debian 13 host with everything installed only has a warning about KVM', async () => {
  const results = await getResults(trixie);
  expect(listProblemIds(results)).toEqual(['acceleration']);
  expect(results.vagrant?.found).toBe('Vagrant 2.3.8.dev');
});

test('a bare Debian 12 host lacks all software, and each fix names packages', async () => {
  const results = await getResults(bare);
  const missing = Object.values(results).filter(({ status }) => status === 'missing');
  expect(missing.map(({ id }) => id)).toEqual(['qemu', 'qemu-img', 'vagrant', 'ssh']);
  for (const { id, fix } of missing) expect(fix?.packages, id).not.toHaveLength(0);
  expect(results.acceleration?.found).toBe('not tested, because QEMU is not installed');
});

test.each([
  ['qemu-img --version', 'qemu-img', 'qemu-img', ['qemu-utils']],
  ['ssh -V', 'ssh', 'ssh', ['openssh-client']],
  ["ssh-keygen '-?'", 'ssh-keygen', 'ssh', ['openssh-client']],
] as const)(
  'reports only one result if the executable of `%s` is missing',
  async (command, program, id, packages) => {
    const results = await getResults(
      overrideRecording(complete, { [command]: commandNotFound(program) }),
    );
    expect(listProblemIds(results).filter((other) => other !== 'acceleration')).toEqual([id]);
    expect(results[id]).toMatchObject({ status: 'missing', fix: { packages } });
  },
);

test('distinguishes a broken executable from a missing one', async () => {
  const broken = commandOutput('', 127, 'error while loading shared libraries: libvdeplug.so.2');
  const { qemu } = await getResults(
    overrideRecording(complete, { 'qemu-system-x86_64 --version': broken }),
  );
  expect(qemu).toMatchObject({
    status: 'missing',
    found: 'QEMU does not work: error while loading shared libraries: libvdeplug.so.2',
    fix: { packages: [] },
  });
});

test("reports Vagrant 2.2 as too old and offers HashiCorp's build", async () => {
  const old = overrideRecording(complete, { 'vagrant --version': commandOutput('Vagrant 2.2.19') });
  expect((await getResults(old)).vagrant).toMatchObject({
    status: 'too-old',
    fix: { packages: [], downloadsVagrant: true },
  });
});

test.each([
  ['7.1.0', 'too-old'],
  ['7.2.0', 'ok'],
  ['11.1.2', 'ok'],
])('rates QEMU %s as %s', async (version, status) => {
  const recording = overrideRecording(complete, {
    'qemu-system-x86_64 --version': commandOutput(`QEMU emulator version ${version} (Debian 1:x)`),
  });
  expect((await getResults(recording)).qemu?.status).toBe(status);
});

test.each([
  ['with', complete],
  ['without', bare],
])('suggests the kvm group to a user who cannot open /dev/kvm, %s QEMU', async (_, recording) => {
  const outside = overrideRecording(recording, {}, { uid: 1000, user: 'ada', kvm: 'forbidden' });
  const { acceleration } = await getResults(outside, { needsBoxBuild: false });
  expect(acceleration?.fix?.commands).toEqual(['sudo usermod --append --groups kvm ada']);
});

test('reports a data directory that is not writable', async () => {
  const { disk } = await getResults(overrideRecording(complete, {}, { dataWritable: false }));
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
    const results = await getResults(overrideRecording(complete, {}, memory), { machines });
    expect(results.memory?.status).toBe(status);
  });

  test.each([
    [{ memoryAvailableMib: 2100 }, 3, 'halab up --memory small'],
    [{ memoryAvailableMib: 1900 }, 3, 'halab up --machines 2'],
    [{ memoryAvailableMib: 1400 }, 3, 'halab up --machines 2 --memory small'],
    [{ memoryAvailableMib: 1400 }, 2, 'halab up --memory small'],
    [{ memoryAvailableMib: 1300 }, 3, undefined],
  ] as const)('with %j and %i VMs, suggests: %s', async (memory, machines, command) => {
    const scarce = overrideRecording(complete, {}, { memoryTotalMib: 8000, ...memory });
    expect((await getResults(scarce, { machines })).memory?.fix?.commands[0]).toBe(command);
    // Existing VMs cannot be resized.
    expect((await getResults(scarce, { machines, vmsExist: true })).memory?.fix?.commands).toEqual(
      [],
    );
  });

  test('warns before creating VMs when available memory is low', async () => {
    const getWarning = async (memoryAvailableMib: number) =>
      describeLowMemory(
        Object.values(
          await getResults(
            overrideRecording(complete, {}, { memoryTotalMib: 8000, memoryAvailableMib }),
          ),
        ).filter((result) => result !== undefined),
      );
    expect(await getWarning(2100)).toBe(
      '2100 of 8000 MiB of memory are available, but the lab needs 2784 MiB for 3 VMs. Close other applications to free memory, or create a smaller lab: halab up --memory small',
    );
    expect(await getWarning(2784)).toBeNull();
  });

  test("does not count the box build's space against the data directory", async () => {
    const disk = async (diskFreeMib: number, needBox: boolean) =>
      (
        await getResults(overrideRecording(complete, {}, { diskFreeMib }), {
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
    const { disk } = await getResults(host, { topology: { networks: ['lan'], machines } });
    expect(disk).toMatchObject({
      status: 'warning',
      found: expect.stringContaining('32768 MiB more'),
    });
  });
});

test('suggests commands for the lab that was checked', async () => {
  const lowMemory = overrideRecording(complete, {}, { memoryAvailableMib: 2100 });
  const { memory } = await getResults(lowMemory, { labName: 'classic' });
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
