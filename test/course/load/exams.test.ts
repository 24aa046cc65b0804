import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { listExamScripts } from '../../../src/course/authoring/list-scripts.ts';
import { loadExams } from '../../../src/course/load/exams.ts';
import { lintCourse } from '../../../src/course/load/load.ts';
import { formatDiagnostic } from '../../../src/course/yaml/diagnostic.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';
import { defaultTopology } from '../../../src/lab/state/topology.ts';
import { shopDir } from '../../fixtures/shop.ts';

let courseDir = '';
beforeEach(() => {
  courseDir = mkdtempSync(join(tmpdir(), 'halab-exams-'));
  cpSync(shopDir, courseDir, { recursive: true });
});
afterEach(() => rmSync(courseDir, { recursive: true }));

const load = (seed: number) =>
  loadExams(
    {
      courseDir,
      topology: defaultTopology,
      lessonIds: ['base'],
      variables: createStubLab('test').variables,
    },
    seed,
  );

/** Replaces text in a file. Returns FILE:LINE:COLUMN of the "§" in `after`, which is left out. */
function replace(file: string, before: string, after: string): string {
  const source = readFileSync(join(courseDir, file), 'utf8');
  expect(source).toContain(before);
  const marked = source.replace(before, () => after);
  writeFileSync(join(courseDir, file), marked.replace('§', ''));
  const lines = marked.slice(0, marked.indexOf('§') + 1).split('\n');
  return `${file}:${lines.length}:${lines.at(-1)?.length}`;
}

const lint = (): string[] =>
  lintCourse(courseDir).map((problem) =>
    formatDiagnostic({ ...problem, file: relative(courseDir, problem.file) }),
  );

it.each([
  ['requires: [base]', 'requires: [§basis]', 'unknown name "basis"'],
  ['lesson: base', 'lesson: §basis', 'unknown name "basis"'],
  ['id: page', 'id: §name', 'already in use'],
  ['survivesCrash: true', 'survivesCrash: [§node3]', 'node3'],
  ['points: 30', 'points: §0', '1'],
  ['Name it {{name}}', 'Name it §{{nom}}', 'nom'],
  ['level: hard', 'level: §easy', 'too few easy incidents'],
  ['loses: [page]', 'loses: [§pages]', 'unknown name "pages"'],
  ['run: test-page } }', 'run: test-page } }, §{ failover: {} }', 'without "survivesCrash"'],
  ['run: create-cluster }', 'run: a }, { wait-for: [§{ failover: {} }] }', 'cannot wait'],
])('reports the position of an error in "%s"', (before, after, message) => {
  const position = replace('exams/short.yaml', before, after);
  expect(lint().find((line) => line.startsWith(`${position}: `))).toContain(message);
});

it('does not blame the exam for an invalid incident', () => {
  const position = replace('incidents/typo.yaml', 'lesson: base', 'lesson: §basis');
  expect(lint()).toEqual([expect.stringContaining(position)]);
});

it('varies the values with the seed, and repeats them for the same seed', () => {
  const getText = (seed: number) => load(seed)[0]?.objectives[0]?.text;
  expect(new Set([1, 2, 3, 4, 5, 6, 7, 8, 9].map(getText)).size).toBe(3);
  expect(load(4)).toEqual(load(4));
});

it('never selects an incident twice', () => {
  replace('incidents/typo.yaml', 'level: hard', 'level: easy');
  replace('exams/short.yaml', 'level: hard', 'level: easy');
  const getIds = (seed: number) => load(seed)[0]?.incidents.map(({ incident }) => incident.id);
  const orders = new Set([1, 2, 3, 4, 5, 6].map((seed) => getIds(seed)?.join()));
  expect(orders).toEqual(new Set(['ban,typo', 'typo,ban']));
});

it('lists every script of an exam for review', () => {
  const scripts = listExamScripts(load(1)).flatMap((group) => group.scripts.map(({ run }) => run));
  expect(new Set(scripts.map((run) => run.split(' ')[0]))).toEqual(
    new Set(['empty-cluster', 'test-name', 'test-page', 'create-cluster', 'remove-page']),
  );
});
