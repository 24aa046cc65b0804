import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { loadCourse } from '../../../src/course/load.ts';
import { createStubLab } from '../../../src/lab/lab.ts';
import { openBrowser } from './browser.ts';
import { keptAs, lab, labAt, leaveLab, type Served, serve, takePicture } from './real-lab.ts';

// The third lesson in a browser on real machines, from its first task to its last drill: twice, by clicks and by keys alone.
// What is typed goes into the page's own terminals. With DESK_PICTURES=FOLDER it leaves pictures there.

const id = 'virtual-ip';
const course = loadCourse(
  fileURLToPath(new URL('../../../lessons/pacemaker', import.meta.url)),
  createStubLab(lab),
);
const lesson = course.lessons.find((one) => one.id === id);
if (lesson === undefined) throw new Error(`There is no lesson ${id}.`);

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
let desk: Served;

beforeAll(async () => {
  await labAt(id);
  desk = await serve();
  browser = await openBrowser();
}, 1_800_000);

afterAll(async () => {
  await browser?.close();
  await desk?.end();
  await leaveLab();
}, 300_000);

describe.each([
  ['clicks', 'light', byMouse],
  ['keys alone', 'dark', byKeys],
] as const)('the lesson by %s, in %s', (way, colorScheme, press) => {
  let page: Page;
  const button = (name: string | RegExp) => page.getByRole('button', { name });
  const stage = (name: string): string => `${way.replace(' ', '-')}-${name}`;
  const take = (name: string): Promise<void> => takePicture(page, stage(name));

  /** A lesson that is done is not the one that the page opens with. */
  const openLesson = async (): Promise<void> => {
    await press(button('Lessons'));
    await press(button(lesson.title));
  };

  /** Saves a drill's timeline by its button. @returns what the browser has saved. */
  async function save(item: Locator, format: 'SVG' | 'PNG'): Promise<Buffer> {
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      press(item.getByRole('button', { name: `Save as ${format}` })),
    ]);
    const kept = keptAs(stage(`saved-${download.suggestedFilename()}`));
    if (kept !== null) await download.saveAs(kept);
    return readFileSync(await download.path());
  }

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
    // After a reset the prompt of the old shell stands there, and nobody hears the keys.
    await page.getByRole('tabpanel').locator('.away').waitFor({ state: 'detached' });
    await screen.filter({ hasText: /\$/ }).waitFor();
    await page.keyboard.type('clear\n');
    // Nobody types the comments, and each key takes its time.
    const commands = script.replace(/^#.*\n/gm, '').trimEnd();
    await page.keyboard.type(`sudo bash -e <<'THE_END'\n${commands}\nTHE_END\n`);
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
    await openLesson();
    if (await button("Back to the lesson's start").isVisible()) {
      await press(button("Back to the lesson's start"));
      await press(button('Bring the machines back'));
      await page.locator('.work').waitFor();
      await take('reset');
      await page.locator('.work').waitFor({ state: 'detached' });
      expect(await page.locator('.trouble').allTextContents()).toEqual([]);
    }
    await page.locator('.tasks > li').first().waitFor();
    if (await button('Begin this lesson').isVisible()) await press(button('Begin this lesson'));
    await page
      .locator('.tasks > li.current .title', { hasText: lesson.tasks[0]?.title ?? '' })
      .waitFor();
    await page.locator('.room:not(.old)', { hasText: '2 of 2 votes' }).waitFor();
    expect(await page.locator('.tasks summary', { hasText: /done$/ }).count()).toBe(0);
    await take('start');
  });

  it.each(lesson.tasks.map((task) => [task.title, task] as const))('%s', async (title, task) => {
    // By its title alone: the text of another task may have the same words.
    const item = page.locator('.tasks > li', { has: page.locator('.title', { hasText: title }) });
    // Hints outlive a reset: a lab that is kept has none left in the end.
    if ((await item.locator('.hint').count()) < task.hints.length)
      await press(item.getByRole('button', { name: /^Hint/ }));
    await item.locator('.hint').last().scrollIntoViewIfNeeded();
    await take(`${task.id}-open`);
    for (const { on, run } of task.solution.pcs) for (const machine of on) await type(machine, run);
    // The page ticks a task by itself.
    await item.locator('small', { hasText: 'done' }).waitFor();
    expect(await item.locator('.at-hand').count()).toBe(0);
    await take(task.id);
  });

  it.each(lesson.drills.map((drill) => [drill.title, drill] as const))(
    'drill: %s',
    async (title, drill) => {
      const item = page.locator('.drill', { hasText: title });
      await press(item.getByRole('button', { name: /^Run / }));
      await page.locator('.notices', { hasText: `Drill: ${title}` }).waitFor();
      await take(`${drill.id}-running`);
      await item.getByRole('heading', { name: /^Drill (passed|failed)$/ }).waitFor();
      await take(drill.id);
      expect(await item.locator('.result').textContent()).toContain('Drill passed');
      if (drill.outage === undefined) return;
      const drawn = String(await save(item, 'SVG'));
      expect(drawn).toMatch(/^<svg .*class="lost".*first answer after/s);
      expect((await save(item, 'PNG')).toString('latin1', 1, 4)).toBe('PNG');
      await take(`${drill.id}-timeline`);
      await page.reload();
      await openLesson();
      expect(String(await save(item, 'SVG'))).toBe(drawn);
      await item.locator('.timeline').scrollIntoViewIfNeeded();
      await take(`${drill.id}-reloaded`);
    },
  );
});
