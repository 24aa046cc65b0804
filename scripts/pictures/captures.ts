import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Browser, Page } from 'playwright-core';
import { openSession } from '../../src/app/saved-work/open.ts';
import { runSolution } from '../../src/app/tasks/solve.ts';
import { getLinks, readClassroomState } from '../../src/classroom/hub/state.ts';
import { getLesson } from '../../src/course/progress/pick.ts';
import { findFreePorts } from '../../src/lab/ssh/ports.ts';
import { getHalabHome } from '../../src/util/paths.ts';
import {
  act,
  getButton,
  join as joinClass,
  openPage,
  typeCommand,
  waitForRow,
} from '../../test/e2e/web/classroom-pages.ts';
import { getTerminalRows, runInTerminal } from '../../test/e2e/web/terminal.ts';
import { joinSpans } from '../terminal/start-halab.ts';
import { renderAnimatedSvg, renderSvg, type Span } from '../terminal/svg.ts';
import { run, start } from './temporary-home.ts';

interface CaptureContext {
  readonly course: string;
  readonly lesson: string;
  readonly browser: Browser;
}

/** The contents of pictures by file name. */
type Pictures = Record<string, string | Buffer>;

async function createLab({ course, lesson }: CaptureContext) {
  await run('up', '--course', course, '--at', lesson, '--yes');
  return openSession('default', () => {});
}

async function createLabAtSecondTask(context: CaptureContext) {
  const session = await createLab(context);
  const [first] = getLesson(session.course, context.lesson).tasks;
  assert(first !== undefined);
  await runSolution(session, first, 'crmsh');
  await run('check', first.id);
  return session;
}

const findStatus = (page: Page, pattern: RegExp) =>
  page.locator('.lab .visually-hidden li', { hasText: pattern });

/** Opens the web UI, and waits until its chart has some of the client's responses. */
async function openDesk(browser: Browser): Promise<Page> {
  const desk = start('desk', '--no-open');
  await desk.shows(/Press Ctrl-C to stop/);
  const page = await openPage(browser, /http:\S+/.exec(desk.printed())?.[0] ?? '', 1280);
  await findStatus(page, /: reachable$/).waitFor({ state: 'attached' });
  await sleep(20_000);
  return page;
}

/** Records `halab demo` once a second, and plays it at twice the speed. */
export async function captureDemo(): Promise<Pictures> {
  const demo = start('demo');
  const frames: Span[][][] = [];
  const timer = setInterval(() => frames.push(demo.readVisibleLines()), 1000);
  const { exitCode } = await demo.ended;
  clearInterval(timer);
  assert.equal(exitCode, 0, demo.printed());
  await demo.shows(/To build such a cluster/);
  const stillIndex = frames.findLastIndex((lines) =>
    lines.some((spans) => /last outage: \d+ s/.test(joinSpans(spans))),
  );
  assert(stillIndex >= 0, 'The live view did not show the end of the outage.');
  // The reader needs time for the result.
  const result = Array.from({ length: 24 }, demo.readVisibleLines);
  return {
    'demo.svg': renderAnimatedSvg(
      [...frames, ...result],
      { frameSeconds: 0.5, stillIndex },
      'halab demo: one node loses its power, the other takes over, and halab explains the outage.',
    ),
  };
}

/** Captures the guide while it rejects an IP address that was added by hand. */
export async function captureGuide(context: CaptureContext): Promise<Pictures> {
  const { shell, lab } = await createLab(context);
  const { vip, prefix, device } = lab.variables;
  const guide = start('--yes');
  await guide.shows(/What next\?.*\) quit/s);
  await shell.runAsRoot('node1', `ip address add ${vip}/${prefix} dev ${device}`);
  guide.program.write('c\r');
  const lines = await guide.shows(/not done yet\..*What next\?.*\) quit/s);
  guide.program.kill();
  await guide.ended;
  const findLastLine = (pattern: RegExp) =>
    lines.findLastIndex((spans) => pattern.test(joinSpans(spans)));
  const task = findLastLine(/Task 1 of/);
  // The task's text would make the picture too tall.
  const ellipsis = [{ column: 0, classes: '', text: '…' }];
  return {
    'guide.svg': renderSvg(
      [
        ...lines.slice(task, task + 2),
        ellipsis,
        [],
        ...lines.slice(findLastLine(/What next\?.*check my work/)),
      ],
      'The guide checks a task and rejects an IP address that was added by hand.',
    ),
  };
}

