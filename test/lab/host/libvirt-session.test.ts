import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { evaluateCpuComparison } from '../../../src/lab/host/kvm.ts';
import { compareGuestCpu, querySessionDaemon } from '../../../src/lab/host/libvirt-session.ts';
import { accelerators, formatLibvirtCpuXml } from '../../../src/lab/state/accelerator.ts';
import { isRunningProgram } from '../../../src/util/command-line.ts';
import { runLocally } from '../../../src/util/local-runner.ts';
import type { Runner } from '../../../src/util/run.ts';

const hasLibvirt = (() => {
  try {
    execFileSync('virsh', ['--version']);
    return true;
  } catch {
    return false;
  }
})();

/** Lists the PIDs of processes whose environment mentions the data directory. */
const listSessionPids = (dataDir: string): string[] =>
  readdirSync('/proc').filter((pid) => {
    if (!/^\d+$/.test(pid)) return false;
    try {
      return readFileSync(`/proc/${pid}/environ`, 'utf8').includes(dataDir);
    } catch {
      return false;
    }
  });

test('stops all modular daemons of the session, and no other processes', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'halab-doctor-test-'));
  const names = ['virtqemud', 'virtstoraged', 'virtlogd'];
  const pids: number[] = [];
  const others: ChildProcess[] = [];
  // Fakes the modular daemons with processes that have their names and PID files.
  const modularLibvirt: Runner = async (command, options) => {
    const { XDG_RUNTIME_DIR = '' } = options?.env ?? {};
    const dir = join(XDG_RUNTIME_DIR, 'libvirt');
    mkdirSync(dir);
    for (const name of names) {
      const program = join(dataDir, name);
      copyFileSync('/bin/sleep', program);
      const env = { XDG_RUNTIME_DIR };
      const { pid = 0 } = spawn(program, ['600'], { stdio: 'ignore', env });
      pids.push(pid);
      writeFileSync(join(dir, `${name}.pid`), String(pid));
    }
    // Simulate PIDs that another session's daemon and an unrelated process have reused.
    copyFileSync('/bin/sleep', join(dataDir, 'virtlockd'));
    const another = spawn(join(dataDir, 'virtlockd'), ['600'], { stdio: 'ignore' });
    others.push(another);
    writeFileSync(join(dir, 'virtlockd.pid'), String(another.pid));
    writeFileSync(join(dir, 'virtnetworkd.pid'), String(process.pid));
    return { command, exitCode: 0, stdout: '', stderr: '', timedOut: false, durationMs: 0 };
  };
  try {
    await querySessionDaemon(modularLibvirt, dataDir);
    expect(pids).toHaveLength(names.length);
    for (const pid of pids) expect(isRunningProgram(pid, 'virt')).toBe(false);
    expect(others.map(({ pid = 0 }) => isRunningProgram(pid, 'virtlockd'))).toEqual([true]);
  } finally {
    for (const other of others) other.kill('SIGKILL');
    rmSync(dataDir, { recursive: true, force: true });
  }
});

describe.skipIf(!hasLibvirt)('with a real libvirt', () => {
  // The tests share one cache, because probing QEMU's capabilities takes 8 s with broken KVM.
  let dataDir = '';
  beforeAll(() => {
    dataDir = mkdtempSync(join(tmpdir(), 'halab-doctor-test-'));
  });
  afterAll(() => rmSync(dataDir, { recursive: true, force: true }));

  test('queries the session daemon and stops it afterwards', async () => {
    const result = await querySessionDaemon(runLocally, dataDir);
    expect(result.stderr).toBe('');
    expect(result.stdout).toMatch(/^Using library: libvirt \d/m);
    expect(listSessionPids(dataDir)).toEqual([]);
    const cache = join(
      dataDir,
      'doctor',
      'libvirt-cache',
      'libvirt',
      'qemu',
      'cache',
      'capabilities',
    );
    expect(readdirSync(cache).length).toBeGreaterThan(0);
  });

  test("accepts the lab's CPU model and rejects one that the host cannot provide", async () => {
    const compare = (processor: string) => compareGuestCpu(runLocally, dataDir, processor);
    const ours = await compare(formatLibvirtCpuXml(accelerators.kvm.cpuModel));
    expect(ours).toMatchObject({ exitCode: 0, stderr: '' });
    expect(ours.stdout).toMatch(/superset|identical/);
    expect(evaluateCpuComparison(ours)).toBeNull();
    // No CPU has both Intel's vmx and AMD's svm, which qemu64 includes.
    const other = await compare(
      "<cpu match='exact'><model>qemu64</model><feature policy='require' name='vmx'/></cpu>",
    );
    expect(other.exitCode).toBe(1);
    expect(evaluateCpuComparison(other)?.reason).toContain('required features:');
    // An error about malformed XML is not a rejection of the CPU.
    expect(evaluateCpuComparison(await compare('<cpu>'))).toBeNull();
    expect(listSessionPids(dataDir)).toEqual([]);
  });

  test('starts the daemon with the same configuration as a lab', async () => {
    let config = '';
    const queryCapabilities: Runner = (command, options) => {
      const home = options?.env?.XDG_CONFIG_HOME ?? '';
      config = readFileSync(join(home, 'libvirt', 'qemu.conf'), 'utf8');
      return runLocally([...command.slice(0, -1), 'capabilities'], options);
    };
    const result = await querySessionDaemon(queryCapabilities, dataDir);
    expect(config).toContain('security_driver = "none"');
    expect(result.stdout).toMatch(/<secmodel>\s*<model>none<\/model>/);
    expect(result.stdout.match(/<secmodel>/g)).toHaveLength(1);
  });

  test('fails with an invalid configuration, which proves that the daemon reads it', async () => {
    const breakConfig: Runner = (command, options) => {
      const home = options?.env?.XDG_CONFIG_HOME ?? '';
      writeFileSync(join(home, 'libvirt', 'qemu.conf'), 'security_driver = "no such driver"\n');
      return runLocally(command, options);
    };
    const { exitCode, timedOut } = await querySessionDaemon(breakConfig, dataDir);
    // When the daemon exits, virsh sometimes ends with a signal instead of an exit code.
    expect([1, null]).toContain(exitCode);
    expect(timedOut).toBe(false);
    expect(listSessionPids(dataDir)).toEqual([]);
  });
});
