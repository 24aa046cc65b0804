import { CHALLENGE_ID } from '../model/challenge.ts';
import { COLD_START_ID } from '../model/cold-start.ts';
import type { Flavour } from '../model/flavours.ts';
import type { Course, Drill, Lesson, Task } from '../model/lesson.ts';
import type { Progress, SavedTimeline } from './progress-schema.ts';

export type { Progress } from './progress-schema.ts';

type LessonProgress = Progress['lessons'][string];

export const createEmptyProgress = (): Progress => ({ format: 1, chosen: null, lessons: {} });

const emptyLesson: LessonProgress = {
  enteredAt: null,
  skippedAt: null,
  tasks: {},
  drills: {},
  hints: {},
};

/**
 * Returns `object[key]`, or undefined if the key is only inherited. Keys are lesson and task ids,
 * and an id such as "constructor" must not find a member of `Object.prototype`.
 */
const getOwnProperty = <Value>(
  object: Readonly<Record<string, Value>>,
  key: string,
): Value | undefined => (Object.hasOwn(object, key) ? object[key] : undefined);

/** Returns the record of a lesson, which is empty if the learner has not touched the lesson. */
export const getLessonProgress = (progress: Progress, lesson: string): LessonProgress =>
  getOwnProperty(progress.lessons, lesson) ?? emptyLesson;

/** Returns true if a lesson is started and has a finished task. A reset alone also starts it. */
export const isLessonUnderWay = (course: Course, progress: Progress, lesson: string): boolean =>
  getLessonStatus(course, progress, lesson) === 'started' &&
  Object.keys(getLessonProgress(progress, lesson).tasks).length > 0;

const updateLesson = (
  progress: Progress,
  lesson: string,
  changes: Partial<LessonProgress>,
): Progress => ({
  ...progress,
  lessons: {
    ...progress.lessons,
    [lesson]: { ...getLessonProgress(progress, lesson), ...changes },
  },
});

/**
 * Returns a copy of the learner's progress in which the given lesson is the current lesson and is
 * marked as started.
 * @param at The current time. It is saved as the lesson's start time, unless the lesson already has
 * a start time.
 */
export const markLessonEntered = (progress: Progress, lesson: string, at: Date): Progress =>
  updateLesson({ ...progress, chosen: lesson }, lesson, {
    enteredAt: getLessonProgress(progress, lesson).enteredAt ?? at.toISOString(),
  });

/**
 * Returns a copy of the learner's progress in which the given lesson is the current lesson. Unlike
 * `markLessonEntered`, it does not mark the lesson as started. It is used when the lesson's setup
 * scripts could not run.
 */
export const selectLesson = (progress: Progress, lesson: string): Progress => ({
  ...progress,
  chosen: lesson,
});

/**
 * Returns a copy of the learner's progress in which the task is marked as done. If the task was
 * already done, the progress is returned unchanged.
 * @param evidence Text that describes what the task's checks observed.
 */
export function markTaskDone(
  progress: Progress,
  lesson: string,
  task: string,
  evidence: string,
  at: Date,
): Progress {
  if (isTaskDone(progress, lesson, task)) return progress;
  const { tasks, drills } = getLessonProgress(progress, lesson);
  // An earlier cold start has not tested the work of this task.
  const { [COLD_START_ID]: _, ...otherDrills } = drills;
  const result: (typeof tasks)[string] = { doneAt: at.toISOString(), evidence };
  if (wasSolutionShown(progress, lesson, task)) result.help = 'solution';
  else if (countHintsShown(progress, lesson, task) > 0) result.help = 'hints';
  return updateLesson(progress, lesson, {
    tasks: { ...tasks, [task]: result },
    drills: task === CHALLENGE_ID ? drills : otherDrills,
  });
}

/**
 * Returns a copy of the learner's progress in which a drill (a guided failure test) is marked as
 * passed. Any earlier result of that drill is replaced.
 * @param outage The service outage during the drill, or null if the drill does not measure outages.
 */
