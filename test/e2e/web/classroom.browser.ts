import { type ChildProcess, execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join as joinPath } from 'node:path';
import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { loadSeatCourse } from '../../../src/classroom/hub/catalog.ts';
import {
  type ClassroomState,
  classroomExists,
  getClassroomDir,
  getLinks,
  readClassroomState,
} from '../../../src/classroom/hub/state.ts';
import { findFreePorts } from '../../../src/lab/ssh/ports.ts';
import { findPendingRestore } from '../../../src/lab/state/lab.ts';
import { assertNoClassroom, startHubProcess } from '../../classroom/hub-process.ts';
import { openBrowser } from './browser.ts';
import {
  act,
  getButton,
  getRow,
  join,
  openPage,
  pageErrors,
  STEP_TIMEOUT_MS,
  typeCommand,
  typeSolution,
  waitForRow,
} from './classroom-pages.ts';
import { halab } from './real-lab.ts';
import { takeScreenshot } from './screenshots.ts';
import { getTerminalRows } from './terminal.ts';

// An instructor and three learners use a classroom with real VMs. It must run as root, so that each
// seat has an account of its own. At most two labs run at a time. Each test continues where the
// previous one has stopped. Set WEB_SCREENSHOT_DIR to save screenshots.

vi.setConfig({ testTimeout: 2 * STEP_TIMEOUT_MS, hookTimeout: 2 * STEP_TIMEOUT_MS });
assertNoClassroom();

const browser = await openBrowser();
const [port = 0] = await findFreePorts(1);
const [lesson] = (await loadSeatCourse('pacemaker')).lessons;
let hub: ChildProcess;
let state: ClassroomState;
let board: Page;
const learners: Record<string, Page> = {};
const getDesk = (name: string): Page => learners[name] as Page;

async function startHub(warmSeats: number): Promise<void> {
  const address = ['--listen', '127.0.0.1', '--port', port];
  hub = await startHubProcess('--seats', 3, '--warm', warmSeats, '--parallel', 1, ...address);
}

async function endHub(signal: NodeJS.Signals): Promise<void> {
  if (hub.kill(signal)) await once(hub, 'exit');
}

const getAccount = (seat: number): string => `halab-${state.id}-${seat}`;
const getSeatDir = (seat: number): string =>
  joinPath('dir' in state.placement ? state.placement.dir : '', String(seat));
/** Leaves out zombies, which init may take seconds to reap. */
const listProcesses = (seat: number): string[] =>
  execFileSync('ps', ['-e', '-o', 'user:32=,state=,comm='], { encoding: 'utf8' })
    .split('\n')
    .filter((line) => line.startsWith(`${getAccount(seat)} `) && !line.includes(' Z '));

beforeAll(async () => {
  // A seat that has to build its own image may time out.
  await halab('image', 'build', '--incidents', 'node-setup');
  await startHub(1);
  state = readClassroomState() as ClassroomState;
  board = await openPage(browser, getLinks(state).instructor);
});
afterEach(async ({ task }) => {
  if (task.result?.state !== 'fail') return;
  for (const [name, page] of Object.entries({ board, ...learners }))
    await takeScreenshot(page, `classroom-failed-${name}`);
});
afterAll(async () => {
  await browser.close();
  await endHub('SIGKILL');
  await halab('classroom', 'destroy');
});

it('gives the first learner a warm seat, and the second one a new seat', async () => {
  await board.getByText('Warm seats: 1 of 1 ready').waitFor();
  const startedAtMs = performance.now();
  learners.Ada = await join(browser, getLinks(state).join, 'Ada');
  await typeCommand(getDesk('Ada'), 'node1', 'kept=42');
  console.log(`From opening the link to a finished command: ${performance.now() - startedAtMs} ms`);
  // Without a warm pool, the third lab starts only when its learner joins.
  await endHub('SIGKILL');
  await board.getByText('The connection to the classroom is lost').waitFor();
  await startHub(0);
  learners.Ben = await join(browser, getLinks(state).join, 'Ben');
  await takeScreenshot(getDesk('Ben'), 'classroom-waiting');
  await typeCommand(getDesk('Ben'), 'node1', 'true');
});

