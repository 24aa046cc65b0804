import type { Verdict } from '../../course/checks/verdict.ts';
import type { Lesson, Task } from '../../course/lesson.ts';
import { currentLesson, currentTask, lessonStatus, openDrills } from '../../course/progress.ts';
import type { GuideActions } from './guide-actions.ts';
import {
  check,
  looking,
  mending,
  openShell,
  reset,
  runDrill,
  showHint,
  showSolution,
  type Visit,
} from './guide-deeds.ts';
import {
  askAfterPass,
  askAfterTasks,
  askInTask,
  askLesson,
  askWhenGone,
  type Common,
} from './guide-menus.ts';
import { interruptible } from './interruptible.ts';
import {
  renderDrillOffer,
  renderLesson,
  renderLessonEnd,
  renderLessons,
  renderTask,
  renderVerdicts,
} from './render.ts';
import { say, show } from './saying.ts';

/** Where a visit to a lesson ended: on with that lesson, at the course's end, or out. */
export type Onward = Lesson | 'finished' | 'quit';

/** Leads through a lesson: its text, its tasks, its drills. */
export async function visitLesson(visit: Visit): Promise<Onward> {
  const { actions, course, lesson } = visit;
  const before = lessonStatus(course, actions.progress(), lesson.id);
  if (before !== 'started') show(renderLesson(course, lesson));
  const entered = await enter(visit);
  if (entered !== 'entered') return entered;
  let celebrated = before === 'done';
  for (;;) {
    const task = currentTask(lesson, actions.progress());
    if (task !== null) {
      const onward = await workOnTask(visit, task);
      if (onward !== 'done') return onward;
      continue;
    }
    if (!celebrated && lessonStatus(course, actions.progress(), lesson.id) === 'done') {
      celebrated = true;
      show(renderLessonEnd(lesson));
    }
    const onward = await afterTasks(visit);
    if (onward !== 'again') return onward;
  }
}

/** Judges what the lesson builds on, and asks what to do when that is gone. */
async function enter(visit: Visit): Promise<'entered' | Onward> {
  const { actions, lesson } = visit;
  for (;;) {
    const verdicts = await mending(visit, () => judgeEntry(actions, lesson));
    const gone = verdicts?.filter(({ passed }) => !passed) ?? null;
    if (gone?.length === 0) {
      if ((await mending(visit, () => begin(visit, true))) !== null) return 'entered';
    } else if (gone !== null) {
      show('What this lesson builds on is not all there any more:');
      show(renderVerdicts(gone));
      say(
        '',
        'Mend it in a shell (the lesson before shows how) and look again, or let halab bring the machines back to where this lesson starts.',
      );
    }
    // What a lesson begins with is never left out: its tasks would be judged on other ground than their own.
    const next = await askWhenGone(lesson.start === null);
    if (next === 'on') return begin(visit, false);
    const onward = await common(visit, next === 'again' ? 'stay' : next);
    if (onward !== 'stay') return onward;
  }
}

async function begin({ actions, lesson }: Visit, start: boolean): Promise<'entered'> {
  await interruptible((emit) => actions.beginLesson(lesson, start, emit));
  return 'entered';
}

/** A lesson that builds on nothing is entered without a look at the machines. */
const judgeEntry = (actions: GuideActions, lesson: Lesson): Promise<readonly Verdict[]> =>
  lesson.entry.length === 0
    ? interruptible((emit, signal) => actions.enterLesson(lesson, signal, emit))
    : looking((_onWait, signal, emit) => actions.enterLesson(lesson, signal, emit));

/** What every menu offers. @returns 'stay' when the menu comes back. */
async function common(visit: Visit, what: Common | 'stay'): Promise<Onward | 'stay'> {
  if (what === 'quit') return 'quit';
  if (what === 'shell') await openShell(visit);
  if (what === 'reset' && (await reset(visit))) return visit.lesson;
  if (what === 'list') return (await pickLesson(visit)) ?? 'stay';
  return 'stay';
}

/** Shows a task, and says so where its end alone is in sight: that is not what to begin with. */
function showTask(lesson: Lesson, task: Task): void {
  const text = renderTask(lesson, task);
  show(text);
  if (text.split('\n').length > process.stdout.rows)
    say('', `This text is longer than the screen. Scroll up to its heading: "${task.title}".`);
}

/** Stays with a task until it is done and the learner wants to go on. */
async function workOnTask(visit: Visit, task: Task): Promise<'done' | Onward> {
  const { actions, lesson } = visit;
  showTask(lesson, task);
  for (;;) {
    const left = task.hints.length - actions.hintsShown(lesson, task);
    const next = await askInTask(left);
    if (next === 'check') {
      if (await check(visit, task)) return afterPass(visit, task);
    } else if (next === 'hint') {
      await showHint(visit, task);
    } else if (next === 'solution') {
      await showSolution(visit, task);
    } else if (next === 'read') {
      show(renderLesson(visit.course, lesson));
      showTask(lesson, task);
    } else {
      const onward = await common(visit, next);
      if (onward !== 'stay') return onward;
    }
  }
}

/** The menu between a task that has just passed and what comes next. */
async function afterPass(visit: Visit, task: Task): Promise<'done' | Onward> {
  const { actions, lesson } = visit;
  const following = currentTask(lesson, actions.progress());
  // What follows the last task has a menu of its own.
  if (following === null) return 'done';
  for (;;) {
    const next = await askAfterPass(following);
    if (next === 'on') return 'done';
    if (next === 'read') showTask(lesson, task);
    const onward = await common(visit, next === 'read' ? 'stay' : next);
    if (onward !== 'stay') return onward;
  }
}

/** The menu of a lesson whose tasks are done: its drills, and onward once it is all done. */
async function afterTasks(visit: Visit): Promise<'again' | Onward> {
  const { actions, course, lesson } = visit;
  const progress = actions.progress();
  const open = openDrills(lesson, progress);
  const isDone = lessonStatus(course, progress, lesson.id) === 'done';
  const following = currentLesson(course, progress);
  const onward =
    following === null
      ? 'go on: the end of the course'
      : `go on: ${following.title} (${following.minutes} minutes)`;
  for (const drill of open) show(renderDrillOffer(lesson, drill));
  const next = await askAfterTasks(lesson, open, isDone ? onward : null);
  if (next === 'on') return following ?? 'finished';
  if (next === 'read') {
    show(renderLesson(course, lesson));
    return 'again';
  }
  if (typeof next === 'object') {
    await runDrill(visit, next);
    return 'again';
  }
  const where = await common(visit, next);
  return where === 'stay' ? 'again' : where;
}

/** Shows the course and asks for a lesson to go to; null: stay where you are. */
export async function pickLesson({
  actions,
  course,
}: Pick<Visit, 'actions' | 'course'>): Promise<Lesson | null> {
  const progress = actions.progress();
  show(renderLessons(course, progress));
  return askLesson(course, progress);
}
