import { once } from 'node:events';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { WebSocket } from 'ws';
import { Allowance } from '../../src/web/rate.ts';
import { messageRate, requestRate } from '../../src/web/server.ts';
import { putProgram } from '../support/fake-executable.ts';
import { until } from '../support/wait.ts';
import { type ServedDesk, serveInMemory } from './served.ts';
import { endOf, Screen, Visitor } from './visitor.ts';

// The clock stands unless a test moves it: however slow this computer is, all comes at once.
let time = 0;
const clock = (): number => time;

let served: ServedDesk;
beforeAll(async () => {
  served = await serveInMemory({ clock });
  // A machine that prints what it is told, byte for byte.
  putProgram(served.programs, 'ssh', 'echo /dev/pts/0; exec cat');
});
afterAll(() => served.close());
beforeEach(() => {
  time += 3_600_000;
});

const owner = (): Visitor => new Visitor(served.desk);
const stop = { method: 'POST', body: '{}' };

/** The statuses with which so many requests are answered, each once. */
async function statuses(visitor: Visitor, count: number): Promise<number[]> {
  const all = new Set<number>();
  for (let asked = 0; asked < count; asked += 1) all.add((await visitor.ask('/')).status);
  return [...all];
}

async function openScreen(): Promise<Screen> {
  const screen = new Screen(owner().socket('/terminal/node1'));
  await until(() => expect(screen.told).toEqual(['shell']));
  return screen;
}

describe('an allowance', () => {
  const taken = (allowance: Allowance): number =>
    Array.from({ length: 100 }, () => allowance.take()).filter(Boolean).length;

  it('grows back with time, whatever was refused, and is not saved up', () => {
    const allowance = new Allowance({ atOnce: 10, perSecond: 2 }, clock);
    const after = (milliseconds: number): number => {
      time += milliseconds;
      return taken(allowance);
    };
    expect([0, 250, 250, 2000, 60_000].map(after)).toEqual([10, 0, 1, 4, 10]);
  });
});

describe('requests', () => {
  it('are refused when they come too fast, deeds and new sockets too, until a moment has passed', async () => {
    const screen = await openScreen();
    expect(await statuses(owner(), requestRate.atOnce - 1)).toEqual([200]);
    expect(await owner().ask('/')).toMatchObject({ status: 429, headers: { 'retry-after': '1' } });
    expect(await owner().ask('/do/stop', stop)).toMatchObject({ status: 429 });
    expect(await endOf(owner().socket('/live'))).toBe(429);
    expect(await endOf(owner().socket('/terminal/node1'))).toBe(429);
    screen.type('still here');
    await until(() => expect(screen.text).toBe('still here'));
    screen.socket.close();
    time += 1000;
    expect(await statuses(owner(), requestRate.perSecond)).toEqual([200]);
    expect(await statuses(owner(), 1)).toEqual([429]);
  });

  it.each([
    ['without the token', { cookie: '' }, 401],
    ["of another site's page", { origin: 'https://evil.example' }, 403],
  ])("%s take nothing of the owner's", async (_, headers, status) => {
    const stranger = new Visitor(served.desk, headers);
    expect(await statuses(stranger, requestRate.atOnce + 1)).toEqual([status]);
    expect(await endOf(stranger.socket('/live'))).toBe(status);
    expect(await statuses(owner(), requestRate.atOnce)).toEqual([200]);
  });
});

describe('messages', () => {
  it.each<[string, string, (socket: WebSocket) => void]>([
    ['words', '/live', (socket) => socket.send('hello')],
    ['pings', '/live', (socket) => socket.ping()],
    ['pongs', '/live', (socket) => socket.pong()],
    ['keys', '/terminal/node1', (socket) => socket.send(Buffer.from('x'))],
    ['sizes', '/terminal/node1', (socket) => socket.send('{"resize":{"columns":9,"rows":9}}')],
    ['words that nothing was shown', '/terminal/node1', (socket) => socket.send('{"shown":0}')],
    ['words of what was never sent', '/terminal/node1', (socket) => socket.send('{"shown":1}')],
  ])('end their socket, and no other, when they are a flood of %s to %s', async (_, path, say) => {
    const other = await openScreen();
    const socket = owner().socket(path);
    await once(socket, 'open');
    const end = endOf(socket);
    for (let said = 0; said <= messageRate.atOnce; said += 1) say(socket);
    expect(await end).toBe(1006);
    other.type('still here');
    await until(() => expect(other.text).toBe('still here'));
    other.socket.close();
  });

  it('are not too many of a key that is held for two minutes, though all come at once, and a long paste', async () => {
    const screen = await openScreen();
    const keys = 2 * 60 * 30;
    for (let typed = 0; typed < keys; typed += 1) screen.type('x');
    screen.type('y'.repeat(1_000_000));
    await until(() => expect(screen.bytes).toBe(keys + 1_000_000));
    screen.socket.close();
  });

  it('do not count when they say that what was sent is on the screen', async () => {
    const screen = await openScreen();
    screen.isAlive = false;
    const bytes = 3 * messageRate.atOnce;
    screen.type('x'.repeat(bytes));
    await until(() => expect(screen.bytes).toBe(bytes));
    for (let said = 0; said < bytes; said += 1) screen.say({ shown: 1 });
    screen.type('still here');
    await until(() => expect(screen.text).toMatch(/still here$/));
    screen.socket.close();
  });
});
