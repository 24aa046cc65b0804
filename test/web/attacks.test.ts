import { once } from 'node:events';
import { createConnection, type Socket } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '../support/wait.ts';
import { type ServedDesk, serveInMemory } from './served.ts';
import { endOf, Listener, Screen, Visitor } from './visitor.ts';

let served: ServedDesk;
beforeAll(async () => {
  served = await serveInMemory();
});
afterAll(() => served.close());

const visitor = (headers: Record<string, string> = {}): Visitor =>
  new Visitor(served.desk, headers);
const stop = { method: 'POST', body: '{}' };

describe('the door', () => {
  it('gives who has the address a cookie that no script reads, and forgets the token', async () => {
    const newcomer = visitor({ cookie: '' });
    const { status, headers } = await newcomer.enter();
    expect([status, headers.location]).toEqual([303, `${newcomer.path}/`]);
    expect(headers['set-cookie']).toEqual([
      `halab-desk=${newcomer.token}; Path=${newcomer.path}/; HttpOnly; SameSite=Lax`,
    ]);
  });

  it('tells its path to nobody without the token, and has nothing outside it', async () => {
    const stranger = visitor({ cookie: '' });
    const answers = [
      await stranger.enter('wrong'),
      await stranger.ask('/', { under: '' }),
      await stranger.ask('/', { under: `/${'0'.repeat(32)}` }),
      await stranger.ask('/'),
    ];
    for (const answer of answers) {
      expect(answer.status).toBe(401);
      expect(JSON.stringify(answer)).not.toContain(stranger.path.slice(1));
    }
    expect(await visitor().ask('/', { under: '' })).toMatchObject({ status: 404 });
    expect((await visitor().ask('/')).headers['referrer-policy']).toBe('no-referrer');
  });

  it('lets the owner in beside cookies of the same name that a stranger has planted', async () => {
    const cookie = `halab-desk=planted; ${visitor().headers.cookie}; halab-desk="`;
    expect(await visitor({ cookie }).ask('/')).toMatchObject({ status: 200 });
  });

  it.each([
    ['no token', { cookie: '' }],
    ['the token of an older desk', { cookie: `halab-desk=${'x'.repeat(43)}` }],
  ])('refuses who has the path and %s', async (_, { cookie }) => {
    const stranger = visitor({ cookie });
    for (const path of ['/', '/assets/page-1234.js', '/?token=wrong'])
      expect(await stranger.ask(path)).toMatchObject({ status: 401 });
    expect(await stranger.ask('/do/stop', stop)).toMatchObject({ status: 401 });
    expect(await endOf(stranger.socket('/live'))).toBe(401);
    expect(await endOf(stranger.socket('/terminal/node1'))).toBe(401);
  });

  it.each([
    ["another site's page", 'https://evil.example'],
    ['a page of another port of this computer', 'http://127.0.0.1:1'],
    ['a page without an origin', 'null'],
  ])('refuses what %s asks, with the cookie too', async (_, origin) => {
    const page = visitor({ origin });
    expect(await page.ask('/do/stop', stop)).toMatchObject({ status: 403 });
    expect(await endOf(page.socket('/live'))).toBe(403);
    expect(await endOf(page.socket('/terminal/node1'))).toBe(403);
  });

  it('refuses who was led here by a name of their own (DNS rebinding)', async () => {
    const { port } = visitor();
    const host = `evil.example:${port}`;
    const page = visitor({ host, origin: `http://${host}` });
    expect(await page.ask('/')).toMatchObject({ status: 421 });
    expect(await page.ask('/do/stop', stop)).toMatchObject({ status: 421 });
    expect(await endOf(page.socket('/terminal/node1'))).toBe(421);
  });

  it('lets nothing in that says not where it comes from, but for reading the page', async () => {
    const { origin: _, ...headers } = visitor().headers;
    const silent = Object.assign(visitor(), { headers });
    expect(await silent.ask('/')).toMatchObject({ status: 200 });
    expect(await silent.ask('/do/stop', stop)).toMatchObject({ status: 403 });
    expect(await endOf(silent.socket('/live'))).toBe(403);
  });
});