it('has kept the shell through the crash of the hub, and keeps it through a reload', async () => {
  await getDesk('Ada').reload();
  await typeCommand(getDesk('Ada'), 'node1', '[ "$kept" = 42 ]');
});

it('shows on the board that a learner has solved a task', async () => {
  await typeSolution(getDesk('Ada'), lesson?.tasks[0]?.solution.pcs ?? []);
  await waitForRow(board, 'Ada', /2\/\d/);
  await waitForRow(board, 'Ben', /1\/\d.*node1/);
});

it('lets the instructor help a learner who has raised a hand', async () => {
  const ben = getDesk('Ben');
  await getButton(ben, /^Hint/).click();
  await ben.getByLabel('Your question').fill('Which file do I edit?');
  await getButton(ben, 'Raise hand').click();
  await waitForRow(board, 'Ben', /1 of 3.*Which file do I edit/);
  await takeScreenshot(board, 'classroom-board');
  await act(board, 'Ben', 'Send a message', 'I will show you.');
  await getRow(board, 'Ben').getByRole('link').click();
  await ben.getByText('The instructor is watching your desk.').waitFor();
  await board.getByRole('link', { name: 'Type in the terminals' }).click();
  await typeCommand(board, 'node1', 'ls /etc/hosts');
  await getTerminalRows(ben).filter({ hasText: 'ls /etc/hosts' }).waitFor();
  await ben.getByText('The instructor can type in your terminals.').waitFor();
  await takeScreenshot(board, 'classroom-typing');
  await takeScreenshot(ben, 'classroom-helped');
  await board.getByRole('link', { name: 'Board' }).click();
  await getButton(board, 'Lower hand').click();
  await getButton(ben, 'Raise hand').waitFor();
});

it("keeps one seat's account away from another seat's files and the hub's", () => {
  const canRun = (script: string): boolean =>
    spawnSync('runuser', ['-u', getAccount(1), '--', 'sh', '-c', script]).status === 0;
  const sharedImages = joinPath(getSeatDir(1), '..', 'shared', 'images');
  expect(canRun(`ls ${getSeatDir(1)}/home ${sharedImages}`)).toBe(true);
  const { pid } = JSON.parse(readFileSync(joinPath(getSeatDir(2), 'process.json'), 'utf8'));
  for (const attack of [
    `ls ${getSeatDir(2)}/home`,
    `head -c 1 ${getSeatDir(2)}/disk`,
    `cat /proc/${pid}/environ`,
    `kill -0 ${pid}`,
    `cat ${getClassroomDir()}/classroom.json`,
    `find ${sharedImages} -writable | grep .`,
  ])
    expect(canRun(attack), attack).toBe(false);
});

it("keeps one learner's desk usable during another's fork bomb and terminal flood", async () => {
  const ada = getDesk('Ada');
  await typeCommand(
    ada,
    'node2',
    "sudo setsid -f bash -c 'sleep 5; f() { f | f & }; f' &> /dev/null",
  );
  await ada.getByRole('tab', { name: 'storage' }).click();
  await ada.getByRole('tabpanel').locator('textarea').focus();
  await ada.keyboard.type('yes flood\n');
  await getTerminalRows(ada)
    .filter({ hasText: /(flood\s*){10}/ })
    .waitFor();
  await typeSolution(getDesk('Ben'), lesson?.tasks[0]?.solution.pcs ?? []);
  await waitForRow(board, 'Ben', /2\/\d/);
});

it('resets a seat to a lesson', async () => {
  await act(board, 'Ada', 'Reset to a lesson', `1. ${lesson?.title}`);
  await waitForRow(board, 'Ada', /1\/\d.*The lab is healthy/);
  await typeCommand(getDesk('Ada'), 'node2', '! grep -w storage /etc/hosts');
});

