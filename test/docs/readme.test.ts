import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readCourseOutline, renderLessonList } from '../../scripts/docs/lesson-list.ts';
import { listBuiltInCourses } from '../../src/course/model/courses.ts';
import { packageRoot } from '../../src/util/paths.ts';

const readme = readFileSync(join(packageRoot, 'README.md'), 'utf8');

it('keeps the README within 800 words', () => {
  expect(readme.trim().split(/\s+/).length).toBeLessThanOrEqual(800);
});

it('links only to files that exist', () => {
  const paths = readme.match(/(?<=\]\()(?!https?:)[^)#]+/g);
  expect(paths?.filter((path) => !existsSync(join(packageRoot, path)))).toEqual([]);
});

it.each(listBuiltInCourses())('gives the number of lessons of the course %s', (name) => {
  const row = readme.split('\n').find((line) => line.startsWith(`| \`${name}\``));
  expect(Number(row?.split('|')[2])).toBe(readCourseOutline(name).lessons.length);
});

it('shows the current title of the first task in the transcript', () => {
  const [lesson] = readCourseOutline('pacemaker').lessons;
  expect(readme).toContain(`\n${lesson?.title}: ${lesson?.tasks[0]?.title}\n`);
});

it('keeps the list of lessons in step with the courses', async () => {
  await expect(renderLessonList()).toMatchFileSnapshot('../../docs/learners/lessons.md');
});
