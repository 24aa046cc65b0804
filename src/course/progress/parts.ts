import type { Course, Lesson, Part } from '../model/lesson.ts';
import { selectFlavour } from '../text/layers.ts';
import {
  fitsLab,
  getFlavour,
  getLessonProgress,
  getLessonStatus,
  getPrerequisites,
  type Progress,
  unlocksDependents,
} from './progress.ts';

export interface PartWithLessons extends Part {
  readonly lessons: readonly Lesson[];
}

/** Lists the parts of a course. A course that declares none has one part, whose title is ''. */
export function listParts({ parts = [], lessons }: Course): PartWithLessons[] {
  if (parts.length === 0) return [{ title: '', from: '', optional: false, summary: '', lessons }];
  const starts = parts.map(({ from }) => lessons.findIndex(({ id }) => id === from));
  return parts.map((part, index) => ({
    ...part,
    lessons: lessons.slice(starts[index], starts[index + 1]),
  }));
}

/** Returns the title of a part with its duration, as in "Core (about 3.5 hours)". */
export function describePart({
  title,
  lessons,
}: Pick<PartWithLessons, 'title' | 'lessons'>): string {
  const halfHours = Math.round(lessons.reduce((sum, { minutes }) => sum + minutes, 0) / 30);
  return `${title} (about ${halfHours > 2 ? `${halfHours / 2} hours` : 'an hour'})`;
}

export const findPart = (course: Course, lesson: Lesson): PartWithLessons | undefined =>
  listParts(course).find(({ lessons }) => lessons.some(({ id }) => id === lesson.id));

/**
 * Returns Markdown about what the learner has built and measured in a part. Returns '' unless the
 * lesson is done, and is the last of a part that has a summary.
 */
export function describePartEnd(course: Course, progress: Progress, lesson: Lesson): string {
  const part = findPart(course, lesson);
  const lessons = part?.lessons.filter((other) => fitsLab(course, other)) ?? [];
  const isFinished = lessons.every(({ id }) =>
    unlocksDependents(getLessonStatus(course, progress, id)),
  );
  const isDone = getLessonStatus(course, progress, lesson.id) === 'done';
  if (!part?.summary || lessons.at(-1)?.id !== lesson.id || !isDone) return '';
  const rows = lessons.flatMap(({ id, title, drills }) =>
    drills.flatMap((drill) => {
      const seconds = getLessonProgress(progress, id).drills[drill.id]?.outageSeconds;
      // An outage that lasts as long as its fault says nothing about the cluster's speed.
      if (typeof seconds !== 'number' || drill.outage?.maxSeconds === null) return [];
      return `| ${title} | ${drill.title} | ${seconds.toFixed(1)} s |`;
    }),
  );
  const table = ['| Lesson | Drill | Your outage |', '|---|---|--:|', ...rows].join('\n');
  const heading = `## ${isFinished ? 'You have finished' : 'This is the end of'} "${part.title}"`;
  return [
    heading,
    ...(rows.length > 0 ? [table] : []),
    selectFlavour(part.summary, getFlavour(progress)),
  ].join('\n\n');
}

/**
 * Lists the lessons whose work on the VMs may get in the way of an optional lesson. Optional lessons
 * can be taken in any order, so each relies on a cluster that has only its prerequisites.
 */
export function listConflictingLessons(
  course: Course,
  lesson: Lesson,
  workedOn: readonly Lesson[],
): Lesson[] {
  if (findPart(course, lesson)?.optional !== true) return [];
  const allowed = [lesson, ...getPrerequisites(course, lesson)].map(({ id }) => id);
  return workedOn.filter(({ id }) => !allowed.includes(id));
}
