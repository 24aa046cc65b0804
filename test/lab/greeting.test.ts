import { createServer, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, describe, expect, it } from 'vitest';
import { untilGreeted } from '../../src/lab/greeting.ts';
import { patience } from '../support/wait.ts';

let server: Server | undefined;
const open = new Set<Socket>();

/** Listens on a free port of the loopback and does this with the first, second ... connection. */
async function listening(answer: (socket: Socket, number: number) => void): Promise<number> {
  let number = 0;
  server = createServer((socket) => {
    open.add(socket);
    number += 1;
    answer(socket, number);
  });
  await new Promise<void>((resolve) => server?.listen(0, '127.0.0.1', resolve));
  const address = server?.address();
  if (typeof address !== 'object' || address === null) throw new Error('no port');
  return address.port;
}

const greeted = (port: number, within: number): Promise<string | null> =>
  untilGreeted({ host: '127.0.0.1', port }, within);

afterEach(async () => {
  for (const socket of open) socket.destroy();
  open.clear();
  await new Promise((resolve) => (server === undefined ? resolve(0) : server.close(resolve)));
  server = undefined;
});

describe('waiting for the greeting of an ssh server', () => {
  it('ends when it greets', async () => {
    const port = await listening((socket) => socket.write('SSH-2.0-OpenSSH_10.0\r\n'));
    expect(await greeted(port, patience)).toBeNull();
  });

  it('waits for a busy machine on one connection: each further one would cost it a process', async () => {
    const port = await listening((socket) => {
      setTimeout(() => socket.write('SSH-2.0-OpenSSH_10.0\r\n'), 2500);
    });
    expect([await greeted(port, patience), open.size]).toEqual([null, 1]);
  });

  it('tries again when a connection is taken and closed, as before sshd listens', async () => {
    const port = await listening((socket, number) => {
      if (number > 6) socket.write('SSH-2.0-OpenSSH_10.0\r\n');
      else socket.destroy();
    });
    expect(await greeted(port, patience)).toBeNull();
  });

  it('gives up when the time is over', async () => {
    const port = await listening(() => undefined);
    // Timers of one process go off in their order, however late.
    const first = await Promise.race([greeted(port, 700), sleep(1900, 'too late')]);
    expect(first).toBe('it does not answer');
  });

  it('gives up at once when nobody listens', async () => {
    const port = await listening(() => undefined);
    await new Promise((resolve) => server?.close(resolve));
    server = undefined;
    // Within the test's own time limit, then.
    expect(await greeted(port, 3_600_000)).toBe('the connection was refused');
  });
});
