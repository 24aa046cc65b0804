import { readdirSync, readFileSync } from 'node:fs';

export interface ProcessInfo {
  readonly pid: number;
  readonly parent: number;
  readonly commandLine: string;
  readonly environment: string;
}

/** Lists all processes whose /proc entries this user can read. */
export function listProcesses(): ProcessInfo[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((name) => {
      const read = (file: string) => readFileSync(`/proc/${name}/${file}`, 'utf8');
      try {
        return {
          pid: Number(name),
          parent: Number(/^PPid:\s*(\d+)/m.exec(read('status'))?.[1]),
          commandLine: read('cmdline').replaceAll('\0', ' '),
          environment: read('environ'),
        };
      } catch {
        // The process has exited or belongs to another user.
        return [];
      }
    });
}

/** Lists a lab's processes: those with its run directory in their command line or environment. */
export const listLabProcesses = (runDir: string): ProcessInfo[] =>
  listProcesses().filter(({ commandLine, environment }) =>
    `${commandLine} ${environment}`.includes(`${runDir}/`),
  );

/** Lists a process's descendants. */
export function listDescendants(pid: number, all = listProcesses()): ProcessInfo[] {
  return all
    .filter(({ parent }) => parent === pid)
    .flatMap((child) => [child, ...listDescendants(child.pid, all)]);
}

export function sendSignal(processes: readonly ProcessInfo[], name: NodeJS.Signals): void {
  for (const { pid } of processes)
    try {
      process.kill(pid, name);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
}
