import { statSync } from 'node:fs';
import { dirname } from 'node:path';
import writeFileAtomic from 'write-file-atomic';
import { markOf, markWord } from '../../util/process.ts';

// What the programs of a lab's own processes (own-process.ts) have in common.

/**
 * Ends this process, when it is called, once the folder of its pid file is gone: when a lab was removed behind halab's
 * back, nobody else would. In a new folder of the same name a new process is at work.
 */
export function endWithFolder(pidFile: string): () => void {
  const folderNow = (): string | undefined => {
    const found = statSync(dirname(pidFile), { throwIfNoEntry: false });
    // With the device: a file system that is mounted anew counts its inodes from the start.
    return found && `${found.dev} ${found.ino}`;
  };
  const folder = folderNow();
  return () => {
    if (folderNow() !== folder) process.exit(0);
  };
}

/** Notes that this process is at work. */
export function noteAtWork(pidFile: string): void {
  const mark = markOf(process.pid);
  if (mark === null) throw new Error('this very process cannot be found');
  writeFileAtomic.sync(pidFile, `${markWord(mark)}\n`, { mode: 0o600 });
}
