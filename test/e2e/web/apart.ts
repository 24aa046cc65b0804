import { fork } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import { buildPrograms } from '../../support/build-programs.ts';
import type { Orders } from './desk-runner.ts';

/** A desk in a process of its own. */
export interface DeskApart {
  readonly address: string;
  /** One at a time. */
  order<Name extends keyof Orders>(name: Name): Promise<ReturnType<Orders[Name]>>;
  close(): Promise<void>;
}

export async function serveApart(): Promise<DeskApart> {
  const built = await buildPrograms({ desk: 'test/e2e/web/desk-runner' });
  const page = fileURLToPath(new URL('../../../dist/web/page', import.meta.url));
  const child = fork(join(built, 'desk.js'), [page], { execArgv: ['--expose-gc'] });
  const ended = once(child, 'exit');
  const [address] = await once(child, 'message');
  return {
    address,
    async order(name) {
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

/** What a page holds after the garbage is gone. `heap`: megabytes of its scripts' objects and buffers. */
export async function measurePage(page: Page) {
  const tools = await page.context().newCDPSession(page);
  await tools.send('HeapProfiler.collectGarbage');
  await tools.send('HeapProfiler.collectGarbage');
  const { usedSize, backingStorageSize } = await tools.send('Runtime.getHeapUsage');
  const { nodes, jsEventListeners } = await tools.send('Memory.getDOMCounters');
  await tools.detach();
  return { heap: (usedSize + backingStorageSize) / 1e6, nodes, listeners: jsEventListeners };
}

/** Figures for who runs the tests, to a tenth. */
export const report = (what: string, figures: object): void =>
  console.log(
    what,
    JSON.stringify(figures, (_, value) =>
      typeof value === 'number' ? Number(value.toFixed(1)) : value,
    ),
  );
