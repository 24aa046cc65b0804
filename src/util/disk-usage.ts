import { type Dirent, lstatSync, readdirSync, type Stats } from 'node:fs';
import { join } from 'node:path';

/**
 * Calls `measure` for every regular file below a directory and returns the sum, for example the
 * total size. Files that disappear during the walk count as 0, because QEMU or Vagrant may be
 * changing the tree. As in du(1), a file with several hard links counts once.
 */
export function sumOverFiles(dir: string, measure: (file: Stats) => number): number {
  const valuesByInode = new Map<string, number>();
  for (const file of walkFiles(dir)) valuesByInode.set(getInodeKey(file), measure(file));
  return [...valuesByInode.values()].reduce((sum, value) => sum + value, 0);
}

/**
 * Returns how many bytes the removal of directories would free. A file that has another hard link
 * elsewhere does not count.
 */
export function measureRemovableBytes(dirs: readonly string[]): number {
  const remainingLinks = new Map<string, number>();
  let bytes = 0;
  for (const file of dirs.flatMap((dir) => [...walkFiles(dir)])) {
    const count = (remainingLinks.get(getInodeKey(file)) ?? file.nlink) - 1;
    remainingLinks.set(getInodeKey(file), count);
    if (count === 0) bytes += file.blocks * 512;
  }
  return bytes;
}

const getInodeKey = ({ dev, ino }: Stats): string => `${dev}:${ino}`;

function* walkFiles(dir: string): Generator<Stats> {
  for (const entry of listEntries(dir)) {
    const path = join(dir, entry.name);
    if (entry.isDirectory()) yield* walkFiles(path);
    const stats = entry.isFile() ? lstatSync(path, { throwIfNoEntry: false }) : undefined;
    if (stats !== undefined) yield stats;
  }
}

function listEntries(dir: string): Dirent[] {
  try {
    return readdirSync(dir, { withFileTypes: true });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'ENOENT' && code !== 'ENOTDIR') throw error;
    return [];
  }
}
