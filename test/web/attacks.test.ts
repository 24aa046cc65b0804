import { once } from 'node:events';
import { createConnection, type Socket } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '../support/wait.ts';
import { EventSubscriber, TerminalClient, TestClient, waitForClose } from './client.ts';
import { type InMemoryServer, serveInMemory } from './in-memory-server.ts';

let served: InMemoryServer;
beforeAll(async () => {
  served = await serveInMemory();
});
afterAll(() => served.close());

const createClient = (headers: Record<string, string> = {}): TestClient =>
  new TestClient(served.server, headers);
const stop = { method: 'POST', body: '{}' };

describe('authentication', () => {
  it('exchanges the token for an HttpOnly cookie and redirects to a URL without it', async () => {
    const newcomer = createClient({ cookie: '' });
    const { status, headers } = await newcomer.logIn();
    expect([status, headers.location]).toEqual([303, `${newcomer.path}/`]);
    expect(headers['set-cookie']).toEqual([
      `halab-desk=${newcomer.token}; Path=${newcomer.path}/; HttpOnly; SameSite=Lax`,
    ]);
  });

  it('does not reveal the base path without the token, and serves nothing outside it', async () => {
    const attacker = createClient({ cookie: '' });
    const responses = [
      await attacker.logIn('wrong'),
      await attacker.request('/', { prefix: '' }),
      await attacker.request('/', { prefix: `/${'0'.repeat(32)}` }),
      await attacker.request('/'),
    ];
    for (const response of responses) {
      expect(response.status).toBe(401);
      expect(JSON.stringify(response)).not.toContain(attacker.path.slice(1));
    }
    expect(await createClient().request('/', { prefix: '' })).toMatchObject({ status: 404 });
    expect((await createClient().request('/')).headers['referrer-policy']).toBe('no-referrer');
  });

  it("accepts the user's cookie among planted cookies with the same name", async () => {
    const cookie = `halab-desk=planted; ${createClient().headers.cookie}; halab-desk="`;
    expect(await createClient({ cookie }).request('/')).toMatchObject({ status: 200 });
  });

  it.each([
    ['no token', { cookie: '' }],
    ['the token of an earlier server', { cookie: `halab-desk=${'x'.repeat(43)}` }],
  ])('rejects a client that knows the base path but has %s', async (_, { cookie }) => {
    const attacker = createClient({ cookie });
    for (const path of ['/', '/assets/page-1234.js', '/?token=wrong'])
      expect(await attacker.request(path)).toMatchObject({ status: 401 });
    expect(await attacker.request('/api/actions/stop', stop)).toMatchObject({ status: 401 });
    expect(await waitForClose(attacker.socket('/api/events'))).toBe(401);
    expect(await waitForClose(attacker.socket('/api/terminals/node1'))).toBe(401);
  });

  it.each([
    ['another site', 'https://evil.example'],
    ['another port of this host', 'http://127.0.0.1:1'],
    ['an opaque origin', 'null'],
  ])('rejects a request from %s even with the cookie', async (_, origin) => {
    const page = createClient({ origin });
    expect(await page.request('/api/actions/stop', stop)).toMatchObject({ status: 403 });
    expect(await waitForClose(page.socket('/api/events'))).toBe(403);
    expect(await waitForClose(page.socket('/api/terminals/node1'))).toBe(403);
  });

  it('rejects an unknown Host header (DNS rebinding)', async () => {
    const { port } = createClient();
    const host = `evil.example:${port}`;
    const page = createClient({ host, origin: `http://${host}` });
    expect(await page.request('/')).toMatchObject({ status: 421 });
    expect(await page.request('/api/actions/stop', stop)).toMatchObject({ status: 421 });
    expect(await waitForClose(page.socket('/api/terminals/node1'))).toBe(421);
  });

  it('allows only plain GET requests without an Origin header', async () => {
    const { origin: _, ...headers } = createClient().headers;
    const withoutOrigin = Object.assign(createClient(), { headers });
    expect(await withoutOrigin.request('/')).toMatchObject({ status: 200 });
    expect(await withoutOrigin.request('/api/actions/stop', stop)).toMatchObject({ status: 403 });
    expect(await waitForClose(withoutOrigin.socket('/api/events'))).toBe(403);
  });
});

