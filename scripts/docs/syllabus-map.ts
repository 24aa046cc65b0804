import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { listBuiltInCourses } from '../../src/course/model/courses.ts';
import { lessonsDir } from '../../src/util/paths.ts';
import { readYaml } from './read-yaml.ts';
import { type Syllabus, type SyllabusSection, syllabi } from './syllabus.ts';

/** A task or an exam, with its name in Markdown and its syllabus tags. */
export interface Tagged {
  readonly name: string;
  readonly tags: readonly string[];
}

type Items = readonly { title: string; syllabus?: string[] }[];

/** Lists the tasks of the built-in courses. A lesson that two courses share is listed once. */
export const listTasks = (): Tagged[] =>
  listBuiltInCourses().flatMap((course) =>
    readYaml<{ lessons: string[] }>(course, 'course.yaml')
      .lessons.filter((lesson) => !lesson.includes('/'))
      .flatMap((lesson) =>
        readYaml<{ tasks: Items }>(course, lesson, 'lesson.yaml').tasks.map(
          ({ title, syllabus = [] }) => ({
            name: `\`${course}/${lesson}\`: ${title}`,
            tags: syllabus,
          }),
        ),
      ),
  );

/** Lists the built-in exams, each with the tags of all its objectives. */
export const listExams = (): Tagged[] =>
  listBuiltInCourses().flatMap((course) => {
    const dir = join(lessonsDir, course, 'exams');
    return (existsSync(dir) ? readdirSync(dir) : []).map((file) => ({
      name: `\`${file.replace(/\.yaml$/, '')}\``,
      tags: readYaml<{ objectives: Items }>(course, 'exams', file).objectives.flatMap(
        ({ syllabus = [] }) => syllabus,
      ),
    }));
  });

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

/** Returns the part of a section's weight that is covered. An objective with a gap counts half. */
function scoreSection({ weight, objectives }: SyllabusSection, tasks: readonly Tagged[]): number {
  const scores = objectives
    .filter(({ tag }) => tasks.some(({ tags }) => tags.includes(tag)))
    .map(({ gap }) => (gap === undefined ? 1 : 0.5));
  return scores.length === 0 ? 0 : (weight * sum(scores)) / objectives.length;
}

/** Returns how much of a syllabus the tasks cover by weight, rounded down. */
export const getCoveragePercent = ({ sections }: Syllabus, tasks: readonly Tagged[]): number =>
  Math.floor(
    (100 * sum(sections.map((section) => scoreSection(section, tasks)))) /
      sum(sections.map(({ weight }) => weight)),
  );

function renderObjectives({ objectives }: SyllabusSection, tasks: readonly Tagged[]): string {
  if (objectives.length === 0) return 'halab does not teach this subject.';
  const rows = objectives.map(({ tag, title, gap }) => {
    const lines = tasks.filter(({ tags }) => tags.includes(tag)).map(({ name }) => name);
    if (lines.length === 0) lines.push('*Not covered.*');
    else if (gap !== undefined) lines.push(`*Not covered: ${gap}.*`);
    return `| ${title} | \`${tag}\` | ${lines.join('<br>')} |`;
  });
  return ['| Objective | Tag | Lesson and task |', '|---|---|---|', ...rows].join('\n');
}

function renderSyllabus(
  syllabus: Syllabus,
  tasks: readonly Tagged[],
  exams: readonly Tagged[],
): string {
  const { title, edition, url, sections } = syllabus;
  const renderHeading = (section: SyllabusSection): string =>
    `### ${section.title}\n\nCovered weight: ${scoreSection(section, tasks).toFixed(1)} of ${section.weight}.`;
  return [
    `## ${title}`,
    `${edition} See [the publisher's page](${url}).`,
    ...exams
      .filter((exam) => getCoveragePercent(syllabus, [exam]) === 100)
      .map(({ name }) => `The [practice exam](../help/exams.md) ${name} tests every objective.`),
    ...sections.flatMap((section) => [
      ...(sections.length > 1 ? [renderHeading(section)] : []),
      renderObjectives(section, tasks),
    ]),
  ].join('\n\n');
}

/** Renders docs/learners/syllabus.md. */
export const renderSyllabusMap = (tasks: readonly Tagged[], exams: readonly Tagged[]): string =>
  `# Syllabus map

<!-- Generated from scripts/docs/syllabi.json and the lessons by: npx vitest run test/docs -u -->

This page maps three public syllabi to the tasks that practise them. The wording of the objectives
and the mapping are halab's own, and the publishers have not reviewed them.

| Syllabus | Covered |
|---|---|
${syllabi.map((syllabus) => `| ${syllabus.title} | ${getCoveragePercent(syllabus, tasks)}% |`).join('\n')}

- An objective counts only if a task checks the result on the VMs. Lesson text and drills do not
  count.
- An objective that asks for understanding counts if a task has you build or demonstrate its subject.
- An objective that is covered in part counts half, and its row says what is missing.
- The checks accept both pcs and crmsh. To practise both tools, do a lesson once with each.

${syllabi.map((syllabus) => renderSyllabus(syllabus, tasks, exams)).join('\n\n')}
`;
