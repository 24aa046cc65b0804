import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { createStubLab, labExists, labNames, readLab } from '../lab/lab.ts';
import { ExitCode, HalabError, usageError } from '../util/errors.ts';
import { makeDir } from '../util/paths.ts';
import { formatShellCommand } from '../util/quote.ts';
import { readOrdinaryFile } from '../util/read-file.ts';
import { packed, unpacked } from './archive.ts';
import { addedCoursesFolder, builtInCourses, courseFolder } from './courses.ts';
import { loadCourse } from './load.ts';
import { LessonError, reasonOf } from './problem.ts';
import { loadWords } from './words.ts';

/**
 * Adds the course in a folder or an archive, in the place of one of that name that was added before. A copy is kept, with
 * what halab reads and nothing else.
 * @returns its name.
 * @throws HalabError (exit 2) when it is no course, not a sound one, or one that this halab is too old for. Then all is as it was.
 */
export async function addCourse(source: string): Promise<string> {
  const found = statSync(source, { throwIfNoEntry: false });
  if (found === undefined) throw usageError(`There is nothing at ${source}.`);
  // Before it is packed: its author is told of mistakes where they are.
  if (found.isDirectory()) assertSound(source);
  const archive = found.isDirectory() ? await packed(source) : archiveIn(source);
  const { name, files } = await unpacked(archive);
  if (builtInCourses().includes(name))
    throw usageError(
      `halab has a course "${name}" of its own.`,
      'Give the folder of the new one another name.',
    );
  makeDir(addedCoursesFolder());
  // Beside its place, so that it comes there whole or not at all.
  const begun = mkdtempSync(join(addedCoursesFolder(), '.begun-'));
  try {
    const folder = join(begun, name);
    mkdirSync(folder);
    for (const [path, content] of files) {
      makeDir(dirname(join(folder, path)));
      writeFileSync(join(folder, path), content, { mode: 0o600 });
    }
    assertSound(folder);
    const place = join(addedCoursesFolder(), name);
    if (existsSync(place)) renameSync(place, join(begun, 'before'));
    renameSync(folder, place);
  } catch (error) {
    if (!(error instanceof LessonError)) throw error;
    // Of where it lay meanwhile nothing is left.
    const problems = error.problems.map((one) => ({ ...one, file: relative(begun, one.file) }));
    throw new HalabError(`The course "${name}" has mistakes, and is not added.`, {
      reason: reasonOf(problems),
      next: 'Tell its author. "halab lesson lint FOLDER" finds them all.',
      exitCode: ExitCode.usage,
    });
  } finally {
    rmSync(begun, { recursive: true, force: true });
  }
  return name;
}

/** @throws HalabError (exit 2) for what is no ordinary file, or too large; the errors of open(2) and read(2). */
function archiveIn(file: string): Buffer {
  try {
    return readOrdinaryFile(file);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== undefined) throw error;
    throw usageError(`${file} is no course: ${(error as Error).message}.`);
  }
}

/** @throws LessonError when a lab of either size could not use the course. */
function assertSound(folder: string): void {
  for (const machineCount of [3, 2] as const) {
    const lab = createStubLab('any', { machineCount });
    const ids = loadCourse(folder, lab).lessons.map(({ id }) => id);
    loadWords(folder, ids, lab.variables);
  }
}

/** Removes a course that was added. @throws HalabError (exit 2) when there is none, or a lab is for it. */
export function removeCourse(name: string): void {
  const folder = courseFolder(name);
  if (builtInCourses().includes(name))
    throw usageError(`halab comes with the course "${name}": it stays.`);
  const labs = labNames().filter((lab) => labExists(lab) && readLab(lab).record.course === name);
  if (labs.length > 0)
    throw usageError(
      `The course "${name}" is in use: ${labs.map((lab) => `the lab "${lab}"`).join(' and ')} would be left without lessons.`,
      `Remove ${labs.length === 1 ? 'that lab' : 'those labs'} first: ${labs.map((lab) => formatShellCommand(['halab', '--lab', lab, 'destroy'])).join(', ')}`,
    );
  rmSync(folder, { recursive: true });
}
