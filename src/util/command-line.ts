import { spawnSync } from 'node:child_process';
import { argumentsOf, ownProcesses } from './linux-processes.ts';
import { markOf } from './process.ts';

// What processes were started with. Linux tells it word by word; elsewhere ps(1) is asked, for which a blank ends a word.

const isLinux = (): boolean => process.platform === 'linux';

/** Ids and words of the processes that these options of ps select. */
function byPs(...selection: string[]): { pid: number; words: string[] }[] {
  const { stdout, error } = spawnSync('ps', ['-ww', '-o', 'pid=', '-o', 'args=', ...selection], {
    encoding: 'utf8',
    maxBuffer: 64 * 1024 * 1024,
  });
  if (error !== undefined) throw error;
  return [...stdout.matchAll(/^ *(\d+) +(.*)$/gm)].map(([, pid, line = '']) => ({
    pid: Number(pid),
    words: line.split(' '),
  }));
}

/** The words of a process's command line; empty when there is no such process. */
export const commandLine = (pid: number): string[] =>
  isLinux() ? argumentsOf(pid) : (byPs('-p', String(pid))[0]?.words ?? []);

/** Scripts and `unshare` put a word or more before the program; for ps each blank in a path makes one more. */
const names = (words: readonly string[], program: string): boolean =>
  (isLinux() ? words.slice(0, 6) : words).some((word) =>
    (word.split('/').pop() ?? '').startsWith(program),
  );

/** Whether a process of that id runs that program. */
export const isRunning = (pid: number, program: string): boolean =>
  markOf(pid) !== null && names(commandLine(pid), program);

/** This user's processes that run a program, with the words of their command lines. */
export function processesRunning(program: string): { pid: number; words: string[] }[] {
  const all = isLinux()
    ? ownProcesses().map((pid) => ({ pid, words: argumentsOf(pid) }))
    : byPs('-x', '-U', String(process.getuid?.()));
  return all.filter(({ pid, words }) => names(words, program) && markOf(pid) !== null);
}
