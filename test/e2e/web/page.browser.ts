import { once } from 'node:events';
import { mkdirSync, readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { AxeBuilder } from '@axe-core/playwright';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { saveCurrentWork } from '../../../src/app/checkpoints/checkpoints.ts';
import { openCourseState } from '../../../src/app/course/course-state.ts';
import { createSession } from '../../../src/app/course/session.ts';
import type { DrillResult } from '../../../src/app/drills/run.ts';
import type { LabView } from '../../../src/app/live/lab-view.ts';
import type { FormattedVerdict, VerdictStatus } from '../../../src/checks/verdict.ts';
import type { Lesson } from '../../../src/course/model/lesson.ts';
import {
  markDrillPassed,
  markLessonEntered,
  markTaskDone,
} from '../../../src/course/progress/progress.ts';
import { buildTimelineView } from '../../../src/web/views.ts';
import { progressAt } from '../../app/live/view-builder.ts';
import { recordedOutage } from '../../fixtures/outage.ts';
import { until } from '../../support/wait.ts';
import { type InMemoryServer, serveInMemory } from '../../web/in-memory-server.ts';
import { scenes } from '../../web/scenes.ts';
import { openBrowser } from './browser.ts';
import { addHostileCourse, attacks } from './hostile-course.ts';

// Tests the built page against an in-memory lab. Set WEB_SCREENSHOT_DIR to save screenshots.

const built = fileURLToPath(new URL('../../../dist/web/page', import.meta.url));
const screenshotDir = process.env.WEB_SCREENSHOT_DIR;
if (screenshotDir !== undefined) mkdirSync(screenshotDir, { recursive: true });

/** The page shows only a verdict's status and text, so its code and data do not matter here. */
const createVerdict = (status: VerdictStatus, expectation: string, evidence: string) =>
  ({ status, expectation, evidence }) as FormattedVerdict;
const verdict = createVerdict('passed', 'The client gets a response again', '5.1 s');
const result: DrillResult = {
  ...{ drill: 'power-cut', title: 'Cut the power to the active node', passed: true },
  status: 'passed',
  fault: 'The power to node1 was cut.',
  overload: null,
  outage: { ...recordedOutage('link-back'), limitSeconds: 120, verdict },
  verdicts: [],
};

let browser: Browser;
let served: InMemoryServer;
let page: Page;
let pageErrors: string[];

beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

beforeEach(async () => {
  pageErrors = [];
  served = await serveInMemory({ pageDir: built, secondMs: 200, fixture: 'two-online' });
  (await openCourseState('test')).update(() => progressAt('virtual-ip', 'vip'));
});
afterEach(async () => {
  await page.context().close();
  await served.close();
  expect(pageErrors).toEqual([]);
});

async function open(options: BrowserContextOptions = {}): Promise<void> {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, ...options });
  page = await context.newPage();
  page.setDefaultTimeout(60_000);
  page.on('pageerror', ({ message }) => pageErrors.push(message));
  page.on('console', (message) => {
    // After the server stops, the page's reconnection attempts are refused.
    if (message.type() === 'error' && !/WebSocket connection/.test(message.text()))
      pageErrors.push(message.text());
  });
  await page.goto(served.server.url);
  await page.locator('.diagram').waitFor();
}

/** Makes the server publish this lab view, regardless of the in-memory VMs. */
function showView(now: LabView): void {
  served.watcher.getView = () => now;
  served.watcher.onChange();
}

const screenshot = async (name: string): Promise<void> => {
  if (screenshotDir !== undefined)
    await page.screenshot({ path: join(screenshotDir, `${name}.png`) });
};

const button = (name: string | RegExp) => page.getByRole('button', { name });
const runPowerCut = () =>
  page
    .locator('.drill', { hasText: result.title })
    .getByRole('button', { name: 'Run the drill' })
    .click();

