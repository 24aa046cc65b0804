import { expect, it } from 'vitest';
import { openBrowser } from './browser.ts';
import { measurePage, report, startServerProcess } from './server-process.ts';
import { getTerminalRows, runInTerminal, tapSockets } from './terminal.ts';

// Simulates ten hours of use as fast as the server and the page can process it. Each second brings
// a lab view and a sample. Each quarter of an hour brings a check, a drill with a dead VM, 1,500
// lines of terminal output and a disconnect of all sockets.

const hours = Number(process.env.WEB_HOURS ?? 10);

it(`does not leak memory in ${hours} simulated hours`, { timeout: 3_600_000 }, async (context) => {
  const server = await startServerProcess();
  context.onTestFinished(() => server.close());
  const browser = await openBrowser();
  context.onTestFinished(() => browser.close());
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  page.setDefaultTimeout(300_000);
  const pageErrors: string[] = [];
  page.on('pageerror', ({ message }) => pageErrors.push(message));
  await page.addInitScript(tapSockets);
  await server.send('resetLesson');
  await page.goto(server.url);

  const passUntil = async (seconds: number): Promise<void> => {
    await server.send('startFastForward');
    while ((await page.evaluate<number>('labViews')) < seconds) await page.waitForTimeout(300);
    await server.send('stopFastForward');
  };
  const quarter = async (count: number): Promise<void> => {
    await server.send('resetLesson');
    await page.getByRole('button', { name: 'Check' }).click();
    await page.locator('.check-result').waitFor();
    await server.send('startDrill');
    await page.locator('.client.unreachable').waitFor();
    await passUntil(count * 900 - 700);
    await server.send('finishDrill');
    await page.locator('.timeline').waitFor();
    await passUntil(count * 900);
    await page.evaluate('cut()');
    await page.locator('.shell-status, .connection-lost').first().waitFor({ state: 'detached' });
    await runInTerminal(page, `seq -f '%70g of ${count}' 1500`, `1500 of ${count}`);
    await getTerminalRows(page)
      .filter({ hasText: /[$#]\s*$/ })
      .waitFor();
  };
  const hour = async (count: number) => {
    for (const part of [3, 2, 1, 0]) await quarter(4 * count - part);
    const usage = { server: await server.send('measure'), page: await measurePage(page) };
    report(`After hour ${count}:`, { ...usage, labViews: await page.evaluate('labViews') });
    return usage;
  };

  const first = await hour(1);
  let last = first;
  for (let count = 2; count <= hours; count += 1) last = await hour(count);
  // Late JIT compilation adds a little. Leaking 100 bytes per lab view would add more than 3 MB.
  expect.soft(last.server.heap - first.server.heap).toBeLessThan(2);
  expect.soft(last.page.heap - first.page.heap).toBeLessThan(2);
  // This is less than one for each of the 36 quarter hours in between.
  expect.soft(last.server.files - first.server.files).toBeLessThan(10);
  expect.soft(last.page.listeners - first.page.listeners).toBeLessThan(10);
  // A timeline has about 155 nodes, and the last one or two may not be collected yet.
  expect.soft(last.page.nodes - first.page.nodes).toBeLessThan(340);
  expect(pageErrors).toEqual([]);
});
