import { statSync } from 'node:fs';
import { dirname } from 'node:path';
import { writeFileDurably } from '../../util/durable-file.ts';
import { formatProcessIdentity, getProcessIdentity } from '../../util/process.ts';

// Helpers that run inside a lab's daemons. daemon-control.ts starts and stops them.

/**
 * Returns a function that ends the daemon's process if the directory of `pidFile` has been removed
 * or replaced. The daemon must call the returned function regularly. The directory is removed when
 * the user deletes the lab by hand. The directory is replaced when a new instance of the daemon
 * recreates it.
 */
export function createDirRemovalCheck(pidFile: string): () => void {
  const getDirId = (): string | undefined => {
    const stats = statSync(dirname(pidFile), { throwIfNoEntry: false });
    // Include the device, because a remounted file system may reuse inode numbers.
    return stats && `${stats.dev} ${stats.ino}`;
  };
  const initialDirId = getDirId();
  return () => {
    if (getDirId() !== initialDirId) process.exit(0);
  };
}

/** Writes this process's pid file, which signals that the daemon is ready. */
export function writePidFile(pidFile: string): void {
  const identity = getProcessIdentity(process.pid);
  if (identity === null)
    throw new Error(
      'The daemon cannot start, because it cannot read the process start time that its pid file must contain.',
    );
  writeFileDurably(pidFile, `${formatProcessIdentity(identity)}\n`, { mode: 0o600 });
}
