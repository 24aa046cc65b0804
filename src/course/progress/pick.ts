import { machineMemoryMiB } from '../../lab/state/topology.ts';
import { usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { listTasksAndChallenge } from '../model/challenge.ts';
import type { Course, Drill, Lesson, Task } from '../model/lesson.ts';
import { appendSuggestion } from '../model/suggest.ts';
import {
  describeLabShortfall,
  findDueDrill,
  fitsLab,
  getCurrentLesson,
  getCurrentTask,
  getLessonStatus,
  getLessonsNeedingMoreMemory,
  getPendingDrills,
  type Progress,
} from './progress.ts';

const formatIds = (items: readonly { readonly id: string }[]): string =>
  items.map(({ id }) => id).join(', ');

/**
 * Returns the lesson with the given id or number. If `name` is undefined, returns the lesson that
 * the learner is currently working on.
 * @throws HalabError (exit 2) if the lesson does not exist, has unfinished prerequisites, or needs
 * more VMs or memory than the lab has.
 */
export function pickLesson(
  labName: string,
  course: Course,
  progress: Progress,
  name: string | undefined,
): Lesson {
  const lesson = getLessonOrCurrent(labName, course, progress, name);
  assertLessonFitsLab(course, lesson);
  if (getLessonStatus(course, progress, lesson.id) === 'locked') {
    throw usageError(
      `The lesson "${lesson.title}" is still locked.`,
      `The lesson unlocks when you have finished ${lesson.requires.join(' and ')}. To skip the earlier lessons, run: ${halabCommand(labName, `reset ${lesson.id}`)}`,
    );
  }
  return lesson;
}

/**
 * Throws unless the learner has started the lesson. Starting a lesson runs its setup scripts, and
 * halab cannot check the learner's work before those scripts have run. A lesson without setup
 * scripts is always accepted.
 * @throws HalabError (exit 2) if the lesson has setup scripts and has not been started.
 */
export function assertLessonStarted(
  labName: string,
  course: Course,
  progress: Progress,
  lesson: Lesson,
): void {
  if (lesson.start === null || getLessonStatus(course, progress, lesson.id) !== 'open') return;
  throw usageError(
    `You have not started the lesson "${lesson.title}" yet. When you start it, halab prepares the VMs with this setup step: "${lesson.start.description}".`,
    `To start the lesson, run: ${halabCommand(labName, 'learn')}`,
  );
}

/** Returns advice on creating a second lab that has enough VMs and memory for the lesson. */
export function suggestLargerLab(course: Course, lesson: Lesson): string {
  const { machines, memory = 0 } = lesson;
  const up = `up --course ${course.name}`;
  const args = getLessonsNeedingMoreMemory(course).includes(lesson)
    ? `--lab larger ${up} --machines ${course.machineCount} --memory ${memory}`
    : `--lab three ${up} --machines ${machines}${memory > machineMemoryMiB.default ? ` --memory ${memory}` : ''}`;
  return `To create a second, larger lab, run: ${halabCommand(null, args)}`;
}

/**
 * Ensures that the lab is large enough for a lesson.
 * @throws HalabError (exit 2) if the lab has too few VMs or too little memory.
 */
export function assertLessonFitsLab(course: Course, lesson: Lesson): void {
  if (fitsLab(course, lesson)) return;
  throw usageError(
    `This lab is too small for the lesson "${lesson.title}". ${describeLabShortfall(course, lesson)}`,
    suggestLargerLab(course, lesson),
  );
}

/**
 * Returns the lesson with the given id or number, even if its prerequisites are unfinished. If
 * `name` is undefined, returns the lesson that the learner is currently working on.
 * @throws HalabError (exit 2) if the lesson is unknown or no lesson is left to do.
 */
export function getLessonOrCurrent(
  labName: string,
  course: Course,
  progress: Progress,
  name: string | undefined,
): Lesson {
  if (name === undefined) {
    const lesson = getCurrentLesson(course, progress);
    if (lesson !== null) return lesson;
    const [remaining] = getLessonsNeedingMoreMemory(course);
    if (remaining !== undefined) assertLessonFitsLab(course, remaining);
    throw usageError(
      'You have finished the course.',
      `To read a lesson again, run: ${halabCommand(labName, 'learn LESSON')}`,
    );
  }
  return getLesson(course, name);
}

/**
 * Finds a lesson by its id or its 1-based number.
 * @throws HalabError (exit 2) if there is no such lesson.
 */
export function getLesson({ lessons }: Course, name: string): Lesson {
  const lesson = lessons.find(({ id }, index) => id === name || String(index + 1) === name);
  if (lesson !== undefined) return lesson;
  const ids = lessons.map(({ id }) => id);
  throw usageError(
    appendSuggestion(`There is no lesson "${name}"`, name, ids),
    `Available lessons: ${ids.join(', ')}.`,
  );
}

/**
 * Returns the named task, or the lesson's first unfinished task if no name is given.
 * @throws HalabError (exit 2) if the task is unknown or all tasks are done.
 */
export function pickTask(
  labName: string,
  lesson: Lesson,
  progress: Progress,
  name: string | undefined,
): Task {
  const { challenge } = progress;
  const isChallengeReady = challenge?.lesson === lesson.id && challenge.phase !== 'changing';
  const tasks = isChallengeReady ? listTasksAndChallenge(lesson) : lesson.tasks;
  const task =
    name === undefined ? getCurrentTask(lesson, progress) : tasks.find(({ id }) => id === name);
  if (task !== undefined && task !== null) return task;
  if (name !== undefined)
    throw usageError(
      `The lesson "${lesson.title}" has no task "${name}".`,
      `Available tasks: ${formatIds(tasks)}.`,
    );
  throw usageError(
    `All tasks of "${lesson.title}" are done.`,
    getPendingDrills(lesson, progress).length > 0
      ? `Run the lesson's drill: ${halabCommand(labName, 'drill')}`
      : `To check a task again, run "${halabCommand(labName, 'check TASK')}". To continue with the course, run: ${halabCommand(labName, 'learn')}`,
  );
}

/**
 * Returns the named drill (a guided failure test) of a lesson. If `name` is undefined, returns the
 * first drill that the learner has not passed yet. If the learner has passed every drill, returns
 * the lesson's first drill.
 * @throws HalabError (exit 2) if there is no such drill.
 */
export function pickDrill(
  labName: string,
  lesson: Lesson,
  progress: Progress,
  name: string | undefined,
): Drill {
  const drill =
    name === undefined
      ? (findDueDrill(lesson, progress) ??
        getPendingDrills(lesson, progress)[0] ??
        lesson.drills[0])
      : lesson.drills.find(({ id }) => id === name);
  if (drill !== undefined) return drill;
  if (lesson.drills.length === 0)
    throw usageError(
      `The lesson "${lesson.title}" has no drill.`,
      `To list the lessons, run: ${halabCommand(labName, 'lessons')}`,
    );
  throw usageError(
    `The lesson "${lesson.title}" has no drill "${name}".`,
    `Available drills: ${formatIds(lesson.drills)}.`,
  );
}
