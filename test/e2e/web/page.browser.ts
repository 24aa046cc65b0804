import { once } from 'node:events';
import { mkdirSync, readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { AxeBuilder } from '@axe-core/playwright';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { DrillResult } from '../../../src/app/drills/run.ts';
import type { LabNow } from '../../../src/app/live/now.ts';
import { openStudy } from '../../../src/app/session/study.ts';
import { drillPassed, lessonEntered, taskDone } from '../../../src/course/progress.ts';
import { timelineOf } from '../../../src/web/views.ts';
import { progressAt } from '../../app/live/scene.ts';
import { recordedOutage } from '../../fixtures/outage.ts';
import { until } from '../../support/wait.ts';
import { scenes } from '../../web/scenes.ts';
import { type ServedDesk, serveInMemory } from '../../web/served.ts';
import { openBrowser } from './browser.ts';
import { addHostileCourse, attacks } from './hostile-course.ts';

// The built page, served as `halab desk` serves it, of a lab in memory. With DESK_PICTURES=FOLDER it leaves pictures there.

const built = fileURLToPath(new URL('../../../dist/web/page', import.meta.url));
const pictures = process.env.DESK_PICTURES;
if (pictures !== undefined) mkdirSync(pictures, { recursive: true });

const verdict = { expectation: 'the client has an answer again', passed: true, evidence: '4.6 s' };
const result: DrillResult = {
  ...{ drill: 'power-cut', title: 'Pull the plug on the active node', passed: true },
  fault: 'The power of node1 was cut.',
  overload: null,
  outage: { ...recordedOutage('link-back'), limitSeconds: 120, verdict },
  verdicts: [],
};

let browser: Browser;
let served: ServedDesk;
let page: Page;
let faults: string[];

beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

beforeEach(async () => {
  faults = [];
  served = await serveInMemory({ page: built, second: 200, state: 'two-online' });
  (await openStudy('test')).update(() => progressAt('virtual-ip', 'vip'));
});
afterEach(async () => {
  await page.context().close();
  await served.close();
  expect(faults).toEqual([]);
});

async function open(options: BrowserContextOptions = {}): Promise<void> {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, ...options });
  page = await context.newPage();
  page.setDefaultTimeout(60_000);
  page.on('pageerror', ({ message }) => faults.push(message));
  page.on('console', (message) => {
    // A desk that has ended refuses the page's next tries.
    if (message.type() === 'error' && !/WebSocket connection/.test(message.text()))
      faults.push(message.text());
  });
  await page.goto(served.desk.address);
  await page.locator('.picture').waitFor();
}

/** Has the lab be like this, whatever the machines in memory are like. */
function play(now: LabNow): void {
  served.watcher.now = () => now;
  served.watcher.onChange();
}

const take = async (name: string): Promise<void> => {
  if (pictures !== undefined) await page.screenshot({ path: join(pictures, `${name}.png`) });
};

const button = (name: string | RegExp) => page.getByRole('button', { name });

describe.each([
  ['light', { width: 1280, height: 800 }],
  ['dark', { width: 1920, height: 1080 }],
  ['dark', { width: 844, height: 390 }],
] as const)('in %s at %o', (colorScheme, viewport) => {
  it('shows each scene whole, and axe finds nothing serious', async () => {
    play(scenes.bare?.[0] as LabNow);
    await open({ colorScheme, viewport, reducedMotion: 'reduce' });
    for (const [name, all] of Object.entries(scenes)) {
      for (const [at, now] of all.entries()) {
        play(now);
        await page.waitForTimeout(400);
        await take(`${name.replace(' ', '-')}-${at + 1}-${colorScheme}-${viewport.width}`);
        const isWider = await page.evaluate(
          'document.documentElement.scrollWidth > document.documentElement.clientWidth',
        );
        expect(isWider, name).toBe(false);
        const { violations } = await new AxeBuilder({ page }).analyze();
        const grave = violations
          .filter(({ impact }) => impact === 'serious' || impact === 'critical')
          .map(({ id, nodes }) => [id, nodes.map(({ html }) => html)]);
        expect.soft(grave, `${name} ${at + 1}`).toEqual([]);
      }
    }
  });
});

it('ticks a task by itself once the machines are as they should be, and opens the next', async () => {
  await open();
  const first = page.locator('.tasks > li').first();
  await first.getByText('0 of 2 met').waitFor();
  served.memory.recorded = () => 'vip-started';
  await first.locator('small', { hasText: 'done' }).waitFor();
  await page.locator('.tasks > li.current').getByText('Send the active node to standby').waitFor();
  expect(await page.getByRole('status').textContent()).toBe(
    'Task done: Give the virtual address to the cluster',
  );
  await take('ticked');
});

