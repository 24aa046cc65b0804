import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { defaultCourse } from '../../lab/state/layout.ts';
import { usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { getHalabHome, lessonsDir } from '../../util/paths.ts';
import { appendSuggestion } from './suggest.ts';

/** Lists the courses that ship with halab in lessons/, with the default course first. */
export const listBuiltInCourses = (): string[] => [
  defaultCourse,
  ...findCourses(lessonsDir).filter((name) => name !== defaultCourse),
];

/**
 * Returns the directory in which halab stores the courses that the user has added. `halab course
 * add` copies each course there, so the user may delete the original afterwards.
 */
export const getAddedCoursesDir = (): string => join(getHalabHome(), 'courses');

/** Lists the names of all available courses: first the built-in ones, then the added ones. */
export const listCourses = (): string[] => [
  ...listBuiltInCourses(),
  ...findCourses(getAddedCoursesDir()),
];

/**
 * Returns whether a string is a valid course name: up to 31 lowercase letters, digits and hyphens,
 * starting with a letter. Lab names follow the same rule, because a lab is often named after its
 * course.
 */
export const isCourseName = (name: string): boolean => /^[a-z][a-z0-9-]{0,30}$/.test(name);

function findCourses(dir: string): string[] {
  if (!existsSync(dir)) return [];
  return readdirSync(dir)
    .filter((name) => isCourseName(name) && existsSync(join(dir, name, 'course.yaml')))
    .sort();
}

/**
 * Returns the directory of a built-in or added course.
 * @throws HalabError (exit 2) if no course has this name.
 */
export function getCourseDir(name: string): string {
  if (listBuiltInCourses().includes(name)) return join(lessonsDir, name);
  if (findCourses(getAddedCoursesDir()).includes(name)) return join(getAddedCoursesDir(), name);
  throw usageError(
    appendSuggestion(`There is no course "${name}"`, name, listCourses()),
    existsSync(join(name, 'course.yaml'))
      ? `To use the course in the directory "${name}", write its path as "./${name}". To list the installed courses, run: ${halabCommand(null, 'courses')}`
      : `To list the courses, run: ${halabCommand(null, 'courses')}`,
  );
}
