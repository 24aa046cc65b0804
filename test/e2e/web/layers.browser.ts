import { join } from 'node:path';
import { AxeBuilder } from '@axe-core/playwright';
import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeEach, expect, it } from 'vitest';
import { type CourseState, openCourseState } from '../../../src/app/course/course-state.ts';
import {
  markDrillPassed,
  markLessonEntered,
  markTaskDone,
} from '../../../src/course/progress/progress.ts';
import { distDir } from '../../../src/util/paths.ts';
import { until } from '../../support/wait.ts';
import { type InMemoryServer, serveInMemory } from '../../web/in-memory-server.ts';
import { addLayeredCourse } from '../../web/layered-course.ts';
import { openBrowser } from './browser.ts';

// Tests the layers of a lesson's text, the choice of a tool, and drills between tasks.

const browser = await openBrowser();
let served: InMemoryServer;
let courseState: CourseState;
let page: Page;

beforeEach(async () => {
  const pageDir = join(distDir, 'web', 'page');
  const labState = { course: 'layered' };
  served = await serveInMemory({ pageDir, labState, secondMs: 200, prepare: addLayeredCourse });
  courseState = await openCourseState('test');
  courseState.update((progress) => markLessonEntered(progress, 'layers', new Date()));
  page = await (await browser.newContext({ viewport: { width: 1366, height: 768 } })).newPage();
  await page.goto(served.server.url);
  await page.locator('.current-task').waitFor();
});
afterEach(async () => {
  await page.context().close();
  await served.close();
});
afterAll(() => browser.close());

const button = (name: string) => page.getByRole('button', { name, exact: true });
const passTask = (id: string) =>
  courseState.update((progress) => markTaskDone(progress, 'layers', id, '', new Date()));
const passDrill = (id: string) =>
  courseState.update((progress) => markDrillPassed(progress, 'layers', id, null, new Date()));

it('draws a diagram under the content security policy, and collapses the detail', async () => {
  const picture = page.getByRole('img', { name: 'Diagram: takeover node1 → node2' });
  await until(async () =>
    expect(await picture.evaluate((image: HTMLImageElement) => image.naturalWidth)).toBe(264),
  );
  expect(await page.getByText('Caveat for pcs.').isVisible()).toBe(false);
  await page.getByText('More detail').click();
  await page.getByText('Caveat for pcs.').waitFor();
  expect((await new AxeBuilder({ page }).include('main').analyze()).violations).toEqual([]);
});

it('asks for the tool once, and switches a solution that is already shown', async () => {
  await page.locator('.tasks').getByRole('button', { name: 'crmsh' }).click();
  await page.getByText('Which tool should').waitFor({ state: 'detached' });
  await page.getByText('Introduction for crmsh.').waitFor();
  await button('Solution').click();
  await button('Show solution').click();
  await page.locator('.solution', { hasText: 'crm status' }).waitFor();
  await button('pcs').click();
  await page.locator('.solution', { hasText: 'pcs status' }).waitFor();
});

it('scrolls to the debrief, and offers the drill before the next task', async () => {
  passTask('first');
  await until(async () => {
    const box = await page.getByText('Result for pcs.').boundingBox();
    expect(box?.y).toBeGreaterThan(0);
    expect(box?.y).toBeLessThan(768);
  });
  const drill = page.locator('.drill.current', { hasText: 'Early cut' });
  await page.route('**/api/actions/drill', (route) => {
    passDrill('early');
    const result = { passed: true, status: 'passed', outage: null, overload: null, verdicts: [] };
    return route.fulfill({ json: { result: { ...result, fault: 'A cut.' }, timeline: null } });
  });
  await drill.getByLabel('On the same node').check();
  expect(await page.locator('.current-task').count()).toBe(0);
  expect((await new AxeBuilder({ page }).include('main').analyze()).violations).toEqual([]);
  await drill.getByRole('button', { name: 'Run the drill' }).click();
  await page.getByText('Observed: On the other node').waitFor();
  await page.getByText('You predicted: On the same node').locator('.icon.bad').waitFor();
  await page.locator('.tasks > .current', { hasText: 'Second task' }).waitFor();
});

it('points to a postponed drill, and shows the end of the part after it', async () => {
  passTask('first');
  await button('Run it later').click();
  await page.locator('.tasks > .current', { hasText: 'Second task' }).waitFor();
  passTask('second');
  passDrill('late');
  await page.getByText('run the drill "Early cut" above').waitFor();
  passDrill('early');
  await page.getByRole('heading', { name: 'You have finished "Basics"' }).waitFor();
  await button('Lessons').click();
  await page.getByRole('heading', { name: /^Basics/ }).waitFor();
});
