import { accessSync, constants, mkdtempSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const TMPFS_DIR = '/dev/shm';

/** halab refuses some work on a nearly full disk, and a container's /dev/shm has only 64 MiB. */
const MIN_FREE_BYTES = 8 * 2 ** 30;

function canUseTmpfs(): boolean {
  try {
    accessSync(TMPFS_DIR, constants.W_OK);
  } catch {
    return false;
  }
  const { bavail, bsize } = statfsSync(TMPFS_DIR);
  return process.platform === 'linux' && bavail * bsize >= MIN_FREE_BYTES;
}

/**
 * Creates a temporary directory, in memory if the host allows it. On a disk, flushing and deleting
 * state files takes about a third of a test's time. The directory may not allow running programs.
 */
export const makeFastTempDir = (prefix: string): string =>
  mkdtempSync(join(canUseTmpfs() ? TMPFS_DIR : tmpdir(), prefix));