export function markDrillPassed(
  progress: Progress,
  lesson: string,
  drill: string,
  outage: (SavedTimeline & { readonly seconds: number }) | null,
  at: Date,
): Progress {
  const timeline = outage && {
    client: outage.client,
    parts: outage.parts,
    causes: outage.causes,
    lines: outage.lines,
    longestSeconds: outage.longestSeconds,
    intervals: outage.intervals,
  };
  const passed = {
    passedAt: at.toISOString(),
    outageSeconds: outage?.seconds ?? null,
    ...(timeline && { timeline }),
  };
  return updateLesson(progress, lesson, {
    drills: { ...getLessonProgress(progress, lesson).drills, [drill]: passed },
  });
}

/** Returns how many hints of a task the learner has seen. */
export const countHintsShown = (progress: Progress, lesson: string, task: string): number =>
  getOwnProperty(getLessonProgress(progress, lesson).hints, task) ?? 0;

/**
 * Records that the learner has seen one more hint for a task. Returns an updated copy of the
 * learner's progress.
 */
export const markHintShown = (progress: Progress, lesson: string, task: string): Progress =>
  updateLesson(progress, lesson, {
    hints: {
      ...getLessonProgress(progress, lesson).hints,
      [task]: countHintsShown(progress, lesson, task) + 1,
    },
  });

export const wasSolutionShown = (progress: Progress, lesson: string, task: string): boolean =>
  getLessonProgress(progress, lesson).solutionsShown?.includes(task) === true;

/** Records that the learner has seen the commands that solve a task. */
export function markSolutionShown(progress: Progress, lesson: string, task: string): Progress {
  if (wasSolutionShown(progress, lesson, task)) return progress;
  const { solutionsShown = [] } = getLessonProgress(progress, lesson);
  return updateLesson(progress, lesson, { solutionsShown: [...solutionsShown, task] });
}

export const isTaskDone = (progress: Progress, lesson: string, task: string): boolean =>
  Object.hasOwn(getLessonProgress(progress, lesson).tasks, task);

/** Lists the drills of a lesson that have not passed yet. */
export const getPendingDrills = (lesson: Lesson, progress: Progress): Drill[] =>
  lesson.drills.filter(
    ({ id }) => !Object.hasOwn(getLessonProgress(progress, lesson.id).drills, id),
  );

/** Returns a drill that comes before the next task, unless it has passed or is postponed. */
export function findDueDrill(lesson: Lesson, progress: Progress): Drill | undefined {
  const nextIndex = lesson.tasks.findIndex(({ id }) => !isTaskDone(progress, lesson.id, id));
  const previous = lesson.tasks[nextIndex - 1];
  const { postponedDrills = [] } = getLessonProgress(progress, lesson.id);
  return getPendingDrills(lesson, progress).find(
    ({ id, follows }) => previous && follows === previous.id && !postponedDrills.includes(id),
  );
}

/** Returns the drill that is the learner's next step, or undefined if that is a task or nothing. */
export const findNextDrill = (lesson: Lesson, progress: Progress): Drill | undefined =>
  getCurrentTask(lesson, progress) === null
    ? getPendingDrills(lesson, progress)[0]
    : findDueDrill(lesson, progress);

/** Puts off the drill that is due, if there is one, until after the lesson's last task. */
export function postponeDueDrill(progress: Progress, lesson: Lesson): Progress {
  const drill = findDueDrill(lesson, progress);
  if (drill === undefined) return progress;
  const { postponedDrills = [] } = getLessonProgress(progress, lesson.id);
  return updateLesson(progress, lesson.id, { postponedDrills: [...postponedDrills, drill.id] });
}

/** Returns the tool whose commands the learner sees. */
export const getFlavour = ({ flavour }: Progress): Flavour => flavour ?? 'pcs';

