import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { builtInCourses, courseFolder } from '../../course/courses.ts';
import { lessonJsonSchema, lintCourse } from '../../course/load.ts';
import { newLesson } from '../../course/new-lesson.ts';
import { problemLine } from '../../course/problem.ts';
import { ExitCode } from '../../util/errors.ts';
import { packageRoot } from '../../util/paths.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { type GlobalOptions, say, sayJson } from './context.ts';

/** Lists what is wrong in a course: the one that is named, or the one in this folder, or else all that halab comes with. Exit code 1 when something is. */
export async function lessonLint(
  _global: GlobalOptions,
  folder: string | undefined,
): Promise<ExitCode> {
  const own = folder ?? (existsSync('course.yaml') ? '.' : undefined);
  const courses = own === undefined ? builtInCourses().map(courseFolder) : [own];
  let isSound = true;
  for (const course of courses) {
    const problems = lintCourse(course);
    if (problems.length === 0) say(`${course}: no problems.`);
    else isSound = false;
    for (const problem of problems) say(problemLine(problem));
  }
  return isSound ? ExitCode.success : ExitCode.failed;
}

/** Begins a lesson, for its author to fill in. */
export async function lessonNew(
  _global: GlobalOptions,
  id: string,
  folder = '.',
): Promise<ExitCode> {
  const made = newLesson(folder, id);
  say(`${made} is begun, and last in course.yaml. Fill in what says TODO.`);
  say(`How to write one: ${join(packageRoot, 'docs', 'authoring.md')}`);
  say(
    `Then: ${formatShellCommand(['halab', 'lesson', 'lint', ...(folder === '.' ? [] : [folder])])}`,
  );
  return ExitCode.success;
}

export async function lessonSchema(): Promise<ExitCode> {
  sayJson(lessonJsonSchema());
  return ExitCode.success;
}
