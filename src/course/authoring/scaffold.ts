import { copyFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import { isSeq, parseDocument } from 'yaml';
import { writeFileDurably } from '../../util/durable-file.ts';
import { HalabError, usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { getPackageVersion, lessonsDir, makeDir, packageRoot } from '../../util/paths.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { readCourseTopology } from '../load/course-topology.ts';
import { explainReservedLessonId } from '../model/file-names.ts';
import { parseLessonId } from '../model/lesson.ts';
import { createReporter, type Diagnostic, formatDiagnostic } from '../yaml/diagnostic.ts';
import { readText } from '../yaml/read-text.ts';
import { assertCourseName } from './archive.ts';

/**
 * Creates the files of a new course in `dir`: course.yaml, glossary.yaml and a JSON Schema for
 * editors. The course starts with two built-in lessons, which set up a cluster.
 * @throws HalabError (exit 2) if the directory name is not a valid course name, or the directory
 * already contains a course.
 */
export function createCourse(dir: string): void {
  assertCourseName(basename(resolve(dir)));
  if (existsSync(join(dir, 'course.yaml'))) throw usageError(`${dir} already contains a course.`);
  assertOutsideInstallation(dir);
  makeDir(resolve(dir), 0o777);
  copyFileSync(join(lessonsDir, 'lesson.schema.json'), join(dir, 'lesson.schema.json'));
  writeFileSync(join(dir, 'course.yaml'), buildCourseYaml());
  writeFileSync(join(dir, 'glossary.yaml'), glossaryTemplate);
}

/**
 * Checks that a directory is outside halab's installed npm package. A course that is created inside
 * the package would be deleted by the next upgrade.
 * @throws HalabError (exit 2) if the directory is inside the installed package.
 */
function assertOutsideInstallation(dir: string): void {
  const isInside = !relative(packageRoot, resolve(dir)).startsWith('..');
  if (!isInside || existsSync(join(packageRoot, 'src'))) return;
  throw usageError(
    `${dir} is inside the halab installation, and the next upgrade would delete it.`,
    `Create a course in another directory: ${halabCommand(null, 'course new DIR')}`,
  );
}

/**
 * Creates a lesson directory with templates for lesson.yaml and lesson.md, and appends the lesson
 * to course.yaml. The templates pass `halab lesson lint` except for their TODO placeholders.
 * @returns The directory of the lesson.
 * @throws HalabError (exit 2) if the id is invalid, the lesson exists, or there is no course.
 */
export function createLesson(courseDir: string, id: string): string {
  const reason = explainReservedLessonId(id);
  if (reason !== null) throw usageError(`Cannot add the lesson: ${reason}.`);
  if (!/^[a-z][a-z0-9-]*$/.test(id)) {
    throw usageError(
      `"${id}" is not a valid lesson id.`,
      `Use lowercase letters, digits and hyphens, for example: ${halabCommand(null, 'lesson new slow-stop')}`,
    );
  }
  const courseFile = join(courseDir, 'course.yaml');
  if (!existsSync(courseFile))
    throw usageError(
      `${resolve(courseDir)} has no course.yaml.`,
      `To create a course, run "${halabCommand(null, 'course new DIR')}". To add the lesson to an existing course, pass its directory: ${halabCommand(null, 'lesson new ID DIR')}`,
    );
  assertOutsideInstallation(courseDir);
  const dir = join(courseDir, id);
  const course = parseDocument(readTextOrThrow(courseFile));
  const lessons = course.get('lessons');
  if (course.errors.length > 0 || !isSeq(lessons)) {
    throw new HalabError(`Cannot add the lesson: ${courseFile} has no valid list of lessons.`, {
      next: halabCommand(null, formatShellCommand(['lesson', 'lint', courseDir])),
    });
  }
  const names = lessons.items.map((item) => parseLessonId(String(item)));
  if (existsSync(dir) || names.includes(id)) {
    throw usageError(`The lesson "${id}" already exists: ${dir}.`);
  }
  // The built-in courses share one schema file in lessons/.
  const schemaDir = existsSync(join(courseDir, 'lesson.schema.json')) ? '..' : '../../..';
  const node = readCourseTopology(courseDir).machines.findLast(
    ({ role, optional }) => role === 'node' && optional !== true,
  );
  const previousLesson = names.at(-1);
  const hasCluster = previousLesson !== undefined && course.get('track') === 'pacemaker';
  const template = { id, previousLesson, schemaDir, hasCluster, node: node?.name ?? 'nodes' };
  mkdirSync(dir);
  writeFileSync(join(dir, 'lesson.yaml'), buildLessonYaml(template));
  writeFileSync(join(dir, 'lesson.md'), lessonTextTemplate);
  lessons.add(id);
  writeFileDurably(courseFile, course.toString({ lineWidth: 0 }));
  return dir;
}

/**
 * Reads a text file of a course.
 * @throws HalabError (exit 2) if the file is missing, too large or not UTF-8.
 */
function readTextOrThrow(file: string): string {
  const diagnostics: Diagnostic[] = [];
  const text = readText(file, createReporter(file, diagnostics));
  if (text !== null) return text;
  throw usageError(diagnostics.map(formatDiagnostic).join('\n'));
}

const buildCourseYaml = (): string => `format: 1
track: pacemaker
title: TODO
# The minimum halab version.
halab: ${getPackageVersion()}
# These two built-in lessons build the cluster that your lessons start from.
lessons: [pacemaker/node-setup, pacemaker/first-cluster]
`;

const glossaryTemplate = `format: 1
# Imports the terms that the built-in lessons explain.
shared: pacemaker
terms: []
`;

interface LessonTemplate {
  readonly id: string;
  readonly previousLesson: string | undefined;
  readonly schemaDir: string;
  /** True if an earlier lesson is likely to have started Pacemaker. */
  readonly hasCluster: boolean;
  /** The node on which the undo step runs. */
  readonly node: string;
}

const buildLessonYaml = ({
  id,
  previousLesson,
  schemaDir,
  hasCluster,
  node,
}: LessonTemplate): string =>
  `# yaml-language-server: $schema=${schemaDir}/lesson.schema.json
format: 1
id: ${id}
title: TODO
minutes: 30
requires: [${previousLesson ?? ''}]
entry:${hasCluster ? '\n  - online: { nodes: all, dc: true }' : ' []'}
tasks:
  - id: first
    title: TODO
    timeout: 60
    checks:
      - command:
          description: TODO, the sentence that must hold
          on: nodes
          run: |
            cat /etc/TODO
          matches: \\S
    hints:
      - TODO, a pointer in the right direction
    undo:
      - description: TODO, what this step removes
        on: ${node}
        run: |
          mv /etc/TODO /run/halab-kept
        redo: |
          mv /run/halab-kept /etc/TODO
drills: []
takeaways:
  - TODO, one sentence to remember.
manPages: ["crm_mon(8)"]
`;

const lessonTextTemplate = `TODO: why the reader needs this, with a diagram.

<!-- task: first -->
**Your task:** TODO.

TODO: what the reader needs to know to reach this goal.

<!-- example -->
On every node:

\`\`\`text on=nodes
$ echo TODO | sudo tee /etc/TODO
\`\`\`
<!-- end -->

<!-- debrief -->
TODO: what the result means, for the reader whose check has passed.

<!-- summary -->
<!-- detail -->
## In production

- TODO: a checklist of what a real cluster needs beyond this lesson.

TODO: links for further reading.
`;
