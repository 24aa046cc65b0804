// Goes through the guided course in tmux, on VMs, typing menu keys and shell commands as a learner
// would. If expected text does not appear in time, it fails and prints the screen.
//
//   node test/e2e/guided-course.ts [LESSON ...]
//
// Without arguments it runs all lessons. Environment variables:
//   HALAB_E2E_FLAVOUR=crmsh      type the crmsh solutions
//   HALAB_E2E_COURSE=heartbeat   run the Heartbeat course
//   HALAB_E2E_LAB=NAME           use this lab
//   HALAB_E2E_KEEP=1             keep the lab afterwards

import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { $ } from 'zx';
import { assertLabNamesFree } from '../../scripts/protect-labs.ts';
import { loadCourse } from '../../src/course/load/load.ts';
import type { Lesson, Task } from '../../src/course/model/lesson.ts';
import { findPart } from '../../src/course/progress/parts.ts';
import { getText } from '../../src/course/progress/reached-texts.ts';
import { splitDetail } from '../../src/course/text/layers.ts';
import { createStubLab } from '../../src/lab/state/lab.ts';
import { mainScript } from '../../src/util/paths.ts';
import { log } from './log.ts';
import { findStepMachines } from './targets.ts';

$.verbose = false;
const lab = process.env.HALAB_E2E_LAB ?? 'e2e';
assertLabNamesFree(lab);
const flavour = process.env.HALAB_E2E_FLAVOUR === 'crmsh' ? 'crmsh' : 'pcs';
const courseName = process.env.HALAB_E2E_COURSE ?? 'pacemaker';
// A separate tmux server keeps the user's sessions and settings out of the test.
const tmux = ['tmux', '-L', `halab-e2e-${process.pid}`];
const course = loadCourse(
  fileURLToPath(new URL(`../../lessons/${courseName}`, import.meta.url)),
  createStubLab(lab, { course: courseName }),
);

/** Returns everything that the terminal has shown, with wrapped lines joined. */
const readScreen = async () => (await $`${tmux} capture-pane -p -J -S -`).stdout.trimEnd();
let searchOffset = 0;

/** The guide prints one of these after a check that did not pass. */
const notDoneTexts = ['The task is not done yet.', 'Some checks (marked "?")'];

/** Waits until the text appears after the previous match. */
const expectText = (text: string, seconds = 30) => expectOneOf([text], seconds);

/** Waits until one of the texts appears after the previous match, and returns that text. */
async function expectOneOf(texts: readonly string[], seconds: number) {
  for (const end = Date.now() + seconds * 1000; Date.now() < end; await sleep(300)) {
    const shown = await readScreen();
    for (const text of texts) {
      const offset = shown.indexOf(text, searchOffset);
      if (offset < 0) continue;
      searchOffset = offset + text.length;
      return text;
    }
  }
  throw new Error(
    `"${texts.join('" or "')}" did not appear within ${seconds} s. The screen:\n${(await readScreen()).slice(-3000)}`,
  );
}

async function type(text: string) {
  // tmux treats a trailing semicolon as a command separator.
  await $`${tmux} send-keys -l ${text.replace(/;$/, '\\;')}`;
  await $`${tmux} send-keys Enter`;
}

/** Waits for the menu and chooses an entry by its key. */
async function choose(key: string) {
  await expectText('What next?', 240);
  await sleep(500);
  await type(key);
}

/** Types a task's solution into shells on the VMs. */
async function solve(task: Task) {
  for (const { on, run } of task.solution[flavour]) {
    for (const machine of await findStepMachines(lab, on)) {
      await choose('s');
      await expectText('On which machine?');
      await sleep(500);
      await type(String(['node1', 'node2', 'storage'].indexOf(machine) + 1));
      await expectText(`vagrant@${machine}`, 60);
      // Use one command line, because a script that reboots its VM leaves no time to type more.
      await type(`sudo bash -e <<'THE_END'; echo "exit code $?."; exit`);
      for (const line of run.trimEnd().split('\n')) await type(line);
      await type('THE_END');
      await expectText('exit code 0.', 300);
    }
  }
}

/**
 * Repeats the check until it passes. A cluster that waits for a deadtime or a monitor appears idle.
 */
async function checkUntilDone({ title, timeoutSeconds }: Task) {
  const done = `Done: ${title}`;
  for (const end = Date.now() + timeoutSeconds * 1000; Date.now() < end; await sleep(5000)) {
    await choose('c');
    if ((await expectOneOf([done, ...notDoneTexts], timeoutSeconds + 120)) === done) return;
  }
  await choose('c');
  await expectText(done, timeoutSeconds + 120);
}

const steps: string[] = [];

