import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import { type AddressInfo, createConnection } from 'node:net';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { until } from '../../support/wait.ts';
import { Visitor } from '../../web/visitor.ts';
import { type DeskApart, measurePage, report, serveApart } from './apart.ts';
import { openBrowser } from './browser.ts';
import { enter, rowsOf } from './screen.ts';

// The attacks of test/web/attacks.test.ts at their full size, by a real browser, beside the owner's open page. A lesson with script is in
// page.browser.ts.

let browser: Browser;
let desk: DeskApart;
let own: URL;
/** The desk's path. Attackers are given it here, though they have no way to learn it. */
let under: string;
/** Where the page is. */
let inside: string;
let page: Page;

const measure = async () => ({ desk: await desk.order('measure'), page: await measurePage(page) });
let before: Awaited<ReturnType<typeof measure>>;

beforeAll(async () => {
  // As the name of somebody who has changed its address to this computer's.
  browser = await openBrowser(['--host-resolver-rules=MAP evil.example 127.0.0.1']);
  desk = await serveApart();
  own = new URL(desk.address);
  under = new Visitor(desk).path;
  inside = `${own.origin}${under}/`;
  await desk.order('begin');
});
afterAll(async () => {
  await browser.close();
  await desk.close();
});

beforeEach(async () => {
  page = await (await browser.newContext()).newPage();
  page.setDefaultTimeout(120_000);
  await page.goto(desk.address);
  await enter(page, 'mine=$((6 * 7)); echo "$mine before"', '42 before');
  before = await measure();
});
afterEach(async ({ task }) => {
  // The owner has the same shell still.
  await page.bringToFront();
  await enter(page, 'echo "$mine after"', '42 after');
  const after = await measure();
  report(task.name, { before, after });
  await page.context().close();
  expect(after.desk.heap - before.desk.heap).toBeLessThan(10);
  expect(after.desk.peak - before.desk.resident).toBeLessThan(80);
  // A terminal keeps 5,000 lines.
  expect(after.page.heap - before.page.heap).toBeLessThan(20);
});

/** An expression for a page: "open", or the code that a socket of the desk's was closed with. `use`: what is done with `socket` instead. */
const socketTo = (host: string, path: string, use = "resolve('open')"): string =>
  `new Promise((resolve) => {
    const socket = new WebSocket('ws://${host}${under}${path}');
    socket.onopen = () => ${use};
    socket.onclose = ({ code }) => resolve(code);
  })`;
/** What a browser says of a socket that was refused. */
const refused = 1006;

async function expectNoSockets(of: Page, host: string): Promise<void> {
  for (const path of ['/live', '/terminal/node1'])
    expect(await of.evaluate(socketTo(host, path))).toBe(refused);
}

/** Another user's server on this computer, and the heads of all that it was asked. */
async function serveStranger(name: string) {
  const heard: IncomingHttpHeaders[] = [];
  const site = createServer(({ headers }, answer) => {
    heard.push(headers);
    answer.end('<!doctype html><body>A stranger');
  });
  onTestFinished(() => void site.close());
  await once(site.listen(0, '127.0.0.1'), 'listening');
  return { heard, address: `http://${name}:${(site.address() as AddressInfo).port}` };
}

/** Clicks a link that has no `rel`. */
async function follow(on: Page, href: string, target = ''): Promise<void> {
  const link = JSON.stringify({ href, target, text: 'A link' });
  await on.evaluate(
    `document.querySelector('main, body:not(:has(main))').append(Object.assign(document.createElement('a'), ${link}))`,
  );
  await on.getByRole('link', { name: 'A link' }).click();
}

it('lets the server at another port hear nothing that lets it in', async () => {
  const { heard, address } = await serveStranger('127.0.0.1');
  const coming = page.context().waitForEvent('page');
  await follow(page, address, '_blank');
  const evil = await coming;
  await evil.getByText('A stranger').waitFor();
  await evil.evaluate("fetch('/more')");
  const read = await evil.evaluate('[document.cookie, document.referrer, String(opener)]');
  expect(heard.length).toBeGreaterThan(1);
  for (const { cookie = '' } of heard)
    expect((await new Visitor(desk, { cookie }).ask('/')).status).toBe(401);
  for (const secret of [new Visitor(desk).token, under.slice(1)])
    expect(JSON.stringify([heard, read])).not.toContain(secret);
});

it('keeps the owner in when a page of another port plants cookies of the same name', async () => {
  const evil = await page.context().newPage();
  await evil.goto((await serveStranger('127.0.0.1')).address);
  const [ours] = await page.context().cookies();
  for (const path of ['/', under, `${under}/`, `${under}/live`])
    await evil.evaluate(`document.cookie = '${ours?.name}=planted; path=${path}'`);
  expect((await page.context().cookies()).length).toBeGreaterThan(1);
  await evil.goto(page.url());
  await enter(evil, 'echo "$((6 * 7)) all the same"', '42 all the same');
});

it("lets in who clicks the right address on another site's page", async () => {
  const guest = await browser.newPage();
  await guest.goto((await serveStranger('evil.example')).address);
  const answered = guest.waitForResponse(
    (one) => one.url().startsWith(own.origin) && one.status() !== 303,
  );
  await follow(guest, desk.address);
  expect((await answered).status()).toBe(200);
  await guest.locator('.picture').waitFor();
  expect((await guest.reload())?.status()).toBe(200);
  await guest.close();
});

