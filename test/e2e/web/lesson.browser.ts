import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { loadCourse } from '../../../src/course/load/load.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';
import { findStepMachines } from '../targets.ts';
import { openBrowser } from './browser.ts';
import { cleanUpLab, lab, prepareLab, type RunningServer, serve } from './real-lab.ts';
import { getArtifactPath, takeScreenshot } from './screenshots.ts';

// Runs the third lesson in a browser on real VMs, from its first task to its last drill: once with
// the mouse and once with the keyboard. Commands are typed into the page's terminals. Set
// WEB_SCREENSHOT_DIR to save screenshots.

const id = 'virtual-ip';
const course = loadCourse(
  fileURLToPath(new URL('../../../lessons/pacemaker', import.meta.url)),
  createStubLab(lab),
);
const lesson = course.lessons.find((candidate) => candidate.id === id);
if (lesson === undefined) throw new Error(`There is no lesson ${id}.`);

/** Activates a button, either with the mouse or with Tab and Enter. */
type Press = (button: Locator) => Promise<void>;

const byMouse: Press = (button) => button.click();

const byKeys: Press = async (button) => {
  // Tab skips a disabled button.
  await expect.poll(() => button.isEnabled(), { timeout: 240_000 }).toBe(true);
  await focusByKeyboard(button);
  await button.page().keyboard.press('Enter');
};

async function focusByKeyboard(element: Locator): Promise<void> {
  const { keyboard } = element.page();
  for (let pressed = 0; pressed < 300; pressed++) {
    if (await element.evaluate((candidate) => candidate.matches(':focus'))) return;
    // Inside a terminal, Tab goes to the shell.
    const isInTerminal = await element
      .page()
      .evaluate('document.activeElement.matches(".xterm *")');
    await keyboard.press(isInTerminal ? 'F6' : 'Tab');
  }
  throw new Error('The element did not get the focus after 300 key presses.');
}

let browser: Browser;
let server: RunningServer;

beforeAll(async () => {
  await prepareLab(id);
  server = await serve();
  browser = await openBrowser();
}, 1_800_000);

afterAll(async () => {
  await browser?.close();
  await server?.end();
  await cleanUpLab();
}, 300_000);

