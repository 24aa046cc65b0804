import { basename, dirname, join, resolve } from 'node:path';
import { createStubLab } from '../../lab/state/lab.ts';
import type { Machine } from '../../lab/state/machine.ts';
import { getMinMachineCount, listMachineCounts, type Topology } from '../../lab/state/topology.ts';
import type { LabVariables } from '../../lab/state/variables.ts';
import { usageError } from '../../util/errors.ts';
import { getPackageVersion, lessonsDir } from '../../util/paths.ts';
import { CHALLENGE_ID } from '../model/challenge.ts';
import { COLD_START_ID, COLD_START_TEXT } from '../model/cold-start.ts';
import { listBuiltInCourses } from '../model/courses.ts';
import { explainReservedLessonId } from '../model/file-names.ts';
import {
  type Course,
  courseSchema,
  isLessonReference,
  type Lesson,
  lessonSchema,
  parseLessonId,
} from '../model/lesson.ts';
import { expandTemplate, HALAB_PLACEHOLDER } from '../model/template.ts';
import { splitLessonText } from '../text/lesson-text.ts';
import {
  createReporter,
  type Diagnostic,
  formatDiagnostic,
  LessonError,
  sortDiagnostics,
} from '../yaml/diagnostic.ts';
import { type ReadText, readText } from '../yaml/read-text.ts';
import {
  createCachingParser,
  type ParseYaml,
  type ReadContext,
  YamlFile,
} from '../yaml/yaml-file.ts';
import { readCourseTopology } from './course-topology.ts';
import { readAllVariants } from './exams.ts';
import { lintGlossary } from './glossary.ts';
import { openCourseYaml } from './includes.ts';
import { lintHostCommands } from './lint/host-commands.ts';
import {
  reportInvalidSizes,
  reportMissingMachines,
  reportTooLittleMemory,
  reportUnknownLinks,
} from './lint/lesson-machines.ts';
import { reportUnlayeredTasks, reportWideLines } from './lint/prose.ts';
import {
  getField,
  getIds,
  getStrings,
  reportDuplicateIds,
  reportIdMismatch,
  reportInvalidHints,
  reportInvalidParts,
  reportInvalidRequires,
  reportInvalidStart,
  reportLargerPrerequisites,
  reportMisplacedExpensiveChecks,
  reportMissingCommands,
  reportPlaceholders,
  reportUnknownTasks,
} from './lint/rules.ts';
import { findTopologyMismatch, readValidTopology } from './lint/topology.ts';
import { resolveLesson } from './resolve-lesson.ts';

/** The properties of a lab that affect how a course is loaded. */
export interface CourseTarget {
  readonly machines: readonly Machine[];
  readonly variables: LabVariables;
}

/**
 * Loads a course from a directory, validates the course, and adapts it to the VMs of the given lab.
 * The function does not run any of the course's scripts.
 * @param read The function that reads a file. It is called once for each file.
 * @throws LessonError if the course is invalid. The error lists every problem.
 */
export function loadCourse(dir: string, lab: CourseTarget, read: ReadText = readText): Course {
  const { course, diagnostics } = readCourse(dir, lab, read);
  if (course === null || diagnostics.length > 0)
    throw new LessonError(dir, sortDiagnostics(diagnostics));
  return course;
}

/**
 * Lints a course, including its lesson texts, glossary, incidents and exams. The lessons are validated
 * once for each size of lab that the course's topology allows. Returns each problem once, or
 * an empty list if the course is valid.
 */
export function lintCourse(dir: string): Diagnostic[] {
  const parse = createCachingParser();
  const defaultLab = createStubLab('any');
  // readCourse reports the problems of course.yaml.
  const yaml = new YamlFile(join(dir, 'course.yaml'), defaultLab.variables, {
    diagnostics: [],
    parse,
  });
  const topology = readValidTopology(yaml);
  if (topology === null)
    return sortDiagnostics(readCourse(dir, defaultLab, readText, parse).diagnostics);
  const { variables } = createStubLab('any', { topology, machineCount: topology.machines.length });
  const results = listMachineCounts(topology).map((machineCount) =>
    readCourse(dir, createStubLab('any', { topology, machineCount }), readText, parse),
  );
  const lessonDirs: LessonDirs = results[0]?.lessonDirs ?? new Map();
  const diagnostics = [
    ...results.flatMap((result) => result.diagnostics),
    ...lintLessonProse(
      dir,
      lessonDirs,
      variables,
      results.flatMap(({ course }) => course ?? []),
    ),
    ...readAllVariants({
      courseDir: dir,
      topology,
      lessonIds: [...lessonDirs.keys()],
      variables,
    }).diagnostics,
  ];
  // A `{{halab}}` in the wrong field has been reported already.
  if (diagnostics.length === 0) diagnostics.push(...lintHostCommands(dir, lessonDirs.values()));
  const seen = new Set<string>();
  return sortDiagnostics(diagnostics).filter((diagnostic) => {
    const line = formatDiagnostic(diagnostic);
    return !seen.has(line) && seen.add(line);
  });
}

