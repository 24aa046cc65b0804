import { execFile, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { inject } from 'vitest';
import { assertLabNamesFree } from '../../../scripts/protect-labs.ts';
import { mainScript } from '../../../src/util/paths.ts';

declare module 'vitest' {
  export interface ProvidedContext {
    /**
     * The user's real HALAB_HOME, which has the box. The isolated test home would have to build it.
     */
    readonly halabHome: string;
  }
}

process.env.HALAB_HOME = inject('halabHome');
const reusedLab = process.env.WEB_LAB;

/** Set WEB_LAB=NAME to use that lab and leave it running, which saves minutes on the next run. */
export const lab = reusedLab ?? 'e2e-desk';
if (reusedLab === undefined) assertLabNamesFree(lab, `${lab}-incidents`);

export const runInLab = (labName: string, ...args: string[]) =>
  promisify(execFile)(process.execPath, [mainScript, '--lab', labName, '--yes', ...args]);

export const halab = (...args: string[]) => runInLab(lab, ...args);

/** Starts three VMs and resets them to the start of a lesson. */
export async function prepareLab(lesson: string): Promise<void> {
  await halab('up', '--machines', '3');
  await halab('reset', lesson, '--forget-later');
}

export async function cleanUpLab(labName = lab): Promise<void> {
  if (reusedLab === undefined) await runInLab(labName, 'destroy');
}

export interface RunningServer {
  readonly url: string;
  readonly pid: number;
  /** A marker in the environment of all of the server's descendants, including orphaned ones. */
  readonly mark: string;
  /**
   * Sends the server a signal (SIGINT by default). Returns its exit code, or null if it was killed.
   */
  end(signal?: NodeJS.Signals): Promise<number | null>;
}

export const serve = (...args: string[]): Promise<RunningServer> => serveLab(lab, ...args);

/** Starts `halab desk`. */
export async function serveLab(labName: string, ...args: string[]): Promise<RunningServer> {
  const mark = randomUUID();
  const child = spawn(process.execPath, [mainScript, 'desk', '--lab', labName, ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, WEB_MARK: mark },
  });
  const ended = new Promise<number | null>((resolve) => child.once('exit', resolve));
  for await (const line of createInterface({ input: child.stdout })) {
    const url = /http:\S+/.exec(line)?.[0];
    if (url !== undefined)
      return {
        url,
        pid: child.pid as number,
        mark,
        end: (signal = 'SIGINT') => {
          child.kill(signal);
          return ended;
        },
      };
  }
  throw new Error('halab desk exited without printing a URL.');
}
