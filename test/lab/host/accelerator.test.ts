import { mkdtempSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import {
  evaluateGuestOutput,
  runTestGuest,
  testAccelerator,
} from '../../../src/lab/host/accelerator.ts';
import { TEST_PROGRAM_MESSAGE } from '../../../src/lab/host/test-program.ts';
import { qemuPrograms } from '../../../src/lab/qemu/command.ts';
import { archNames } from '../../../src/lab/state/arch.ts';
import { scaleTimeout } from '../../../src/util/timeouts.ts';
import { writeFakeExecutable } from '../../support/fake-executable.ts';
import { isInstalled } from '../temp-lab.ts';
import { recordedDir } from './recording.ts';

vi.mock('../../../src/util/timeouts.ts', { spy: true });

const readRecorded = (name: string): string => readFileSync(join(recordedDir, name), 'utf8');

describe('evaluateGuestOutput', () => {
  test('accepts a kernel once it looks for its disk, and waits for the end of the line', () => {
    const output = readRecorded('guest-boots.txt');
    expect(evaluateGuestOutput(output, 'kernel')).toMatchObject({ status: 'usable' });
    expect(
      evaluateGuestOutput(output.slice(0, output.indexOf('VFS: Unable')), 'kernel'),
    ).toBeNull();
  });

  test('rejects a kernel that panics for another reason', () => {
    const output = readRecorded('guest-boots.txt').replace('VFS: Unable to mount', 'Fatal');
    expect(evaluateGuestOutput(output, 'kernel')).toMatchObject({ status: 'unusable' });
  });

  test('rejects a kernel that causes a KVM internal error', () => {
    expect(evaluateGuestOutput(readRecorded('kvm-internal-error.txt'), 'kernel')).toEqual({
      status: 'unusable',
      reason: 'a test VM failed to run ("KVM internal error. Suberror: 1")',
    });
  });

  test('rejects a virtual CPU that cannot be set up', () => {
    expect(evaluateGuestOutput(readRecorded('kvm-msr.txt'), 'program')?.reason).toBe(
      'QEMU cannot set up a virtual CPU with KVM on this host ("failed to set MSR 0x10a to 0x69")',
    );
  });

  test("quotes QEMU's error when another hypervisor uses the CPU", () => {
    const output =
      'ioctl(KVM_CREATE_VM) failed: 16 Device or resource busy\nqemu-system-x86_64: failed to initialize kvm: Device or resource busy\n';
    expect(evaluateGuestOutput(output, 'kernel')?.reason).toBe(
      'another hypervisor, probably VirtualBox, is using hardware virtualisation; power off its VMs ("ioctl(KVM_CREATE_VM) failed: 16 Device or resource busy")',
    );
  });
});

// A private TMPDIR separates these tests from other test guests on the host.
let dir = '';
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'halab-runs-'));
  vi.stubEnv('TMPDIR', dir);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(dir, { recursive: true });
});

/** Lists the PIDs of the QEMU processes that these tests started. */
const listTestQemuPids = (): string[] =>
  readdirSync('/proc').filter((pid) => {
    if (!/^\d+$/.test(pid)) return false;
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(`${tmpdir()}/halab-guest-`);
    } catch {
      return false;
    }
  });

for (const arch of archNames) {
  const canRun = process.platform === 'linux' && isInstalled(qemuPrograms[arch]);
  describe.runIf(canRun)(`with a real QEMU that emulates ${arch}`, () => {
    const guest = { arch, accelerator: 'tcg' } as const;

    test('runs the test program and leaves no QEMU running', async () => {
      expect(await runTestGuest(guest)).toMatchObject({ status: 'usable' });
      expect(listTestQemuPids()).toEqual([]);
    });

    test("quotes QEMU's error", async () => {
      expect(await runTestGuest({ ...guest, accelerator: 'hvf' })).toMatchObject({
        status: 'unusable',
        reason: expect.stringContaining('invalid accelerator hvf'),
      });
    });

    test('reports a timeout as unknown', async () => {
      expect(await runTestGuest({ ...guest, timeoutSeconds: 0.001 })).toMatchObject({
        status: 'unknown',
      });
      expect(listTestQemuPids()).toEqual([]);
    });

    test('stops QEMU when the signal aborts', async () => {
      const signal = AbortSignal.abort(new Error('stopped'));
      await expect(runTestGuest({ ...guest, signal })).rejects.toThrow('stopped');
      expect(listTestQemuPids()).toEqual([]);
    });
  });
}

