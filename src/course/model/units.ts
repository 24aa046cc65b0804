import type { CheckSpec } from '../../checks/index.ts';
import { listCheckUnits } from '../../checks/units.ts';
import { listTasksAndChallenge } from './challenge.ts';
import type { Course, Lesson } from './lesson.ts';

/**
 * Returns every check (a condition that halab verifies on the VMs) that a lesson defines. The
 * result includes the lesson's preconditions, and the checks of all tasks and drills.
 */
export const listLessonChecks = (lesson: Lesson): CheckSpec[] => [
  ...lesson.entry,
  ...listTasksAndChallenge(lesson).flatMap(({ checks }) => checks),
  ...lesson.drills.flatMap(({ then = [], never = [], after }) => [...then, ...never, ...after]),
];

/**
 * Lists the systemd units that a course's checks depend on, so that halab can read the state of
 * those units from the VMs. A check may name a unit directly, or name a cluster resource that runs
 * the unit. Each returned name includes its suffix, as in "apache2.service".
 */
export function listCourseUnits(course: Course): readonly string[] {
  const units =
    unitsByCourse.get(course) ?? listCheckUnits(course.lessons.flatMap(listLessonChecks));
  unitsByCourse.set(course, units);
  return units;
}

/** Every poll and every view of a lab needs the units. */
const unitsByCourse = new WeakMap<Course, readonly string[]>();
