import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { defaultCourse } from '../lab/layout.ts';
import { usageError } from '../util/errors.ts';
import { getHalabHome, lessonsDir } from '../util/paths.ts';
import { noSuch } from './suggest.ts';

/** The courses that halab comes with, the usual one first: each is a folder under lessons/. */
export const builtInCourses = (): string[] => [
  defaultCourse,
  ...coursesIn(lessonsDir).filter((name) => name !== defaultCourse),
];

/** Where copies of the courses from elsewhere lie: the folder or file from which one came may go. */
export const addedCoursesFolder = (): string => join(getHalabHome(), 'courses');

/** The names of all courses that a lab can be for: those that halab comes with, then those that were added. */
export const courseNames = (): string[] => [
  ...builtInCourses(),
  ...coursesIn(addedCoursesFolder()),
];

/** Whether a folder can be a course: a lab beside the first one may be called by its name too. */
export const isCourseName = (name: string): boolean => /^[a-z][a-z0-9-]{0,30}$/.test(name);

function coursesIn(folder: string): string[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder)
    .filter((name) => isCourseName(name) && existsSync(join(folder, name, 'course.yaml')))
    .sort();
}

/** The folder of a course. @throws HalabError (exit 2) when there is none of that name. */
export function courseFolder(name: string): string {
  if (builtInCourses().includes(name)) return join(lessonsDir, name);
  if (coursesIn(addedCoursesFolder()).includes(name)) return join(addedCoursesFolder(), name);
  throw usageError(
    noSuch(`There is no course "${name}"`, name, courseNames()),
    existsSync(join(name, 'course.yaml'))
      ? `The one in the folder here is ./${name}. All that were added: halab courses`
      : 'All of them: halab courses',
  );
}
