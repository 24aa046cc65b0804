import { statfsSync } from 'node:fs';
import { HalabError } from './errors.ts';
import { formatBytes } from './format-size.ts';
import { halabCommand } from './halab-command.ts';

/** Returns the space that this user can still write on the file system of `dir`, in bytes. */
export function getFreeBytes(dir: string): number {
  const { bavail, bsize } = statfsSync(dir);
  return bavail * bsize;
}

/** Returns how full the file system of `dir` is, rounded up as df(1) does. */
export function getUsedPercent(dir: string): number {
  const { blocks, bfree, bavail } = statfsSync(dir);
  return Math.ceil((100 * (blocks - bfree)) / Math.max(1, blocks - bfree + bavail));
}

/**
 * Checks that a large write will fit. A full disk would also pause the VMs of every running lab.
 * @param purpose Completes the sentence "There is not enough disk space to …".
 * @throws HalabError (exit 3) if there is too little free space.
 */
export function assertFreeSpace(dir: string, neededBytes: number, purpose: string): void {
  const freeBytes = getFreeBytes(dir);
  if (freeBytes >= neededBytes) return;
  throw new HalabError(`There is not enough disk space to ${purpose}.`, {
    reason: `This can need up to ${formatBytes(neededBytes)}, but only ${formatBytes(freeBytes)} are free in ${dir}.`,
    next: `Free some space, and run the same command again. To find lab images that you can remove: ${halabCommand(null, 'image list')}`,
  });
}
