import { readdirSync, statSync } from 'node:fs';
import { textOf } from './read-file.ts';

// What Linux alone tells of processes. It is for what runs on Linux alone: the rootless lab, and the building of boxes.

/** The words of a process's command line; empty when there is no such process. */
export const argumentsOf = (pid: number): string[] => stringsIn(`/proc/${pid}/cmdline`);

/** "NAME=value" of all that a process was given as its environment; empty when it cannot be read. */
export const environmentOf = (pid: number): string[] => stringsIn(`/proc/${pid}/environ`);

const stringsIn = (file: string): string[] => textOf(file)?.split('\0') ?? [];

/** Ids of all processes of this user. */
export const ownProcesses = (): number[] =>
  readdirSync('/proc')
    .filter((entry) => /^\d+$/.test(entry))
    .filter(
      (entry) => statSync(`/proc/${entry}`, { throwIfNoEntry: false })?.uid === process.getuid?.(),
    )
    .map(Number);
