import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { openStudy } from '../../../src/app/session/study.ts';
import { progressAt } from '../../app/live/scene.ts';
import { until } from '../../support/wait.ts';
import { type ServedDesk, serveInMemory } from '../../web/served.ts';
import { report } from './apart.ts';
import { openBrowser } from './browser.ts';
import { enter, rowsOf, tapSockets } from './screen.ts';

// What people expect of a page and of its terminals. With DESK_PICTURES=FOLDER it leaves pictures there.

const built = fileURLToPath(new URL('../../../dist/web/page', import.meta.url));
const pictures = process.env.DESK_PICTURES;
if (pictures !== undefined) mkdirSync(pictures, { recursive: true });

let browser: Browser;
let served: ServedDesk;
let page: Page;

beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());
beforeEach(async () => {
  served = await serveInMemory({ page: built, second: 200, state: 'two-online' });
  (await openStudy('test')).update(() => progressAt('virtual-ip', 'vip'));
  await until(() => expect(served.watcher.now().place.checks).not.toBeNull());
});
afterEach(async () => {
  await page.context().close();
  await served.close();
});

async function newPage(options: BrowserContextOptions = {}): Promise<void> {
  page = await browser.newPage({ viewport: { width: 1280, height: 800 }, ...options });
  page.setDefaultTimeout(60_000);
}

describe('the first page', () => {
  it('is at most 350 kB compressed, all from the desk, and takes the browser less than a second', async () => {
    const files = [
      'index.html',
      ...readdirSync(join(built, 'assets')).map((one) => `assets/${one}`),
    ];
    const bytes = files.reduce(
      (sum, one) => sum + gzipSync(readFileSync(join(built, one))).length,
      0,
    );
    await newPage();
    const origins = new Set<string>();
    page.on('request', (request) => origins.add(new URL(request.url()).origin));
    const tools = await page.context().newCDPSession(page);
    // By the processor's time, which is the same on a computer that has much else to do.
    await tools.send('Performance.enable', { timeDomain: 'threadTicks' });
    await page.addInitScript(`window.shown = new Promise((resolve) => new MutationObserver(() =>
      document.querySelector('.picture') && resolve(performance.now())).observe(document, { childList: true, subtree: true }))`);
    await page.goto(served.desk.address);
    const byTheClock = await page.evaluate('shown');
    const { metrics } = await tools.send('Performance.getMetrics');
    const worked =
      1000 * (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? Number.NaN);
    await rowsOf(page).waitFor();
    report('First page:', { kB: bytes / 1000, milliseconds: { worked, byTheClock } });
    expect(bytes).toBeLessThanOrEqual(350_000);
    expect(worked).toBeLessThan(1000);
    expect([...origins]).toEqual([new URL(served.desk.address).origin]);
  });

  it('shows nothing at first that it takes back', async () => {
    await newPage({ colorScheme: 'dark' });
    await page.addInitScript(`window.seen = new Set();
      new MutationObserver(() => {
        const parts = [...document.querySelectorAll('.lab > ul, .notices, .lost, main')];
        if (parts.length > 0) seen.add(getComputedStyle(document.body).backgroundColor + parts.map((one) => one.textContent));
      }).observe(document, { childList: true, characterData: true, subtree: true })`);
    await page.goto(served.desk.address);
    await enter(page, 'echo "$((6 * 7)) answers"', '42 answers');
    expect(await page.evaluate('[...seen]')).toEqual([
      expect.stringMatching(/^rgb\(15, 17, 20\).*0 of 2 met/s),
    ]);
  });

  it('says how old the picture is, also when nothing has changed for a while', async () => {
    const still = served.watcher.now();
    served.watcher.now = () => ({ ...still, at: new Date().toISOString() });
    const age = (): number => (Date.now() - Date.parse(still.seenAt ?? '')) / 1000;
    await until(() => expect(age()).toBeGreaterThan(8));
    await newPage();
    await page.goto(served.desk.address);
    expect(await page.locator('.age').textContent()).toMatch(/^seen (?!0:0[0-4])[\d:]+ ago/);
  });
});