it('shows a check, hints and, when it is really wanted, the solution', async () => {
  await open();
  await button('Check').click();
  await page.getByText('Not yet. This was seen on the machines:').waitFor();
  await button('Hint (3 left)').click();
  await page.getByRole('heading', { name: 'Hint 1' }).waitFor();
  await button('Hint (2 left)').waitFor();
  await button('Solution').click();
  await button('Cancel').click();
  expect(await page.getByText('As root on node1').count()).toBe(0);
  await button('Solution').click();
  await button('With crmsh').click();
  await page.getByText('crm configure primitive vip').last().waitFor();
  await button('With pcs').click();
  await page.getByText('pcs resource create vip').last().waitFor();
  await take('solution');
});

it("has a check's refusal and a new hint come into a live region that was there before", async () => {
  await open();
  const region = await page.locator('.at-hand [aria-live=polite]').elementHandle();
  expect(await region?.textContent()).toBe('');
  await button('Check').click();
  await until(async () => expect(await region?.textContent()).toContain('Not yet.'));
  await button('Hint (3 left)').click();
  await until(async () => expect(await region?.textContent()).toContain('Hint 1'));
});

it('is used by keys alone, and a terminal can be left', async () => {
  await open();
  await page.keyboard.press('Tab');
  await page.keyboard.press('Tab');
  await page.keyboard.press('Tab');
  expect(await page.evaluate('document.activeElement.textContent')).toBe('To the terminals');
  await page.keyboard.press('Enter');
  await page.keyboard.press('Tab');
  await page.keyboard.press('ArrowRight');
  expect(await page.getByRole('tab', { selected: true }).textContent()).toBe('node2');
  const terminal = page.getByRole('textbox', { name: 'Terminal of node2' });
  await terminal.waitFor();
  while (!(await terminal.evaluate((element) => element.matches(':focus'))))
    await page.keyboard.press('Tab');
  const screen = page.getByRole('tabpanel').locator('.xterm-rows');
  await screen.filter({ hasText: /[$#]/ }).waitFor();
  await page.keyboard.type('echo "$((6 * 7)) answers"\n');
  await screen.filter({ hasText: '42 answers' }).waitFor();
  await page.keyboard.press('F6');
  expect(await page.evaluate('document.activeElement.id')).toBe('lab');
  await take('typed');
});

it('asks before it brings the machines back', async () => {
  await open();
  await button("Back to the lesson's start").click();
  await page.getByRole('dialog').waitFor();
  await take('reset');
  await page.keyboard.press('Escape');
  expect(await page.getByRole('dialog').count()).toBe(0);
  expect(served.memory.asked.filter((one) => /restore/.test(one))).toEqual([]);
});

it('asks before it shuts the machines down, and then offers to bring them up', async () => {
  await open();
  let asked = 0;
  await page.route('**/do/down', (route) => {
    asked += 1;
    play(scenes.dead?.[0] as LabNow);
    return route.fulfill({ json: { down: true } });
  });
  await button('Shut down').click();
  await page.getByRole('dialog', { name: 'Shut the machines down?' }).waitFor();
  await take('shut-down');
  await button('Cancel').click();
  await page.locator('dialog').waitFor({ state: 'detached' });
  expect(asked).toBe(0);
  await button('Shut down').click();
  await button('Shut them down').click();
  await button('Bring the machines up').waitFor();
  expect([asked, await button('Shut down').count()]).toEqual([1, 0]);
});

const allTasksDone = () =>
  taskDone(progressAt('virtual-ip', 'return'), 'virtual-ip', 'return', '', new Date());

it.each([
  ['light', [246, 248, 250]],
  ['dark', [13, 17, 23]],
] as const)('ends a drill in a timeline that can be saved, in %s', async (colorScheme, ground) => {
  (await openStudy('test')).update(allTasksDone);
  await open({ colorScheme });
  // Machines in memory fail over in no time.
  const timeline = timelineOf(result);
  await page.route('**/do/drill', (route) => route.fulfill({ json: { result, timeline } }));
  await button('Run the drill').last().click();
  const figure = page.getByRole('figure');
  await figure.getByText('detection 3.3 s, start 1.3 s. storage lost 42 samples.').waitFor();
  const picture = figure.locator('img');
  await figure.scrollIntoViewIfNeeded();
  expect(await picture.evaluate((image) => image.naturalWidth)).toBe(560);
  await take(`timeline-${colorScheme}`);
  expect((await new AxeBuilder({ page }).include('.drills').analyze()).violations).toEqual([]);

  const saved = async (format: string): Promise<Buffer> => {
    const coming = page.waitForEvent('download');
    await button(`Save as ${format.toUpperCase()}`).click();
    const file = await coming;
    expect(file.suggestedFilename()).toBe(`virtual-ip-power-cut.${format}`);
    if (pictures !== undefined) await file.saveAs(join(pictures, `saved-${colorScheme}.${format}`));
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
  expect(corner).toEqual([...ground, 255]);
});

it("shows the timeline of the lesson's record: of a drill in a terminal, after a reload, until a reset", async () => {
  const study = await openStudy('test');
  study.update(allTasksDone);
  await open();
  await page.route('**/do/drill', (route) =>
    route.fulfill({ json: { result, timeline: timelineOf(result) } }),
  );
  await button('Run the drill').last().click();
  const figure = page.getByRole('figure');
  await figure.getByText('lost 42 samples').waitFor();
  const later = recordedOutage('link-down');
  study.update((now) => drillPassed(now, 'virtual-ip', 'power-cut', later, new Date()));
  await figure.getByText('lost 38 samples').waitFor();
  expect(await page.locator('.result').count()).toBe(0);
  await page.reload();
  await button('Lessons').click();
  await button('A virtual address that moves by itself').click();
  await figure.getByText('lost 38 samples').scrollIntoViewIfNeeded();
  await take('timeline-kept');
  study.update(allTasksDone);
  await figure.waitFor({ state: 'detached' });
});

it('tells a screen reader of a drill that passes, and of the same one again', async () => {
  const study = await openStudy('test');
  study.update(allTasksDone);
  await open();
  const pass = () =>
    study.update((now) => drillPassed(now, 'virtual-ip', 'power-cut', null, new Date()));
  pass();
  const said = page.getByRole('status').getByText(`Drill passed: ${result.title}`);
  const first = await said.elementHandle();
  pass();
  await until(async () => expect(await first?.evaluate((one) => one.isConnected)).toBe(false));
  await said.waitFor({ state: 'attached' });
});

it('keeps the number that a list begins with, and the side that a column is set to', async () => {
  const markdown = '3. third\n4. fourth\n\n| what | seconds |\n|---|---:|\n| start | 12 |';
  await served.close();
  served = await serveInMemory({
    ...{ page: built, second: 200, record: { course: 'hostile' } },
    prepare: () => addHostileCourse('Plain', markdown),
  });
  await open();
  const prose = page.locator('.prose').first();
  expect.soft(await prose.locator('ol').getAttribute('start')).toBe('3');
  const sides = await page.evaluate(
    `[...document.querySelector('.prose').querySelectorAll('th, td')].map((one) => getComputedStyle(one).textAlign.replace('-webkit-', ''))`,
  );
  expect(sides).toEqual(['left', 'right', 'start', 'right']);
});

/** Each kind of element and of attribute in these parts of the page, as "a" and "a href". */
const markupIn = (parts: string): Promise<string[]> =>
  page.evaluate(`[...new Set([...document.querySelectorAll('${parts}')].flatMap((one) =>
    [one.localName, ...one.getAttributeNames().map((name) => one.localName + ' ' + name)]))].sort()`);

// The policy would hide a gap in the cleaning, and does not stop a form that only looks like halab's, or a style.
it.for([
  ['as it is served', false],
  ['without the content security policy too', true],
] as const)('lets a lesson with script do nothing, %s', async ([, bypassCSP], context) => {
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
    ...{ page: built, second: 200, record: { course: 'hostile' } },
    prepare: () => addHostileCourse(plain, markdown),
  });
  const study = await openStudy('test');
  study.update((progress) => lessonEntered(progress, 'trap', new Date()));
  await open({ bypassCSP });
  const own = page.url();

  const expectNothingDone = async (): Promise<void> => {
    expect.soft(await page.evaluate('window.hasRun'), 'something has run').toBeUndefined();
    expect.soft(calls, 'calls elsewhere').toBe(0);
  };
  /** `texts`: how many of the lesson's texts are on the page by now. */
  const expectHarmless = async (texts: number): Promise<void> => {
    await page
      .locator('.prose strong')
      .nth(texts - 1)
      .waitFor({ state: 'attached' });
    expect
      .soft(await markupIn('.prose:not(.solution *) *'))
      .toEqual([
        ...['a', 'a href', 'a rel', 'a target', 'li', 'p', 'strong'],
        ...['table', 'tbody', 'td', 'tr', 'ul'],
      ]);
    // Where halab has none of its own: the terminals have styles, and the page has drawings.
    const strange =
      'body :is(script, iframe, object, embed, form, link, meta, base, video, math, image, animate), ' +
      'main :is(style, input, img:not(.timeline > *)), [onerror], [onload], [onclick], [ontoggle]';
    expect.soft(await markupIn(strange)).toEqual([]);
    const links = await page.evaluate(
      `[...new Set([...document.querySelectorAll('.prose a[href]')].map((a) => [a.href, a.target, a.rel].join(' ')))]`,
    );
    expect.soft(links).toEqual(['https://docs.invalid/ _blank noopener noreferrer']);
    await expectNothingDone();
    // Not by the mouse: what lies over the page would keep that from them.
    const baits = page.locator('.prose').getByText(/^(bait|touch me)$/);
    await baits.evaluateAll((found) => {
      for (const bait of found) bait.click();
    });
    await expectNothingDone();
    expect(
      page
        .context()
        .pages()
        .map((one) => one.url()),
    ).toEqual([own]);
  };
  const expectAsWritten = (part: string): Promise<void> =>
    until(async () => expect(await page.locator(part).first().textContent()).toContain(plain));

  await expectHarmless(3);
  for (const part of ['h1', '.tasks .title', '.drill h3', '.at-hand > .verdicts'])
    await expectAsWritten(part);

  // Evidence is what a lesson's script has printed on a machine.
  const verdicts = [{ expectation: 'all is well', passed: false, evidence: plain }];
  await page.route('**/do/check', (route) =>
    route.fulfill({ json: { passed: false, verdicts, noticed: [plain] } }),
  );
  await button('Check').click();
  await expectAsWritten('.answer .aside');
  await button('Hint (2 left)').click();
  await button('Solution').click();
  await button('Show it').click();
  await expectAsWritten('.solution pre');
  await expectHarmless(4);

  study.update((progress) => taskDone(progress, 'trap', 'task', '', new Date()));
  const drilled = { ...result, title: plain, fault: plain, verdicts };
  const timeline = timelineOf(drilled);
  await page.route('**/do/drill', (route) =>
    route.fulfill({ json: { result: drilled, timeline } }),
  );
  await button('Run the drill').click();
  await expectAsWritten('.result .verdicts');
  // Who saves the picture and opens it has no policy.
  expect(timeline?.svg).not.toMatch(/<(script|img|image)/);
  study.update((progress) => drillPassed(progress, 'trap', 'drill', null, new Date()));
  await page.locator('.end').waitFor();
  await expectHarmless(4);
  await take('hostile');

  await button('Lessons').click();
  await expectAsWritten('main ol');
  expect(await page.locator('main :is(img, script, iframe, form)').count()).toBe(0);
  // Chromium says so of the copy that DOMPurify reads, too, which is never on the page.
  faults = faults.filter(
    (fault) => !/^(Executing inline event|Setting the document's base)/.test(fault),
  );
});

it('works in the browser of another computer, over TLS, once that was told to go on', async () => {
  await served.close();
  served = await serveInMemory({ page: built, second: 200, listen: '127.0.0.2' });
  await open({ ignoreHTTPSErrors: true });
  const [cookie] = await page.context().cookies();
  expect(cookie).toMatchObject({ domain: '127.0.0.2', secure: true, httpOnly: true });
  await page.getByRole('textbox', { name: 'Terminal of node1' }).click();
  const screen = page.getByRole('tabpanel').locator('.xterm-rows');
  await screen.filter({ hasText: /[$#]/ }).waitFor();
  await page.keyboard.type('echo "$((6 * 7)) answers"\n');
  await screen.filter({ hasText: '42 answers' }).waitFor();
  await take('outside');
});

it('says that the desk has gone, and keeps what it showed', async () => {
  await open();
  await served.desk.close(null);
  await page.getByText('halab desk has ended. Start it again').waitFor();
  await take('lost');
  expect(await page.locator('.picture').count()).toBe(1);
});

it('shows a lesson from its top again when it is back at its start', async () => {
  const study = await openStudy('test');
  study.update(() => progressAt('virtual-ip', 'return'));
  await open();
  const scrolled = () => page.evaluate<number>("document.querySelector('#lesson').scrollTop");
  await expect.poll(scrolled, { timeout: 20_000 }).toBeGreaterThan(0);
  study.update(() => progressAt('virtual-ip', 'vip'));
  await expect.poll(scrolled, { timeout: 20_000 }).toBe(0);
});