describe('testAccelerator', () => {
  const facts = {
    platform: 'linux',
    arch: 'x64',
    kvm: 'accessible',
    user: 'ada',
    kernelRelease: '6.1',
    bootId: 'boot',
    dataWritable: true,
  } as const;
  const getKernel = () => join(dir, 'vmlinuz');
  const boots = "echo 'VFS: Unable to mount root fs'";
  const fails = "echo 'KVM internal error. Suberror: 1'; exec sleep 600";

  /** Installs a fake QEMU, and tests the accelerator with a kernel. */
  async function run(
    { onKernel = boots, onProgram = `echo '${TEST_PROGRAM_MESSAGE}'`, version = '7.2' },
    changes: object = {},
  ) {
    const script = `case "$*" in --version) echo ${version} ;; *vmlinuz*) ${onKernel} ;; *) ${onProgram} ;; esac`;
    // Bash would add a warning about a missing locale to QEMU's output.
    writeFakeExecutable(dir, qemuPrograms.amd64, script, 'sh');
    const options = { arch: 'amd64', dataDir: join(dir, 'data'), kernel: getKernel() } as const;
    return testAccelerator({ ...options, facts: { ...facts, ...changes } });
  }

  beforeEach(() => {
    vi.stubEnv('PATH', `${dir}:${process.env.PATH}`);
    writeFileSync(getKernel(), '');
  });

  test.each([
    [{ arch: 'arm64' }, "this host's CPU cannot run amd64 code"],
    [{ kvm: 'absent' }, '/dev/kvm does not exist'],
    [{ kvm: 'forbidden' }, 'ada has no permission to open /dev/kvm'],
  ])('rules out KVM for %j', async (changes, reason) => {
    expect(await run({}, changes)).toEqual({ accelerator: 'kvm', status: 'unusable', reason });
  });

  test('rejects HVF if QEMU crashes in the kernel, and tests it again next time', async () => {
    const mac = { platform: 'darwin', kvm: 'absent', bootId: '' };
    expect(await run({ onKernel: 'echo Assertion failed >&2; kill -TERM $$' }, mac)).toEqual({
      accelerator: 'hvf',
      status: 'unusable',
      reason: 'QEMU was killed by SIGTERM instead of running a Linux kernel ("Assertion failed")',
    });
    expect(await run({}, mac)).toMatchObject({ accelerator: 'hvf', status: 'usable' });
  });

  test('notices that KVM has stopped working although a success is cached', async () => {
    expect(await run({})).toMatchObject({ status: 'usable' });
    expect(await run({ onKernel: fails })).toMatchObject({ status: 'usable' });
    expect(await run({ onProgram: fails })).toMatchObject({ status: 'unusable' });
  });

  test.each([
    ['the host has rebooted', () => run({}, { bootId: 'next' })],
    ['QEMU has changed', () => run({ version: '8.0' })],
    [
      'the kernel has changed',
      () => {
        utimesSync(getKernel(), 0, 0);
        return run({});
      },
    ],
    [
      'the cache is damaged',
      () => {
        writeFileSync(join(dir, 'data', 'doctor', 'accelerator.json'), 'no JSON');
        return run({});
      },
    ],
  ])('boots the kernel again only when %s', async (_, runAfterChange) => {
    await run({ onKernel: fails });
    expect(await run({})).toMatchObject({ status: 'unusable' });
    expect(await runAfterChange()).toMatchObject({ status: 'usable' });
  });

  test('does not cache a timeout', async () => {
    // The first call is for the test program, and the second for the kernel.
    vi.mocked(scaleTimeout).mockReturnValueOnce(90).mockReturnValueOnce(0.01);
    expect(await run({ onKernel: 'exec sleep 600' })).toMatchObject({ status: 'unknown' });
    expect(await run({})).toMatchObject({ status: 'usable' });
  });

  test('still returns a result if the cache cannot be written', async () => {
    writeFileSync(join(dir, 'data'), '');
    expect(await run({}, { dataWritable: false })).toMatchObject({ status: 'usable' });
  });
});
