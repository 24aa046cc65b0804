import { readdirSync, readFileSync } from 'node:fs';

export interface Running {
  readonly pid: number;
  readonly parent: number;
  readonly words: string;
  readonly environment: string;
}

/** All processes that can be looked into, as Linux tells of them. */
export function running(): Running[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((name) => {
      const read = (file: string) => readFileSync(`/proc/${name}/${file}`, 'utf8');
      try {
        return {
          pid: Number(name),
          parent: Number(/^PPid:\s*(\d+)/m.exec(read('status'))?.[1]),
          words: read('cmdline').replaceAll('\0', ' '),
          environment: read('environ'),
        };
      } catch {
        // It has ended, or is another user's.
        return [];
      }
    });
}

/** The processes of one lab: each has its run folder in its words or in its environment. */
export const ofLab = (runFolder: string): Running[] =>
  running().filter(({ words, environment }) => `${words} ${environment}`.includes(`${runFolder}/`));

/** What a process has started, and what those have. */
export function startedBy(pid: number, all = running()): Running[] {
  return all
    .filter(({ parent }) => parent === pid)
    .flatMap((child) => [child, ...startedBy(child.pid, all)]);
}

export function signal(processes: readonly Running[], name: NodeJS.Signals): void {
  for (const { pid } of processes)
    try {
      process.kill(pid, name);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
}
