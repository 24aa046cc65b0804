import { once } from 'node:events';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join as joinPath } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { parseDocument } from 'yaml';
import { chooseExam } from '../../../src/app/exams/exams.ts';
import {
  type ClassroomState,
  getLinks,
  readClassroomState,
} from '../../../src/classroom/hub/state.ts';
import { getAddedCoursesDir, getCourseDir } from '../../../src/course/model/courses.ts';
import { listCriteria } from '../../../src/course/model/exam.ts';
import { findFreePorts } from '../../../src/lab/ssh/ports.ts';
import { assertNoClassroom, startHubProcess } from '../../classroom/hub-process.ts';
import { openBrowser } from './browser.ts';
import {
  act,
  getButton,
  join,
  openPage,
  pageErrors,
  typeCommand,
  typeSolution,
  waitForRow,
} from './classroom-pages.ts';
import { halab } from './real-lab.ts';
import { takeScreenshot } from './screenshots.ts';

// Learners sit shortened versions of the one-hour exam on real VMs.

assertNoClassroom();

const course = 'classroom-exam';
const courseDir = joinPath(getAddedCoursesDir(), course);
const timeout = 60 * 60_000;

const browser = await openBrowser();
afterAll(() => browser.close());

/** Adds a course whose exam lasts ten minutes and has the given easy incidents, and builds it. */
async function addCourse(incidents: readonly string[]): Promise<void> {
  const keptNames = [...incidents, 'clusters', 'tickets', 'one-hour'];
  cpSync(getCourseDir('pacemaker'), courseDir, {
    recursive: true,
    filter: (path) =>
      !/\/(exams|incidents)\/[^/]+\.yaml$/.test(path) ||
      keptNames.includes(basename(path, '.yaml')),
  });
  onTestFinished(async () => {
    await Promise.all(browser.contexts().map((context) => context.close()));
    await halab('classroom', 'destroy');
    rmSync(courseDir, { recursive: true });
  });
  const examFile = joinPath(courseDir, 'exams', 'one-hour.yaml');
  const document = parseDocument(readFileSync(examFile, 'utf8'));
  document.set('minutes', 10);
  document.set(
    'incidents',
    incidents.map(() => ({ level: 'easy', points: 14 })),
  );
  writeFileSync(examFile, String(document));
  await halab('image', 'build', '--course', course, '--incidents', 'node-setup');
}

const [port = 0] = await findFreePorts(1);

async function startHub() {
  const sizing = ['--seats', 2, '--warm', 0, '--parallel', 1];
  const hub = await startHubProcess('--course', course, '--port', port, ...sizing);
  onTestFinished(async () => void (hub.kill('SIGKILL') && (await once(hub, 'exit'))));
  return hub;
}

async function openBoard() {
  const links = getLinks(readClassroomState() as ClassroomState);
  const board = await openPage(browser, links.instructor, 1366);
  onTestFinished(() => takeScreenshot(board, 'classroom-exam-end'));
  return { links, board };
}

async function submit(desk: Page): Promise<void> {
  await getButton(desk, 'Submit').click();
  await getButton(desk, 'Submit this part').click();
}

/** Types the solution for the values of a seat's exam, and returns that exam. */
async function solve(desk: Page, seatIndex: number) {
  await desk.getByRole('heading', { name: 'Part 1 of 1' }).waitFor();
  const seed = readClassroomState()?.seats[seatIndex]?.learner?.exam?.seed;
  const { exam } = await chooseExam('incident', { course, seed });
  const [corosync = '', resources = ''] = exam.solution.crmsh.flatMap(({ run }) => run ?? []);
  await typeSolution(desk, [
    { on: ['node1', 'node2'], run: corosync },
    {
      on: ['node1'],
      run: `until crm_mon -1 | grep -q 'Online:.*node1 node2'; do sleep 5; done\n${resources}`,
    },
    { on: ['node1'], run: 'crm_resource --wait' },
  ]);
  return exam;
}

