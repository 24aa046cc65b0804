import { closeSync, constants, openSync, renameSync, statSync, writeSync } from 'node:fs';
import { parse } from 'node:path';
import { isDiskFull } from './errors.ts';

/**
 * Opens a log to write at its end, or from its start when it is begun anew. A pipe that nobody reads is refused (ENXIO): without
 * O_NONBLOCK whoever opens it waits for ever (fifo(7)).
 */
export function openLogFile(file: string, how: 'further' | 'anew'): number {
  const { O_WRONLY, O_CREAT, O_APPEND, O_NONBLOCK, O_TRUNC } = constants;
  const flags = O_WRONLY | O_CREAT | O_APPEND | O_NONBLOCK;
  return openSync(file, how === 'anew' ? flags | O_TRUNC : flags, 0o600);
}

/**
 * Appends to a log by one write, so that several processes may write at the same time (O_APPEND, open(2)). A log of more than
 * `most` bytes is put aside (NAME-before), and the one that was put aside before goes. A folder that is not there (any more)
 * needs no log, and on a full disk it must be possible to remove a lab: neither is an error.
 */
export function appendToLog(file: string, text: string, most: number): void {
  try {
    const size = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
    const { dir, name, ext } = parse(file);
    // Two who do this in the same moment lose what was put aside, and nothing else.
    if (size > most) renameSync(file, `${dir}/${name}-before${ext}`);
    const log = openLogFile(file, 'further');
    try {
      writeSync(log, text);
    } finally {
      closeSync(log);
    }
  } catch (error) {
    const isGone = (error as NodeJS.ErrnoException).code === 'ENOENT';
    if (!isGone && !isDiskFull(error)) throw error;
  }
}
