import { once } from 'node:events';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { WebSocket } from 'ws';
import { MESSAGE_RATE_LIMIT, REQUEST_RATE_LIMIT, TokenBucket } from '../../src/web/rate-limit.ts';
import { writeFakeExecutable } from '../support/fake-executable.ts';
import { until } from '../support/wait.ts';
import { TerminalClient, TestClient, waitForClose } from './client.ts';
import { type InMemoryServer, serveInMemory } from './in-memory-server.ts';

// The clock only moves when a test moves it, so all events count as simultaneous on any host.
let time = 0;
const clock = (): number => time;

let served: InMemoryServer;
beforeAll(async () => {
  served = await serveInMemory({ clock });
  // This fake VM echoes its input byte for byte.
  writeFakeExecutable(served.binDir, 'ssh', 'echo /dev/pts/0; exec cat');
});
afterAll(() => served.close());
beforeEach(() => {
  time += 3_600_000;
});

const owner = (): TestClient => new TestClient(served.server);
const stop = { method: 'POST', body: '{}' };

/** Sends `count` requests and returns the distinct response statuses. */
async function collectStatuses(client: TestClient, count: number): Promise<number[]> {
  const all = new Set<number>();
  for (let sent = 0; sent < count; sent += 1) all.add((await client.request('/')).status);
  return [...all];
}

async function openTerminal(): Promise<TerminalClient> {
  const terminal = new TerminalClient(owner().socket('/api/terminals/node1'));
  await until(() => expect(terminal.received).toEqual(['connected']));
  return terminal;
}

describe('TokenBucket', () => {
  const drain = (bucket: TokenBucket): number =>
    Array.from({ length: 100 }, () => bucket.take()).filter(Boolean).length;

  it('refills over time up to the burst size, and does not charge for rejected events', () => {
    const bucket = new TokenBucket({ burst: 10, perSecond: 2 }, clock);
    const after = (milliseconds: number): number => {
      time += milliseconds;
      return drain(bucket);
    };
    expect([0, 250, 250, 2000, 60_000].map(after)).toEqual([10, 0, 1, 4, 10]);
  });
});

describe('requests', () => {
  it('get 429 above the limit, including actions and new sockets, until the bucket refills', {
    tags: 'slow',
  }, async () => {
    const terminal = await openTerminal();
    expect(await collectStatuses(owner(), REQUEST_RATE_LIMIT.burst - 1)).toEqual([200]);
    expect(await owner().request('/')).toMatchObject({
      status: 429,
      headers: { 'retry-after': '1' },
    });
    expect(await owner().request('/api/actions/stop', stop)).toMatchObject({ status: 429 });
    expect(await waitForClose(owner().socket('/api/events'))).toBe(429);
    expect(await waitForClose(owner().socket('/api/terminals/node1'))).toBe(429);
    terminal.type('still here');
    await until(() => expect(terminal.text).toBe('still here'));
    terminal.socket.close();
    time += 1000;
    expect(await collectStatuses(owner(), REQUEST_RATE_LIMIT.perSecond)).toEqual([200]);
    expect(await collectStatuses(owner(), 1)).toEqual([429]);
  });

  it.each([
    ['without the token', { cookie: '' }, 401],
    ['from another site', { origin: 'https://evil.example' }, 403],
  ])("%s do not use up the user's quota", { tags: 'slow' }, async (_, headers, status) => {
    const attacker = new TestClient(served.server, headers);
    expect(await collectStatuses(attacker, REQUEST_RATE_LIMIT.burst + 1)).toEqual([status]);
    expect(await waitForClose(attacker.socket('/api/events'))).toBe(status);
    expect(await collectStatuses(owner(), REQUEST_RATE_LIMIT.burst)).toEqual([200]);
  });
});

describe('messages', () => {
  it.each<[string, string, (socket: WebSocket) => void]>([
    ['text messages', '/api/events', (socket) => socket.send('hello')],
    ['pings', '/api/events', (socket) => socket.ping()],
    ['pongs', '/api/events', (socket) => socket.pong()],
    ['keys', '/api/terminals/node1', (socket) => socket.send(Buffer.from('x'))],
    ['sizes', '/api/terminals/node1', (socket) => socket.send('{"resize":{"columns":9,"rows":9}}')],
    ['empty acknowledgements', '/api/terminals/node1', (socket) => socket.send('{"ackBytes":0}')],
    [
      'acknowledgements of unsent data',
      '/api/terminals/node1',
      (socket) => socket.send('{"ackBytes":1}'),
    ],
  ])('close only the offending socket on a flood of %s to %s', async (_, path, send) => {
    const other = await openTerminal();
    const socket = owner().socket(path);
    await once(socket, 'open');
    const end = waitForClose(socket);
    for (let sent = 0; sent <= MESSAGE_RATE_LIMIT.burst; sent += 1) send(socket);
    expect(await end).toBe(1006);
    other.type('still here');
    await until(() => expect(other.text).toBe('still here'));
    other.socket.close();
  });

  it('allow two minutes of key repeats at once, and a long paste', async () => {
    const terminal = await openTerminal();
    const keys = 2 * 60 * 30;
    for (let typed = 0; typed < keys; typed += 1) terminal.type('x');
    terminal.type('y'.repeat(1_000_000));
    await until(() => expect(terminal.bytes).toBe(keys + 1_000_000));
    terminal.socket.close();
  });

  it('are not counted when they acknowledge output', async () => {
    const terminal = await openTerminal();
    terminal.sendsAcks = false;
    const bytes = 3 * MESSAGE_RATE_LIMIT.burst;
    terminal.type('x'.repeat(bytes));
    await until(() => expect(terminal.bytes).toBe(bytes));
    for (let sent = 0; sent < bytes; sent += 1) terminal.send({ ackBytes: 1 });
    terminal.type('still here');
    await until(() => expect(terminal.text).toMatch(/still here$/));
    terminal.socket.close();
  });
});
