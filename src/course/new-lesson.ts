import { copyFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import { isSeq, parseDocument } from 'yaml';
import { HalabError, usageError } from '../util/errors.ts';
import { lessonsDir, makeDir, packageRoot, packageVersion } from '../util/paths.ts';
import { formatShellCommand } from '../util/quote.ts';
import { isCourseName } from './courses.ts';
import { idOf } from './lesson.ts';
import { type LessonProblem, problemLine, reporterFor } from './problem.ts';
import { readText } from './read-text.ts';

/**
 * Begins a course in a folder: its course.yaml, with the lessons of halab's that bring the machines to a cluster, their
 * words, and the schema by which editors complete what is written in a lesson.
 * @throws HalabError (exit 2) for a name that no course can have, or a folder that has one already.
 */
export function newCourse(folder: string): void {
  const name = basename(resolve(folder));
  if (!isCourseName(name))
    throw usageError(
      `"${name}" cannot be the name of a course.`,
      'Use up to 31 small letters, digits and hyphens, with a letter first.',
    );
  if (existsSync(join(folder, 'course.yaml'))) throw usageError(`${folder} has a course already.`);
  assertNotInstalled(folder);
  makeDir(resolve(folder), 0o777);
  copyFileSync(join(lessonsDir, 'lesson.schema.json'), join(folder, 'lesson.schema.json'));
  writeFileSync(join(folder, 'course.yaml'), courseYaml());
  writeFileSync(join(folder, 'words.yaml'), wordsYaml);
}

/** @throws HalabError (exit 2) in the package as npm installs it: what is written there goes with the next update. */
function assertNotInstalled(folder: string): void {
  const isInside = !relative(packageRoot, resolve(folder)).startsWith('..');
  if (!isInside || existsSync(join(packageRoot, 'src'))) return;
  throw usageError(
    `${folder} belongs to the installed halab, and would go with its next update.`,
    'Begin a course in a folder of your own: halab course new FOLDER',
  );
}

/**
 * Begins a lesson: its folder with a lesson.yaml and a lesson.md to fill in, and its name at the end of
 * course.yaml. The two are sound for `halab lesson lint` but for the places that say TODO.
 * @returns the lesson's folder.
 * @throws HalabError (exit 2) for a bad name, a lesson that is there already, or a folder without a course.
 */
export function newLesson(courseFolder: string, id: string): string {
  if (!/^[a-z][a-z0-9-]*$/.test(id)) {
    throw usageError(`"${id}" cannot be the name of a lesson.`, 'halab lesson new slow-stop');
  }
  const courseFile = join(courseFolder, 'course.yaml');
  if (!existsSync(courseFile))
    throw usageError(
      `${resolve(courseFolder)} has no course.yaml.`,
      'Begin a course: halab course new FOLDER. Or name one: halab lesson new ID FOLDER',
    );
  assertNotInstalled(courseFolder);
  const folder = join(courseFolder, id);
  const course = parseDocument(textOf(courseFile));
  const lessons = course.get('lessons');
  if (course.errors.length > 0 || !isSeq(lessons)) {
    throw new HalabError(`${courseFile} has no list of lessons that a new one could join.`, {
      next: formatShellCommand(['halab', 'lesson', 'lint', courseFolder]),
    });
  }
  const names = lessons.items.map((item) => idOf(String(item)));
  if (existsSync(folder) || names.includes(id)) {
    throw usageError(`There is a lesson "${id}" already: ${folder}.`);
  }
  // The courses of halab share one.
  const schema = existsSync(join(courseFolder, 'lesson.schema.json')) ? '..' : '../..';
  mkdirSync(folder);
  writeFileSync(join(folder, 'lesson.yaml'), yamlOf(id, names.at(-1), schema));
  writeFileSync(join(folder, 'lesson.md'), markdown);
  lessons.add(id);
  writeFileSync(courseFile, course.toString({ lineWidth: 0 }));
  return folder;
}

/** @throws HalabError (exit 2) when the file cannot be read. */
function textOf(file: string): string {
  const problems: LessonProblem[] = [];
  const text = readText(file, reporterFor(file, problems));
  if (text !== null) return text;
  throw usageError(problems.map(problemLine).join('\n'));
}

const courseYaml = (): string => `format: 1
track: pacemaker
title: TODO
# The oldest halab that will do.
halab: ${packageVersion()}
# The first two are halab's own: they make a cluster, on which yours can stand.
lessons: [pacemaker/meet-your-machines, pacemaker/first-cluster]
`;

const wordsYaml = `format: 1
# The words that the lessons of halab's explain are known in yours.
shared: pacemaker
words: []
`;

const yamlOf = (id: string, before: string | undefined, schema: string): string =>
  `# yaml-language-server: $schema=${schema}/lesson.schema.json
format: 1
id: ${id}
title: TODO
minutes: 30
machines: 2
requires: [${before ?? ''}]
entry:
  - online: { nodes: all, dc: true }
tasks:
  - id: first
    title: TODO
    within: 60
    checks:
      - answer:
          what: TODO, the sentence that must hold
          on: nodes
          run: |
            cat /etc/TODO
          says: \\S
    hints:
      - TODO, a nudge
      - |
        On both nodes:

        \`\`\`
        $ echo TODO | sudo tee /etc/TODO
        \`\`\`
    solution:
      both:
        - on: nodes
          run: |
            echo TODO > /etc/TODO
    undo:
      - what: TODO, what is missing then
        on: node2
        run: |
          mv /etc/TODO /run/halab-kept
        redo: |
          mv /run/halab-kept /etc/TODO
drills: []
knows:
  - TODO, one sentence that stays.
pages: ["crm_mon(8)"]
`;

const markdown = `TODO: why the reader wants this, and a picture.

<!-- task: first -->
## TODO

TODO: the idea, then the command.

**Your task:** TODO.
`;
