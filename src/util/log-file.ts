import { appendFileSync, closeSync, constants, openSync, renameSync, statSync } from 'node:fs';
import { parse } from 'node:path';
import { isDiskFull } from './errors.ts';

/**
 * Opens a log file (mode 0600) for appending, optionally truncating it first, and returns the file
 * descriptor. If the path is a FIFO without a reader, throws ENXIO instead of blocking forever
 * (fifo(7)).
 */
export function openLogFile(file: string, mode: 'append' | 'truncate'): number {
  const { O_WRONLY, O_CREAT, O_APPEND, O_NONBLOCK, O_TRUNC } = constants;
  const flags = O_WRONLY | O_CREAT | O_APPEND | O_NONBLOCK;
  return openSync(file, mode === 'truncate' ? flags | O_TRUNC : flags, 0o600);
}

/**
 * Appends text to a log file in a single write, so that several processes can log concurrently
 * (O_APPEND, open(2)). If the file is larger than `maxBytes`, it is first rotated. For example,
 * x.log is renamed to x-before.log.
 *
 * Two errors are ignored. One is a missing directory, which means that the lab was deleted. The
 * other is a full disk, which must not prevent the user from destroying a lab.
 */
export function appendToLog(file: string, text: string, maxBytes: number): void {
  try {
    const size = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
    const { dir, name, ext } = parse(file);
    // If two processes rotate at the same time, only the rotated log is lost.
    if (size > maxBytes) renameSync(file, `${dir}/${name}-before${ext}`);
    const log = openLogFile(file, 'append');
    try {
      appendFileSync(log, text);
    } finally {
      closeSync(log);
    }
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    if (!isMissing && !isDiskFull(error)) throw error;
  }
}