it('suspends a seat, and gives a third learner a seat', async () => {
  await typeCommand(getDesk('Ben'), 'node1', 'echo in-memory > /dev/shm/note');
  await act(board, 'Ben', 'Suspend');
  await getDesk('Ben').getByText('This seat is suspended').waitFor();
  await takeScreenshot(getDesk('Ben'), 'classroom-suspended');
  await expect.poll(() => listProcesses(2), { timeout: STEP_TIMEOUT_MS }).toEqual([]);
  learners.Cleo = await join(browser, getLinks(state).join, 'Cleo');
  await typeSolution(getDesk('Cleo'), lesson?.tasks[0]?.solution.pcs ?? []);
  await waitForRow(board, 'Cleo', /2\/\d/);
});

it('restarts a crashed seat with its VMs and its progress', async () => {
  const cleo = getDesk('Cleo');
  process.kill(
    JSON.parse(readFileSync(joinPath(getSeatDir(3), 'process.json'), 'utf8')).pid,
    'SIGKILL',
  );
  await cleo.getByText('This seat does not respond').waitFor();
  await typeCommand(cleo, 'node1', 'grep -w storage /etc/hosts');
  await waitForRow(board, 'Cleo', /2\/\d/);
});

it('removes a learner with their account and their VMs, and tells them', async () => {
  await act(board, 'Cleo', 'Remove the learner');
  await getDesk('Cleo').getByText('The instructor has removed your seat').waitFor();
  await expect.poll(() => existsSync(getSeatDir(3)), { timeout: STEP_TIMEOUT_MS }).toBe(false);
  expect(readFileSync('/etc/passwd', 'utf8')).not.toContain(getAccount(3));
});

it("starts an incident, and resumes another learner's seat in a new browser", async () => {
  await act(
    board,
    'Ada',
    'Start an incident',
    'We stopped the spare node, and the shop stopped too',
  );
  await getDesk('Ada')
    .getByText(/^Preparing an incident\. \w/)
    .waitFor();
  const returnCode = await getDesk('Ben').locator('.classroom-bar code').textContent();
  const ben = await openPage(browser, state.url);
  await ben.getByText('I already have a seat').click();
  await ben.getByLabel('Your personal code').fill(returnCode ?? '');
  await getButton(ben, 'Return to my seat').click();
  await ben.getByText('Number 1 in the queue').waitFor();
  await takeScreenshot(ben, 'classroom-queue');
  await typeCommand(getDesk('Ada'), 'node1', 'systemctl --no-pager --failed');
  await getButton(getDesk('Ada'), 'Hint (3 left)').click();
  await waitForRow(board, 'Ada', /spare node.*Repairing.*1 of 3/);
  await takeScreenshot(getDesk('Ada'), 'classroom-incident');
  await typeCommand(ben, 'node1', 'grep in-memory /dev/shm/note');
});

it('returns from the incident to the course, and exports the results', async () => {
  await act(board, 'Ada', 'Return to the course');
  await waitForRow(board, 'Ada', /1\/\d.*The lab is healthy/);
  const downloaded = board.waitForEvent('download');
  await board.getByRole('link', { name: 'Export CSV' }).click();
  const csv = readFileSync(await (await downloaded).path(), 'utf8');
  expect(csv).toMatch(/^1,"Ada",,"incident",.*"started",0,1,,1,/m);
  expect(csv).toMatch(/^2,"Ben",,"lesson","node-setup",.*"started",1,\d,,1,/m);
  expect(pageErrors).toEqual([]);
});

it('saves the seats on Ctrl-C, and leaves nothing behind when it is destroyed', async () => {
  await endHub('SIGINT');
  expect([hub.exitCode, ...listProcesses(1), ...listProcesses(2)]).toEqual([0]);
  const lab = readFileSync(joinPath(getSeatDir(2), 'home/labs/default/lab.json'), 'utf8');
  expect(findPendingRestore(JSON.parse(lab))).toBe('suspended');
  await halab('classroom', 'destroy');
  for (const file of ['/etc/passwd', '/proc/mounts'])
    expect(readFileSync(file, 'utf8')).not.toContain(state.id);
  expect([existsSync(joinPath(getSeatDir(1), '..')), classroomExists()]).toEqual([false, false]);
});
