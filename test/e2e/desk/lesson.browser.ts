import { execFile, spawn } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { loadCourse } from '../../../src/course/load.ts';
import { imaginaryLab } from '../../../src/lab/lab.ts';
import { openBrowser } from './browser.ts';

// The third lesson in a browser on real machines, from its first task to its last drill: twice, by clicks and by keys alone.
// What is typed goes into the page's own terminals. With DESK_PICTURES=FOLDER it leaves pictures there.

const main = fileURLToPath(new URL('../../../dist/main.js', import.meta.url));
const pictures = process.env.DESK_PICTURES;
if (pictures !== undefined) mkdirSync(pictures, { recursive: true });

const lab = 'e2e-desk';
const id = 'virtual-ip';
const course = loadCourse(
  fileURLToPath(new URL('../../../lessons/pacemaker', import.meta.url)),
  imaginaryLab(lab),
);
const lesson = course.lessons.find((one) => one.id === id);
if (lesson === undefined) throw new Error(`There is no lesson ${id}.`);

const halab = (...words: string[]) =>
  promisify(execFile)(process.execPath, [main, ...words, '--lab', lab, '--yes']);

/** Starts the desk. @returns its address, and what ends it. */
async function serve(): Promise<{ address: string; end: () => Promise<void> }> {
  const desk = spawn(process.execPath, [main, 'desk', '--lab', lab], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const ended = new Promise<void>((resolve) => desk.once('exit', () => resolve()));
  for await (const line of createInterface({ input: desk.stdout })) {
    const address = /http:\S+/.exec(line)?.[0];
    if (address !== undefined)
      return {
        address,
        end: () => {
          desk.kill('SIGINT');
          return ended;
        },
      };
  }
  throw new Error('halab desk ended without an address.');
}

/** Uses a button: with the mouse, or with the keys Tab and Enter. */
type Press = (button: Locator) => Promise<void>;

const byMouse: Press = (button) => button.click();

const byKeys: Press = async (button) => {
  // A button that does nothing just now is left out by Tab.
  await expect.poll(() => button.isEnabled(), { timeout: 240_000 }).toBe(true);
  await reach(button);
  await button.page().keyboard.press('Enter');
};

async function reach(element: Locator): Promise<void> {
  const { keyboard } = element.page();
  for (let pressed = 0; pressed < 300; pressed++) {
    if (await element.evaluate((one) => one.matches(':focus'))) return;
    // In a terminal Tab is the shell's.
    const isInTerminal = await element
      .page()
      .evaluate('document.activeElement.matches(".xterm *")');
    await keyboard.press(isInTerminal ? 'F6' : 'Tab');
  }
  throw new Error('300 times Tab did not lead there.');
}

let browser: Browser;
let desk: Awaited<ReturnType<typeof serve>>;

beforeAll(async () => {
  await halab('up', '--machines', '3');
  await halab('reset', id);
  desk = await serve();
  browser = await openBrowser();
}, 1_800_000);

afterAll(async () => {
  await browser?.close();
  await desk?.end();
  await halab('destroy');
}, 300_000);

describe.each([
  ['clicks', 'light', byMouse],
  ['keys alone', 'dark', byKeys],
] as const)('the lesson by %s, in %s', (way, colorScheme, press) => {
  let page: Page;
  const button = (name: string | RegExp) => page.getByRole('button', { name });
  const take = async (name: string): Promise<void> => {
    if (pictures === undefined) return;
    await page.screenshot({ path: join(pictures, `${way.replace(' ', '-')}-${name}.png`) });
  };

  /** Types a solution's script into the terminal of a machine, as root, and waits for its end. */
  async function type(machine: string, script: string): Promise<void> {
    const tab = page.getByRole('tab', { name: machine });
    const terminal = page.getByRole('textbox', { name: `Terminal of ${machine}` });
    if (press === byMouse) {
      await tab.click();
      await page.getByRole('tabpanel').locator('.xterm-screen').click();
    } else {
      await reach(page.getByRole('tab', { selected: true }));
      while ((await page.getByRole('tab', { selected: true }).textContent()) !== machine)
        await page.keyboard.press('ArrowRight');
      await reach(terminal);
    }
    const screen = page.getByRole('tabpanel').locator('.xterm-rows');
    await screen.filter({ hasText: /\$/ }).waitFor();
    await page.keyboard.type('clear\n');
    await page.keyboard.type(`sudo bash -e <<'THE_END'\n${script.trimEnd()}\nTHE_END\n`);
    // The words on the line that is typed are not those that it prints.
    await page.keyboard.type('echo "ended with $?, as typed" | tr a-z A-Z\n');
    await screen.filter({ hasText: 'ENDED WITH 0, AS TYPED' }).waitFor();
    await page.keyboard.press('F6');
  }

  beforeAll(async () => {
    const context = await browser.newContext({
      viewport: { width: 1280, height: 800 },
      colorScheme,
    });
    page = await context.newPage();
    page.setDefaultTimeout(240_000);
    await page.goto(desk.address);
    await page.locator('.picture').waitFor();
  });
  afterAll(() => page.context().close());

  it('begins at its start', async () => {
    if (await button("Back to the lesson's start").isVisible()) {
      await press(button("Back to the lesson's start"));
      await press(button('Bring the machines back'));
    }
    await page.locator('.tasks > li').first().waitFor();
    if (await button('Begin this lesson').isVisible()) await press(button('Begin this lesson'));
    await page
      .locator('.tasks > li.current .title', { hasText: lesson.tasks[0]?.title ?? '' })
      .waitFor();
    await take('start');
  });

  it.each(lesson.tasks.map((task) => [task.title, task] as const))('%s', async (title, task) => {
    const item = page.locator('.tasks > li', { hasText: title });
    for (const { on, run } of task.solution.pcs) for (const machine of on) await type(machine, run);
    // The page ticks a task by itself.
    await item.locator('small', { hasText: 'done' }).waitFor();
    await take(task.id);
  });

  it.each(lesson.drills.map((drill) => [drill.title, drill] as const))(
    'drill: %s',
    async (title, drill) => {
      const item = page.locator('.drill', { hasText: title });
      await press(item.getByRole('button', { name: /^Run / }));
      await item.getByRole('heading', { name: /^Drill (passed|failed)$/ }).waitFor();
      await take(drill.id);
      expect(await item.locator('.result').textContent()).toContain('Drill passed');
      if (drill.outage === undefined) return;
      const drawn = await item.locator('.timeline img').getAttribute('src');
      await page.reload();
      // A lesson that is done is not the one that the page opens with.
      await press(button('Lessons'));
      await press(page.getByRole('button', { name: lesson.title }));
      expect(await item.locator('.timeline img').getAttribute('src')).toBe(drawn);
    },
  );
});
