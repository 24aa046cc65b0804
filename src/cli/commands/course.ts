import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { courseOf } from '../../app/session/kept-course.ts';
import { addCourse, removeCourse } from '../../course/add-course.ts';
import { packed, unpacked } from '../../course/archive.ts';
import { courseFolder, courseNames, isCourseName } from '../../course/courses.ts';
import { lintCourse } from '../../course/load.ts';
import { newCourse } from '../../course/new-lesson.ts';
import { LessonError } from '../../course/problem.ts';
import { createStubLab } from '../../lab/lab.ts';
import { ExitCode } from '../../util/errors.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { renderScripts } from '../terminal/render.ts';
import { type GlobalOptions, say, sayAside } from './context.ts';

/**
 * The name of the course that an option means: a name as it is, of which it is only seen later whether there is such a course,
 * or a folder or a file, which is added. A word is always a name: else a folder here would be taken at times, and at times
 * the copy that was made of it.
 * @throws HalabError (exit 2) when it cannot be added.
 */
export async function nameOfCourse(text: string): Promise<string> {
  if (isCourseName(text)) return text;
  const { name, said } = await added(text);
  sayAside(said);
  return name;
}

async function added(source: string): Promise<{ name: string; said: string }> {
  const before = courseNames();
  const name = await addCourse(source);
  const how = before.includes(name) ? 'is added, in the place of the one before' : 'is added';
  return { name, said: `The course "${name}" ${how}.` };
}

/** Adds a course from a folder or a file. Nothing of it runs on this computer. */
export async function courseAdd(_global: GlobalOptions, source: string): Promise<ExitCode> {
  const { name, said } = await added(source);
  say(said);
  say(`What it can run on the lab's machines: halab course show ${name}`);
  say(`Learn it in a lab of its own: halab --lab ${name} up --course ${name}`);
  return ExitCode.success;
}

/** Shows what a course can run on the machines. Of the lessons that it shares with halab's courses nothing is told. */
export async function courseShow(_global: GlobalOptions, name: string): Promise<ExitCode> {
  const folder = courseFolder(name);
  const { lessons } = await courseOf(createStubLab('any', { course: name }));
  say(renderScripts(lessons.filter(({ id }) => existsSync(join(folder, id)))));
  return ExitCode.success;
}

export async function courseRemove(_global: GlobalOptions, name: string): Promise<ExitCode> {
  removeCourse(name);
  say(`Removed: ${name}.`);
  return ExitCode.success;
}

/** Begins a course, for its author to fill in. */
export async function courseNew(_global: GlobalOptions, folder: string): Promise<ExitCode> {
  newCourse(folder);
  say(`${join(folder, 'course.yaml')} is begun: give the course a title.`);
  say(`Then its first lesson: ${formatShellCommand(['halab', 'lesson', 'new', 'LESSON', folder])}`);
  return ExitCode.success;
}

/** Makes one file of a course that has no mistakes. @throws LessonError when it has any. */
export async function coursePack(_global: GlobalOptions, folder = '.'): Promise<ExitCode> {
  const problems = lintCourse(folder);
  if (problems.length > 0) throw new LessonError(folder, problems);
  const archive = await packed(folder);
  // As who gets it will: what they would refuse is not handed out.
  const { name } = await unpacked(archive);
  const file = `${name}.tar.gz`;
  writeFileSync(file, archive);
  say(`${file} is the course. Who has it types: halab course add ${file}`);
  return ExitCode.success;
}
