import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import { type AddressInfo, createConnection, type Socket } from 'node:net';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { until } from '../../support/wait.ts';
import { TestClient } from '../../web/client.ts';
import { openBrowser } from './browser.ts';
import { measurePage, report, type ServerProcess, startServerProcess } from './server-process.ts';
import { getTerminalRows, runInTerminal } from './terminal.ts';

// Runs the attacks of test/web/attacks.test.ts at full size from a real browser, while the user's
// page stays open. page.browser.ts covers hostile lessons.

let browser: Browser;
let server: ServerProcess;
let serverUrl: URL;
/** The secret base path. The attackers get it here, although they could not find it out. */
let basePath: string;
/** The URL of the page. */
let pageUrl: string;
let page: Page;

const measure = async () => ({
  server: await server.send('measure'),
  page: await measurePage(page),
});
let before: Awaited<ReturnType<typeof measure>>;

beforeAll(async () => {
  // Simulate DNS rebinding: the attacker's name resolves to this host.
  browser = await openBrowser(['--host-resolver-rules=MAP evil.example 127.0.0.1']);
  server = await startServerProcess();
  serverUrl = new URL(server.url);
  basePath = new TestClient(server).path;
  pageUrl = `${serverUrl.origin}${basePath}/`;
  await server.send('resetLesson');
});
afterAll(async () => {
  await browser.close();
  await server.close();
});

beforeEach(async () => {
  page = await (await browser.newContext()).newPage();
  page.setDefaultTimeout(120_000);
  await page.goto(server.url);
  await runInTerminal(page, 'mine=$((6 * 7)); echo "$mine before"', '42 before');
  before = await measure();
});
afterEach(async ({ task }) => {
  // The user must still have the same shell.
  await page.bringToFront();
  await runInTerminal(page, 'echo "$mine after"', '42 after');
  const after = await measure();
  report(task.name, { before, after });
  await page.context().close();
  expect(after.server.heap - before.server.heap).toBeLessThan(10);
  expect(after.server.peak - before.server.resident).toBeLessThan(80);
  // A terminal keeps 5,000 lines of scrollback.
  expect(after.page.heap - before.page.heap).toBeLessThan(20);
});

/**
 * Returns a page expression that opens a socket and resolves to "open" or the close code. `use`
 * replaces what happens once the socket is open.
 */
const socketTo = (host: string, path: string, use = "resolve('open')"): string =>
  `new Promise((resolve) => {
    const socket = new WebSocket('ws://${host}${basePath}${path}');
    socket.onopen = () => ${use};
    socket.onclose = ({ code }) => resolve(code);
  })`;
/** The close code that a browser reports for a rejected socket. */
const refused = 1006;

async function expectNoSockets(target: Page, host: string): Promise<void> {
  for (const path of ['/api/events', '/api/terminals/node1'])
    expect(await target.evaluate(socketTo(host, path))).toBe(refused);
}

/** Starts another user's server on this host, and records the headers of its requests. */
async function serveOtherSite(name: string) {
  const receivedHeaders: IncomingHttpHeaders[] = [];
  const site = createServer(({ headers }, response) => {
    receivedHeaders.push(headers);
    response.end('<!doctype html><body>Another site');
  });
  onTestFinished(() => void site.close());
  await once(site.listen(0, '127.0.0.1'), 'listening');
  return {
    heard: receivedHeaders,
    address: `http://${name}:${(site.address() as AddressInfo).port}`,
  };
}

/** Clicks a link that has no `rel`. */
async function follow(on: Page, href: string, target = ''): Promise<void> {
  const link = JSON.stringify({ href, target, text: 'A link' });
  await on.evaluate(
    `document.querySelector('main, body:not(:has(main))').append(Object.assign(document.createElement('a'), ${link}))`,
  );
  await on.getByRole('link', { name: 'A link' }).click();
}

it('leaks no credentials to a server on another port', async () => {
  const { heard: receivedHeaders, address } = await serveOtherSite('127.0.0.1');
  const newPage = page.context().waitForEvent('page');
  await follow(page, address, '_blank');
  const evil = await newPage;
  await evil.getByText('Another site').waitFor();
  await evil.evaluate("fetch('/more')");
  const read = await evil.evaluate('[document.cookie, document.referrer, String(opener)]');
  expect(receivedHeaders.length).toBeGreaterThan(1);
  for (const { cookie = '' } of receivedHeaders)
    expect((await new TestClient(server, { cookie }).request('/')).status).toBe(401);
  for (const secret of [new TestClient(server).token, basePath.slice(1)])
    expect(JSON.stringify([receivedHeaders, read])).not.toContain(secret);
});

it('keeps the user logged in when another port plants cookies with the same name', async () => {
  const evil = await page.context().newPage();
  await evil.goto((await serveOtherSite('127.0.0.1')).address);
  const [ours] = await page.context().cookies();
  for (const path of ['/', basePath, `${basePath}/`, `${basePath}/api/events`])
    await evil.evaluate(`document.cookie = '${ours?.name}=planted; path=${path}'`);
  expect((await page.context().cookies()).length).toBeGreaterThan(1);
  await evil.goto(page.url());
  await runInTerminal(evil, 'echo "$((6 * 7)) all the same"', '42 all the same');
});

it('accepts the correct URL when it is followed from another site', async () => {
  const guest = await browser.newPage();
  await guest.goto((await serveOtherSite('evil.example')).address);
  const answered = guest.waitForResponse(
    (reply) => reply.url().startsWith(serverUrl.origin) && reply.status() !== 303,
  );
  await follow(guest, server.url);
  expect((await answered).status()).toBe(200);
  await guest.locator('.diagram').waitFor();
  expect((await guest.reload())?.status()).toBe(200);
  await guest.close();
});