describe('static files', () => {
  it('are served with a strict content security policy and cache headers', async () => {
    const { headers, text } = await createClient().request('/');
    expect(text).toContain('<title>');
    expect(headers['content-security-policy']).toMatch(/default-src 'none'; script-src 'self';/);
    expect(headers['cache-control']).toBe('no-cache');
    const script = await createClient().request('/assets/page-1234.js');
    expect(script.headers).toMatchObject({
      'content-type': expect.stringMatching(/javascript/),
      'cache-control': expect.stringMatching(/immutable/),
    });
  });

  it.each([
    ['/../in-memory-server.ts', 404],
    ['/..%2f..%2fetc/passwd', 404],
    ['/%2e%2e/%2e%2e/etc/passwd', 400],
    ['//etc/passwd', 404],
  ])('do not include %s', async (path, status) => {
    expect(await createClient().request(path)).toMatchObject({ status });
  });
});

describe('resource limits', () => {
  it('reject a request body of 20 kB', async () => {
    const body = JSON.stringify({ lesson: 'x'.repeat(20_000) });
    expect(
      await createClient().request('/api/actions/plan-reset', { method: 'POST', body }),
    ).toMatchObject({
      status: 413,
    });
  });

  it.each(['/api/events', '/api/terminals/node1'])(
    'close the socket on a 100 MB message to %s without reading it',
    { tags: 'slow' },
    async (path) => {
      const socket = createClient().socket(path);
      await once(socket, 'open');
      const before = process.memoryUsage().rss;
      const message = Buffer.alloc(100_000_000);
      const end = waitForClose(socket);
      socket.send(message);
      expect(await end).toBe(1009);
      // This process holds both the message and its masked copy.
      expect(process.memoryUsage().rss - before).toBeLessThan(2.5 * message.length);
    },
  );

  it('reject a ninth terminal on a VM, and a terminal on an unknown VM', {
    tags: 'slow',
  }, async () => {
    const open = Array.from({ length: 8 }, () => createClient().socket('/api/terminals/node2'));
    await Promise.all(open.map((socket) => once(socket, 'open')));
    expect(await waitForClose(createClient().socket('/api/terminals/node2'))).toBe(503);
    expect(await waitForClose(createClient().socket('/api/terminals/-oProxyCommand=x'))).toBe(404);
    for (const socket of open) socket.close();
    await until(async () => {
      const socket = createClient().socket('/api/terminals/node2');
      await once(socket, 'open');
      socket.close();
    });
  });

  it('keep existing pages connected during 1,000 idle connections, and then accept new ones', {
    tags: 'slow',
  }, async () => {
    const page = new EventSubscriber(createClient().socket('/api/events'));
    await until(() => expect(page.received.lab).toBeDefined());
    const idle: Socket[] = [];
    for (let count = 0; count < 1000; count += 1) {
      const socket = createConnection({ host: '127.0.0.1', port: createClient().port });
      socket.on('error', () => {});
      // A socket only notices that it was closed if it is being read.
      socket.resume();
      idle.push(socket);
      // A burst would overflow the listen backlog, and the server never sees a dropped connection.
      await new Promise((resolve) => socket.once('connect', resolve).once('close', resolve));
    }
    await until(() => expect(idle.filter(({ closed }) => closed).length).toBeGreaterThan(850));
    served.memory.power.storage = 'off';
    await until(() => expect(page.received.lab?.lab.machines[2]).toMatchObject({ power: 'off' }));
    served.memory.power.storage = 'running';
    await until(async () => expect((await createClient().request('/')).status).toBe(200));
    // Wait for the rest to close, or they would affect the next test.
    await until(() => expect(idle.filter(({ closed }) => !closed)).toEqual([]));
  });

  it("pause a terminal's output while the page does not acknowledge it", async () => {
    const terminal = new TerminalClient(createClient().socket('/api/terminals/node1'));
    await until(() => expect(terminal.received).toEqual(['connected']));
    const before = process.memoryUsage().rss;
    terminal.sendsAcks = false;
    terminal.type('head -c 1000000000 /dev/zero | tr "\\0" x\n');
    await until(() => expect(terminal.bytes).toBeGreaterThan(256 * 1024));
    await new Promise((resolve) => setTimeout(resolve, 1000));
    expect(terminal.bytes).toBeLessThan(400 * 1024);
    expect(process.memoryUsage().rss - before).toBeLessThan(50_000_000);
    // Once the page acknowledges again, Ctrl-C stops the output.
    terminal.sendsAcks = true;
    terminal.send({ ackBytes: terminal.bytes });
    terminal.type('\u0003');
    terminal.type('echo $((40 + 2))\n');
    await until(() => expect(terminal.text).toMatch(/42\r\n/));
    terminal.socket.close();
  });
});
