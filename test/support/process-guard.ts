import { execFileSync, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { TestProject } from 'vitest/node';

/**
 * Kills every process that outlives the test run, and fails the run if there was one. The guard is a
 * separate process, so it also works after Ctrl-C or SIGKILL. It needs Linux.
 *
 * A daemon may change its session, parent, user and environment, but it keeps its resource limits.
 * The run is therefore marked by a random RLIMIT_LOCKS, which Linux ignores (see getrlimit(2)).
 */
export default function setup(project: TestProject): (() => Promise<void>) | undefined {
  if (process.platform !== 'linux' || !project.isRootProject()) return undefined;
  const mark = String(randomInt(2 ** 32, 2 ** 47));
  const script = join(import.meta.dirname, 'process-guard.sh');
  // The guard starts first, so that it does not inherit the mark.
  const guard = spawn('bash', [script, mark, String(process.pid)], {
    detached: true,
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  execFileSync('prlimit', [`--pid=${process.pid}`, `--locks=${mark}:`]);
  return async () => {
    guard.stdin.end('\n');
    const killed = await text(guard.stdout);
    if (killed === '') return;
    console.error(`The tests left these processes running, so they were killed:\n${killed}`);
    // Vitest only logs an error that a teardown throws.
    process.exitCode = 1;
  };
}
