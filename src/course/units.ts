import { unitsOf as unitsOfAgent } from './agents/index.ts';
import { fullUnitName } from './agents/service.ts';
import type { CheckSpec } from './checks/index.ts';
import type { Course } from './lesson.ts';

/** All checks of a course: of its lessons' starts, tasks and drills. */
export const checksOf = (course: Course): CheckSpec[] =>
  course.lessons.flatMap(({ entry, tasks, drills }) => [
    ...entry,
    ...tasks.flatMap((task) => task.checks),
    ...drills.flatMap(({ then, never = [], after }) => [...then, ...never, ...after]),
  ]);

/** Full names of the systemd units that a course's checks look at, and of those that start what its resources start, for `observe` to ask about. */
export const unitsOf = (course: Course): string[] => [
  ...new Set(
    checksOf(course).flatMap(({ unit, resource }) => [
      ...(unit === undefined ? [] : [fullUnitName(unit.name)]),
      ...(resource === undefined ? [] : unitsOfAgent(resource.agent, resource.with)),
    ]),
  ),
];
