import { basename, join, resolve } from 'node:path';
import * as z from 'zod';
import { defaultLayout, type LabLayout, machinesOf, variablesOf } from '../lab/layout.ts';
import type { Machine } from '../lab/machine.ts';
import type { LabVariables } from '../lab/variables.ts';
import { usageError } from '../util/errors.ts';
import { lessonsDir, packageVersion } from '../util/paths.ts';
import { checkSchema, selectorSchema } from './checks/index.ts';
import { placesSchema } from './checks/places.ts';
import { fill } from './fill.ts';
import { lessonFrom } from './for-lab.ts';
import {
  type Course,
  courseSchema,
  idOf,
  isListedLesson,
  type Lesson,
  lessonSchema,
} from './lesson.ts';
import {
  fieldOf,
  idsIn,
  reportHints,
  reportId,
  reportMachines,
  reportRequires,
  reportStart,
  reportTooLarge,
  reportTwins,
  reportUnfinished,
  stringsIn,
} from './mistakes.ts';
import { LessonError, type LessonProblem, problemLine, reporterFor } from './problem.ts';
import { reportWideLines } from './prose.ts';
import { type ReadText, readText } from './read-text.ts';
import { divideText } from './text.ts';
import { lintWords } from './words.ts';
import { type ParseYaml, parsingOnce, YamlFile } from './yaml-file.ts';

/** What a course is read for. */
export interface LabOfCourse {
  readonly machines: readonly Machine[];
  readonly variables: LabVariables;
}

/**
 * Reads a course for one lab, each file once, by `read`. Runs nothing of it.
 * @throws LessonError with every problem in it.
 */
export function loadCourse(folder: string, lab: LabOfCourse, read: ReadText = readText): Course {
  const { course, problems } = readCourse(folder, lab, read);
  if (course === null || problems.length > 0) throw new LessonError(folder, inOrder(problems));
  return course;
}

/** Everything that is wrong in a course, for labs of two and of three machines; [] when it is sound. */
export function lintCourse(folder: string): LessonProblem[] {
  const parse = parsingOnce();
  const readings = ([3, 2] as const).map((machines) =>
    readCourse(folder, paperLab(machines), readText, parse),
  );
  const problems = [
    ...readings.flatMap((reading) => reading.problems),
    ...lintTexts(folder, readings[0]?.folders ?? new Map()),
  ];
  const seen = new Set<string>();
  return inOrder(problems).filter((problem) => {
    const line = problemLine(problem);
    return !seen.has(line) && seen.add(line);
  });
}

/** What is wrong in the lessons' texts as texts: what a command would not stumble over, but a reader does. */
function lintTexts(folder: string, folders: FoldersOfLessons): LessonProblem[] {
  const problems: LessonProblem[] = [];
  const { variables } = paperLab(3);
  const shown = (line: string): string => fill(line, variables, false, () => undefined);
  const texts = [...folders].flatMap(([id, place]) => {
    const path = join(place, 'lesson.md');
    // One that cannot be read has been told of.
    const markdown = readText(path, () => undefined);
    return markdown === null ? [] : [{ id, markdown, report: reporterFor(path, problems) }];
  });
  for (const { markdown, report } of texts) reportWideLines(markdown, shown, report);
  lintWords(folder, texts, variables, problems);
  return problems;
}

/** The problems by file as they came, and by line within a file. */
function inOrder(problems: readonly LessonProblem[]): LessonProblem[] {
  const files = [...new Set(problems.map(({ file }) => file))];
  return problems.toSorted(
    (a, b) =>
      files.indexOf(a.file) - files.indexOf(b.file) || a.line - b.line || a.column - b.column,
  );
}

/** What stands in many places of a lesson, by its name in the JSON Schema, where it stands once. */
const shared = z
  .registry<{ id: string }>()
  .add(checkSchema, { id: 'check' })
  .add(selectorSchema, { id: 'resource' })
  .add(placesSchema, { id: 'places' });

/** The JSON Schema of lesson.yaml, for editors. */
export const lessonJsonSchema = (): unknown =>
  z.toJSONSchema(lessonSchema, { io: 'input', metadata: shared });

/** A lab in which lessons are judged on paper. */
function paperLab(machineCount: LabLayout['machineCount']): LabOfCourse {
  const layout = { ...defaultLayout, machineCount };
  return { machines: machinesOf(layout), variables: variablesOf(layout) };
}

/** More would keep every command waiting. */
const mostLessons = 100;

/** Where the lessons of a course lie, by their ids, in the course's order. */
type FoldersOfLessons = ReadonlyMap<string, string>;