/**
 * Lints the lesson.md files and the glossary of a course for readability problems: overlong lines
 * and tasks, and terms that are used before they are explained. They do not prevent loading.
 * @param variants The course as it is loaded for each size of lab.
 */
function lintLessonProse(
  dir: string,
  lessonDirs: LessonDirs,
  variables: LabVariables,
  variants: readonly Course[],
): Diagnostic[] {
  const diagnostics: Diagnostic[] = [];
  const expandLine = (line: string): string =>
    expandTemplate(line, variables, [HALAB_PLACEHOLDER], () => undefined);
  const texts = [...lessonDirs].flatMap(([id, lessonDir]) => {
    const path = join(lessonDir, 'lesson.md');
    // readCourse has already reported unreadable files.
    const markdown = readText(path, () => undefined);
    return markdown === null ? [] : [{ id, markdown, report: createReporter(path, diagnostics) }];
  });
  for (const { id, markdown, report } of texts) {
    reportWideLines(markdown, expandLine, report);
    for (const lesson of variants.flatMap(({ lessons }) => lessons))
      if (lesson.id === id) reportUnlayeredTasks(markdown, lesson.text, report);
  }
  lintGlossary(dir, texts, variants[0], variables, diagnostics);
  return diagnostics;
}

/** A larger course would slow down every command. */
const MAX_LESSONS = 100;

/** Maps lesson ids to their directories, in course order. */
type LessonDirs = ReadonlyMap<string, string>;

/**
 * Returns the id and directory of a lesson that is listed in course.yaml. An entry such as "quorum"
 * names a subdirectory of the course directory. An entry such as "pacemaker/quorum" names a lesson
 * of a built-in course.
 */
const locateLesson = (dir: string, reference: string): readonly [id: string, dir: string] =>
  reference.includes('/')
    ? [parseLessonId(reference), join(lessonsDir, reference)]
    : [reference, join(dir, reference)];

function readCourse(
  dir: string,
  lab: CourseTarget,
  read: ReadText,
  parse?: ParseYaml,
): { course: Course | null; lessonDirs: LessonDirs; diagnostics: Diagnostic[] } {
  const diagnostics: Diagnostic[] = [];
  const yaml = new YamlFile(join(dir, 'course.yaml'), lab.variables, { diagnostics, read, parse });
  assertMinimumVersion(dir, getField(yaml.data, 'halab'));
  reportPlaceholders(yaml.source, createReporter(yaml.path, diagnostics));
  const courseFile = yaml.read(courseSchema);
  const topology = readValidTopology(yaml);
  if (topology === null) return { course: null, lessonDirs: new Map(), diagnostics };
  // Validate the lessons even if another part of course.yaml is invalid.
  const references = getStrings(yaml.data, 'lessons').filter((name) => isLessonReference(name));
  const lessonDirs = new Map(
    references.slice(0, MAX_LESSONS).map((name) => locateLesson(dir, name)),
  );
  if (references.length > MAX_LESSONS) {
    yaml.report(['lessons'], `found ${references.length} lessons; expected at most ${MAX_LESSONS}`);
  }
  if (!validateSharedLessons(yaml, topology))
    return { course: null, lessonDirs: new Map(), diagnostics };
  const ids = (courseFile?.lessons ?? []).map(parseLessonId);
  for (const [index, name] of ids.entries()) {
    const reason = explainReservedLessonId(name);
    if (reason !== null) yaml.report(['lessons', index], reason);
    if (ids.indexOf(name) !== index) {
      yaml.report(
        ['lessons', index],
        `the lesson "${name}" is listed twice, but it must appear only once`,
      );
    }
  }
  reportInvalidParts(yaml, courseFile?.parts ?? [], ids);
  const validLessons: Lesson[] = [];
  for (const name of lessonDirs.keys()) {
    const lesson = readLesson(
      { lessonDirs, topology, lab, diagnostics, read, parse, earlier: validLessons },
      name,
    );
    if (lesson !== null) validLessons.push(lesson);
  }
  reportLargerPrerequisites(yaml, validLessons);
  if (courseFile === null) return { course: null, lessonDirs, diagnostics };
  return {
    course: {
      name: basename(resolve(dir)),
      track: courseFile.track,
      title: courseFile.title,
      machineCount: lab.machines.length,
      lessons: validLessons,
      parts: courseFile.parts,
    },
    lessonDirs,
    diagnostics,
  };
}