// Browsers treat the second host as the same site and send the cookie.
it.for(['evil.example', '127.0.0.1'])('gives a page on %s no access', async (name) => {
  const evil = await page.context().newPage();
  await evil.goto((await serveOtherSite(name)).address);
  await expectNoSockets(evil, serverUrl.host);

  const read = `fetch('${pageUrl}', { credentials: 'include' }).then((response) => response.text(), () => 'refused')`;
  expect(await evil.evaluate(read)).toBe('refused');

  await evil.evaluate(`new Promise((onload) =>
    document.body.append(Object.assign(document.createElement('iframe'), { onload, src: '${pageUrl}' })))`);
  expect(evil.frames()[1]?.url()).toMatch(/^chrome-error:/);

  // A form post needs no CORS preflight, and this form's body is valid JSON.
  const answered = evil.waitForResponse('**/api/actions/hint');
  await evil.evaluate(`document.body.innerHTML = \`<form method="post" enctype="text/plain" action="${pageUrl}api/actions/hint">
    <input name='{"lesson":"virtual-ip","task":"vip","rest":"' value='"}'></form>\`; document.forms[0].submit()`);
  expect((await answered).status()).toBe(403);
  expect(await page.getByRole('button', { name: 'Hint (4 left)' }).count()).toBe(1);
});

it('rejects a rebound host name even with the token', async () => {
  // The server's response stands in for the attacker's page from before the rebinding, which has no
  // CSP.
  const evil = await browser.newPage({ bypassCSP: true });
  const host = `evil.example:${serverUrl.port}`;
  expect((await evil.goto(`http://${host}/${serverUrl.search}`))?.status()).toBe(421);
  const post = `fetch('${basePath}/api/actions/stop', { method: 'POST', body: '{}' }).then(({ status }) => status)`;
  expect(await evil.evaluate(post)).toBe(421);
  await expectNoSockets(evil, host);
  await evil.close();
});

it('tells a client with a missing or outdated token how to get access', async () => {
  const earlier = await startServerProcess();
  await earlier.close();
  const { token } = new TestClient(earlier);
  const context = await browser.newContext({ bypassCSP: true });
  const outsider = await context.newPage();
  const expectRefused = async (address: string): Promise<void> => {
    expect((await outsider.goto(address))?.status()).toBe(401);
    expect(await outsider.textContent('body')).toContain(
      'the URL that `halab --lab test desk` printed',
    );
    await expectNoSockets(outsider, serverUrl.host);
  };
  await expectRefused(serverUrl.origin);
  await expectRefused(pageUrl);
  await expectRefused(`${serverUrl.origin}/?token=${token}`);
  await context.addCookies([{ name: 'halab-desk', value: token, url: pageUrl }]);
  await expectRefused(pageUrl);
  await context.close();
});

it('does not read a 100 MB message', async () => {
  const send = 'socket.send(new Uint8Array(1e8))';
  for (const path of ['/api/events', '/api/terminals/node1'])
    expect(await page.evaluate(socketTo(serverUrl.host, path, send))).toBe(1009);
  const post = `fetch('api/actions/check', { method: 'POST', body: new Blob([new Uint8Array(1e8)]) }).then(({ status }) => status, () => 'cut')`;
  expect([413, 'cut']).toContain(await page.evaluate(post));
});

it('lets the user connect during 1,000 idle connections', async () => {
  const idle: Socket[] = [];
  while (idle.length < 1000) {
    const socket = createConnection({ host: serverUrl.hostname, port: Number(serverUrl.port) });
    idle.push(socket.on('error', () => {}).resume());
    // A burst would overflow the listen backlog, and the server never sees a dropped connection.
    await new Promise((resolve) => socket.once('connect', resolve).once('close', resolve));
  }
  await until(() => expect(idle.filter(({ closed }) => closed).length).toBeGreaterThan(850));
  expect((await server.send('measure')).files - before.server.files).toBeLessThanOrEqual(100);
  const second = await page.context().newPage();
  await second.goto(pageUrl);
  await runInTerminal(second, 'echo "$((6 * 7)) among them"', '42 among them');
  await second.close();
  await until(() => expect(idle.filter(({ closed }) => !closed)).toEqual([]));
});

it('accepts at most 20 of 1,000 authenticated sockets', async () => {
  const sockets = Array.from({ length: 1000 }, () => new TestClient(server).socket('/api/events'));
  const ends = await Promise.allSettled(sockets.map((socket) => once(socket, 'open')));
  const opened = ends.filter(({ status }) => status === 'fulfilled').length;
  report('Sockets:', { opened });
  // The user's page already has one.
  expect(opened).toBeLessThan(20);
  for (const socket of sockets) socket.terminate();
  // Wait for the rate limit to recover.
  await until(async () => expect((await new TestClient(server).request('/')).status).toBe(200));
});

const floodMB = Number(process.env.WEB_FLOOD_MB ?? 1000);

it(`stays usable while a terminal prints ${floodMB} MB`, {
  timeout: 3_600_000,
}, async () => {
  const flood = `yes $(seq -s '' 500) | head -c ${floodMB * 1e6}; echo; echo "$mine at the end"`;
  await runInTerminal(page, flood, '498499500');
  await page.getByRole('button', { name: 'Check' }).click();
  await page.getByText('The task is not done yet. The checks found:').waitFor();
  const meanwhile = await measure();
  report('While it prints:', meanwhile);
  const end = getTerminalRows(page).filter({ hasText: '42 at the end' });
  expect(await end.count()).toBe(0);
  expect(meanwhile.page.heap - before.page.heap).toBeLessThan(20);
  await end.waitFor({ timeout: 0 });
});
