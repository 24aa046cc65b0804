import {
  appendFileSync,
  closeSync,
  existsSync,
  fstatSync,
  ftruncateSync,
  openSync,
  readFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import * as z from 'zod';
import { HalabError, isDiskFull } from './errors.ts';
import { defaultLockers, type Locker, tryLock } from './flock.ts';
import { throwIfAborted } from './interruption.ts';
import { getHalabHome, makeDir } from './paths.ts';
import { getProcessIdentity, isProcessAlive, isStopped } from './process.ts';
import { formatShellCommand } from './quote.ts';
import { tryParseJson } from './read-file.ts';
import { formatTimeOfDay } from './time-format.ts';
import { scaleTimeout } from './timeouts.ts';

/** Thrown when another halab process holds the lock. */
export class LabBusyError extends HalabError {}

/**
 * A lab's lock is a kernel lock (flock(2)) on a file that this process keeps open. The kernel
 * releases it as soon as the holder exits, for any reason, and never earlier. It therefore stays
 * valid when the holder is stopped for hours, and it works on hosts without /proc.
 */

const holderSchema = z.object({
  pid: z.number(),
  started: z.string().nullable(),
  since: z.string(),
  purpose: z.string(),
  isTimer: z.optional(z.boolean()),
});
/** The halab process that holds a lock, with the time it took the lock and its purpose. */
export type LockHolder = z.infer<typeof holderSchema>;

interface LockOptions {
  /**
   * Whether the caller is a timer that reverts a fault. The user did not start it directly, so
   * other processes wait for it instead of failing.
   */
  readonly isTimer?: boolean;
  /** How long to wait for another holder, before `scaleTimeout` is applied. The default is 0. */
  readonly timeoutMs?: number;
  /**
   * Runs the wait for another holder, so that the caller can show it to the user. With this option,
   * the wait has no time limit.
   */
  readonly reportWait?: (wait: () => Promise<void>) => Promise<void>;
  /** Cancels the wait. */
  readonly signal?: AbortSignal | undefined;
  /** The lock commands to try, in order. */
  readonly lockers?: readonly Locker[];
}

/** How long to wait for a fault timer that holds the lock. Reverting a fault can take this long. */
const TIMER_WAIT_MS = 300_000;

/**
 * Returns the path of a lab's lock file. The file is outside the lab directory, so that `halab
 * destroy` does not delete it. If the file were deleted and recreated, one process could lock the
 * old file while another process locks the new one.
 */
const getLockFile = (labName: string): string => join(getHalabHome(), 'locks', `${labName}.held`);

/**
 * Acquires an exclusive lock, calls the `work` function, and then releases the lock.
 * @param name The name of a lab, or of a task that is not tied to the option `--lab`. A task's name
 * contains a dot, as in "box.import", which a lab's name cannot.
 * @param purpose Describes the work, such as "building the base box". Another halab process shows
 * this text to the user when it cannot get the lock.
 * @throws LabBusyError if another process still holds the lock after the timeout.
 * @throws HalabError (exit 130) if the signal aborts during the wait.
 */
export async function withLock<T>(
  name: string,
  purpose: string,
  work: () => Promise<T>,
  {
    isTimer = false,
    timeoutMs = 0,
    reportWait,
    signal,
    lockers = defaultLockers,
  }: LockOptions = {},
): Promise<T> {
  const path = getLockFile(name);
  makeDir(dirname(path));
  // On NFS, an exclusive lock requires a file that is open for writing (flock(2), NFS details).
  const fd = openSync(path, 'a+', 0o600);
  try {
    if (!fstatSync(fd).isFile())
      throw new HalabError('Cannot lock the lab.', {
        reason: `${path} is not a regular file.`,
        next: `halab needs this path for its lock file. Remove the file that is there now: ${formatShellCommand(['rm', path])}`,
      });
    // No await may separate the lock from its record, or a contender would find no holder.
    const tryAcquire = (): boolean => {
      if (!tryLock(fd, path, lockers)) return false;
      const started = getProcessIdentity(process.pid)?.started ?? null;
      const since = new Date().toISOString();
      writeLockHolder(fd, { pid: process.pid, started, since, purpose, isTimer });
      return true;
    };
    const acquire = async (waitMs: number): Promise<void> => {
      for (const started = performance.now(); !tryAcquire(); await sleep(500)) {
        throwIfAborted(signal);
        const holder = readLockHolder(path);
        const limitMs = holder?.isTimer === true ? Math.max(waitMs, TIMER_WAIT_MS) : waitMs;
        if (performance.now() - started >= scaleTimeout(limitMs))
          throw createBusyError(name, holder);
      }
    };
    if (reportWait === undefined) await acquire(timeoutMs);
    else if (!tryAcquire()) await reportWait(() => acquire(Number.POSITIVE_INFINITY));
    try {
      return await work();
    } finally {
      ftruncateSync(fd);
    }
  } finally {
    closeSync(fd);
  }
}

/**
 * Writes the lock holder's pid, start time and purpose into the lock file, so that other processes
 * can report who holds the lock.
 */
function writeLockHolder(fd: number, holder: LockHolder): void {
  try {
    ftruncateSync(fd);
    appendFileSync(fd, JSON.stringify(holder));
  } catch (error) {
    // The lock works without this information, and removing a lab must work on a full disk.
    if (!isDiskFull(error)) throw error;
  }
}

function createBusyError(name: string, holder: LockHolder | null): LabBusyError {
  const stopped = holder !== null && isStopped(holder.pid);
  const isLabLock = !name.includes('.');
  const activity = isLabLock ? 'using this lab' : (holder?.purpose ?? 'doing the same work');
  const advice = isLabLock
    ? 'or select another lab with the option "--lab NAME"'
    : 'then run the command again';
  return new LabBusyError(`Another halab process is ${activity}.`, {
    reason:
      holder === null
        ? `Only one halab process at a time can hold the lock "${name}".`
        : `Process ${holder.pid} has held the lock since ${formatTimeOfDay(holder.since)} for this task: ${holder.purpose}.${stopped ? ' The process is suspended, for example by Ctrl-Z.' : ''}`,
    next: stopped
      ? 'Resume the other halab process by typing "fg" in its terminal.'
      : `Wait for the other halab process to finish, ${advice}.`,
  });
}

/**
 * Returns details of the process that holds a lab's lock, or null if the lock is free. The details
 * are read from the lock file.
 */
export function getLockHolder(labName: string): LockHolder | null {
  const path = getLockFile(labName);
  return existsSync(path) ? readLockHolder(path) : null;
}

/**
 * Reads a lock file and returns details of the process that holds the lock. Returns null if the
 * file is empty or if the recorded process has exited.
 */
export function readLockHolder(path: string, procDir?: string | null): LockHolder | null {
  const holder = holderSchema.safeParse(tryParseJson(readFileSync(path, 'utf8'))).data ?? null;
  if (holder === null || holder.started === null) return holder;
  return isProcessAlive({ pid: holder.pid, started: holder.started }, procDir) ? holder : null;
}
