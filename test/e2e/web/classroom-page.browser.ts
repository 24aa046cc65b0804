import { availableParallelism } from 'node:os';
import { join as joinPath } from 'node:path';
import { AxeBuilder } from '@axe-core/playwright';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createJob } from '../../../src/classroom/hub/queue.ts';
import { createLearner, createSeatRecord, getLinks } from '../../../src/classroom/hub/state.ts';
import { distDir } from '../../../src/util/paths.ts';
import { buildSeatProgram, TestHub } from '../../classroom/test-hub.ts';
import { openBrowser } from './browser.ts';
import {
  act,
  getButton,
  getRow,
  join,
  openPage,
  pageErrors,
  typeCommand,
  waitForRow,
} from './classroom-pages.ts';
import { takeScreenshot } from './screenshots.ts';
import { getTerminalRows } from './terminal.ts';

// Tests the classroom's pages in a browser. The seats are real processes with in-memory labs.

const seatProgram = await buildSeatProgram();
const browser = await openBrowser();
const hub = new TestHub();
const markup = '<img src=x onerror=alert(1)>';
let board: Page;
let learner: Page;

beforeAll(async () => {
  await hub.start(seatProgram, { maxSeats: 30, pageDir: joinPath(distDir, 'classroom', 'page') });
  board = await openPage(browser, getLinks(hub.state).instructor, 1920);
  learner = await join(browser, getLinks(hub.state).join, markup);
});
afterAll(async () => {
  await browser.close();
  await hub.close();
});

