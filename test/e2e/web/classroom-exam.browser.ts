import { once } from 'node:events';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join as joinPath } from 'node:path';
import type { Page } from 'playwright-core';
import { afterAll, expect, it, onTestFailed, onTestFinished } from 'vitest';
import { parseDocument } from 'yaml';
import { chooseExam } from '../../../src/app/exams/exams.ts';
import {
  type ClassroomState,
  classroomExists,
  getLinks,
  readClassroomState,
} from '../../../src/classroom/hub/state.ts';
import { getAddedCoursesDir, getCourseDir } from '../../../src/course/model/courses.ts';
import { listCriteria } from '../../../src/course/model/exam.ts';
import { findFreePorts } from '../../../src/lab/ssh/ports.ts';
import { startHubProcess } from '../../classroom/hub-process.ts';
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

// Two learners sit the first part of the one-hour exam on real VMs, with a shorter clock. Ada
// submits the right solution. Ben makes a mistake, powers a node off, and is collected at his deadline.

if (classroomExists()) throw new Error('This test would delete the classroom in your HALAB_HOME.');

const course = 'classroom-exam';
const courseDir = joinPath(getAddedCoursesDir(), course);
cpSync(getCourseDir('pacemaker'), courseDir, { recursive: true });
for (const path of ['incidents', 'exams/three-hours.yaml'])
  rmSync(joinPath(courseDir, path), { recursive: true });
const examFile = joinPath(courseDir, 'exams', 'one-hour.yaml');
const document = parseDocument(readFileSync(examFile, 'utf8'));
document.set('minutes', 10);
document.set('incidents', []);
writeFileSync(examFile, String(document));

const browser = await openBrowser();
afterAll(async () => {
  await browser.close();
  await halab('classroom', 'destroy');
  rmSync(courseDir, { recursive: true });
});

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

it('grades a submitted and a collected exam', { timeout: 60 * 60_000 }, async () => {
  await halab('image', 'build', '--course', course, '--incidents', 'node-setup');
  const [port = 0] = await findFreePorts(1);
  const hub = await startHubProcess(
    '--course',
    course,
    '--seats',
    2,
    '--warm',
    0,
    '--parallel',
    1,
    '--port',
    port,
  );
  onTestFinished(async () => void (hub.kill('SIGKILL') && (await once(hub, 'exit'))));
  const links = getLinks(readClassroomState() as ClassroomState);
  const board = await openPage(browser, links.instructor, 1366);
  onTestFailed(() => takeScreenshot(board, 'classroom-exam-failed'));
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
  await getButton(ada, 'Submit').click();
  await getButton(ada, 'Submit this part').click();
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
