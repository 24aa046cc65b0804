import { expect, it } from 'vitest';
import { type Syllabus, syllabi, syllabusTags } from '../../scripts/docs/syllabus.ts';
import {
  getCoveragePercent,
  listExams,
  listTasks,
  renderSyllabusMap,
} from '../../scripts/docs/syllabus-map.ts';

const tasks = listTasks();
const exams = listExams();
const getSyllabus = (name: string) => syllabi.find(({ title }) => title === name) as Syllabus;

it('keeps the syllabus map in step with the lessons', async () => {
  await expect(renderSyllabusMap(tasks, exams)).toMatchFileSnapshot(
    '../../docs/learners/syllabus.md',
  );
});

it.each([
  ['Red Hat EX436 (RHEL 7 edition)', 100],
  ['Clusters from Scratch', 100],
  ['LPIC-3 306', 50],
])('covers %s to at least %i percent', (title, percent) => {
  expect(getCoveragePercent(getSyllabus(title), tasks)).toBeGreaterThanOrEqual(percent);
});

it('has one exam that tests all objectives of EX436', () => {
  const ex436 = getSyllabus('Red Hat EX436 (RHEL 7 edition)');
  expect(exams.map((exam) => getCoveragePercent(ex436, [exam]))).toContain(100);
});

it('counts an objective once, and half if it has a gap, against all 60 points of LPIC-3', () => {
  const score = (...tags: string[]) =>
    getCoveragePercent(
      getSyllabus('LPIC-3 306'),
      tags.map((tag) => ({ name: tag, tags: [tag] })),
    );
  expect(score()).toBe(0);
  expect(score('lpic/goals', 'lpic/design', 'lpic/recovery', 'lpic/recovery')).toBe(5);
  // Each of these has a weight of 0.67, and the second has a gap.
  expect([score('lpic/gfs2'), score('lpic/cluster-fs')]).toEqual([1, 0]);
});

it('gives each objective its own tag', () => {
  expect([...new Set(syllabusTags)]).toEqual(syllabusTags);
});

it('knows every tag of the built-in tasks and exams', () => {
  const unknown = [...tasks, ...exams].flatMap(({ name, tags }) =>
    tags.filter((tag) => !syllabusTags.includes(tag)).map((tag) => `${name}: ${tag}`),
  );
  expect(unknown).toEqual([]);
});