describe.each([
  ['clicks', 'light', byMouse],
  ['keys alone', 'dark', byKeys],
] as const)('the lesson by %s, in the %s theme', (inputMethod, colorScheme, press) => {
  let page: Page;
  const button = (name: string | RegExp) => page.getByRole('button', { name });
  const stage = (name: string): string => `${inputMethod.replace(' ', '-')}-${name}`;
  const screenshot = (name: string): Promise<void> => takeScreenshot(page, stage(name));

  /** Selects the lesson, because the page does not open on a lesson that is already done. */
  const openLesson = async (): Promise<void> => {
    await press(button('Lessons'));
    await press(button(lesson.title));
  };

  /** Downloads a drill's timeline with its button and returns the file's contents. */
  async function save(item: Locator, format: 'SVG' | 'PNG'): Promise<Buffer> {
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      press(item.getByRole('button', { name: `Save as ${format}` })),
    ]);
    const artifactPath = getArtifactPath(stage(`saved-${download.suggestedFilename()}`));
    if (artifactPath !== null) await download.saveAs(artifactPath);
    return readFileSync(await download.path());
  }

  /** Types a solution script into a VM's terminal as root, and waits for it to finish. */
  async function type(machine: string, script: string): Promise<void> {
    const tab = page.getByRole('tab', { name: machine });
    const terminal = page.getByRole('textbox', { name: `Terminal on ${machine}` });
    if (press === byMouse) {
      await tab.click();
      await page.getByRole('tabpanel').locator('.xterm-screen').click();
    } else {
      await focusByKeyboard(page.getByRole('tab', { selected: true }));
      while ((await page.getByRole('tab', { selected: true }).textContent()) !== machine)
        await page.keyboard.press('ArrowRight');
      await focusByKeyboard(terminal);
    }
    const screen = page.getByRole('tabpanel').locator('.xterm-rows');
    // After a reset, the old shell's prompt is still visible but its input is lost.
    await page.getByRole('tabpanel').locator('.shell-status').waitFor({ state: 'detached' });
    await screen.filter({ hasText: /\$/ }).waitFor();
    await page.keyboard.type('clear\n');
    // Skip comments, because typing is slow.
    const commands = script.replace(/^#.*\n/gm, '').trimEnd();
    await page.keyboard.type(`sudo bash -e <<'THE_END'\n${commands}\nTHE_END\n`);
    // Uppercase the output, so that it differs from the echoed command line.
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
    await page.goto(server.url);
    await page.locator('.diagram').waitFor();
  });
  afterAll(() => page.context().close());

  it('resets to the start of the lesson', async () => {
    await openLesson();
    if (await button('Reset this lesson').isVisible()) {
      await press(button('Reset this lesson'));
      await press(button('Reset the lab'));
      await page.locator('.action-progress').waitFor();
      await screenshot('reset');
      await page.locator('.action-progress').waitFor({ state: 'detached' });
      expect(await page.locator('.error-panel').allTextContents()).toEqual([]);
    }
    await page.locator('.tasks > li').first().waitFor();
    if (await button('Start this lesson').isVisible()) await press(button('Start this lesson'));
    await page
      .locator('.tasks > li.current .title', { hasText: lesson.tasks[0]?.title ?? '' })
      .waitFor();
    await page.locator('.lab:not(.stale) .diagram-area', { hasText: '2 of 2 votes' }).waitFor();
    expect(await page.locator('.tasks summary', { hasText: /solved/ }).count()).toBe(0);
    await screenshot('start');
  });

  it.each(lesson.tasks.map((task) => [task.title, task] as const))('%s', async (title, task) => {
    // Match the title only, because another task's text may contain the same words.
    const item = page.locator('.tasks > li', { has: page.locator('.title', { hasText: title }) });
    // The drills run after all tasks, including a drill that follows an earlier task.
    if (await button('Run it later').isVisible()) await press(button('Run it later'));
    // Hints survive a reset, so a reused lab eventually has none left.
    if ((await item.locator('.hint').count()) < task.hints.length)
      await press(item.getByRole('button', { name: /^Hint/ }));
    await item.locator('.hint').last().scrollIntoViewIfNeeded();
    await screenshot(`${task.id}-open`);
    for (const { on, run } of task.solution.pcs)
      for (const machine of await findStepMachines(lab, on)) await type(machine, run);
    // The page marks the task as done automatically.
    await item.locator('small', { hasText: 'solved' }).waitFor();
    expect(await item.locator('.current-task').count()).toBe(0);
    await screenshot(task.id);
  });

  it.each(lesson.drills.map((drill) => [drill.title, drill] as const))(
    'drill: %s',
    async (title, drill) => {
      const item = page.locator('.drill', { hasText: title });
      await press(item.getByRole('button', { name: /^Run / }));
      await page.locator('.notices', { hasText: title }).waitFor();
      await screenshot(`${drill.id}-running`);
      await item.getByRole('heading', { name: /^Drill (passed|failed)$/ }).waitFor();
      await screenshot(drill.id);
      expect(await item.locator('.result').textContent()).toContain('Drill passed');
      if (drill.outage === undefined) return;
      const drawn = String(await save(item, 'SVG'));
      expect(drawn).toMatch(/^<svg .*class="lost".*first response after/s);
      expect((await save(item, 'PNG')).toString('latin1', 1, 4)).toBe('PNG');
      await screenshot(`${drill.id}-timeline`);
      await page.reload();
      await openLesson();
      expect(String(await save(item, 'SVG'))).toBe(drawn);
      await item.locator('.timeline').scrollIntoViewIfNeeded();
      await screenshot(`${drill.id}-reloaded`);
    },
  );
});
