import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { sendQmpCommand } from '../../../../src/lab/providers/qemu/qmp.ts';

// These tests cover race conditions that are hard to provoke with a real QEMU.

let dir = '';
let server: Server;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'halab-monitor-'));
});
afterEach(() => {
  server.close();
  rmSync(dir, { recursive: true });
});

/**
 * Starts a fake monitor that calls the handler for each command with an id. Returns its socket
 * path.
 */
async function startFakeMonitor(onCommand: (id: string, socket: Socket) => void): Promise<string> {
  const path = join(dir, 'qmp');
  server = createServer((socket) => {
    socket.on('error', () => {});
    const lines = createInterface({ input: socket }).on('error', () => {});
    lines.on('line', (line) => {
      const { id } = JSON.parse(line) as { id?: string };
      if (id !== undefined) onCommand(id, socket);
    });
  });
  await new Promise<void>((resolve) => server.listen(path, resolve));
  return path;
}

const status = { execute: 'query-status' };
const formatResponse = (id: string, result: unknown): string =>
  `${JSON.stringify({ id, return: result })}\n`;

it('ignores a response that was meant for a killed halab process', async () => {
  const ids: string[] = [];
  const path = await startFakeMonitor((id, socket) => {
    for (const earlier of ids) socket.write(formatResponse(earlier, 'late'));
    ids.push(id);
    socket.write(formatResponse(id, 'yours'));
  });
  await sendQmpCommand(path, status, () => true);
  expect(await sendQmpCommand(path, status, () => true)).toEqual({ result: 'yours' });
});

it('treats QEMU as exited if it closes the monitor shortly before exiting', async () => {
  const path = await startFakeMonitor((_, socket) => socket.destroy());
  let polls = 0;
  expect(await sendQmpCommand(path, status, () => ++polls < 3)).toBeNull();
});

it("throws QEMU's error message", async () => {
  const path = await startFakeMonitor((id, socket) =>
    socket.write(`${JSON.stringify({ id, error: { desc: 'Not now' } })}\n`),
  );
  await expect(sendQmpCommand(path, status, () => true)).rejects.toThrow('Not now');
});
