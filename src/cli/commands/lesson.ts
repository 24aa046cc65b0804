import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { buildJsonSchema } from '../../course/authoring/json-schema.ts';
import { createLesson } from '../../course/authoring/scaffold.ts';
import { lintCourse } from '../../course/load/load.ts';
import { getCourseDir, listBuiltInCourses } from '../../course/model/courses.ts';
import type { FileKind } from '../../course/model/file-names.ts';
import { formatDiagnostic } from '../../course/yaml/diagnostic.ts';
import { ExitCode } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { packageRoot } from '../../util/paths.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { type GlobalOptions, print, printJson, printText } from '../context.ts';

/**
 * Validates the lesson files of the course in `dir` and prints any errors. If `dir` is omitted, the
 * course in the current directory is validated. If that directory contains no course, all built-in
 * courses are validated instead. Returns exit code 1 if there are errors.
 */
export async function runLessonLintCommand(
  _global: GlobalOptions,
  dir: string | undefined,
): Promise<ExitCode> {
  const courseDir = dir ?? (existsSync('course.yaml') ? '.' : undefined);
  const courses = courseDir === undefined ? listBuiltInCourses().map(getCourseDir) : [courseDir];
  let isValid = true;
  for (const course of courses) {
    const problems = lintCourse(course);
    if (problems.length === 0) print(`${course}: no problems.`);
    else isValid = false;
    for (const problem of problems) print(formatDiagnostic(problem));
  }
  return isValid ? ExitCode.success : ExitCode.failed;
}

/** Creates the skeleton of a new lesson and appends it to course.yaml. */
export async function runLessonNewCommand(
  _global: GlobalOptions,
  id: string,
  dir = '.',
): Promise<void> {
  const lessonDir = createLesson(dir, id);
  printText(
    `Created ${lessonDir} and added it to the end of course.yaml. Fill in the parts marked TODO.`,
  );
  print(`Authoring guide: ${join(packageRoot, 'docs', 'authors', 'writing-a-course.md')}`);
  printText(
    `Then check the lesson for errors: ${halabCommand(null, formatShellCommand(['lesson', 'lint', ...(dir === '.' ? [] : [dir])]))}`,
  );
}

export async function runLessonSchemaCommand(_: GlobalOptions, kind: FileKind): Promise<void> {
  printJson(buildJsonSchema(kind));
}