async function captureTakeover(page: Page, survivor: string): Promise<Buffer> {
  const takeover = new RegExp(`^${survivor}:.*1 of 2 votes.*vip \\(Started\\)`);
  await findStatus(page, takeover).waitFor({ state: 'attached' });
  await page.locator('.diagram .client', { hasText: 'last outage' }).waitFor();
  await getTerminalRows(page)
    .filter({ hasText: new RegExp(`Started\\s+${survivor}`) })
    .waitFor();
  // Wait until the resources have finished moving in the diagram.
  await page.evaluate('Promise.all(document.getAnimations().map((item) => item.finished))');
  return page.screenshot();
}

/** Runs a drill, and captures `watch`, the web UI and the timeline just after the failover. */
export async function captureDrill(context: CaptureContext): Promise<Pictures> {
  await createLabAtSecondTask(context);
  const watch = start('watch');
  const page = await openDesk(context.browser);
  const survivor = (await findStatus(page, /^node1:.*vip/).count()) === 1 ? 'node2' : 'node1';
  await page.getByRole('tab', { name: survivor }).click();
  await runInTerminal(page, 'sudo crm_mon', 'Active Resources');
  const timelineFile = join(getHalabHome(), 'timeline.svg');
  const [lines, png] = await Promise.all([
    watch.shows(/\boff\b/, /1 of 2 votes/, /• assigned/, /last outage: \d+ s/),
    captureTakeover(page, survivor),
    run('drill', 'power-cut', '--timeline', timelineFile, '--yes'),
  ]);
  return {
    'desk.png': png,
    'timeline.svg': readFileSync(timelineFile),
    'watch.svg': renderSvg(
      lines,
      'halab watch: one node is off, the other has taken over, and the client gets responses again.',
    ),
  };
}

/** Captures the web UI while HAProxy spreads the client's requests over both back ends. */
export async function captureFiveMachines(context: CaptureContext): Promise<Pictures> {
  const { lab } = await createLabAtSecondTask(context);
  const page = await openDesk(context.browser);
  await page.getByRole('tab', { name: 'client' }).click();
  await runInTerminal(page, `curl 'http://${lab.variables.vip}/?[1-4]'`, /web\d.*\$\s*$/s);
  return { 'five-machines.png': await page.screenshot() };
}

/** Captures the instructor's board with a suspended seat and a learner who asks for help. */
export async function captureBoard({ course, lesson, browser }: CaptureContext): Promise<Pictures> {
  const [port] = await findFreePorts(1);
  const hub = start(
    ...['classroom', 'start', '--course', course, '--at', lesson, '--port', String(port)],
    ...['--seats', '2', '--warm', '0', '--shared-account', '--yes'],
  );
  await hub.shows(/Press Ctrl-C/);
  const state = readClassroomState();
  assert(state !== null);
  const links = getLinks(state);
  const board = await openPage(browser, links.instructor);

  const ada = await joinClass(browser, links.join, 'Ada');
  await typeCommand(ada, 'node1', 'true');
  await waitForRow(board, 'Ada', /1\/\d/);
  await ada.close();
  await act(board, 'Ada', 'Suspend');
  await waitForRow(board, 'Ada', 'saved to disk');

  const ben = await joinClass(browser, links.join, 'Ben');
  await getButton(ben, /^Hint/).click();
  await ben.getByLabel('Your question').fill('Which agent do I need?');
  await getButton(ben, 'Raise hand').click();
  await waitForRow(board, 'Ben', /1 of \d.*Which agent.*IPaddr2/);
  // The load average stays high for minutes after a lab has started.
  await board.locator('mark', { hasText: /^load / }).waitFor({ state: 'detached' });
  const table = await board.getByRole('table').boundingBox();
  assert(table !== null);
  const margin = table.x;
  const clip = {
    x: 0,
    y: 0,
    width: table.width + 2 * margin,
    height: table.y + table.height + margin,
  };
  return { 'board.png': await board.screenshot({ clip }) };
}
