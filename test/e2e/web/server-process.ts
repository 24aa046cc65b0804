import { fork } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import { buildPrograms } from '../../support/build-programs.ts';
import type { ServerCommands } from './server-main.ts';

/** An in-memory web server that runs in a child process. */
export interface ServerProcess {
  readonly url: string;
  /** Sends a command to the child and returns its result. Commands must not overlap. */
  send<Name extends keyof ServerCommands>(name: Name): Promise<ReturnType<ServerCommands[Name]>>;
  close(): Promise<void>;
}

export async function startServerProcess(): Promise<ServerProcess> {
  const built = await buildPrograms({ server: 'test/e2e/web/server-main' });
  const page = fileURLToPath(new URL('../../../dist/web/page', import.meta.url));
  const child = fork(join(built, 'server.js'), [page], { execArgv: ['--expose-gc'] });
  const ended = once(child, 'exit');
  const [url] = await once(child, 'message');
  return {
    url,
    async send(name) {
      child.send(name);
      return (await once(child, 'message'))[0];
    },
    async close() {
      child.disconnect();
      await ended;
      rmSync(built, { recursive: true });
    },
  };
}

/**
 * Measures a page after garbage collection. `heap` is its scripts' objects and buffers in
 * megabytes.
 */
export async function measurePage(page: Page) {
  const cdp = await page.context().newCDPSession(page);
  await cdp.send('HeapProfiler.collectGarbage');
  await cdp.send('HeapProfiler.collectGarbage');
  const { usedSize, backingStorageSize } = await cdp.send('Runtime.getHeapUsage');
  const { nodes, jsEventListeners } = await cdp.send('Memory.getDOMCounters');
  await cdp.detach();
  return { heap: (usedSize + backingStorageSize) / 1e6, nodes, listeners: jsEventListeners };
}

/** Prints measurements for the person running the tests, rounded to one decimal place. */
export const report = (label: string, figures: object): void =>
  console.log(
    label,
    JSON.stringify(figures, (_, value) =>
      typeof value === 'number' ? Number(value.toFixed(1)) : value,
    ),
  );
