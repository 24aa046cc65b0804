import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { openCourseState } from '../../../src/app/course/course-state.ts';
import { progressAt } from '../../app/live/view-builder.ts';
import { until } from '../../support/wait.ts';
import { type InMemoryServer, serveInMemory } from '../../web/in-memory-server.ts';
import { openBrowser } from './browser.ts';
import { report } from './server-process.ts';
import { getTerminalRows, runInTerminal, tapSockets } from './terminal.ts';

// Tests load time, terminal behaviour and small screens. Set WEB_SCREENSHOT_DIR to save
// screenshots.

const built = fileURLToPath(new URL('../../../dist/web/page', import.meta.url));
const screenshotDir = process.env.WEB_SCREENSHOT_DIR;
if (screenshotDir !== undefined) mkdirSync(screenshotDir, { recursive: true });

let browser: Browser;
let served: InMemoryServer;
let page: Page;

beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());
beforeEach(async () => {
  served = await serveInMemory({ pageDir: built, secondMs: 200, fixture: 'two-online' });
  (await openCourseState('test')).update(() => progressAt('virtual-ip', 'vip'));
  await until(() => expect(served.watcher.getView().position?.checks).toBeInstanceOf(Array));
});
afterEach(async () => {
  await page.context().close();
  await served.close();
});

async function newPage(options: BrowserContextOptions = {}): Promise<void> {
  page = await browser.newPage({ viewport: { width: 1280, height: 800 }, ...options });
  page.setDefaultTimeout(60_000);
}

describe('the first page load', () => {
  it('is at most 350 kB compressed, uses no other origin, and takes under a second of CPU time', async () => {
    const files = [
      'index.html',
      // Browsers load source maps only when the developer tools are open.
      ...readdirSync(join(built, 'assets'))
        .filter((file) => !file.endsWith('.map'))
        .map((file) => `assets/${file}`),
    ];
    const bytes = files.reduce(
      (sum, file) => sum + gzipSync(readFileSync(join(built, file))).length,
      0,
    );
    await newPage();
    const origins = new Set<string>();
    page.on('request', (request) => origins.add(new URL(request.url()).origin));
    const cdp = await page.context().newCDPSession(page);
    // Measure CPU time, which does not depend on the host's load.
    await cdp.send('Performance.enable', { timeDomain: 'threadTicks' });
    await page.addInitScript(`window.shown = new Promise((resolve) => new MutationObserver(() =>
      document.querySelector('.diagram') && resolve(performance.now())).observe(document, { childList: true, subtree: true }))`);
    await page.goto(served.server.url);
    const wallClockMs = await page.evaluate('shown');
    const { metrics } = await cdp.send('Performance.getMetrics');
    const cpuMs = 1000 * (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? Number.NaN);
    await getTerminalRows(page).waitFor();
    report('First page:', {
      kB: bytes / 1000,
      milliseconds: { worked: cpuMs, byTheClock: wallClockMs },
    });
    expect(bytes).toBeLessThanOrEqual(350_000);
    expect(cpuMs).toBeLessThan(1000);
    expect([...origins]).toEqual([new URL(served.server.url).origin]);
  });

  it('never flashes content that it then replaces', async () => {
    await newPage({ colorScheme: 'dark' });
    await page.addInitScript(`window.seen = new Set();
      new MutationObserver(() => {
        const parts = [...document.querySelectorAll('.lab > ul, .notices, .connection-lost, main')];
        if (parts.length > 0) seen.add(getComputedStyle(document.body).backgroundColor + parts.map((element) => element.textContent));
      }).observe(document, { childList: true, characterData: true, subtree: true })`);
    await page.goto(served.server.url);
    await runInTerminal(page, 'echo "$((6 * 7)) answers"', '42 answers');
    expect(await page.evaluate('[...seen]')).toEqual([
      expect.stringMatching(/^rgb\(15, 17, 20\).*0 of 2 passed/s),
    ]);
  });

  it('shows the age of the data even when nothing has changed', async () => {
    const still = served.watcher.getView();
    served.watcher.getView = () => ({ ...still, at: new Date().toISOString() });
    const age = (): number => (Date.now() - Date.parse(still.polledAt ?? '')) / 1000;
    await until(() => expect(age()).toBeGreaterThan(8));
    await newPage();
    await page.goto(served.server.url);
    expect(await page.locator('.age').textContent()).toMatch(/^updated (?!0:0[0-4])[\d:]+ ago/);
  });
});

