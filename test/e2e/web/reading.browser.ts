import { join } from 'node:path';
import { AxeBuilder } from '@axe-core/playwright';
import type { Page } from 'playwright-core';
import { afterAll, afterEach, expect, it } from 'vitest';
import { openCourseState } from '../../../src/app/course/course-state.ts';
import { distDir } from '../../../src/util/paths.ts';
import { progressAt } from '../../app/live/view-builder.ts';
import { until } from '../../support/wait.ts';
import { type InMemoryServer, serveInMemory } from '../../web/in-memory-server.ts';
import { scenes } from '../../web/scenes.ts';
import { openBrowser } from './browser.ts';
import { addHostileCourse } from './hostile-course.ts';
import { getTerminalRows, runInTerminal } from './terminal.ts';

// Tests the panes, the code blocks and the glossary on a laptop's screen.

const browser = await openBrowser();
const serverOptions = {
  pageDir: join(distDir, 'web', 'page'),
  secondMs: 200,
  fixture: 'two-online',
};
let served: InMemoryServer;
let page: Page;

afterEach(async () => {
  await page.context().close();
  await served.close();
});
afterAll(() => browser.close());

async function openPage(height = 768): Promise<void> {
  page = await (await browser.newContext({ viewport: { width: 1366, height } })).newPage();
  // A page that is served over plain HTTP lacks this API.
  await page.addInitScript('delete Navigator.prototype.clipboard');
  await page.goto(served.server.url);
  await runInTerminal(page, 'echo "$((6 * 7)) answers"', '42 answers');
}

async function openLesson(height?: number): Promise<void> {
  served = await serveInMemory(serverOptions);
  (await openCourseState('test')).update(() => progressAt('virtual-ip', 'vip'));
  await openPage(height);
}

const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true });
const countRows = () => getTerminalRows(page).locator('> div').count();
const measure = (selector: string) =>
  page
    .locator(selector)
    .evaluate(
      (element): Record<'top' | 'bottom' | 'width' | 'height', number> =>
        element.getBoundingClientRect().toJSON(),
    );

// A browser's own bars leave about 650 of a screen's 768 pixels.
it.each([768, 650])('has 30 terminal rows in every scene at a height of %i', async (height) => {
  await openLesson(height);
  for (const [index, view] of Object.values(scenes).flat().entries()) {
    served.watcher.getView = () => ({ ...view, stateWarnings: [`scene ${index}.`] });
    served.watcher.onChange();
    await page.getByText(`scene ${index}.`).first().waitFor();
    await page.evaluate(
      'new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))',
    );
    expect(await countRows(), `scene ${index}`).toBeGreaterThanOrEqual(30);
  }
});

it('resizes and collapses the panes, and remembers that for a desk on another port', async () => {
  await openLesson();
  await page.getByRole('separator', { name: 'Width of the text' }).hover();
  await page.mouse.down();
  await page.mouse.move(800, 400);
  await page.mouse.up();
  const { height } = await measure('#lab');
  await page.getByRole('separator', { name: 'Height of the lab status' }).press('ArrowDown');
  const rows = await countRows();
  await button('Lab status').click();
  await until(async () => expect(await countRows()).toBeGreaterThan(rows));

  await served.close();
  served = await serveInMemory(serverOptions);
  await page.goto(served.server.url);
  expect((await measure('#lesson')).width).toBeCloseTo(800, 0);
  expect(await page.locator('.diagram').count()).toBe(0);
  await button('Lab status').click();
  expect((await measure('#lab')).height).toBeCloseTo(height + 0.02 * 768, 0);
  await page.getByRole('separator', { name: 'Width of the text' }).press('Enter');
  expect((await measure('#lesson')).width).toBeCloseTo(0.46 * 1366, 0);
});

it('copies commands of several lines without prompts and output', async () => {
  const session = [
    "node1$ tr a-z A-Z <<'END' | \\",
    '  tr " \\n" _/',
    '$ one',
    '',
    '  <two>',
    'END',
    'output',
    'node2$ expr 6 \\',
    '  + 9000',
  ];
  served = await serveInMemory({
    ...serverOptions,
    labState: { course: 'hostile' },
    prepare: () => addHostileCourse('Plain', ['```', ...session, '```'].join('\n')),
  });
  await openPage();
  for (const [index, output] of ['$_ONE//__<TWO>/', '9006'].entries()) {
    await page.locator('.copy').nth(index).click();
    await page.getByRole('tabpanel').click();
    await page.keyboard.press('Control+Shift+V');
    await page.keyboard.press('Enter');
    await getTerminalRows(page).filter({ hasText: output }).waitFor();
  }
  expect(await getTerminalRows(page).textContent()).not.toMatch(/output|node\d\$/);
});

it('defines a term for the pointer and for the keyboard', async () => {
  await openLesson();
  const term = page.locator('.term[data-term="resource agent"]').first();
  const tooltip = page.getByRole('tooltip');
  await term.hover();
  expect(await tooltip.textContent()).toMatch(/^resource agent.{30}/);
  await page.keyboard.press('Escape');
  await tooltip.waitFor({ state: 'hidden' });
  await term.focus();
  await tooltip.waitFor();
  const { violations } = await new AxeBuilder({ page }).withTags(['wcag2a', 'wcag2aa']).analyze();
  expect(violations).toEqual([]);
});

it('keeps the Check button in view, and scrolls to each result', async () => {
  await openLesson();
  for (const [name, result] of [
    ['Check', '.check-result'],
    [/^Hint/, '.hint'],
  ] as const) {
    await page.evaluate("document.querySelector('#lesson').scrollTo(0, 0)");
    const toolbar = await measure('.task-toolbar');
    expect(toolbar.bottom).toBe(768);
    await button(name).click();
    await until(async () => expect((await measure(result)).bottom).toBeLessThan(toolbar.top));
  }
});

it('shows no halab command in the first lesson or in an error', async () => {
  served = await serveInMemory(serverOptions);
  await openPage();
  const error = { message: 'It failed.', reason: null, next: 'halab --lab test up', exitCode: 3 };
  await page.route('**/api/actions/begin', (route) =>
    route.fulfill({ status: 400, json: { error } }),
  );
  await button('Start this lesson').click();
  await page.getByText('Use the button "Start the machines".').waitFor();
  expect(await page.locator('body').textContent()).not.toContain('halab --lab');
});
