import { execFile, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { Page } from 'playwright-core';
import { inject } from 'vitest';

declare module 'vitest' {
  export interface ProvidedContext {
    /** The user's own home of halab, which has the box: in the one that test/support/setup.ts gives it would be built anew. */
    readonly halabHome: string;
  }
}

const main = fileURLToPath(new URL('../../../dist/main.js', import.meta.url));
process.env.HALAB_HOME = inject('halabHome');
const { DESK_LAB: kept, DESK_PICTURES: pictures } = process.env;

/** With DESK_LAB=NAME the tests take that lab and leave it running, which spares the next run minutes. */
export const lab = kept ?? 'e2e-desk';

export const halab = (...words: string[]) =>
  promisify(execFile)(process.execPath, [main, ...words, '--lab', lab, '--yes']);

/** Brings three machines to the start of a lesson. */
export async function labAt(lesson: string): Promise<void> {
  await halab('up', '--machines', '3');
  await halab('reset', lesson, '--forget-later');
}

export async function leaveLab(): Promise<void> {
  if (kept === undefined) await halab('destroy');
}

export interface Served {
  readonly address: string;
  readonly pid: number;
  /** Stands in the environment of all that it starts, also of what has lost its parent. */
  readonly mark: string;
  /** Ends it, as Ctrl-C does unless another signal is named. @returns its exit code; null: the signal has killed it. */
  end(signal?: NodeJS.Signals): Promise<number | null>;
}

/** Starts `halab desk`. */
export async function serve(...words: string[]): Promise<Served> {
  const mark = randomUUID();
  const desk = spawn(process.execPath, [main, 'desk', '--lab', lab, ...words], {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, DESK_MARK: mark },
  });
  const ended = new Promise<number | null>((resolve) => desk.once('exit', resolve));
  for await (const line of createInterface({ input: desk.stdout })) {
    const address = /http:\S+/.exec(line)?.[0];
    if (address !== undefined)
      return {
        address,
        pid: desk.pid as number,
        mark,
        end: (signal = 'SIGINT') => {
          desk.kill(signal);
          return ended;
        },
      };
  }
  throw new Error('halab desk ended without an address.');
}

/** Where a file of that name is kept; null: DESK_PICTURES names no folder. */
export function keptAs(file: string): string | null {
  if (pictures === undefined) return null;
  mkdirSync(pictures, { recursive: true });
  return join(pictures, file);
}

export async function takePicture(page: Page, name: string): Promise<void> {
  const path = keptAs(`${name}.png`);
  if (path !== null) await page.screenshot({ path });
}
