import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execaNode } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { packageRoot } from '../../src/util/paths.ts';
import { until } from './wait.ts';

const isRunning = (pid: number | undefined): boolean =>
  spawnSync('grep', ['-q', '^State:.[^Z]', `/proc/${pid}/status`]).status === 0;

/** Runs Vitest on a test that starts a daemon without an environment, and then runs `ending`. */
async function startRun(ending: string) {
  const cwd = mkdtempSync(join(tmpdir(), 'halab-guard-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const globalSetup = join(import.meta.dirname, 'process-guard.ts');
  const test = { globals: true, testTimeout: 0, globalSetup };
  writeFileSync(join(cwd, 'vitest.config.mjs'), `export default ${JSON.stringify({ test })}`);
  writeFileSync(
    join(cwd, 'daemon.test.mjs'),
    `import { spawn } from 'node:child_process';
    import { writeFileSync } from 'node:fs';
    it('starts a daemon', async () => {
      const daemon = spawn('sleep', ['600'], { detached: true, stdio: 'ignore', env: {} });
      writeFileSync('pids', JSON.stringify([daemon.pid, process.pid]));
      ${ending}
    });`,
  );
  const vitest = join(packageRoot, 'node_modules/vitest/vitest.mjs');
  const run = execaNode(vitest, ['run'], {
    cwd,
    env: { TMPDIR: cwd },
    reject: false,
    ipc: false,
    nodeOptions: [],
  });
  const pids: number[] = await until(() => JSON.parse(readFileSync(join(cwd, 'pids'), 'utf8')));
  return { run, pids };
}

describe.runIf(process.platform === 'linux')('the process guard', { tags: 'slow' }, () => {
  it('passes a run that stops its daemon', async () => {
    const { run } = await startRun('daemon.kill();');
    expect((await run).exitCode).toBe(0);
  });

  it('fails a run that leaves a daemon, and kills no other process', async () => {
    const { run, pids } = await startRun('');
    const other = spawn('sleep', ['600']);
    onTestFinished(() => void other.kill());
    const { exitCode, stderr } = await run;
    expect(exitCode).toBe(1);
    expect(stderr).toContain(`${pids[0]} sleep 600`);
    expect([pids[0], other.pid].map(isRunning)).toEqual([false, true]);
  });

  it.each(['SIGINT', 'SIGKILL'] as const)(
    'kills the daemon and a stuck worker after %s',
    async (signal) => {
      const { run, pids } = await startRun(
        'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)));',
      );
      expect(pids.filter(isRunning)).toEqual(pids);
      run.kill(signal);
      await until(() => expect(pids.filter(isRunning)).toEqual([]));
      await run;
    },
  );
});
