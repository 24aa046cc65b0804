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
import { createStubLab, labExists, listLabNames, readLab } from '../../lab/state/lab.ts';
import { listMachineCounts } from '../../lab/state/topology.ts';
import { ExitCode, HalabError, usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { makeDir } from '../../util/paths.ts';
import { readRegularFile } from '../../util/read-file.ts';
import { readCourseTopology } from '../load/course-topology.ts';
import { readAllVariants } from '../load/exams.ts';
import { loadGlossary } from '../load/glossary.ts';
import { loadCourse } from '../load/load.ts';
import { getAddedCoursesDir, getCourseDir, listBuiltInCourses } from '../model/courses.ts';
import { LessonError, summarizeDiagnostics } from '../yaml/diagnostic.ts';
import { createSizeError, type OnUnused, packCourse, unpackCourse } from './archive.ts';

/**
 * Installs a course from a directory or an archive. If the user installed a course with the same
 * name earlier, that course is replaced. Files that halab does not use are not copied.
 * @returns The name of the course.
 * @throws HalabError (exit 2) if the source is not a valid course or needs a newer halab version.
 * Nothing is changed in that case.
 */
export async function addCourse(source: string, onUnused?: OnUnused): Promise<string> {
  const stats = statSync(source, { throwIfNoEntry: false });
  if (stats === undefined) throw usageError(`${source} does not exist.`);
  const archive = stats.isDirectory() ? await packCourse(source, onUnused) : readArchive(source);
  // Validate the source too, so that diagnostics point to the author's files.
  if (stats.isDirectory()) assertValidCourse(source);
  const { name, files } = unpackCourse(archive, onUnused);
  if (listBuiltInCourses().includes(name))
    throw usageError(
      `The course cannot be added, because "${name}" is the name of a built-in course.`,
      'A course is named after its directory. Rename the directory of the course that you want to add.',
    );
  makeDir(getAddedCoursesDir());
  // Stage next to the destination, so that the final rename is atomic.
  const stagingDir = mkdtempSync(join(getAddedCoursesDir(), '.begun-'));
  try {
    const dir = join(stagingDir, name);
    mkdirSync(dir);
    for (const [path, content] of files) {
      makeDir(dirname(join(dir, path)));
      writeFileSync(join(dir, path), content, { mode: 0o600, flush: true });
    }
    assertValidCourse(dir);
    const destination = join(getAddedCoursesDir(), name);
    if (existsSync(destination)) renameSync(destination, join(stagingDir, 'before'));
    renameSync(dir, destination);
  } catch (error) {
    if (!(error instanceof LessonError)) throw error;
    // The staging directory is about to be removed, so leave it out of the paths.
    const diagnostics = error.diagnostics.map((diagnostic) => ({
      ...diagnostic,
      file: relative(stagingDir, diagnostic.file),
    }));
    throw new HalabError(`The course "${name}" has errors and was not added.`, {
      reason: summarizeDiagnostics(diagnostics),
      next: `Report this to the course author, who can list all errors with: ${halabCommand(null, 'lesson lint DIR')}`,
      exitCode: ExitCode.usage,
    });
  } finally {
    rmSync(stagingDir, { recursive: true, force: true });
  }
  return name;
}

/**
 * Reads a course archive into memory.
 * @throws HalabError (exit 2) if the path is not a regular file or is too large. Errors from
 * open(2) and read(2) are rethrown.
 */
function readArchive(file: string): Buffer {
  try {
    return readRegularFile(file);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== undefined) throw error;
    if (statSync(file).isFile()) throw createSizeError(`${file}: ${(error as Error).message}.`);
    throw usageError(`${file} is not a course archive: ${(error as Error).message}.`);
  }
}

/**
 * Verifies that the course in the given directory, its glossary, incidents and exams load without
 * errors. The lessons are loaded once for each size of lab that the topology allows.
 * @throws LessonError with the problems of the first load that fails.
 */
function assertValidCourse(dir: string): void {
  const topology = readCourseTopology(dir);
  for (const machineCount of listMachineCounts(topology)) {
    const lab = createStubLab('any', { topology, machineCount });
    const ids = loadCourse(dir, lab).lessons.map(({ id }) => id);
    loadGlossary(dir, ids, lab.variables);
    if (machineCount < topology.machines.length) continue;
    const source = { courseDir: dir, topology, lessonIds: ids, variables: lab.variables };
    const { diagnostics } = readAllVariants(source);
    if (diagnostics.length > 0) throw new LessonError(dir, diagnostics);
  }
}

/**
 * Removes a course that was installed with `halab course add`.
 * @throws HalabError (exit 2) if the course is unknown, built in, or used by a lab.
 */
export function removeCourse(name: string): void {
  const dir = getCourseDir(name);
  if (listBuiltInCourses().includes(name))
    throw usageError(`The course "${name}" is built in and cannot be removed.`);
  const labs = listLabNames().filter((lab) => labExists(lab) && readLab(lab).state.course === name);
  if (labs.length > 0)
    throw usageError(
      `The course "${name}" cannot be removed, because it is used by ${labs.map((lab) => `the lab "${lab}"`).join(' and ')}.`,
      `Destroy ${labs.length === 1 ? 'that lab' : 'those labs'} first: ${labs.map((lab) => halabCommand(lab, 'destroy')).join(', ')}`,
    );
  rmSync(dir, { recursive: true });
}