/**
 * Reports reused lessons of built-in courses that need machines which the topology lacks, and then
 * returns false. Loading such a lesson would report many errors in halab's own files.
 */
function validateSharedLessons(yaml: YamlFile, topology: Topology): boolean {
  const references = getStrings(yaml.data, 'lessons');
  let isValid = true;
  for (const course of listBuiltInCourses()) {
    const index = references.findIndex((reference) => reference.startsWith(`${course}/`));
    if (index < 0) continue;
    const mismatch = findTopologyMismatch(readCourseTopology(join(lessonsDir, course)), topology);
    if (mismatch === null) continue;
    isValid = false;
    yaml.report(['lessons', index], `the lessons of the course "${course}" need ${mismatch}`);
  }
  return isValid;
}

/**
 * Checks that the running halab version is at least the minimum version that course.yaml requires.
 * Call this function before schema validation. A newer course may use keys that this version does
 * not know, and the resulting schema errors would hide the real problem.
 * @throws HalabError (exit 2) if the course needs a newer halab version.
 */
function assertMinimumVersion(dir: string, minimumVersion: unknown): void {
  // The schema reports malformed versions.
  if (typeof minimumVersion !== 'string' || !/^\d+\.\d+\.\d+$/.test(minimumVersion)) return;
  const currentVersion = getPackageVersion();
  if (minimumVersion.localeCompare(currentVersion, 'en', { numeric: true }) <= 0) return;
  throw usageError(
    `The course "${basename(resolve(dir))}" needs halab ${minimumVersion} or newer, but this is halab ${currentVersion}.`,
    'Upgrade halab.',
  );
}

/** The state that is shared while the lessons of a course are loaded. */
interface LoadContext extends ReadContext {
  readonly lessonDirs: LessonDirs;
  readonly topology: Topology;
  readonly lab: CourseTarget;
  readonly read: ReadText;
  /** The valid lessons that precede the one being loaded. */
  readonly earlier: readonly Lesson[];
}

function readLesson(context: LoadContext, name: string): Lesson | null {
  const { lessonDirs, topology, lab, diagnostics, read } = context;
  const dir = lessonDirs.get(name) ?? name;
  const { variables } = lab;
  const includeContext = { ...context, courseDir: dirname(dir), variables };
  const yaml = openCourseYaml(join(dir, 'lesson.yaml'), variables, includeContext);
  const file = yaml.read(lessonSchema, topology);
  reportIdMismatch(yaml, name);
  const names = [...lessonDirs.keys()];
  reportInvalidRequires(yaml, name, names);
  reportDuplicateIds(yaml, 'tasks');
  reportDuplicateIds(yaml, 'drills');
  if (file !== null) {
    reportInvalidSizes(yaml, file, topology);
    reportMissingMachines(yaml, file, topology, lab.machines.length);
    reportTooLittleMemory(yaml, file, topology);
    reportUnknownTasks(yaml, file);
    reportUnknownLinks(yaml, file, topology);
    reportMisplacedExpensiveChecks(yaml, file);
    reportInvalidHints(yaml, file, topology);
    reportInvalidStart(yaml, file, names.slice(0, names.indexOf(name)), context.earlier);
  }

  const path = join(dir, 'lesson.md');
  const report = createReporter(path, diagnostics);
  const markdown = read(path, report);
  if (markdown === null) return null;
  reportPlaceholders(yaml.source, createReporter(yaml.path, diagnostics));
  reportPlaceholders(markdown, report);
  const text = splitLessonText(markdown, {
    machines: lab.machines.length,
    topology,
    variables: lab.variables,
    // Validate the text even if part of lesson.yaml is invalid.
    ids:
      yaml.data === undefined
        ? null
        : {
            task: [
              ...getIds(yaml.data, 'tasks'),
              ...(getField(yaml.data, 'challenge') === undefined ? [] : [CHALLENGE_ID]),
            ],
            drill: [
              ...getIds(yaml.data, 'drills'),
              ...(getField(yaml.data, 'coldStart') === undefined ? [] : [COLD_START_ID]),
            ],
          },
    report,
  });
  if (file === null) return null;
  const { machines = getMinMachineCount(topology) } = file;
  if (lab.machines.length >= machines) reportMissingCommands(yaml, file, text);
  const drills = { ...(file.coldStart && { [COLD_START_ID]: COLD_START_TEXT }), ...text.drills };
  return {
    ...resolveLesson(file, lab.machines, context.earlier, text),
    machines,
    text: { ...text, drills },
  };
}
