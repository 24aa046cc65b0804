import { readdirSync, statSync } from 'node:fs';
import { tryReadText } from './read-file.ts';

// Process information from /proc. It exists only on Linux.

/** Returns the arguments of a process, or an empty array if the process does not exist. */
export const readProcessArgs = (pid: number): string[] => readNulSeparated(`/proc/${pid}/cmdline`);

/**
 * Returns the initial environment of a process as "NAME=value" strings, or an empty array if it
 * cannot be read.
 */
export const readProcessEnv = (pid: number): string[] => readNulSeparated(`/proc/${pid}/environ`);

const readNulSeparated = (file: string): string[] => tryReadText(file)?.split('\0') ?? [];

/** Lists the PIDs of all processes that a user owns. The default is the current user. */
export const listUserPids = (uid = process.getuid?.()): number[] =>
  readdirSync('/proc')
    .filter((entry) => /^\d+$/.test(entry))
    .filter((entry) => statSync(`/proc/${entry}`, { throwIfNoEntry: false })?.uid === uid)
    .map(Number);