// The second is the same site to a browser, which sends the cookie along.
it.for(['evil.example', '127.0.0.1'])('gives a page of %s nothing', async (name) => {
  const evil = await page.context().newPage();
  await evil.goto((await serveStranger(name)).address);
  await expectNoSockets(evil, own.host);

  const read = `fetch('${inside}', { credentials: 'include' }).then((one) => one.text(), () => 'refused')`;
  expect(await evil.evaluate(read)).toBe('refused');

  await evil.evaluate(`new Promise((onload) =>
    document.body.append(Object.assign(document.createElement('iframe'), { onload, src: '${inside}' })))`);
  expect(evil.frames()[1]?.url()).toMatch(/^chrome-error:/);

  // A form needs nobody's leave, and this one's text is JSON.
  const answered = evil.waitForResponse('**/do/hint');
  await evil.evaluate(`document.body.innerHTML = \`<form method="post" enctype="text/plain" action="${inside}do/hint">
    <input name='{"lesson":"virtual-ip","task":"vip","rest":"' value='"}'></form>\`; document.forms[0].submit()`);
  expect((await answered).status()).toBe(403);
  expect(await page.getByRole('button', { name: 'Hint (3 left)' }).count()).toBe(1);
});

it('has nothing for a name that was rebound, with the token too', async () => {
  // The desk's answer stands in for the attacker's page from before the name led here, which has no policy.
  const evil = await browser.newPage({ bypassCSP: true });
  const host = `evil.example:${own.port}`;
  expect((await evil.goto(`http://${host}/${own.search}`))?.status()).toBe(421);
  const post = `fetch('${under}/do/stop', { method: 'POST', body: '{}' }).then(({ status }) => status)`;
  expect(await evil.evaluate(post)).toBe(421);
  await expectNoSockets(evil, host);
  await evil.close();
});

it('tells who has no token, or that of an earlier desk, how to get in', async () => {
  const earlier = await serveApart();
  await earlier.close();
  const { token } = new Visitor(earlier);
  const context = await browser.newContext({ bypassCSP: true });
  const stranger = await context.newPage();
  const expectRefused = async (address: string): Promise<void> => {
    expect((await stranger.goto(address))?.status()).toBe(401);
    expect(await stranger.textContent('body')).toContain(
      'the address that `halab desk` has printed',
    );
    await expectNoSockets(stranger, own.host);
  };
  await expectRefused(own.origin);
  await expectRefused(inside);
  await expectRefused(`${own.origin}/?token=${token}`);
  await context.addCookies([{ name: 'halab-desk', value: token, url: inside }]);
  await expectRefused(inside);
  await context.close();
});

it('reads no message of 100 MB', async () => {
  const send = 'socket.send(new Uint8Array(1e8))';
  for (const path of ['/live', '/terminal/node1'])
    expect(await page.evaluate(socketTo(own.host, path, send))).toBe(1009);
  const post = `fetch('do/check', { method: 'POST', body: new Blob([new Uint8Array(1e8)]) }).then(({ status }) => status, () => 'cut')`;
  expect([413, 'cut']).toContain(await page.evaluate(post));
});

it('lets the owner in among 1,000 connections', async () => {
  const idle = Array.from({ length: 1000 }, () =>
    createConnection({ host: own.hostname, port: Number(own.port) })
      .on('error', () => {})
      .resume(),
  );
  await until(() => expect(idle.filter(({ closed }) => closed).length).toBeGreaterThan(850));
  expect((await desk.order('measure')).files - before.desk.files).toBeLessThanOrEqual(100);
  const second = await page.context().newPage();
  await second.goto(inside);
  await enter(second, 'echo "$((6 * 7)) among them"', '42 among them');
  await second.close();
  await until(() => expect(idle.filter(({ closed }) => !closed)).toEqual([]));
});

it('opens no more than 20 of 1,000 sockets that have the token', async () => {
  const sockets = Array.from({ length: 1000 }, () => new Visitor(desk).socket('/live'));
  const ends = await Promise.allSettled(sockets.map((socket) => once(socket, 'open')));
  const opened = ends.filter(({ status }) => status === 'fulfilled').length;
  report('Sockets:', { opened });
  // The owner's page has one.
  expect(opened).toBeLessThan(20);
  for (const socket of sockets) socket.terminate();
  // They have used up the rate.
  await until(async () => expect((await new Visitor(desk).ask('/')).status).toBe(200));
});

it('shows a terminal that prints 1 GB, and the page is of use meanwhile', {
  timeout: 3_600_000,
}, async () => {
  const flood = `yes $(seq -s '' 500) | head -c 1000000000; echo; echo "$mine at the end"`;
  await enter(page, flood, '498499500');
  await page.getByRole('button', { name: 'Check' }).click();
  await page.getByText('Not yet. This was seen on the machines:').waitFor();
  const meanwhile = await measure();
  report('While it prints:', meanwhile);
  const end = rowsOf(page).filter({ hasText: '42 at the end' });
  expect(await end.count()).toBe(0);
  expect(meanwhile.page.heap - before.page.heap).toBeLessThan(20);
  await end.waitFor({ timeout: 0 });
});