/** Returns the open challenge or the first unfinished task of a lesson, or null if it has neither. */
export function getCurrentTask(lesson: Lesson, progress: Progress): Task | null {
  const { challenge } = progress;
  if (challenge?.lesson === lesson.id && challenge.phase === 'open')
    return lesson.challenge ?? null;
  return lesson.tasks.find(({ id }) => !isTaskDone(progress, lesson.id, id)) ?? null;
}

const isDone = (lesson: Lesson, progress: Progress): boolean =>
  lesson.tasks.every(({ id }) => isTaskDone(progress, lesson.id, id)) &&
  getPendingDrills(lesson, progress).length === 0;

/**
 * Returns whether the lab has at least as many VMs as the lesson needs. A course is always loaded
 * for a specific lab, so the `Course` object holds the lab's VM count.
 */
export const hasEnoughMachines = ({ machineCount }: Course, { machines }: Lesson): boolean =>
  machines <= machineCount;

const hasEnoughMemory = ({ memory = Infinity }: Course, lesson: Lesson): boolean =>
  (lesson.memory ?? 0) <= memory;

/**
 * Returns whether the lab has enough VMs and enough memory for a lesson. A course is always loaded
 * for a specific lab, so the `Course` object holds the lab's size.
 */
export const fitsLab = (course: Course, lesson: Lesson): boolean =>
  hasEnoughMachines(course, lesson) && hasEnoughMemory(course, lesson);

/**
 * Lists the lessons for which the lab has enough VMs but too little memory. As long as there is
 * such a lesson, the course does not count as finished.
 */
export const getLessonsNeedingMoreMemory = (course: Course): Lesson[] =>
  course.lessons.filter(
    (lesson) => hasEnoughMachines(course, lesson) && !hasEnoughMemory(course, lesson),
  );

const ordinals = ['first', 'second', 'third', 'fourth', 'fifth'];

/**
 * Explains why the lab is too small for a lesson, for example "This lesson needs 3 VMs, but this lab
 * has 2." Call it only for a lesson that does not fit the lab.
 */
export function describeLabShortfall(course: Course, lesson: Lesson): string {
  const { machines, extraMachine, memory } = lesson;
  if (hasEnoughMachines(course, lesson))
    return `This lesson needs ${memory} MiB of memory per node, but this lab has ${course.memory} MiB.`;
  return `This lesson needs ${machines} VMs, but this lab has ${course.machineCount}.${extraMachine === undefined ? '' : ` The ${ordinals[machines - 1]} VM is ${extraMachine}.`}`;
}

/**
 * The status of a lesson:
 * - `unfit`: the lab has too few VMs or too little memory.
 * - `locked`: a required lesson is neither done nor skipped.
 * - `open`: the lesson can be started.
 * - `started`: the learner has entered the lesson or finished one of its tasks.
 * - `done`: all tasks and drills have passed.
 * - `skipped`: a reset jumped past the lesson.
 */
export type LessonStatus = 'unfit' | 'locked' | 'open' | 'started' | 'done' | 'skipped';

/**
 * Returns whether the learner may open a lesson that has this status. That is true unless the
 * lesson is locked or the lab is too small for it.
 */
export const canBeEntered = (status: LessonStatus): boolean =>
  status !== 'unfit' && status !== 'locked';

/**
 * Returns whether a lesson with this status unlocks the lessons that require it. That is true for
 * the statuses "done" and "skipped".
 */
export const unlocksDependents = (status: LessonStatus): boolean =>
  status === 'done' || status === 'skipped';

/**
 * Returns the status of a lesson, such as "locked" or "done". The status depends on the learner's
 * progress, and on whether the lab has enough VMs and memory for the lesson.
 * @throws Error if the course has no such lesson.
 */
