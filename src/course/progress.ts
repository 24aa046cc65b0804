import type { Course, Drill, Lesson, Task } from './lesson.ts';
import type { KeptTimeline, Progress } from './progress-record.ts';

export type { Progress } from './progress-record.ts';

type LessonProgress = Progress['lessons'][string];

export const emptyProgress = (): Progress => ({ format: 1, chosen: null, lessons: {} });

const emptyLesson: LessonProgress = {
  enteredAt: null,
  skippedAt: null,
  tasks: {},
  drills: {},
  hints: {},
};

/** A record's own entry: a lesson or a task may be called "constructor". */
const own = <Value>(record: Readonly<Record<string, Value>>, key: string): Value | undefined =>
  Object.hasOwn(record, key) ? record[key] : undefined;

const of = (progress: Progress, lesson: string): LessonProgress =>
  own(progress.lessons, lesson) ?? emptyLesson;

const change = (progress: Progress, lesson: string, part: Partial<LessonProgress>): Progress => ({
  ...progress,
  lessons: { ...progress.lessons, [lesson]: { ...of(progress, lesson), ...part } },
});

/** The learner opened the lesson: it becomes the current one, and keeps the time when it was first opened. */
export const lessonEntered = (progress: Progress, lesson: string, at: Date): Progress =>
  change({ ...progress, chosen: lesson }, lesson, {
    enteredAt: of(progress, lesson).enteredAt ?? at.toISOString(),
  });

/** The learner turned to the lesson, but what it begins with could not be done: it becomes the current one, and is still to be begun. */
export const lessonChosen = (progress: Progress, lesson: string): Progress => ({
  ...progress,
  chosen: lesson,
});

/** The task is done, for good; the first time and its evidence are kept. */
export function taskDone(
  progress: Progress,
  lesson: string,
  task: string,
  evidence: string,
  at: Date,
): Progress {
  if (isTaskDone(progress, lesson, task)) return progress;
  const { tasks } = of(progress, lesson);
  return change(progress, lesson, {
    tasks: { ...tasks, [task]: { doneAt: at.toISOString(), evidence } },
  });
}

/** The drill has passed; its newest outage is kept. `outage`: null for a drill that measures none. */
export function drillPassed(
  progress: Progress,
  lesson: string,
  drill: string,
  outage: (KeptTimeline & { readonly seconds: number }) | null,
  at: Date,
): Progress {
  const timeline = outage && { client: outage.client, parts: outage.parts, row: outage.row };
  const passed = {
    passedAt: at.toISOString(),
    outageSeconds: outage?.seconds ?? null,
    ...(timeline && { timeline }),
  };
  return change(progress, lesson, { drills: { ...of(progress, lesson).drills, [drill]: passed } });
}

/** How many hints of a task the learner has seen. */
export const hintsShown = (progress: Progress, lesson: string, task: string): number =>
  own(of(progress, lesson).hints, task) ?? 0;

/** The learner has seen one more hint of a task. */
export const hintShown = (progress: Progress, lesson: string, task: string): Progress =>
  change(progress, lesson, {
    hints: { ...of(progress, lesson).hints, [task]: hintsShown(progress, lesson, task) + 1 },
  });

export const isTaskDone = (progress: Progress, lesson: string, task: string): boolean =>
  Object.hasOwn(of(progress, lesson).tasks, task);

/** Drills of the lesson that have not passed yet. */
export const openDrills = (lesson: Lesson, progress: Progress): Drill[] =>
  lesson.drills.filter(({ id }) => !Object.hasOwn(of(progress, lesson.id).drills, id));

/** The first task of the lesson that is not done; null when all are. */
export const currentTask = (lesson: Lesson, progress: Progress): Task | null =>
  lesson.tasks.find(({ id }) => !isTaskDone(progress, lesson.id, id)) ?? null;

const isDone = (lesson: Lesson, progress: Progress): boolean =>
  currentTask(lesson, progress) === null && openDrills(lesson, progress).length === 0;

/** Whether a lab has as many machines as a lesson needs. */
export const hasMachines = ({ machineCount }: Course, { machines }: Lesson): boolean =>
  machines <= machineCount;

const hasMemory = ({ memory = Infinity }: Course, lesson: Lesson): boolean =>
  (lesson.memory ?? 0) <= memory;

/** Whether a lab has the machines that a lesson needs, and they the memory. */
export const fits = (course: Course, lesson: Lesson): boolean =>
  hasMachines(course, lesson) && hasMemory(course, lesson);