describe('a terminal', () => {
  beforeEach(async () => {
    await newPage();
    await page.addInitScript(tapSockets);
    await page.goto(served.server.url);
  });

  it('copies and pastes with the documented shortcuts', async () => {
    await runInTerminal(page, 'clear; echo "größe$((6 * 7))"', /^größe42/);
    await page
      .getByRole('tabpanel')
      .locator('.xterm-screen')
      .dblclick({ position: { x: 20, y: 8 } });
    await page.keyboard.press('Control+Shift+C');
    await page.keyboard.type('echo ');
    await page.keyboard.press('Control+Shift+V');
    await page.keyboard.type(' | wc -c | sed "s/$/ bytes/"\n');
    await getTerminalRows(page).filter({ hasText: '10 bytes' }).waitFor();
  });

  it("resizes the VM's terminal to match the page", async () => {
    const rows = () => getTerminalRows(page).locator('> div').count();
    await getTerminalRows(page).waitFor();
    const before = await rows();
    await page.setViewportSize({ width: 1280, height: 1100 });
    await until(async () => expect(await rows()).toBeGreaterThan(before));
    const expectedCall = new RegExp(`^on node1: stty -F \\S+ rows ${await rows()} columns \\d+$`);
    await until(() =>
      expect(served.memory.calls).toContainEqual(expect.stringMatching(expectedCall)),
    );
  });

  it('scrolls back with the mouse wheel and the keyboard', async () => {
    await runInTerminal(page, "seq -f 'line %g.' 300", 'line 300.');
    await page.keyboard.press('Shift+PageUp');
    await getTerminalRows(page).filter({ hasNotText: 'line 300.' }).waitFor();
    await page.getByRole('tabpanel').hover();
    await until(async () => {
      await page.mouse.wheel(0, -3000);
      expect(await getTerminalRows(page).textContent()).toContain('line 1.');
    });
  });

  it('starts a new shell after a disconnect, keeps the scrollback and resets terminal modes', async () => {
    // Set the modes that an editor uses: alternate screen, hidden cursor and mouse reporting.
    const editor = String.raw`printf '\e[?1049h\e[?25l\e[?1000h%s' "editor $((6 * 7))"; sleep 600`;
    await runInTerminal(page, 'echo "$((6 * 7)) before"', '42 before');
    await runInTerminal(page, editor, 'editor 42');
    await page.evaluate('cut()');
    await runInTerminal(page, 'echo "$((6 * 7)) after"', '42 after');
    expect.soft(await getTerminalRows(page).textContent()).toMatch(/42 before.*42 after/);
    expect.soft(await page.locator('.enable-mouse-events').count()).toBe(0);
    expect.soft(await getTerminalRows(page).locator('.xterm-cursor').count()).toBe(1);

    await page.evaluate('cut()');
    await getTerminalRows(page)
      .filter({ hasText: /42 after.*[$#].*[$#]/ })
      .waitFor();
    const lines = await getTerminalRows(page).locator('> div').allTextContents();
    expect(lines.filter((line) => /[$#]\s+bash/.test(line))).toEqual([]);
  });
});

it.each([
  ['on a phone held sideways', { width: 844, height: 390 }, 16],
  ['on a small phone held sideways', { width: 667, height: 375 }, 16],
  ['at 200% font size', { width: 1280, height: 800 }, 32],
])('can be read and used %s', async (name, viewport, standard) => {
  await newPage({ viewport, hasTouch: true, isMobile: standard === 16 });
  // This is equivalent to the browser's font size setting.
  const cdp = await page.context().newCDPSession(page);
  await cdp.send('Page.enable');
  await cdp.send('Page.setFontSizes', { fontSizes: { standard } });
  await page.goto(served.server.url);
  const goTo = async (part: string): Promise<void> => {
    await page.locator(`a[href="#${part}"]`).tap();
    if (screenshotDir !== undefined)
      await page.screenshot({
        path: join(screenshotDir, `${name.replaceAll(/\W+/g, '-')}${part}.png`),
      });
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(viewport.width);
  };
  await goTo('lab');
  await page.getByRole('button', { name: 'Check' }).tap();
  await page.getByText('The task is not done yet. The checks found:').waitFor();
  await goTo('lesson');
  await runInTerminal(page, 'seq 99; echo "$((6 * 7)) answers"', '42 answers');
  await goTo('terminals');
  const last = await page.locator('.terminals > footer').boundingBox();
  expect((last?.y ?? Number.NaN) + (last?.height ?? 0)).toBeLessThanOrEqual(viewport.height);
  for (const part of ['.prose p', '.xterm-rows']) {
    const size = `Number.parseFloat(getComputedStyle(document.querySelector('${part}')).fontSize)`;
    expect(await page.evaluate(size)).toBeGreaterThan(0.8 * standard);
  }
});
