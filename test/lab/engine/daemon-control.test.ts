import './dist-mocks.ts';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createEngine } from '../../../src/lab/engine/create-engine.ts';
import {
  getDaemonLog,
  isLabDaemonRunning,
  startLabDaemon,
  stopLabDaemon,
  wrapWithDirLock,
} from '../../../src/lab/engine/daemon-control.ts';
import { type Lab, labFiles, updateLab } from '../../../src/lab/state/lab.ts';
import { runLocally } from '../../../src/util/local-runner.ts';
import {
  formatProcessIdentity,
  getProcessIdentity,
  readProcessIdentity,
} from '../../../src/util/process.ts';
import { mockPlatform } from '../../support/other-platform.ts';
import { until } from '../../support/wait.ts';
import { createTempLab, isInstalled } from '../temp-lab.ts';

let lab: Lab;
let pidFile: string;
beforeEach(() => {
  lab = createTempLab();
  pidFile = join(lab.runDir, 'daemon.pid');
});
afterEach(() => vi.restoreAllMocks());

/** Starts the daemon if necessary and returns its pid. */
async function ensureDaemon(): Promise<number> {
  await startLabDaemon(lab);
  expect(isLabDaemonRunning(lab)).toBe(true);
  return readProcessIdentity(pidFile)?.pid ?? expect.unreachable();
}

describe.each([...new Set([process.platform, 'darwin'] as const)])('on %s', (platform) => {
  beforeEach(() => mockPlatform(platform));

  it('starts one daemon, which locks the run directory until it stops', async () => {
    const [locker = '', ...args] = wrapWithDirLock(lab.runDir, ['true']);
    const [pid, ...others] = await Promise.all([ensureDaemon(), ensureDaemon(), ensureDaemon()]);
    expect(others).toEqual([pid, pid]);
    expect(spawnSync(locker, args).status).toBe(75);
    await stopLabDaemon(lab);
    expect(getProcessIdentity(pid)).toBeNull();
    expect(isLabDaemonRunning(lab)).toBe(false);
    await until(() => expect(spawnSync(locker, args).status).toBe(0));
  });

  it('finds the daemon if its pid file is invalid or missing', { tags: 'slow' }, async () => {
    const pid = await ensureDaemon();
    writeFileSync(pidFile, `${pid}\n`);
    expect(await ensureDaemon()).toBe(pid);
    rmSync(pidFile);
    await stopLabDaemon(lab);
    expect(getProcessIdentity(pid)).toBeNull();
  });

  it.each(['SIGSTOP', 'SIGKILL'])(
    'replaces the daemon after %s',
    { tags: 'slow' },
    async (signal) => {
      const pid = await ensureDaemon();
      process.kill(pid, signal);
      await until(() => expect(isLabDaemonRunning(lab)).toBe(false));
      expect(await ensureDaemon()).not.toBe(pid);
      expect(getProcessIdentity(pid)).toBeNull();
    },
  );
});

it('replaces a daemon that is suspended while another process waits for it', async () => {
  const pid = await ensureDaemon();
  rmSync(pidFile);
  const restarted = ensureDaemon();
  process.kill(pid, 'SIGSTOP');
  expect(await restarted).not.toBe(pid);
});

it('does not take another process in the pid file for the daemon', () => {
  mkdirSync(lab.runDir, { recursive: true });
  const self = getProcessIdentity(process.pid) ?? expect.unreachable();
  writeFileSync(pidFile, formatProcessIdentity(self));
  expect(isLabDaemonRunning(lab)).toBe(false);
});

it('replaces a daemon whose run directory was deleted', async () => {
  const pid = await ensureDaemon();
  rmSync(lab.runDir, { recursive: true });
  vi.stubEnv('HALAB_TIMEOUT_SCALE', '10');
  expect(await ensureDaemon()).not.toBe(pid);
  expect(getProcessIdentity(pid)).toBeNull();
});

it('names the log of a daemon that exits', async () => {
  for (const suffix of ['', '.backup']) writeFileSync(labFiles.state(lab) + suffix, '{');
  const reason = expect.stringContaining(getDaemonLog(lab));
  await expect(startLabDaemon(lab)).rejects.toMatchObject({ reason });
});

it('keeps the fence device off during an unfinished restore', async () => {
  updateLab(lab, { pendingCheckpoint: { operation: 'restoring', name: 'a' } });
  await createEngine(lab, runLocally).prepare();
  expect(isLabDaemonRunning(lab)).toBe(false);
});

it.skipIf(!isInstalled('systemd-tmpfiles'))(
  'keeps systemd-tmpfiles out of a locked directory (needs systemd-tmpfiles)',
  async () => {
    const root = join(process.env.HOME ?? '', 'tmp');
    const dirs = ['locked', 'unlocked'].map((name) => join(root, name, 'content'));
    for (const dir of dirs) mkdirSync(dir, { recursive: true });
    const clean = ['systemd-tmpfiles', '--clean', '-'];
    const [locker = '', ...args] = wrapWithDirLock(join(root, 'locked'), clean);
    await until(() => {
      execFileSync(locker, args, { input: `e ${root} - - - 1ms\n` });
      expect(dirs.map(existsSync)).toEqual([true, false]);
    });
  },
);