/** The lessons for which a lab lacks nothing but memory. With those left, its course is not finished. */
export const shortOfMemory = (course: Course): Lesson[] =>
  course.lessons.filter((lesson) => hasMachines(course, lesson) && !hasMemory(course, lesson));

/** What a lab lacks for a lesson that does not fit, to go on after "needs". */
export function machinesNeeded(course: Course, lesson: Lesson): string {
  const { machines, third, memory } = lesson;
  if (hasMachines(course, lesson))
    return `${memory} MiB of memory in each machine; those of this lab have ${course.memory}.`;
  return `${machines} machines; this lab has ${course.machineCount}.${third === undefined ? '' : ` The third is ${third}.`}`;
}

/**
 * locked: something that it requires is neither done nor skipped; open: may be begun; started; done: all tasks and drills;
 * skipped: a reset went past it; unfit: the lab has too few machines for it, or too small ones.
 */
export type LessonStatus = 'unfit' | 'locked' | 'open' | 'started' | 'done' | 'skipped';

/** Whether the learner may go to a lesson that stands so. */
export const canBeEntered = (status: LessonStatus): boolean =>
  status !== 'unfit' && status !== 'locked';

/** Whether a lesson that stands so opens those that require it. */
export const opensOthers = (status: LessonStatus): boolean =>
  status === 'done' || status === 'skipped';

/** @throws Error when the course has no such lesson. */
export function lessonStatus(course: Course, progress: Progress, lessonId: string): LessonStatus {
  const lesson = course.lessons.find(({ id }) => id === lessonId);
  if (lesson === undefined) throw new Error(`no lesson ${lessonId}`);
  if (!fits(course, lesson)) return 'unfit';
  if (isDone(lesson, progress)) return 'done';
  const { enteredAt, skippedAt, tasks } = of(progress, lessonId);
  if (skippedAt !== null) return 'skipped';
  const open = lesson.requires.every((required) =>
    opensOthers(lessonStatus(course, progress, required)),
  );
  if (!open) return 'locked';
  return enteredAt !== null || Object.keys(tasks).length > 0 ? 'started' : 'open';
}

/** The lesson that the learner chose if it is not done, else the first that is not done; null when the course is finished. */
export function currentLesson(course: Course, progress: Progress): Lesson | null {
  const left = course.lessons.filter(({ id }) =>
    ['open', 'started'].includes(lessonStatus(course, progress, id)),
  );
  return left.find(({ id }) => id === progress.chosen) ?? left[0] ?? null;
}

/** All that a lesson stands on, in the course's order. */
export function lessonsBefore(course: Course, lesson: Lesson): Lesson[] {
  const wanted = new Set<string>();
  const want = (id: string): void => {
    // Once each: a hundred lessons that all require all before them have more ways than can be walked.
    if (wanted.has(id)) return;
    wanted.add(id);
    course.lessons.find((candidate) => candidate.id === id)?.requires.forEach(want);
  };
  lesson.requires.forEach(want);
  return course.lessons.filter(({ id }) => wanted.has(id));
}

/** Lessons that stand on this one and of which something is done. */
export const begunAfter = (course: Course, progress: Progress, lesson: Lesson): Lesson[] =>
  course.lessons.filter(
    (later) =>
      lessonsBefore(course, later).includes(lesson) &&
      (Object.keys(of(progress, later.id).tasks).length > 0 ||
        Object.keys(of(progress, later.id).drills).length > 0),
  );

/**
 * The machines are back at the start of a lesson: its tasks and drills are open again, it is the
 * current lesson, and what it stands on counts as skipped where it was not done. With `forget`, what
 * was done in lessons that stand on it is open again too. Hints stay shown.
 */
export function lessonReset(
  course: Course,
  progress: Progress,
  lesson: Lesson,
  { forget, at }: { forget: boolean; at: Date },
): Progress {
  const undone = [lesson, ...(forget ? begunAfter(course, progress, lesson) : [])];
  const open = undone.reduce(
    (now, { id }) => change(now, id, { enteredAt: null, skippedAt: null, tasks: {}, drills: {} }),
    progress,
  );
  const skipped = lessonsBefore(course, lesson)
    .filter((before) => !isDone(before, open))
    .reduce((now, { id }) => change(now, id, { skippedAt: at.toISOString() }), open);
  return lessonEntered(skipped, lesson.id, at);
}
