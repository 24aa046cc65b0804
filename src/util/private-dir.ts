import { chmodSync, existsSync, lstatSync, mkdirSync, rmdirSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { HalabError } from './errors.ts';
import { formatShellCommand } from './quote.ts';

/**
 * Creates a directory in a world-writable location such as /tmp, or reuses the existing one, and
 * sets its mode. Another user may have created a directory or symlink of that name first. Such a
 * path is rejected, so that its contents are never read or executed.
 * @param purpose A sentence for the error message that says what halab uses the directory for.
 * @throws HalabError if the path belongs to another user, is a symlink or is not a directory.
 * Errors from mkdir(2) are rethrown.
 */
export function ensurePrivateDir(dir: string, mode: number, purpose: string): void {
  try {
    mkdirSync(dir, { mode });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
  const stats = lstatSync(dir);
  const problem =
    stats.uid !== process.getuid?.()
      ? `${dir} does not belong to you.`
      : stats.isSymbolicLink()
        ? `${dir} is a symbolic link.`
        : stats.isDirectory()
          ? null
          : `${dir} is not a directory.`;
  if (problem !== null) {
    throw new HalabError(problem, {
      reason: `${purpose} ${stats.uid !== process.getuid?.() ? 'Another user has already created the path, so halab cannot use it safely.' : 'The path must be a real directory that you own.'}`,
      next: `Remove the path, then run the halab command again. To remove it: sudo rm -r ${formatShellCommand([dir])}`,
    });
  }
  // A new directory needs this too, because umask(2) clears bits of the mode given to mkdir.
  chmodSync(dir, mode);
}

/** Returns true if the path is a directory (not a symlink) that the current user owns. */
export function isOwnedDir(dir: string): boolean {
  const stats = lstatSync(dir, { throwIfNoEntry: false });
  return stats?.isDirectory() === true && stats.uid === process.getuid?.();
}

/**
 * Creates the runtime directory that holds a lab's sockets. Also creates the parent directory,
 * which all of the user's labs share. Both directories get mode 0700.
 * @throws HalabError if either path belongs to another user, is a symlink or is not a directory.
 * Errors from mkdir(2) are rethrown.
 */
export function makeRunDir(dir: string): void {
  const parent = dirname(dir);
  for (;;) {
    try {
      for (const path of [parent, dir])
        ensurePrivateDir(path, 0o700, 'halab needs this directory for its sockets.');
      return;
    } catch (error) {
      // Retry if another halab process has just removed the parent along with its last lab.
      const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
      if (!isMissing || !existsSync(dirname(parent))) throw error;
    }
  }
}

/** Removes a lab's runtime directory, and the shared parent too if no other lab uses it. */
export function removeRunDir(dir: string): void {
  // Another user who owns the parent could redirect the removal with a symlink.
  if (!isOwnedDir(dirname(dir))) return;
  rmSync(dir, { recursive: true, force: true });
  try {
    rmdirSync(dirname(dir));
  } catch (error) {
    // Another lab still uses the parent, or has just removed it.
    const { code = '' } = error as NodeJS.ErrnoException;
    if (!['ENOTEMPTY', 'EEXIST', 'ENOENT'].includes(code)) throw error;
  }
}
