import { createHash } from 'node:crypto';
import { lstatSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import writeFileAtomic from 'write-file-atomic';
import { courseFolder } from '../../course/courses.ts';
import type { Course } from '../../course/lesson.ts';
import type { LabOfCourse } from '../../course/load.ts';
import { readText } from '../../course/read-text.ts';
import { withPowerSwitch } from '../../lab/providers/names.ts';
import { getHalabHome, makeDir } from '../../util/paths.ts';
import { readOrdinaryFile, textIn } from '../../util/read-file.ts';

// Reading a course takes YAML, its schema and every lesson's text: half a second. What came of it is kept as JSON, which
// takes a hundredth of that, and neither yaml nor zod. It is data alone: nothing in it is ever run on this computer.
// An entry is believed by the contents of all that it was made from, not by times and sizes: an author may save twice
// within a tick of the clock, and to hash the files takes three milliseconds.

/** So many courses, or labs with other addresses, are kept. */
const mostKept = 8;

/** All that the course has to say, for every lab; some megabytes at most. */
const mostBytes = 16 * 1024 * 1024;

/** Where read courses are kept. */
export const keptCoursesFolder = (): string => join(getHalabHome(), 'cache', 'courses');

/**
 * The course of a lab, with its machines' memory, and without the tasks and drills for which its provider lacks something.
 * @throws LessonError with every problem in it.
 * @throws HalabError (exit 2) when there is no such course.
 */
export async function courseOf(
  lab: LabOfCourse & {
    readonly record: {
      readonly course: string;
      readonly provider?: string;
      readonly memory?: number;
    };
  },
): Promise<Course> {
  const { provider, memory } = lab.record;
  const course = { ...(await readCourse(courseFolder(lab.record.course), lab)), memory };
  if (provider === undefined || withPowerSwitch.includes(provider)) return course;
  const lessons = course.lessons.map((lesson) => ({
    ...lesson,
    tasks: lesson.tasks.filter(({ needs }) => needs !== 'power-switch'),
    drills: lesson.drills.filter(({ needs }) => needs !== 'power-switch'),
  }));
  return { ...course, lessons };
}

/**
 * A course for one lab, as loadCourse reads it, or as it was kept from an earlier time when none of its files has
 * changed since. What cannot be kept or read again is only slower.
 * @throws LessonError with every problem in it.
 */
export async function readCourse(folder: string, lab: LabOfCourse): Promise<Course> {
  const file = join(keptCoursesFolder(), `${nameOf(folder, lab)}.json`);
  const kept = keptIn(file);
  if (kept !== null) return kept;
  const { loadCourse } = await import('../../course/load.ts');
  const sums: Record<string, string> = {};
  const course = loadCourse(folder, lab, (path, report) => {
    const text = readText(path, report);
    // Of what was read, not of what is there afterwards: it may be changed meanwhile.
    if (text !== null) sums[resolve(path)] = sumOf(text);
    return text;
  });
  keep(file, course, sums);
  return course;
}

const sumOf = (text: string | Buffer): string => createHash('sha256').update(text).digest('hex');

/** Of which course, for which machines, and by which halab: a name for a file. */
const nameOf = (folder: string, { machines, variables }: LabOfCourse): string =>
  sumOf(JSON.stringify([resolve(folder), machines, variables, loaderSum()])).slice(0, 32);

/** The rooms that say what a course is, and what is made of it. A test keeps it true. */
const loaderRooms = ['course', 'cluster/stacks'];

/** As loaderSum, of the loader that is in the same file: scripts/bundle.ts puts it there. */
declare const bundledLoaderSum: string | undefined;

/** Of the loader that this process has loaded, and will not load again. */
let sumHere: string | null = null;

/** What the loader is made of: its version alone says nothing to who works on halab. */
export function loaderSum(): string {
  if (typeof bundledLoaderSum === 'string') return bundledLoaderSum;
  sumHere ??= sumOfLoader();
  return sumHere;
}

function sumOfLoader(): string {
  const source = dirname(dirname(dirname(fileURLToPath(import.meta.url))));
  const hash = createHash('sha256').update(readFileSync(join(dirname(source), 'package.json')));
  for (const file of loaderFiles(source))
    hash.update(`\n${file}\n`).update(readFileSync(join(source, file)));
  return hash.digest('hex');
}

/** The files of those rooms, and of the folders in them. */
export const loaderFiles = (source: string): string[] =>
  loaderRooms
    .flatMap((room) =>
      readdirSync(join(source, room), { recursive: true, encoding: 'utf8' }).map((name) =>
        join(room, name),
      ),
    )
    .filter((name) => /(?<!\.d)\.[jt]s$/.test(name))
    .sort();

/** The course in a file, if it is sound, ours, and made from what the lessons' files have now; else null. */
function keptIn(file: string): Course | null {
  try {
    if (!isOursAlone(dirname(file)) || !isOursAlone(file)) return null;
    const text = textIn(readOrdinaryFile(file, mostBytes));
    const end = text.indexOf('\n');
    const content = text.slice(end + 1);
    const { sums, sum } = JSON.parse(text.slice(0, end)) as {
      sums: Record<string, string>;
      sum: string;
    };
    if (sumOf(content) !== sum) return null;
    for (const [path, expected] of Object.entries(sums)) {
      const now = readText(path, () => undefined);
      if (now === null || sumOf(now) !== expected) return null;
    }
    return JSON.parse(content) as Course;
  } catch {
    // Whatever is wrong with it: it is written anew.
    return null;
  }
}

/** What a lesson runs on the machines, it runs as root: another user may not put it there. */
function isOursAlone(path: string): boolean {
  const found = lstatSync(path);
  return !found.isSymbolicLink() && found.uid === process.getuid?.() && (found.mode & 0o022) === 0;
}

/** Writes a course that was read, all of it or nothing. Fails without a word: it is read again then. */
function keep(file: string, course: Course, sums: Record<string, string>): void {
  const folder = dirname(file);
  try {
    makeDir(folder);
    if (!isOursAlone(folder)) return;
    const content = JSON.stringify(course);
    const head = JSON.stringify({ sums, sum: sumOf(content) });
    writeFileAtomic.sync(file, `${head}\n${content}`, { mode: 0o600 });
    removeOldest(folder);
  } catch {
    // A full or read-only disk.
  }
}

/** Leaves the newest; the rest are of older halabs, of labs that are gone, or what a killed halab began to write. */
function removeOldest(folder: string): void {
  const files = readdirSync(folder).map((name) => join(folder, name));
  const ages = files.flatMap((file) => {
    const found = statSync(file, { throwIfNoEntry: false });
    return found === undefined ? [] : [{ file, time: found.mtimeMs }];
  });
  for (const { file } of ages.toSorted((a, b) => b.time - a.time).slice(mostKept))
    rmSync(file, { force: true });
}
