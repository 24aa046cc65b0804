import { accessSync, constants, readFileSync, statfsSync } from 'node:fs';

const TMPFS_DIR = '/dev/shm';

/** halab refuses some work on a nearly full disk, and a container's /dev/shm has only 64 MiB. */
const MIN_FREE_BYTES = 8 * 2 ** 30;

/**
 * Returns a directory in memory that can serve as TMPDIR, or null if the host has none. On a disk,
 * flushing and deleting state files takes about a third of a test's time.
 */
export function findFastTempDir(): string | null {
  if (process.platform !== 'linux') return null;
  try {
    accessSync(TMPFS_DIR, constants.W_OK);
  } catch {
    return null;
  }
  const { bavail, bsize } = statfsSync(TMPFS_DIR);
  const allowsPrograms = !/^\S+ \/dev\/shm .*\bnoexec\b/m.test(
    readFileSync('/proc/mounts', 'utf8'),
  );
  return allowsPrograms && bavail * bsize >= MIN_FREE_BYTES ? TMPFS_DIR : null;
}
