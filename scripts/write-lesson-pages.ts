// Writes a page of the documentation site for each built-in lesson, and the sidebar of those pages.
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadHandout } from '../src/app/handout/handout.ts';
import { type Html, listSections, renderProse } from '../src/app/handout/sections.ts';
import { listBuiltInCourses } from '../src/course/model/courses.ts';
import type { Course, Lesson } from '../src/course/model/lesson.ts';
import { findPart, listParts } from '../src/course/progress/parts.ts';
import { defaultCourse } from '../src/lab/state/layout.ts';
import { packageRoot } from '../src/util/paths.ts';

/** An empty line would end the HTML block, and without v-pre Vue would evaluate `{{ }}`. */
const embedHtml = (body: Html): string =>
  `<div v-pre class="lesson-text">${String(body).replace(/\n(?=\s*\n)/g, '&#10;')}</div>`;

const escapeMarkdown = (text: string): string => text.replace(/[\\`*_<[{]/g, '\\$&');

const getNumber = ({ lessons }: Course, { id }: Lesson): number =>
  lessons.findIndex((lesson) => lesson.id === id) + 1;

function renderPage(course: Course, lesson: Lesson): string {
  const { name, title, lessons } = course;
  const position = `Lesson ${getNumber(course, lesson)} of ${lessons.length}`;
  return [
    `# ${escapeMarkdown(lesson.title)}`,
    `::: info ${[position, findPart(course, lesson)?.title, title].filter(Boolean).join(' · ')}
This lesson takes about ${lesson.minutes} minutes on your own VMs, where halab checks each task.
[Install halab](../../learners/install.md), and [start the course](../../learners/lessons.md) \`${name}\`
at the lesson \`${lesson.id}\`.
:::`,
    embedHtml(renderProse(lesson.text.intro)),
    ...listSections(course, lesson, { mode: 'folded' }).flatMap((section) => [
      `## ${section.label}: ${escapeMarkdown(section.title)}`,
      embedHtml(section.body),
    ]),
  ].join('\n\n');
}

const pagesDir = join(packageRoot, 'docs', 'lessons');
const courses = [...new Set([defaultCourse, ...listBuiltInCourses()])].map(
  (name) => loadHandout(name).course,
);
rmSync(pagesDir, { recursive: true, force: true });
for (const course of courses) {
  mkdirSync(join(pagesDir, course.name), { recursive: true });
  for (const lesson of course.lessons)
    writeFileSync(join(pagesDir, course.name, `${lesson.id}.md`), renderPage(course, lesson));
}
const sidebar = courses.map((course) => ({
  text: course.title,
  collapsed: true,
  items: listParts(course).flatMap(({ title, lessons }): object[] => {
    const items = lessons.map((lesson) => ({
      text: `${getNumber(course, lesson)}. ${lesson.title}`,
      link: `/lessons/${course.name}/${lesson.id}`,
    }));
    return title === '' ? items : [{ text: title, items }];
  }),
}));
writeFileSync(join(pagesDir, 'sidebar.json'), JSON.stringify(sidebar));
