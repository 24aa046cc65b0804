import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Watcher, watcherOf } from '../../src/app/live/watcher.ts';
import { openStudy } from '../../src/app/session/study.ts';
import { actionsOn } from '../../src/cli/commands/lab-actions.ts';
import type { LabState } from '../../src/lab/lab.ts';
import { runLocally } from '../../src/util/local-runner.ts';
import { certificateFor } from '../../src/web/certificate.ts';
import type { Place } from '../../src/web/place.ts';
import { type Desk, openDesk } from '../../src/web/server.ts';
import { putProgram } from '../support/fake-executable.ts';
import { type LabInMemory, makeLabInMemory } from '../support/in-memory-lab.ts';

/** A desk whose machines are in memory. Its terminals have a shell of this computer in a terminal of their own. */
export interface ServedDesk {
  readonly memory: LabInMemory;
  readonly desk: Desk;
  readonly at: Place;
  readonly watcher: Watcher;
  /** Where the program ssh lies that the terminals run. */
  readonly programs: string;
  close(): Promise<void>;
}

interface ServedOptions {
  readonly record?: Partial<LabState>;
  /** The recorded state in which the machines are. */
  readonly state?: string;
  /** The folder with the page; without one there is a page of one line. */
  readonly page?: string;
  readonly port?: number;
  /** The address at which others are let in. */
  readonly listen?: string;
  /** Milliseconds that pass for a second where the lab is watched. */
  readonly second?: number;
  /** What the desk measures rates by. */
  readonly clock?: () => number;
  /** Called once halab has its folder, and before the course is read. */
  readonly prepare?: () => void;
}

export async function serveInMemory(options: ServedOptions = {}): Promise<ServedDesk> {
  const { record, state = 'vip-started', port = 0, second = 20, listen } = options;
  const memory = makeLabInMemory({ machineCount: 3, ...record });
  memory.recorded = () => state;
  options.prepare?.();
  const folder = mkdtempSync(join(tmpdir(), 'halab-desk-'));
  const page = join(folder, 'page');
  mkdirSync(join(page, 'assets'), { recursive: true });
  writeFileSync(join(page, 'index.html'), '<!doctype html><title>halab</title>');
  writeFileSync(join(page, 'assets', 'page-1234.js'), 'document.title = "page"');
  const programs = join(folder, 'programs');
  mkdirSync(programs);
  const ssh = fileURLToPath(new URL('ssh.mjs', import.meta.url));
  // Without the profiles of this computer and of whoever runs the tests: what they do, and how long it takes, is not ours.
  putProgram(programs, 'shell', 'exec bash --noprofile --norc');
  putProgram(
    programs,
    'ssh',
    `SHELL="${join(programs, 'shell')}" exec "${process.execPath}" "${ssh}" "$@"`,
  );
  const pathBefore = process.env.PATH;
  process.env.PATH = `${programs}${delimiter}${pathBefore}`;
  const stop = new AbortController();
  const watcher = await watcherOf('test', memory.tools, second);
  const watching = watcher.watch(stop.signal);
  watching.catch(() => {});
  const at: Place =
    listen === undefined
      ? { address: '127.0.0.1', port, pem: null }
      : { address: listen, port, pem: await certificateFor(listen, runLocally) };
  const desk = await openDesk({
    ...{ lab: memory.lab, study: await openStudy('test'), watcher, at },
    page: options.page ?? page,
    clock: options.clock,
    shell: memory.tools.shellOf(memory.lab),
    actions: async () => actionsOn('test', await openStudy('test'), memory.tools),
  });
  return {
    ...{ memory, desk, at, watcher, programs },
    async close() {
      stop.abort();
      await watching.catch(() => {});
      await desk.close(null);
      process.env.PATH = pathBefore;
      memory.remove();
      rmSync(folder, { recursive: true });
    },
  };
}