describe('a terminal', () => {
  beforeEach(async () => {
    await newPage();
    await page.addInitScript(tapSockets);
    await page.goto(served.desk.address);
  });

  it('copies and pastes by the keys that the page names', async () => {
    await enter(page, 'clear; echo "größe$((6 * 7))"', /^größe42/);
    await page
      .getByRole('tabpanel')
      .locator('.xterm-screen')
      .dblclick({ position: { x: 20, y: 8 } });
    await page.keyboard.press('Control+Shift+C');
    await page.keyboard.type('echo ');
    await page.keyboard.press('Control+Shift+V');
    await page.keyboard.type(' | wc -c | sed "s/$/ bytes/"\n');
    await rowsOf(page).filter({ hasText: '10 bytes' }).waitFor();
  });

  it('gives the machine the size that it has on the page', async () => {
    const rows = () => rowsOf(page).locator('> div').count();
    await rowsOf(page).waitFor();
    const before = await rows();
    await page.setViewportSize({ width: 1280, height: 1100 });
    await until(async () => expect(await rows()).toBeGreaterThan(before));
    const order = new RegExp(`^on node1: stty -F \\S+ rows ${await rows()} columns \\d+$`);
    await until(() => expect(served.memory.asked).toContainEqual(expect.stringMatching(order)));
  });

  it('scrolls back, by the wheel and by keys', async () => {
    await enter(page, "seq -f 'line %g.' 300", 'line 300.');
    await page.keyboard.press('Shift+PageUp');
    await rowsOf(page).filter({ hasNotText: 'line 300.' }).waitFor();
    await page.getByRole('tabpanel').hover();
    await until(async () => {
      await page.mouse.wheel(0, -3000);
      expect(await rowsOf(page).textContent()).toContain('line 1.');
    });
  });

  it('has a new shell after a cut, below what was there, and free of what a program had set', async () => {
    // As an editor does: the other screen, no cursor, and the mouse.
    const editor = String.raw`printf '\e[?1049h\e[?25l\e[?1000h%s' "editor $((6 * 7))"; sleep 600`;
    await enter(page, 'echo "$((6 * 7)) before"', '42 before');
    await enter(page, editor, 'editor 42');
    await page.evaluate('cut()');
    await enter(page, 'echo "$((6 * 7)) after"', '42 after');
    expect.soft(await rowsOf(page).textContent()).toMatch(/42 before.*42 after/);
    expect.soft(await page.locator('.enable-mouse-events').count()).toBe(0);
    expect.soft(await rowsOf(page).locator('.xterm-cursor').count()).toBe(1);

    await page.evaluate('cut()');
    await rowsOf(page)
      .filter({ hasText: /42 after.*[$#].*[$#]/ })
      .waitFor();
    const lines = await rowsOf(page).locator('> div').allTextContents();
    expect(lines.filter((line) => /[$#]\s+bash/.test(line))).toEqual([]);
  });
});

it.each([
  ['on a phone held sideways', { width: 844, height: 390 }, 16],
  ['on a small phone held sideways', { width: 667, height: 375 }, 16],
  ['with letters at 200 %', { width: 1280, height: 800 }, 32],
])('can be read and used %s', async (name, viewport, standard) => {
  await newPage({ viewport, hasTouch: true, isMobile: standard === 16 });
  // As the browser's own setting does it.
  const tools = await page.context().newCDPSession(page);
  await tools.send('Page.enable');
  await tools.send('Page.setFontSizes', { fontSizes: { standard } });
  await page.goto(served.desk.address);
  const goTo = async (part: string): Promise<void> => {
    await page.locator(`a[href="#${part}"]`).tap();
    if (pictures !== undefined)
      await page.screenshot({ path: join(pictures, `${name.replaceAll(/\W+/g, '-')}${part}.png`) });
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(viewport.width);
  };
  await goTo('lab');
  await page.getByRole('button', { name: 'Check' }).tap();
  await page.getByText('Not yet. This was seen on the machines:').waitFor();
  await goTo('lesson');
  await enter(page, 'seq 99; echo "$((6 * 7)) answers"', '42 answers');
  await goTo('terminals');
  const last = await page.locator('.terminals > footer').boundingBox();
  expect((last?.y ?? Number.NaN) + (last?.height ?? 0)).toBeLessThanOrEqual(viewport.height);
  for (const part of ['.prose p', '.xterm-rows']) {
    const size = `Number.parseFloat(getComputedStyle(document.querySelector('${part}')).fontSize)`;
    expect(await page.evaluate(size)).toBeGreaterThan(0.8 * standard);
  }
});