async function expectAccessible(page: Page): Promise<void> {
  const { violations } = await new AxeBuilder({ page }).withTags(['wcag2a', 'wcag2aa']).analyze();
  expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`)).toEqual([]);
}

it('shows a name and a note as text, and leaves both off the projector', async () => {
  await learner.getByLabel('Your question').fill(`${markup}?`);
  await getButton(learner, 'Raise hand').click();
  await waitForRow(board, markup, `Hand raised for 0 min ${markup}?`);
  expect(await board.locator('table img').count()).toBe(0);
  const at = new Date(Date.now() - 7 * 60_000).toISOString();
  Object.assign(hub.state.seats[0]?.learner?.hand ?? {}, { at });
  await waitForRow(board, markup, 'Hand raised for 7 min');
  const opened = board.context().waitForEvent('page');
  await board.getByRole('link', { name: 'Projector view' }).click();
  const projector = await opened;
  await projector.getByText('Hand raised', { exact: true }).waitFor();
  expect(await projector.content()).not.toContain('onerror');
  await expectAccessible(projector);
  await projector.close();
});

it('restores a terminal after a reload, and shows it to the instructor', async () => {
  await typeCommand(learner, 'node1', 'kept=42');
  await learner.reload();
  await typeCommand(learner, 'node1', 'echo "kept=$kept"');
  await act(board, null, 'Send a message', 'We continue at two.');
  await getRow(board, markup).getByRole('link').click();
  await getTerminalRows(board)
    .filter({ hasText: /done1=0.*kept=42/s })
    .waitFor();
  await learner.getByText('The instructor is watching').waitFor();
  for (const name of ['node2', 'node1']) {
    await learner.getByRole('tab', { name }).click();
    await board.getByRole('tab', { name, selected: true }).waitFor();
  }
  await takeScreenshot(board, 'classroom-watching');
  await takeScreenshot(learner, 'classroom-watched');
  await expectAccessible(learner);
  await board.getByRole('link', { name: 'Board' }).click();
});

it.each([1280, 1366, 1440, 1920])('draws an underscore in a window of %d px', async (width) => {
  await learner.setViewportSize({ width, height: 900 });
  const draw = async (text: string): Promise<Buffer> => {
    await typeCommand(learner, 'node1', String.raw`printf '\033[2J\033[H${text}\n\n\n'`);
    const { x = 0, y = 0 } = (await getTerminalRows(learner).boundingBox()) ?? {};
    return learner.screenshot({ clip: { x, y, width: 50, height: 30 } });
  };
  expect((await draw('a b')).equals(await draw('a_b'))).toBe(false);
});

it("keeps 30 terminal rows at 1366x768 beside the instructor's message", async () => {
  await learner.setViewportSize({ width: 1366, height: 768 });
  await learner.reload();
  await learner.getByText('We continue at two.').waitFor();
  await typeCommand(learner, 'node1', 'true');
  expect(await getTerminalRows(learner).locator('> div').count()).toBeGreaterThanOrEqual(30);
  await takeScreenshot(learner, 'classroom-laptop');
});

it('gives the second terminal of a VM a shell of its own', async () => {
  await getButton(learner, 'Second terminal').click();
  await typeCommand(learner, 'node1 (2)', 'test -z "$kept"');
  await getButton(learner, 'Close this terminal').click();
  await typeCommand(learner, 'node1', 'test "$kept" = 42');
  expect(await learner.getByRole('tab').count()).toBe(3);
});

it('cuts off no text of thirty learners at 1366x768', async () => {
  for (let number = 2; number <= 30; number += 1) await hub.join(`Learner ${number}`);
  await board.setViewportSize({ width: 1366, height: 768 });
  await waitForRow(board, 'Learner 30', 'in the queue');
  await waitForRow(board, 'Learner 8', /The lab is healthy.*node/);
  await takeScreenshot(board, 'classroom-thirty');
  const listClipped = `[...document.querySelectorAll('html, td')].filter((e) => e.scrollWidth > e.clientWidth).map((e) => e.textContent)`;
  expect(await board.evaluate(listClipped)).toEqual([]);
  await expectAccessible(board);
});

it("shows the server's load, memory and disk use", async () => {
  const figures = `load [\\d.]+ on ${availableParallelism()} CPUs · memory [1-9]\\d*% · disk [1-9]\\d*%`;
  expect(await board.getByText(/^Server:/).innerText()).toMatch(new RegExp(figures));
});

it("warns when a seat's disk is nearly full", async () => {
  const page = await openPage(browser, 'about:blank');
  // The seats share this host's disk, so the test changes their figures on the way to the page.
  await page.routeWebSocket('**/api/board', (socket) =>
    socket.connectToServer().onMessage((data) => {
      const message = JSON.parse(String(data));
      if (message.row) message.row.diskPercent = message.number === 2 ? 85 : 84;
      socket.send(JSON.stringify(message));
    }),
  );
  await page.goto(getLinks(hub.state).instructor);
  await getRow(page, 'Learner 30').waitFor();
  const warnings = await page.getByText(/^The seat's disk/).allInnerTexts();
  expect(warnings).toEqual(["The seat's disk is 85% full."]);
  await page.close();
});

it('marks duplicate names, and learners without an identity provider', async () => {
  expect(await board.getByText(/unverified|duplicate name/).count()).toBe(0);
  Object.assign(hub.state.seats[2]?.learner ?? {}, { name: 'LEARNER 2', subject: 'verified' });
  await waitForRow(board, 'Learner 2', /unverified.*duplicate name/);
  expect(await getRow(board, 'LEARNER 2').innerText()).not.toContain('unverified');
  expect(await board.getByText('duplicate name').count()).toBe(2);
});

it('warns of a missing image, and shows the answer to the latest incident only', async () => {
  await getButton(board, 'Act on the whole class').click();
  await board.getByLabel('Action').selectOption({ label: 'Start an incident' });
  await board.getByText('A lab image for this is missing').waitFor();
  await board.keyboard.press('Escape');
  const assignment = { kind: 'incident', level: 'easy' } as const;
  const cause = board.locator('.answer').getByText(/^The cause:/);
  const causes = [];
  for (const seed of [1, 2]) {
    Object.assign(hub.state, { current: { assignment, seed } });
    await cause.waitFor({ state: 'detached' });
    await board.getByText('The answer to the incident').click();
    causes.push(await cause.innerText());
  }
  expect(new Set(causes).size).toBe(2);
});

it('confirms a cancellation, and names the seats whose reset had begun', async () => {
  const work = { kind: 'reset', lesson: 'node-setup' } as const;
  const job = { ...createJob(hub.state, work), isAdmitted: true };
  // Without a process, the seat cannot finish the job before it is cancelled.
  const seat = { ...createSeatRecord(31), learner: createLearner('Zoe', null), jobs: [job] };
  hub.state.seats.push(seat);
  await act(board, 'Zoe', 'Cancel jobs');
  expect(await board.getByText(/^The jobs are cancelled/).innerText()).toMatch(/replaced: 31\.$/);
  await act(board, 'Zoe', 'Remove the learner');
  await getRow(board, 'Zoe').waitFor({ state: 'detached' });
});

it('fits thirty seats on the projector', async () => {
  const projector = await openPage(browser, getLinks(hub.state).projector);
  await projector.setViewportSize({ width: 1366, height: 768 });
  await projector.getByRole('listitem').nth(29).waitFor();
  await takeScreenshot(projector, 'classroom-projector');
  expect(await projector.evaluate('document.documentElement.scrollHeight')).toBe(768);
  const fontSize = `parseFloat(getComputedStyle(document.querySelector('li')).fontSize)`;
  expect(await projector.evaluate(fontSize)).toBeGreaterThanOrEqual(20);
  await projector.close();
});

it('signs a learner out, and offers the next user of that browser no seat', async () => {
  await getButton(learner, 'Sign out').click();
  await takeScreenshot(learner, 'classroom-sign-out');
  await getButton(learner, 'Sign out everywhere').click();
  await learner.getByLabel('Class code').waitFor();
  expect(await learner.getByText('Continue at your seat').count()).toBe(0);
});

it('says at once that a join link has been replaced, and asks for the class code', async () => {
  const oldLink = getLinks(hub.state).join;
  await (await hub.signInInstructor()).command({ kind: 'replace-link', link: 'join' });
  const page = await openPage(browser, oldLink);
  await page.getByLabel('Your name').waitFor();
  await takeScreenshot(page, 'classroom-replaced-link');
  expect(await page.getByRole('main').innerText()).toMatch(/has been replaced.*Class code/s);
  await page.close();
});

it("replaces the instructor's link, and leads back to the board", async () => {
  await act(board, null, 'Replace your link');
  await board.getByRole('link', { name: /#instructor=/ }).click();
  await getRow(board, 'Learner 30').waitFor();
  expect(pageErrors).toEqual([]);
});
