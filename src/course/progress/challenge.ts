import { usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import type { Challenge, Course, Lesson } from '../model/lesson.ts';
import { getLessonProgress, getLessonStatus, type Progress } from './progress.ts';

/**
 * Returns whether a lesson has a challenge, is done, and was the last lesson to change the VMs. A
 * challenge is written for the cluster that its lesson has built.
 */
export const canStartChallenge = (course: Course, progress: Progress, lesson: Lesson): boolean =>
  lesson.challenge !== undefined &&
  getLessonStatus(course, progress, lesson.id) === 'done' &&
  hasChangedMachinesLast(course, progress, lesson);

/** Returns true if no other lesson has changed the VMs since the learner worked on this one. */
export function hasChangedMachinesLast(
  course: Course,
  progress: Progress,
  lesson: Lesson,
): boolean {
  const getLastChangeMs = ({ id, start, requires }: Lesson): number => {
    const { enteredAt, skippedAt, tasks } = getLessonProgress(progress, id);
    const times = Object.values(tasks).map(({ doneAt }) => doneAt);
    // Opening a skipped lesson changes nothing. Neither does the next lesson without setup scripts.
    if (
      enteredAt !== null &&
      skippedAt === null &&
      (start !== null || !requires.includes(lesson.id))
    )
      times.push(enteredAt);
    return Math.max(...times.map(Date.parse));
  };
  return course.lessons.every((other) => getLastChangeMs(other) <= getLastChangeMs(lesson));
}

/**
 * Returns the challenge that the learner can start now, with its lesson.
 * @throws HalabError (exit 2) if there is none among `lessons`.
 */
export function pickChallenge(
  labName: string,
  course: Course,
  progress: Progress,
  lessons = course.lessons,
): { readonly lesson: Lesson; readonly challenge: Challenge } {
  const lesson = lessons.findLast((candidate) => canStartChallenge(course, progress, candidate));
  if (lesson?.challenge !== undefined) return { lesson, challenge: lesson.challenge };
  const ids = course.lessons.filter(({ challenge }) => challenge !== undefined).map(({ id }) => id);
  throw usageError(
    ids.length === 0
      ? 'This course has no challenges.'
      : `No challenge can start now. A challenge needs the cluster as it is when you have just finished its lesson. To take an earlier challenge, reset its lesson and finish it again. These lessons have one: ${ids.join(', ')}.`,
    `To continue with the course, run: ${halabCommand(labName, 'learn')}`,
  );
}
