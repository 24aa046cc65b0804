import { createServer, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, describe, expect, it } from 'vitest';
import { waitForSshBanner } from '../../../src/lab/ssh/ssh-banner.ts';
import { TEST_TIMEOUT_MS } from '../../support/wait.ts';

let server: Server | undefined;
const open = new Set<Socket>();

/**
 * Listens on a free loopback port and calls the handler with each connection and its number,
 * starting at 1.
 */
async function listen(onConnection: (socket: Socket, number: number) => void): Promise<number> {
  let number = 0;
  server = createServer((socket) => {
    open.add(socket);
    number += 1;
    onConnection(socket, number);
  });
  await new Promise<void>((resolve) => server?.listen(0, '127.0.0.1', resolve));
  const address = server?.address();
  if (typeof address !== 'object' || address === null) throw new Error('no port');
  return address.port;
}

const waitForBanner = (port: number, timeoutMs: number): Promise<string | null> =>
  waitForSshBanner({ host: '127.0.0.1', port }, timeoutMs);

afterEach(async () => {
  for (const socket of open) socket.destroy();
  open.clear();
  await new Promise((resolve) => (server === undefined ? resolve(0) : server.close(resolve)));
  server = undefined;
});

describe('waitForSshBanner', () => {
  it('succeeds when the banner arrives', async () => {
    const port = await listen((socket) => socket.write('SSH-2.0-OpenSSH_10.0\r\n'));
    expect(await waitForBanner(port, TEST_TIMEOUT_MS)).toBeNull();
  });

  it('waits for a busy machine on one connection, because sshd forks for each', async () => {
    const port = await listen((socket) => {
      setTimeout(() => socket.write('SSH-2.0-OpenSSH_10.0\r\n'), 2500);
    });
    expect([await waitForBanner(port, TEST_TIMEOUT_MS), open.size]).toEqual([null, 1]);
  });

  it('reconnects when a connection is accepted and closed, as it is before sshd listens', async () => {
    const port = await listen((socket, number) => {
      if (number > 6) socket.write('SSH-2.0-OpenSSH_10.0\r\n');
      else socket.destroy();
    });
    expect(await waitForBanner(port, TEST_TIMEOUT_MS)).toBeNull();
  });

  it('gives up after the timeout', async () => {
    const port = await listen(() => undefined);
    // Timers in one process fire in order, even when they are late.
    const first = await Promise.race([waitForBanner(port, 700), sleep(1900, 'too late')]);
    expect(first).toBe('the machine does not respond');
  });

  it('gives up immediately when the connection is refused', async () => {
    const port = await listen(() => undefined);
    await new Promise((resolve) => server?.close(resolve));
    server = undefined;
    // The test would time out long before this timeout.
    expect(await waitForBanner(port, 3_600_000)).toBe('the connection was refused');
  });
});
