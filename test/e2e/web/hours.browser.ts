import { expect, it } from 'vitest';
import { measurePage, report, serveApart } from './apart.ts';
import { openBrowser } from './browser.ts';
import { enter, rowsOf, tapSockets } from './screen.ts';

// Nobody has ten hours. So desk and page get what ten hours bring as fast as they take it: a picture and a sample for each second, and
// in each quarter of an hour a check, a drill with a dead machine, 1,500 lines in a terminal, and all connections cut.

const hours = Number(process.env.DESK_HOURS ?? 10);

it('does not grow in what ten hours bring', { timeout: 3_600_000 }, async (context) => {
  const desk = await serveApart();
  context.onTestFinished(() => desk.close());
  const browser = await openBrowser();
  context.onTestFinished(() => browser.close());
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  page.setDefaultTimeout(300_000);
  const faults: string[] = [];
  page.on('pageerror', ({ message }) => faults.push(message));
  await page.addInitScript(tapSockets);
  await desk.order('begin');
  await page.goto(desk.address);

  const passUntil = async (seconds: number): Promise<void> => {
    await desk.order('hurry');
    while ((await page.evaluate<number>('pictures')) < seconds) await page.waitForTimeout(300);
    await desk.order('calm');
  };
  const quarter = async (count: number): Promise<void> => {
    await desk.order('begin');
    await page.getByRole('button', { name: 'Check' }).click();
    await page.locator('.answer').waitFor();
    await desk.order('harm');
    await page.locator('.client.silent').waitFor();
    await passUntil(count * 900 - 700);
    await desk.order('heal');
    await page.locator('.timeline').waitFor();
    await passUntil(count * 900);
    await page.evaluate('cut()');
    await page.locator('.away, p.lost').first().waitFor({ state: 'detached' });
    await enter(page, `seq -f '%70g of ${count}' 1500`, `1500 of ${count}`);
    await rowsOf(page)
      .filter({ hasText: /[$#]\s*$/ })
      .waitFor();
  };
  const hour = async (count: number) => {
    for (const part of [3, 2, 1, 0]) await quarter(4 * count - part);
    const held = { desk: await desk.order('measure'), page: await measurePage(page) };
    report(`After hour ${count}:`, { ...held, pictures: await page.evaluate('pictures') });
    return held;
  };

  const first = await hour(1);
  let last = first;
  for (let count = 2; count <= hours; count += 1) last = await hour(count);
  // Code that is compiled late takes a little. A hundred bytes kept of each picture would be more than 3 MB.
  expect.soft(last.desk.heap - first.desk.heap).toBeLessThan(2);
  expect.soft(last.page.heap - first.page.heap).toBeLessThan(2);
  // Less than one for each of the 36 quarters between.
  expect.soft(last.desk.files - first.desk.files).toBeLessThan(10);
  expect.soft(last.page.listeners - first.page.listeners).toBeLessThan(10);
  // A timeline has 112, and the last one or two may not be collected yet.
  expect.soft(last.page.nodes - first.page.nodes).toBeLessThan(250);
  expect(faults).toEqual([]);
});