/** "COURSE/LESSON" is a lesson of a course that halab comes with, which two courses share. */
const placeOf = (folder: string, listed: string): readonly [id: string, folder: string] =>
  listed.includes('/') ? [idOf(listed), join(lessonsDir, listed)] : [listed, join(folder, listed)];

function readCourse(
  folder: string,
  lab: LabOfCourse,
  read: ReadText,
  parse?: ParseYaml,
): { course: Course | null; folders: FoldersOfLessons; problems: LessonProblem[] } {
  const problems: LessonProblem[] = [];
  const yaml = new YamlFile(join(folder, 'course.yaml'), lab.variables, problems, read, parse);
  assertNewEnough(folder, fieldOf(yaml.data, 'halab'));
  reportUnfinished(yaml.source, reporterFor(yaml.path, problems));
  const head = yaml.read(courseSchema);
  // With a mistake elsewhere in course.yaml the lessons are still looked at.
  const listed = stringsIn(yaml.data, 'lessons').filter((name) => isListedLesson(name));
  const folders = new Map(listed.slice(0, mostLessons).map((name) => placeOf(folder, name)));
  if (listed.length > mostLessons) {
    yaml.report(['lessons'], `found ${listed.length} lessons; expected at most ${mostLessons}`);
  }
  const ids = (head?.lessons ?? []).map(idOf);
  for (const [index, name] of ids.entries()) {
    if (ids.indexOf(name) !== index) {
      yaml.report(['lessons', index], `the lesson "${name}" is listed twice`);
    }
  }
  const sound: Lesson[] = [];
  for (const name of folders.keys()) {
    const lesson = readLesson({ folders, lab, problems, read, parse, earlier: sound }, name);
    if (lesson !== null) sound.push(lesson);
  }
  reportTooLarge(yaml, sound);
  if (head === null) return { course: null, folders, problems };
  return {
    course: {
      name: basename(resolve(folder)),
      track: head.track,
      title: head.title,
      machineCount: lab.machines.length,
      lessons: sound,
    },
    folders,
    problems,
  };
}

/**
 * Before anything is judged: what a newer halab knows would be told as the author's mistakes.
 * @throws HalabError (exit 2) when the course needs a newer halab.
 */
function assertNewEnough(folder: string, needed: unknown): void {
  // What is no version is told by the schema.
  if (typeof needed !== 'string' || !/^\d+\.\d+\.\d+$/.test(needed)) return;
  const own = packageVersion();
  if (needed.localeCompare(own, 'en', { numeric: true }) <= 0) return;
  throw usageError(
    `The course "${basename(resolve(folder))}" needs halab ${needed} or newer; this is halab ${own}.`,
    'Use a newer halab.',
  );
}

/** What is known while the lessons of a course are read. */
interface Reading {
  readonly folders: FoldersOfLessons;
  readonly lab: LabOfCourse;
  readonly problems: LessonProblem[];
  readonly read: ReadText;
  readonly parse: ParseYaml | undefined;
  /** The sound lessons before this one. */
  readonly earlier: readonly Lesson[];
}

function readLesson(reading: Reading, name: string): Lesson | null {
  const { folders, lab, problems, read, parse } = reading;
  const folder = folders.get(name) ?? name;
  const yaml = new YamlFile(join(folder, 'lesson.yaml'), lab.variables, problems, read, parse);
  const file = yaml.read(lessonSchema);
  reportId(yaml, name);
  const names = [...folders.keys()];
  reportRequires(yaml, name, names);
  reportTwins(yaml, 'tasks');
  reportTwins(yaml, 'drills');
  if (file !== null) {
    reportMachines(yaml, file, lab.machines.length);
    reportHints(yaml, file);
    reportStart(yaml, file, names.slice(0, names.indexOf(name)), reading.earlier);
  }

  const path = join(folder, 'lesson.md');
  const report = reporterFor(path, problems);
  const markdown = read(path, report);
  if (markdown === null) return null;
  reportUnfinished(yaml.source, reporterFor(yaml.path, problems));
  reportUnfinished(markdown, report);
  const text = divideText(markdown, {
    machines: lab.machines.length,
    variables: lab.variables,
    // With a mistake elsewhere in lesson.yaml the text is still looked at.
    ids:
      yaml.data === undefined
        ? null
        : { task: idsIn(yaml.data, 'tasks'), drill: idsIn(yaml.data, 'drills') },
    report,
  });
  return file === null ? null : { ...lessonFrom(file, lab.machines, reading.earlier), text };
}