export function getLessonStatus(
  course: Course,
  progress: Progress,
  lessonId: string,
): LessonStatus {
  const lesson = course.lessons.find(({ id }) => id === lessonId);
  if (lesson === undefined) throw new Error(`Unknown lesson: ${lessonId}`);
  if (!fitsLab(course, lesson)) return 'unfit';
  if (isDone(lesson, progress)) return 'done';
  const { enteredAt, skippedAt, tasks } = getLessonProgress(progress, lessonId);
  if (skippedAt !== null) return 'skipped';
  const isUnlocked = lesson.requires.every((required) =>
    unlocksDependents(getLessonStatus(course, progress, required)),
  );
  if (!isUnlocked) return 'locked';
  return enteredAt !== null || Object.keys(tasks).length > 0 ? 'started' : 'open';
}

/**
 * Returns the lesson that the learner should work on. This is the most recently selected lesson, if
 * that lesson is unlocked and unfinished. Otherwise it is the next such lesson after it, so that a
 * learner who started in mid-course continues from there. At the end of the course, the search
 * starts again at the first lesson. Returns null if no such lesson is left. A lesson whose
 * challenge occupies the VMs stays the current one until that challenge ends.
 */
export function getCurrentLesson(course: Course, progress: Progress): Lesson | null {
  const challenged = course.lessons.find(({ id }) => id === progress.challenge?.lesson);
  if (challenged?.challenge !== undefined) return challenged;
  const available = course.lessons.filter(({ id }) =>
    ['open', 'started'].includes(getLessonStatus(course, progress, id)),
  );
  const chosenIndex = course.lessons.findIndex(({ id }) => id === progress.chosen);
  const next = available.find((lesson) => course.lessons.indexOf(lesson) >= chosenIndex);
  return next ?? available[0] ?? null;
}

/** Lists the direct and indirect prerequisites of a lesson, in course order. */
export function getPrerequisites(course: Course, lesson: Lesson): Lesson[] {
  const required = new Set(lesson.requires);
  // Iterating over a set also visits the entries that the loop adds, and visits each only once.
  for (const id of required)
    for (const next of course.lessons.find((other) => other.id === id)?.requires ?? [])
      required.add(next);
  return course.lessons.filter(({ id }) => required.has(id));
}

/**
 * Lists the later lessons that depend on the given lesson, directly or indirectly. Only lessons in
 * which the learner has already finished a task or drill are included.
 */
export const getStartedDependents = (
  course: Course,
  progress: Progress,
  lesson: Lesson,
): Lesson[] =>
  course.lessons.filter(
    (later) =>
      getPrerequisites(course, later).includes(lesson) &&
      (Object.keys(getLessonProgress(progress, later.id).tasks).length > 0 ||
        Object.keys(getLessonProgress(progress, later.id).drills).length > 0),
  );

/**
 * Returns a copy of the learner's progress in which the given lesson starts over. The lesson
 * becomes the current lesson, and its task and drill results are cleared. Its unfinished
 * prerequisites are marked as skipped. Hints that the learner has already seen stay recorded.
 * @param options.forget If true, the results of all lessons that depend on this lesson are cleared
 * too.
 */
export function resetLessonProgress(
  course: Course,
  progress: Progress,
  lesson: Lesson,
  { forget, at }: { forget: boolean; at: Date },
): Progress {
  const lessonsToReopen = [
    lesson,
    ...(forget ? getStartedDependents(course, progress, lesson) : []),
  ];
  const reopened = lessonsToReopen.reduce(
    (updated, { id }) =>
      updateLesson(updated, id, {
        enteredAt: null,
        skippedAt: null,
        tasks: {},
        drills: {},
        postponedDrills: [],
      }),
    progress,
  );
  const skipped = getPrerequisites(course, lesson)
    .filter((prerequisite) => !isDone(prerequisite, reopened))
    .reduce(
      (updated, { id }) => updateLesson(updated, id, { skippedAt: at.toISOString() }),
      reopened,
    );
  return markLessonEntered(skipped, lesson.id, at);
}