// Ada submits the right solution. Ben makes a mistake, powers a node off, and misses his deadline.
it('grades a submitted and a collected exam', { timeout }, async () => {
  await addCourse([]);
  const hub = await startHub();
  const { links, board } = await openBoard();
  const [ada, ben] = [
    await join(browser, links.join, 'Ada'),
    await join(browser, links.join, 'Ben'),
  ];
  await act(board, null, 'Start an exam');
  // The hub must outlive its terminal.
  hub.kill('SIGHUP');

  const [exam] = await Promise.all([solve(ada, 0), solve(ben, 1)]);
  await typeSolution(ben, [{ on: ['node1', 'node2'], run: exam.mistakes[0]?.steps[0]?.run ?? '' }]);
  await typeCommand(ben, 'node2', 'sudo systemd-run --on-active=5 systemctl poweroff');
  await act(board, 'Ada', 'Give extra time', '60 minutes');
  await waitForRow(board, 'Ada', /6\d min left/);
  await takeScreenshot(ada, 'classroom-exam-working');
  await submit(ada);
  for (const desk of [ada, ben]) {
    await desk.getByText('The work has been submitted').waitFor();
    expect(await desk.getByRole('tab').count()).toBe(0);
  }
  await takeScreenshot(ben, 'classroom-exam-collected');

  for (const desk of [ada, ben]) await desk.getByText('The exam is over').waitFor();
  await takeScreenshot(board, 'classroom-exam-graded');
  await act(board, null, 'Release the reports');
  const sumPoints = (lost: readonly string[]): number =>
    listCriteria(exam).reduce((sum, { id, points }) => sum + (lost.includes(id) ? 0 : points), 0);
  const [all, bens] = [sumPoints([]), sumPoints(exam.mistakes[0]?.loses ?? [])];
  for (const [name, desk, points] of [
    ['Ada', ada, all],
    ['Ben', ben, bens],
  ] as const) {
    await desk.locator('.outcome').waitFor();
    expect(await desk.getByRole('main').innerText()).toContain(
      `You scored ${points} of ${all} points`,
    );
    await waitForRow(board, name, `${points} of ${all} points`);
  }
  expect(await ben.locator('.outcome').innerText()).toContain('You used 10:00 of 10:00');
  await takeScreenshot(ben, 'classroom-exam-report');

  await getButton(ada, 'Inspect').click();
  await getButton(ada, 'Restore the VMs').click();
  await ada.getByText('One moment, please').waitFor();
  await typeCommand(ada, 'node2', 'systemctl is-active pacemaker');
  expect(pageErrors).toEqual([]);
});

it('grades an incident, and gives back the time of a stopped hub', { timeout }, async () => {
  await addCourse(['maintenance-mode']);
  const hub = await startHub();
  const { links, board } = await openBoard();
  const ada = await join(browser, links.join, 'Ada');
  await act(board, null, 'Start an exam');
  await ada.getByRole('heading', { name: 'Part 1 of 2' }).waitFor();
  await submit(ada);
  await ada.getByRole('heading', { name: 'Part 2 of 2' }).waitFor();
  await typeCommand(ada, 'node1', 'sudo crm_mon -1 | grep DISABLED');
  await takeScreenshot(ada, 'classroom-exam-incident');

  const readDeadlineMs = () =>
    Date.parse(readClassroomState()?.seats[0]?.learner?.exam?.deadline ?? '');
  const deadlineMs = readDeadlineMs();
  const outageMs = 70_000;
  hub.kill('SIGTERM');
  expect(await once(hub, 'exit')).toEqual([0, null]);
  await sleep(outageMs);
  await startHub();
  await expect.poll(readDeadlineMs, { timeout: 300_000 }).toBeGreaterThan(deadlineMs + outageMs);

  await ada.reload();
  await typeCommand(ada, 'node1', 'sudo crm configure property maintenance-mode=false');
  await typeCommand(
    ada,
    'node1',
    'sleep 30; sudo crm_resource --cleanup; sudo crm_resource --wait',
  );
  await act(board, null, 'Collect the exam');
  await ada.getByText('The exam is over').waitFor();
  await act(board, null, 'Release the reports');
  await ada.locator('.outcome').waitFor();
  expect(await ada.getByRole('main').innerText()).toContain('You scored 14 of 80 points');
  expect(pageErrors).toEqual([]);
});