/** Runs the drills that follow a task, or those at the end. The next one is the menu's default. */
async function runDrills(lesson: Lesson, taskId: string | undefined) {
  for (const drill of lesson.drills.filter(({ follows }) => follows === taskId)) {
    await choose('');
    await expectText('Drill passed', 600);
    steps.push(`${lesson.id}: drill ${drill.id}`);
    log(`${lesson.id}: drill ${drill.id} passed`);
    await choose('g');
  }
}

/** Completes a lesson whose first task is on the screen. */
async function completeLesson(lesson: Lesson) {
  for (const [number, task] of lesson.tasks.entries()) {
    await expectText(`Task ${number + 1} of ${lesson.tasks.length}`, 120);
    await choose('c');
    await expectOneOf(notDoneTexts, task.timeoutSeconds + 120);
    await choose('h');
    await expectText('Hint ', 120);
    await solve(task);
    await checkUntilDone(task);
    steps.push(`${lesson.id}: ${task.id}`);
    log(`${lesson.id}: ${task.id} solved`);
    // After the last task, the guide pauses only for a debrief.
    const { main } = splitDetail(getText(lesson.text.taskDebriefs, task.id));
    if (number < lesson.tasks.length - 1 || main !== '') await choose('g');
    await runDrills(lesson, task.id);
  }
  await runDrills(lesson, undefined);
  await expectText('Lesson done', 60);
}

/** Quits through the menu and leaves the VMs running. */
async function quit() {
  await choose('q');
  await expectText('Shut down the machines?', 30);
  await sleep(500);
  await type('n');
  await expectText('To continue, run:', 30);
  log('quit through the menu');
}

async function startFirstLesson() {
  // With --yes, the guide creates a lab for the default course.
  const isDefaultCourse = courseName === 'pacemaker';
  if (!isDefaultCourse) await $`${halab} up --course ${courseName}`;
  await type(guide);
  if (isDefaultCourse) await expectText('Welcome to halab', 60);
  const first = `Lesson 1 of ${course.lessons.length}`;
  // The guide asks this only if `halab` is not on the PATH and the user has not declined before.
  const offer = 'Install the halab command?';
  if ((await expectOneOf([offer, first], 900)) === offer) {
    await sleep(500);
    await type('n');
    await expectText(first, 60);
  }
  log('the VMs are up and the first lesson is shown');
}

async function jumpTo(lesson: Lesson) {
  await $`${halab} up --course ${courseName}`;
  await $`${halab} reset ${lesson.id} --forget-later`;
  log(`${lesson.id}: the lab is at the start of the lesson`);
  await type(guide);
  await expectText(`Lesson ${course.lessons.indexOf(lesson) + 1} of `, 60);
}

/** Runs the lessons. Uses the menu between consecutive lessons, and `halab reset` to skip ahead. */
async function completeLessons(lessons: readonly Lesson[]) {
  for (const [position, lesson] of lessons.entries()) {
    const index = course.lessons.indexOf(lesson);
    if (index === 0) await startFirstLesson();
    else if (
      lessons[position - 1] === course.lessons[index - 1] &&
      !findPart(course, lesson)?.optional
    ) {
      await choose('g');
      await expectText(`Lesson ${index + 1} of`, 120);
    } else {
      if (position > 0) await quit();
      await jumpTo(lesson);
    }
    await completeLesson(lesson);
  }
  if (lessons.length === course.lessons.length) {
    await choose('g');
    await expectText('You have finished the course', 60);
  }
  await quit();
}

const halab = [process.execPath, mainScript, '--lab', lab, '--yes'];
const guide = halab.join(' ');
const requestedIds = process.argv.slice(2);
const unknown = requestedIds.filter((id) => !course.lessons.some((lesson) => lesson.id === id));
if (unknown.length > 0) {
  console.error(`There is no lesson ${unknown.join(', ')}. See: halab lessons`);
  process.exit(2);
}
let failure: unknown = null;
try {
  // The scrollback must hold the whole course, because matches are tracked by their offset in it.
  await $`${tmux} -f /dev/null set-option -g history-limit 50000 ${';'} new-session -d -x 80 -y 40 -e LANG=C.UTF-8`;
  await completeLessons(
    course.lessons.filter(({ id }) => requestedIds.length === 0 || requestedIds.includes(id)),
  );
} catch (error) {
  failure = error;
  console.error(String(error));
} finally {
  await $({ nothrow: true })`${tmux} kill-server`;
  if (process.env.HALAB_E2E_KEEP !== '1') await $`${halab} destroy`;
}
console.log(`${steps.length} passed, ${failure === null ? 0 : 1} failed`);
process.exitCode = failure === null ? 0 : 1;