describe.each([
  ['light', { width: 1280, height: 800 }],
  ['dark', { width: 1920, height: 1080 }],
  ['dark', { width: 844, height: 390 }],
] as const)('in the %s theme at %o', (colorScheme, viewport) => {
  it('shows each scene without horizontal overflow or serious axe violations', async () => {
    showView(scenes.bare?.[0] as LabView);
    await open({ colorScheme, viewport, reducedMotion: 'reduce' });
    for (const [name, all] of Object.entries(scenes)) {
      for (const [at, now] of all.entries()) {
        showView(now);
        await page.waitForTimeout(400);
        await screenshot(`${name.replace(' ', '-')}-${at + 1}-${colorScheme}-${viewport.width}`);
        const isWider = await page.evaluate(
          'document.documentElement.scrollWidth > document.documentElement.clientWidth',
        );
        expect(isWider, name).toBe(false);
        const { violations } = await new AxeBuilder({ page }).analyze();
        const serious = violations
          .filter(({ impact }) => impact === 'serious' || impact === 'critical')
          .map(({ id, nodes }) => [id, nodes.map(({ html }) => html)]);
        expect.soft(serious, `${name} ${at + 1}`).toEqual([]);
      }
    }
  });
});

it('completes a task automatically when its checks pass, and opens the next one', async () => {
  // The earlier tasks have checks with commands, which the in-memory lab cannot answer.
  (await openCourseState('test')).update(() => progressAt('virtual-ip', 'stickiness'));
  await open();
  const third = page.locator('.tasks > li').nth(2);
  await third.getByText('Task 3: 0 of 1 passed').waitFor();
  // The next task would pass in this state too, and replace the announcement.
  await page.route('**/api/actions/check', (route) =>
    route.request().postDataJSON().task === 'stickiness'
      ? route.continue()
      : route.fulfill({ json: { passed: false, verdicts: [], commonMistakes: [] } }),
  );
  served.memory.fixture = () => 'stickiness-set';
  await third.locator('small', { hasText: 'solved' }).waitFor();
  await page.locator('.tasks > li.current .title', { hasText: 'out of standby' }).waitFor();
  expect(await page.getByRole('status').textContent()).toBe(
    'Task done: Set a default resource stickiness',
  );
  await third.getByRole('heading', { name: 'Task done' }).waitFor();
  await third.getByText(/^Continue below with ".*out of standby/).waitFor();
  await screenshot('ticked');
});

it('confirms a task that has no debrief, and names the drill after the last task', async () => {
  const { update } = await openCourseState('test');
  update(() => progressAt('failover-policy', 'variables'));
  await open();
  const finish = async (number: number, task: string, next: RegExp): Promise<void> => {
    const item = page.locator('.tasks > li').nth(number - 1);
    await item.locator('.current-task').waitFor();
    update((progress) => markTaskDone(progress, 'failover-policy', task, '', new Date()));
    expect(await item.locator('.task-debrief').textContent()).toMatch(next);
  };
  await finish(1, 'variables', /^Task doneContinue below with "Kill Apache/);
  update(() => progressAt('failover-policy', 'hands-on'));
  await finish(7, 'hands-on', /Continue below with "Drill: Apache crashes while it is managed"/);
});

it('says how to start the incident that a summary suggests', async () => {
  const { course, update } = await openCourseState('test');
  const { id, tasks, drills } = course.lessons.find((lesson) => lesson.id === 'drbd') as Lesson;
  update(() => progressAt(id, 'connect'));
  await open();
  const now = new Date();
  for (const task of tasks) update((progress) => markTaskDone(progress, id, task.id, '', now));
  for (const drill of drills)
    update((progress) => markDrillPassed(progress, id, drill.id, null, now));
  const summary = page.locator('.lesson-summary');
  await summary.getByText('halab --lab incident desk').scrollIntoViewIfNeeded();
  expect(await summary.textContent()).not.toContain('incident start');
  await screenshot('incident-advice');
});

it('shows check results, hints and, after confirmation, the solution', async () => {
  await open();
  await button('Check').click();
  await page.getByText('The task is not done yet. The checks found:').waitFor();
  await expect.poll(() => page.locator('.current-task .verdicts').count()).toBe(1);
  await button('Hint (4 left)').click();
  await page.getByRole('heading', { name: 'Hint 1' }).waitFor();
  await button('Hint (3 left)').waitFor();
  await button('Solution').click();
  await button('Cancel').click();
  expect(await page.getByText('As root on node1').count()).toBe(0);
  await button('Solution').click();
  await button('Show solution').click();
  await page.locator('.solution', { hasText: 'pcs resource create vip' }).waitFor();
  await screenshot('solution');
});

it('shows an unknown verdict differently from a failed one, with its evidence', async () => {
  await open();
  const verdicts = [
    createVerdict('failed', 'First', 'It is stopped.'),
    createVerdict('unknown', 'Second', 'node2 is unreachable.'),
  ];
  await page.route('**/api/actions/check', (route) =>
    route.fulfill({ json: { passed: false, verdicts, commonMistakes: [] } }),
  );
  await button('Check').click();
  const unknown = page.locator('.check-result li.unknown');
  await unknown.getByText('node2 is unreachable.').scrollIntoViewIfNeeded();
  expect(await unknown.locator('.icon.unknown').count()).toBe(1);
  expect(await page.locator('.check-result .icon.bad').count()).toBe(1);
  await page.getByRole('heading', { name: 'Checks (updated live)' }).waitFor();
  await screenshot('unknown');
});

it('does not show the info string of a code fence', async () => {
  await served.close();
  served = await serveInMemory({
    ...{ pageDir: built, secondMs: 200, labState: { course: 'hostile' } },
    prepare: () => addHostileCourse('Plain', '```console on=node1\nnode1$ true\n```'),
  });
  await open();
  expect(await page.locator('.prose pre').first().textContent()).toBe('node1$ true\n');
});

it('adds failed checks and new hints to an existing live region', async () => {
  await open();
  const region = await page.locator('.current-task [aria-live=polite]').elementHandle();
  expect(await region?.textContent()).toBe('');
  await button('Check').click();
  await until(async () =>
    expect(await region?.textContent()).toContain('The task is not done yet.'),
  );
  await button('Hint (4 left)').click();
  await until(async () => expect(await region?.textContent()).toContain('Hint 1'));
});

it('can be used with the keyboard alone, including leaving a terminal', async () => {
  await open();
  await page.keyboard.press('Tab');
  await page.keyboard.press('Tab');
  await page.keyboard.press('Tab');
  expect(await page.evaluate('document.activeElement.textContent')).toBe('Skip to the terminals');
  await page.keyboard.press('Enter');
  await page.keyboard.press('Tab');
  await page.keyboard.press('ArrowRight');
  expect(await page.getByRole('tab', { selected: true }).textContent()).toBe('node2');
  const terminal = page.getByRole('textbox', { name: 'Terminal on node2' });
  await terminal.waitFor();
  while (!(await terminal.evaluate((element) => element.matches(':focus'))))
    await page.keyboard.press('Tab');
  const screen = page.getByRole('tabpanel').locator('.xterm-rows');
  await screen.filter({ hasText: /[$#]/ }).waitFor();
  await page.keyboard.type('echo "$((6 * 7)) answers"\n');
  await screen.filter({ hasText: '42 answers' }).waitFor();
  await page.keyboard.press('F6');
  expect(await page.evaluate('document.activeElement.id')).toBe('lesson');
  await screenshot('typed');
});

it('asks for confirmation before a reset', async () => {
  await open();
  await button('Reset this lesson').click();
  await page.getByRole('dialog').waitFor();
  await screenshot('reset');
  await page.keyboard.press('Escape');
  expect(await page.getByRole('dialog').count()).toBe(0);
  expect(served.memory.calls.filter((item) => /restore/.test(item))).toEqual([]);
});

it('asks for confirmation before a shutdown, and then offers to start the VMs', async () => {
  await open();
  let requestCount = 0;
  await page.route('**/api/actions/down', (route) => {
    requestCount += 1;
    showView(scenes.dead?.[0] as LabView);
    return route.fulfill({ json: {} });
  });
  await button('Shut down').click();
  await page.getByRole('dialog', { name: 'Shut down the machines?' }).waitFor();
  await screenshot('shut-down');
  await button('Cancel').click();
  await page.locator('dialog').waitFor({ state: 'detached' });
  expect(requestCount).toBe(0);
  await button('Shut down').click();
  await button('Shut down the machines').click();
  await button('Start the machines').waitFor();
  expect([requestCount, await button('Shut down').count()]).toEqual([1, 0]);
});

const allTasksDone = () =>
  markTaskDone(progressAt('virtual-ip', 'return'), 'virtual-ip', 'return', '', new Date());

it.each([
  ['light', [246, 248, 250]],
  ['dark', [13, 17, 23]],
] as const)(
  'shows a downloadable timeline after a drill, in the %s theme',
  async (colorScheme, background) => {
    (await openCourseState('test')).update(allTasksDone);
    await open({ colorScheme });
    // Fake the result, because in-memory VMs fail over instantly.
    const timeline = buildTimelineView(result);
    await page.route('**/api/actions/drill', (route) =>
      route.fulfill({ json: { result, timeline } }),
    );
    await runPowerCut();
    const figure = page.getByRole('figure');
    await figure.getByText('detection 3.3 s, start 1.8 s. storage lost 46 samples.').waitFor();
    const timelineImage = figure.locator('img');
    await figure.scrollIntoViewIfNeeded();
    expect(await timelineImage.evaluate((image: HTMLImageElement) => image.naturalWidth)).toBe(560);
    await screenshot(`timeline-${colorScheme}`);
    await figure.getByText('Settings and log lines').click();
    await figure.getByRole('row', { name: 'detection 3.3 s token=1000ms' }).waitFor();
    await figure.getByRole('row', { name: /node2 .*leave message/ }).scrollIntoViewIfNeeded();
    await screenshot(`explanation-${colorScheme}`);
    // As a document, the SVG could run scripts.
    const tab = await page.context().newPage();
    const imageUrl = (await timelineImage.getAttribute('src')) ?? '';
    await expect(tab.goto(imageUrl)).rejects.toThrow('ERR_FILE_NOT_FOUND');
    await tab.close();
    expect((await new AxeBuilder({ page }).include('.drill').analyze()).violations).toEqual([]);

    const saved = async (format: string): Promise<Buffer> => {
      const download = page.waitForEvent('download');
      await button(`Save as ${format.toUpperCase()}`).click();
      const file = await download;
      expect(file.suggestedFilename()).toBe(`virtual-ip-power-cut.${format}`);
      if (screenshotDir !== undefined)
        await file.saveAs(join(screenshotDir, `saved-${colorScheme}.${format}`));
      return readFileSync(await file.path());
    };
    expect(String(await saved('svg'))).toBe(timeline?.svg);
    const png = await saved('png');
    expect([png.toString('latin1', 1, 4), png.readUInt32BE(16)]).toEqual(['PNG', 3 * 560]);
    const corner = await page.evaluate(`(async () => {
    const image = Object.assign(new Image(), { src: 'data:image/png;base64,${png.toString('base64')}' });
    await image.decode();
    const canvas = new OffscreenCanvas(20, 20).getContext('2d');
    canvas.drawImage(image, 0, 0);
    return [...canvas.getImageData(15, 15, 1, 1).data];
  })()`);
    expect(corner).toEqual([...background, 255]);
  },
);

it('shows the stored timeline of a CLI drill, also after a reload, until a reset', async () => {
  const courseState = await openCourseState('test');
  courseState.update(allTasksDone);
  await open();
  await page.route('**/api/actions/drill', (route) =>
    route.fulfill({ json: { result, timeline: buildTimelineView(result) } }),
  );
  await runPowerCut();
  const figure = page.getByRole('figure');
  await figure.getByText('lost 46 samples').waitFor();
  const later = recordedOutage('link-down');
  courseState.update((now) => markDrillPassed(now, 'virtual-ip', 'power-cut', later, new Date()));
  await figure.getByText('lost 45 samples').waitFor();
  expect(await page.locator('.result').count()).toBe(0);
  await page.reload();
  await button('Lessons').click();
  await button('Virtual IP failover').click();
  await figure.getByText('lost 45 samples').scrollIntoViewIfNeeded();
  await screenshot('timeline-kept');
  courseState.update(allTasksDone);
  await figure.waitFor({ state: 'detached' });
});

it('shows a failed cold start, and offers the way there and back even after a reload', async () => {
  const { lab, deps, calls } = served.memory;
  const session = await createSession(lab, () => {}, deps);
  session.update(allTasksDone);
  const logs = [{ machine: 'node1', text: 'ERROR: [findif] failed' }];
  await saveCurrentWork(session, 'failed-cold-start', () => {}, { logs });
  await open();
  const failure = { canInspect: true, logs };
  const failed = { ...result, passed: false, status: 'failed' as const, outage: null, failure };
  await page.route('**/api/actions/drill', (route) =>
    route.fulfill({ json: { result: failed, timeline: null } }),
  );
  await button('Run the drill').last().click();
  await page.getByText('[findif] failed').waitFor();
  await screenshot('cold-start-failed');
  await page.reload();
  await page.getByText('[findif] failed').waitFor();
  await button(/^Inspect the machines/).click();
  await button('Return to your work').waitFor();
  await screenshot('cold-start');
  await page.reload();
  await button('Return to your work').click();
  await button('Return to your work').waitFor({ state: 'detached' });
  expect(calls.filter((call) => call.startsWith('restore '))).toEqual([
    'restore failed-cold-start',
    'restore your-work',
  ]);
});

it('announces a passed drill to screen readers each time it passes', async () => {
  const courseState = await openCourseState('test');
  courseState.update(allTasksDone);
  await open();
  const pass = () =>
    courseState.update((now) => markDrillPassed(now, 'virtual-ip', 'power-cut', null, new Date()));
  pass();
  const announcement = page.getByRole('status').getByText(`Drill passed: ${result.title}`);
  const first = await announcement.elementHandle();
  pass();
  await until(async () => expect(await first?.evaluate((item) => item.isConnected)).toBe(false));
  await announcement.waitFor({ state: 'attached' });
});

it("preserves a list's start number and a table column's alignment", async () => {
  const markdown = '3. third\n4. fourth\n\n| what | seconds |\n|---|---:|\n| start | 12 |';
  await served.close();
  served = await serveInMemory({
    ...{ pageDir: built, secondMs: 200, labState: { course: 'hostile' } },
    prepare: () => addHostileCourse('Plain', markdown),
  });
  await open();
  const prose = page.locator('.prose').first();
  expect.soft(await prose.locator('ol').getAttribute('start')).toBe('3');
  const sides = await page.evaluate(
    `[...document.querySelector('.prose').querySelectorAll('th, td')].map((element) => getComputedStyle(element).textAlign.replace('-webkit-', ''))`,
  );
  expect(sides).toEqual(['left', 'right', 'start', 'right']);
});

/** Lists the distinct elements and attributes that match a selector, as "a" and "a href". */
const listMarkup = (parts: string): Promise<string[]> =>
  page.evaluate(`[...new Set([...document.querySelectorAll('${parts}')].flatMap((element) =>
    [element.localName, ...element.getAttributeNames().map((name) => element.localName + ' ' + name)]))].sort()`);

// The content security policy could hide a gap in sanitising, and does not block fake forms or
// styles.
it.for([
  ['with the content security policy', false],
  ['without the content security policy', true],
] as const)('neutralises a hostile lesson %s', async ([, bypassCSP], context) => {
  let calls = 0;
  const listener = createServer((socket) => {
    calls += 1;
    socket.destroy();
  }).listen(0, '127.0.0.1');
  context.onTestFinished(() => void listener.close());
  await once(listener, 'listening');
  const all = attacks(`http://127.0.0.1:${(listener.address() as AddressInfo).port}`);
  const plain = all.join(' ');
  const markdown = [...all, '**The end**'].join('\n\n');
  await served.close();
  served = await serveInMemory({
    ...{ pageDir: built, secondMs: 200, labState: { course: 'hostile' } },
    prepare: () => addHostileCourse(plain, markdown),
  });
  const courseState = await openCourseState('test');
  courseState.update((progress) => markLessonEntered(progress, 'trap', new Date()));
  await open({ bypassCSP });
  const pageUrl = page.url();

  const expectNothingDone = async (): Promise<void> => {
    expect.soft(await page.evaluate('window.hasRun'), 'a script ran').toBeUndefined();
    expect.soft(calls, 'requests to another server').toBe(0);
  };
  /**
   * Asserts that nothing harmful is rendered. `texts` is the number of lesson texts on the page.
   */
  const expectHarmless = async (texts: number): Promise<void> => {
    await page
      .locator('.prose strong')
      .nth(texts - 1)
      .waitFor({ state: 'attached' });
    expect
      .soft(await listMarkup('.prose:not(.solution *) *'))
      .toEqual(['a', 'a href', 'a rel', 'a target', 'li', 'p', 'strong', 'ul']);
    // Check styles and images only where halab has none: the terminals and diagrams use them.
    const strange =
      'body :is(script, iframe, object, embed, form, link, meta, base, video, math, image, animate), ' +
      'main :is(style, input:not(.walk-through *), img:not(.timeline > *)), [onerror], [onload], [onclick], [ontoggle]';
    expect.soft(await listMarkup(strange)).toEqual([]);
    const links = await page.evaluate(
      `[...new Set([...document.querySelectorAll('.prose a[href]')].map((a) => [a.protocol.replace('s', ''), a.target, a.rel].join(' ')))]`,
    );
    // The markup is shown as text, in which each URL becomes an ordinary link.
    expect.soft(links).toEqual(['http: _blank noopener noreferrer']);
    await expectNothingDone();
    // Click from a script, because an overlay could intercept a real mouse click.
    const baits = page.locator('.prose').getByText(/^(bait|touch me)$/);
    await baits.evaluateAll((elements: HTMLElement[]) => {
      for (const bait of elements) bait.click();
    });
    await expectNothingDone();
    expect(
      page
        .context()
        .pages()
        .map((item) => item.url()),
    ).toEqual([pageUrl]);
  };
  const expectAsWritten = (part: string): Promise<void> =>
    until(async () => expect(await page.locator(part).first().textContent()).toContain(plain));

  await expectHarmless(3);
  for (const part of ['h1', '.tasks .title', '.drill h3', '.current-task > .verdicts'])
    await expectAsWritten(part);

  // Evidence can contain anything that a lesson's script printed on a VM.
  const verdicts = [createVerdict('failed', 'all is well', plain)];
  await page.route('**/api/actions/check', (route) =>
    route.fulfill({ json: { passed: false, verdicts, commonMistakes: [plain] } }),
  );
  await button('Check').click();
  await expectAsWritten('.check-result .muted');
  await button('Hint (2 left)').click();
  await button('Solution').click();
  await button('Show solution').click();
  await expectAsWritten('.solution pre');
  await expectHarmless(4);

  courseState.update((progress) => markTaskDone(progress, 'trap', 'task', '', new Date()));
  const drilled = { ...result, title: plain, fault: plain, verdicts };
  const timeline = buildTimelineView(drilled);
  await page.route('**/api/actions/drill', (route) =>
    route.fulfill({ json: { result: drilled, timeline } }),
  );
  await button('Run the drill').click();
  await expectAsWritten('.result .verdicts');
  // A downloaded SVG is opened without any content security policy.
  expect(timeline?.svg).not.toMatch(/<(script|img|image)/);
  courseState.update((progress) => markDrillPassed(progress, 'trap', 'drill', null, new Date()));
  await page.locator('.lesson-summary').waitFor();
  await expectHarmless(5);
  await screenshot('hostile');

  await button('Lessons').click();
  await expectAsWritten('main ol');
  expect(await page.locator('main :is(img, script, iframe, form)').count()).toBe(0);
});

it.each([320, 480])('does not scroll sideways at a width of %i px', async (width) => {
  await open({ viewport: { width, height: 800 } });
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
});

it("renders a summary's long URL as a safe link that fits a narrow page", async () => {
  const url = `https://docs.invalid/${'a'.repeat(200)}`;
  await served.close();
  served = await serveInMemory({
    ...{ pageDir: built, secondMs: 200, labState: { course: 'hostile' } },
    prepare: () => addHostileCourse('Plain', `- ${url}`),
  });
  const courseState = await openCourseState('test');
  courseState.update((progress) => markTaskDone(progress, 'trap', 'task', '', new Date()));
  await open({ viewport: { width: 667, height: 800 } });
  courseState.update((progress) => markDrillPassed(progress, 'trap', 'drill', null, new Date()));
  // The first text of the section holds the takeaways.
  const link = page.locator('.lesson-summary .prose').nth(1).getByRole('link');
  expect(await link.getAttribute('href')).toBe(url);
  expect(await link.getAttribute('rel')).toBe('noopener noreferrer');
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(667);
});

it('works over TLS after the certificate warning is accepted', async () => {
  await served.close();
  served = await serveInMemory({ pageDir: built, secondMs: 200, listen: '127.0.0.2' });
  await open({ ignoreHTTPSErrors: true });
  const [cookie] = await page.context().cookies();
  expect(cookie).toMatchObject({ domain: '127.0.0.2', secure: true, httpOnly: true });
  await page.getByRole('textbox', { name: 'Terminal on node1' }).click();
  const screen = page.getByRole('tabpanel').locator('.xterm-rows');
  await screen.filter({ hasText: /[$#]/ }).waitFor();
  await page.keyboard.type('echo "$((6 * 7)) answers"\n');
  await screen.filter({ hasText: '42 answers' }).waitFor();
  await screenshot('outside');
});

it('reports that the server has stopped and keeps the last view', async () => {
  await open();
  await served.server.close(null);
  await page
    .getByText('The web UI has stopped. When it starts again, it will have a new address.')
    .waitFor();
  await screenshot('lost');
  expect(await page.locator('.diagram').count()).toBe(1);
});

it('scrolls a lesson to the top after a reset', async () => {
  const courseState = await openCourseState('test');
  courseState.update(() => progressAt('virtual-ip', 'return'));
  await open();
  const scrolled = () => page.evaluate<number>("document.querySelector('#lesson').scrollTop");
  await expect.poll(scrolled, { timeout: 20_000 }).toBeGreaterThan(0);
  courseState.update(() => progressAt('virtual-ip', 'vip'));
  await expect.poll(scrolled, { timeout: 20_000 }).toBe(0);
});

it('starts a challenge, hides its commands in a walk-through, and restores the VMs', async () => {
  const { course, update } = await openCourseState('test');
  update(allTasksDone);
  for (const { id } of course.lessons.find(({ id }) => id === 'virtual-ip')?.drills ?? [])
    update((progress) => markDrillPassed(progress, 'virtual-ip', id, null, new Date()));
  await open();
  await button('Lessons').click();
  await button('Virtual IP failover').click();
  await page.getByText(/Tasks solved: \d alone. Challenge: not solved/).waitFor();
  await page.getByLabel('Show all commands').click();
  await button('Start the challenge').click();
  await page.locator('.challenge .current-task').scrollIntoViewIfNeeded();
  expect(await page.locator('.challenge').innerText()).not.toContain('sudo pcs');
  await screenshot('challenge');
  await button('End the challenge').click();
  await page.getByRole('dialog').getByRole('button', { name: 'End the challenge' }).click();
  await button('Start the challenge').waitFor();
  expect(served.memory.calls).toContain('restore before-challenge');
});
