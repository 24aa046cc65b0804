import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadLabCourse } from '../../app/course/course-cache.ts';
import { addCourse, removeCourse } from '../../course/authoring/add-course.ts';
import { packCourse, unpackCourse } from '../../course/authoring/archive.ts';
import {
  listExamScripts,
  listIncidentScripts,
  listScripts,
} from '../../course/authoring/list-scripts.ts';
import { createCourse } from '../../course/authoring/scaffold.ts';
import { createCourseStubLab } from '../../course/load/course-topology.ts';
import { readAllVariants } from '../../course/load/exams.ts';
import { lintCourse } from '../../course/load/load.ts';
import { getCourseDir, isCourseName, listCourses } from '../../course/model/courses.ts';
import { LessonError } from '../../course/yaml/diagnostic.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { type GlobalOptions, print, printNotice, printText } from '../context.ts';
import { renderScripts } from '../terminal/render/course.ts';

/**
 * Converts the value of `--course` to a course name.
 *
 * If the value is a path to a directory or an archive, this function first adds that course to
 * halab. If the value is a plain name such as "pacemaker", the name is returned without validation.
 * A plain name is never treated as a path, even if the current directory has a subdirectory with
 * that name.
 * @throws HalabError (exit 2) if the course cannot be added.
 */
export async function resolveCourseOption(text: string): Promise<string> {
  if (isCourseName(text)) return text;
  const { name, message } = await addCourseWithMessage(text);
  printNotice(message);
  return name;
}

async function addCourseWithMessage(source: string): Promise<{ name: string; message: string }> {
  const existingNames = listCourses();
  const unused: string[] = [];
  const name = await addCourse(source, (path) => unused.push(path));
  reportUnusedFiles(unused);
  const verb = existingNames.includes(name) ? 'Replaced' : 'Added';
  return { name, message: `${verb} the course "${name}".` };
}

/** Names the first five paths that were left out of a course, apart from hidden ones like .git. */
function reportUnusedFiles(paths: readonly string[]): void {
  const names = paths.filter((path) => !/(^|\/)\./.test(path)).sort();
  if (names.length === 0) return;
  const more = names.length > 5 ? ` and ${names.length - 5} more` : '';
  printNotice(`Left out, because halab does not use them: ${names.slice(0, 5).join(', ')}${more}.`);
}

/** Adds a course from a directory or an archive. No code from the course runs on the host. */
export async function runCourseAddCommand(_global: GlobalOptions, source: string): Promise<void> {
  const { name, message } = await addCourseWithMessage(source);
  printText(message);
  printText(
    `To review the scripts that the course runs on the VMs: ${halabCommand(null, `course show ${name}`)}`,
  );
  printText(`To start the course in a separate lab: ${halabCommand(name, `up --course ${name}`)}`);
}

/**
 * Prints the scripts that a course can run on the VMs, so that the user can review the scripts. A
 * course can include lessons from halab's built-in courses. The scripts of those lessons are not
 * printed. The scripts of an incident or an exam are printed with each value of its variables.
 */
export async function runCourseShowCommand(_global: GlobalOptions, name: string): Promise<void> {
  const dir = getCourseDir(name);
  const lab = createCourseStubLab('any', name);
  const { lessons } = await loadLabCourse(lab);
  const { incidents, exams, diagnostics } = readAllVariants({
    courseDir: dir,
    topology: lab.state.topology,
    lessonIds: lessons.map(({ id }) => id),
    variables: lab.variables,
  });
  if (diagnostics.length > 0) throw new LessonError(dir, diagnostics);
  const lessonScripts = lessons
    .filter(({ id }) => existsSync(join(dir, id)))
    .map((lesson) => ({ title: `${lesson.title} (${lesson.id})`, scripts: listScripts(lesson) }));
  print(
    renderScripts([...lessonScripts, ...listIncidentScripts(incidents), ...listExamScripts(exams)]),
  );
}

export async function runCourseRemoveCommand(_global: GlobalOptions, name: string): Promise<void> {
  removeCourse(name);
  printText(`Removed the course "${name}".`);
}

/**
 * Creates the skeleton of a new course, including its course.yaml, in `dir`. Prints the command
 * that creates the first lesson.
 */
export async function runCourseNewCommand(_global: GlobalOptions, dir: string): Promise<void> {
  createCourse(dir);
  printText(`Created ${join(dir, 'course.yaml')}. Edit it to give the course a title.`);
  printText(
    `Then create the first lesson: ${halabCommand(null, formatShellCommand(['lesson', 'new', 'LESSON', dir]))}`,
  );
}

/**
 * Packs a course into NAME.tar.gz in the current directory.
 * @throws LessonError if the course has lint errors.
 */
export async function runCoursePackCommand(_global: GlobalOptions, dir = '.'): Promise<void> {
  const unused: string[] = [];
  const archive = await packCourse(dir, (path) => unused.push(path));
  const problems = lintCourse(dir);
  if (problems.length > 0) throw new LessonError(dir, problems);
  // Unpack the archive as a recipient would, so that an archive they would reject is never written.
  const { name } = unpackCourse(archive);
  const file = `${name}.tar.gz`;
  writeFileSync(file, archive);
  reportUnusedFiles(unused.filter((path) => path !== file));
  printText(
    `Created ${file}. Other users can add the course with this command: ${halabCommand(null, `course add ${file}`)}`,
  );
}