describe('the page', () => {
  it('may run no script but its own', async () => {
    const { headers, text } = await visitor().ask('/');
    expect(text).toContain('<title>');
    expect(headers['content-security-policy']).toMatch(/default-src 'none'; script-src 'self';/);
    expect(headers['cache-control']).toBe('no-cache');
    const script = await visitor().ask('/assets/page-1234.js');
    expect(script.headers).toMatchObject({
      'content-type': expect.stringMatching(/javascript/),
      'cache-control': expect.stringMatching(/immutable/),
    });
  });

  it.each(['/../served.ts', '/..%2f..%2fetc/passwd', '/%2e%2e/%2e%2e/etc/passwd', '//etc/passwd'])(
    'has no file at %s',
    async (path) => {
      expect(await visitor().ask(path)).toMatchObject({ status: 404 });
    },
  );
});

describe('what is too much', () => {
  it('is a request of 20 kB', async () => {
    const body = JSON.stringify({ lesson: 'x'.repeat(20_000) });
    expect(await visitor().ask('/do/plan', { method: 'POST', body })).toMatchObject({
      status: 413,
    });
  });

  it.each(['/live', '/terminal/node1'])(
    'is a message of 100 MB to %s, which is not read',
    async (path) => {
      const socket = visitor().socket(path);
      await once(socket, 'open');
      const before = process.memoryUsage().rss;
      const message = Buffer.alloc(100_000_000);
      const end = endOf(socket);
      socket.send(message);
      expect(await end).toBe(1009);
      // The message itself is in this process, and so is its masked copy.
      expect(process.memoryUsage().rss - before).toBeLessThan(2.5 * message.length);
    },
  );

  it('is a ninth terminal on a machine, and one on a machine that the lab has not', async () => {
    const open = Array.from({ length: 8 }, () => visitor().socket('/terminal/node2'));
    await Promise.all(open.map((socket) => once(socket, 'open')));
    expect(await endOf(visitor().socket('/terminal/node2'))).toBe(503);
    expect(await endOf(visitor().socket('/terminal/-oProxyCommand=x'))).toBe(404);
    for (const socket of open) socket.close();
    await until(async () => {
      const socket = visitor().socket('/terminal/node2');
      await once(socket, 'open');
      socket.close();
    });
  });

  it('are 1,000 connections: who was in goes on, and new ones come in once those that ask nothing are closed', async () => {
    const page = new Listener(visitor().socket('/live'));
    await until(() => expect(page.told.now).toBeDefined());
    const idle: Socket[] = [];
    for (let count = 0; count < 1000; count += 1) {
      const socket = createConnection({ host: '127.0.0.1', port: visitor().port });
      socket.on('error', () => {});
      // One that is not read does not show that it was closed.
      socket.resume();
      idle.push(socket);
    }
    await until(() => expect(idle.filter(({ closed }) => closed).length).toBeGreaterThan(850));
    served.memory.power.storage = 'off';
    await until(() => expect(page.told.now?.now.machines[2]).toMatchObject({ power: 'off' }));
    served.memory.power.storage = 'running';
    await until(async () => expect((await visitor().ask('/')).status).toBe(200));
    // Those that are still open would keep out whoever comes next.
    await until(() => expect(idle.filter(({ closed }) => !closed)).toEqual([]));
  });

  it('is a terminal that prints without end to a screen that shows nothing: the machine waits', async () => {
    const screen = new Screen(visitor().socket('/terminal/node1'));
    await until(() => expect(screen.told).toEqual(['shell']));
    const before = process.memoryUsage().rss;
    screen.isAlive = false;
    screen.type('head -c 1000000000 /dev/zero | tr "\\0" x\n');
    await until(() => expect(screen.bytes).toBeGreaterThan(256 * 1024));
    await new Promise((resolve) => setTimeout(resolve, 1000));
    expect(screen.bytes).toBeLessThan(400 * 1024);
    expect(process.memoryUsage().rss - before).toBeLessThan(50_000_000);
    // Once it shows something again, it is heard: Ctrl-C ends the flood.
    screen.isAlive = true;
    screen.say({ shown: screen.bytes });
    screen.type('\u0003');
    screen.type('echo $((40 + 2))\n');
    await until(() => expect(screen.text).toMatch(/42\r\n/));
    screen.socket.close();
  });
});
