import type { Course, Lesson } from '../../course/model/lesson.ts';
import { getPrerequisites } from '../../course/progress/progress.ts';
import {
  type Checkpoint,
  getLessonCheckpointName,
  isSavedByLearner,
} from '../lab/checkpoint-file.ts';

/**
 * How to reach a lesson's start: the checkpoint to restore (null to recreate the VMs), and the
 * lessons whose solutions then run, in order.
 */
export interface ResetRoute {
  readonly checkpoint: string | null;
  readonly lessonsToSolve: readonly Lesson[];
}

/**
 * Plans the quickest way to bring the VMs to the start of a lesson (the target). Returns a
 * checkpoint to restore, and the lessons whose solutions must run after the restore. If no
 * checkpoint is usable, `checkpoint` is null and the VMs must be recreated.
 *
 * The best choice is the target's own checkpoint. An earlier lesson's checkpoint is usable only if
 * it contains no configuration that the target does not need. This means that:
 * - Every prerequisite of the earlier lesson is also a prerequisite of the target.
 * - If the earlier lesson has setup scripts, that lesson is itself a prerequisite of the target.
 */
export function findResetRoute(
  course: Course,
  lesson: Lesson,
  checkpoints: readonly string[],
): ResetRoute {
  if (checkpoints.includes(getLessonCheckpointName(lesson.id)))
    return { checkpoint: getLessonCheckpointName(lesson.id), lessonsToSolve: [] };
  const prerequisites = getPrerequisites(course, lesson);
  const routes = course.lessons
    .slice(0, course.lessons.indexOf(lesson))
    .filter(
      (earlier) =>
        checkpoints.includes(getLessonCheckpointName(earlier.id)) &&
        (prerequisites.includes(earlier) || earlier.start === null) &&
        getPrerequisites(course, earlier).every((candidate) => prerequisites.includes(candidate)),
    )
    .map((earlier) => {
      const done = getPrerequisites(course, earlier);
      return {
        checkpoint: getLessonCheckpointName(earlier.id),
        lessonsToSolve: prerequisites.filter((candidate) => !done.includes(candidate)),
      };
    });
  const [shortest] = routes.toSorted((a, b) => a.lessonsToSolve.length - b.lessonsToSolve.length);
  return shortest ?? { checkpoint: null, lessonsToSolve: prerequisites };
}

/**
 * Decides whether a reset replaces the VMs with clones of the lesson's image. That deletes all
 * checkpoints of the lab, so the reset prefers the lesson's own checkpoint, and keeps those that
 * the learner saved if it can.
 * @param hasImage Whether the image exists already. Building it is worthwhile only if the VMs must
 * be recreated and lessons must be solved anyway.
 */
export function shouldCloneImage(
  lesson: Lesson,
  { checkpoint, lessonsToSolve }: ResetRoute,
  checkpoints: readonly Pick<Checkpoint, 'name' | 'lesson' | 'isImage'>[],
  hasImage: boolean,
): boolean {
  if (checkpoint === getLessonCheckpointName(lesson.id)) return false;
  if (checkpoint === null) return hasImage || lessonsToSolve.length > 0;
  return hasImage && !checkpoints.some(isSavedByLearner);
}
