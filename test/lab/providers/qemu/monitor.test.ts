import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { askMonitor } from '../../../../src/lab/providers/qemu/monitor.ts';

// What a real QEMU does only at an unlucky moment.

let folder = '';
let server: Server;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'halab-monitor-'));
});
afterEach(() => {
  server.close();
  rmSync(folder, { recursive: true });
});

/** A monitor that does this with each command that has an id. @returns its socket's path. */
async function monitor(hear: (id: string, socket: Socket) => void): Promise<string> {
  const path = join(folder, 'qmp');
  server = createServer((socket) => {
    socket.on('error', () => {});
    const lines = createInterface({ input: socket }).on('error', () => {});
    lines.on('line', (line) => {
      const { id } = JSON.parse(line) as { id?: string };
      if (id !== undefined) hear(id, socket);
    });
  });
  await new Promise<void>((resolve) => server.listen(path, resolve));
  return path;
}

const status = { execute: 'query-status' };
const answer = (id: string, what: unknown): string => `${JSON.stringify({ id, return: what })}\n`;

it('does not take for its own the answer to a halab that was killed', async () => {
  const ids: string[] = [];
  const path = await monitor((id, socket) => {
    for (const earlier of ids) socket.write(answer(earlier, 'late'));
    ids.push(id);
    socket.write(answer(id, 'yours'));
  });
  await askMonitor(path, status, () => true);
  expect(await askMonitor(path, status, () => true)).toEqual({ answer: 'yours' });
});

it('takes a QEMU for ended that closes its monitor a moment before it is gone', async () => {
  const path = await monitor((_, socket) => socket.destroy());
  let looks = 0;
  expect(await askMonitor(path, status, () => ++looks < 3)).toBeNull();
});

it("tells QEMU's refusal in its own words", async () => {
  const path = await monitor((id, socket) =>
    socket.write(`${JSON.stringify({ id, error: { desc: 'Not now' } })}\n`),
  );
  await expect(askMonitor(path, status, () => true)).rejects.toThrow('Not now');
});
