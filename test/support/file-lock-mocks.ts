import { fstatSync } from 'node:fs';
import { vi } from 'vitest';

// Keeps file locks inside the process. The real functions start flock(1) for every lock, which takes
// longer than most work under it. Import this file before halab's modules.

/** Returns the inode of an open file, or null if the descriptor is closed. */
function findInode(fd: number): number | null {
  try {
    return fstatSync(fd).ino;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EBADF') return null;
    throw error;
  }
}

vi.mock('../../src/util/flock.ts', async (importOriginal) => {
  const held = new Set<string>();
  const holderFds = new Map<string, number>();
  return {
    ...(await importOriginal<object>()),
    /** As with flock(2), a lock lasts until its descriptor is closed. */
    tryLock(fd: number, path: string): boolean {
      const holderFd = holderFds.get(path) ?? fd;
      if (holderFd !== fd && findInode(holderFd) === findInode(fd)) return false;
      holderFds.set(path, fd);
      return true;
    },
    withFileLockSync<T>(path: string, work: () => T): T {
      if (held.has(path)) throw new Error(`The lock ${path} is not reentrant.`);
      held.add(path);
      try {
        return work();
      } finally {
        held.delete(path);
      }
    },
  };
});
