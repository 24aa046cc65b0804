import { spawnSync } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { dirname } from 'node:path';
import { HalabError } from './errors.ts';
import { halabCommand } from './halab-command.ts';
import { makeDir } from './paths.ts';
import { scaleTimeout } from './timeouts.ts';

// Quick commands such as `halab hint` load this module, so it must not import execa or zod.

/**
 * A command that locks the file on its descriptor 3. It exits with 1 if another process holds the
 * lock.
 */
export type Locker = readonly [program: string, ...args: string[]];

/**
 * Commands that can call flock(2), which Node cannot. util-linux and BusyBox provide flock(1);
 * macOS and the BSDs have Perl. The lock outlives the command because it belongs to the open file
 * description, which this process shares.
 */
export const defaultLockers: readonly Locker[] = [
  ['flock', '-x', '-n', '3'],
  [
    'perl',
    '-MFcntl=:flock',
    '-MErrno=EWOULDBLOCK',
    '-e',
    'open(my $file, ">>&=", 3) or die "$!\\n"; exit 0 if flock($file, LOCK_EX | LOCK_NB); exit 1 if $! == EWOULDBLOCK; die "$!\\n"',
  ],
];

/**
 * Tries to lock an open file without blocking. Returns false if another process holds the lock.
 * @throws HalabError if no lock command is installed or the file system does not support locks.
 */
export function tryLock(fd: number, path: string, lockers: readonly Locker[]): boolean {
  for (const [program, ...args] of lockers) {
    for (let tries = 0; ; tries++) {
      const { status, signal, error, stderr } = spawnSync(program, args, {
        stdio: ['ignore', 'ignore', 'pipe', fd],
        encoding: 'utf8',
      });
      if (status === 0 || status === 1) return status === 0;
      if ((error as NodeJS.ErrnoException | undefined)?.code === 'ENOENT') break;
      // Ctrl-C reaches every process in the terminal. Retry here; the caller handles the
      // interruption.
      if (signal !== null && tries < 3) continue;
      throw new HalabError('Cannot lock the lab.', {
        reason: `The lock command ${program} failed (${signal ?? `exit code ${status}`}): ${(error?.message ?? stderr).trim()}`,
        next: `The file ${path} may be on a network file system that does not support locks. To store labs on a local disk, set the HALAB_HOME environment variable. For example: HALAB_HOME=DIR ${halabCommand(null, '…')}`,
      });
    }
  }
  throw new HalabError('Cannot lock the lab.', {
    reason: `Locking needs one of these programs, but none is installed: ${lockers.map(([program]) => program).join(', ')}.`,
    next: 'Install one of the listed programs. For example, the util-linux package provides the "flock" program.',
  });
}

const RETRY_INTERVAL_MS = 10;

/**
 * Acquires an exclusive lock on the file at `path`, calls the `work` function, and then releases
 * the lock. Waiting for the lock blocks the whole process, so use this function only for work that
 * takes milliseconds, such as updating a state file. The kernel releases the lock if the holder is
 * killed. The lock is not reentrant.
 * @throws HalabError if another process still holds the lock after `timeoutMs`.
 */
export function withFileLockSync<T>(path: string, work: () => T, timeoutMs = 30_000): T {
  makeDir(dirname(path));
  const fd = openSync(path, 'a+', 0o600);
  try {
    const deadline = performance.now() + scaleTimeout(timeoutMs);
    while (!tryLock(fd, path, defaultLockers)) {
      if (performance.now() >= deadline)
        throw new HalabError(
          'Timed out while waiting for another halab process to release a lock.',
          {
            reason: `${path} is still locked after ${scaleTimeout(timeoutMs) / 1000} s. The process that holds the lock may be suspended, for example by Ctrl-Z.`,
            next: 'Resume the other halab process by typing "fg" in its terminal, or end that process. Then try again.',
          },
        );
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_INTERVAL_MS);
    }
    return work();
  } finally {
    closeSync(fd);
  }
}
