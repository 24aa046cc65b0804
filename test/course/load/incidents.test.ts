import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createLesson } from '../../../src/course/authoring/scaffold.ts';
import { lintCourse } from '../../../src/course/load/load.ts';
import { formatDiagnostic, LessonError } from '../../../src/course/yaml/diagnostic.ts';
import { packageRoot } from '../../../src/util/paths.ts';
import { loadShopIncidents, shopDir } from '../../fixtures/shop.ts';

let course = '';
beforeEach(() => {
  course = mkdtempSync(join(tmpdir(), 'halab-incidents-'));
  cpSync(shopDir, course, { recursive: true });
  rmSync(join(course, 'exams'), { recursive: true });
});
afterEach(() => rmSync(course, { recursive: true }));

const getPath = (name: string): string => join(course, 'incidents', `${name}.yaml`);

const lint = (): string[] =>
  lintCourse(course).map((problem) =>
    formatDiagnostic({ ...problem, file: relative(course, problem.file) }),
  );

/** Replaces text in a file. Returns FILE:LINE:COLUMN of the "§" in `after`, which is left out. */
function replace(name: string, before: string, after: string): string {
  const source = readFileSync(getPath(name), 'utf8');
  expect(source).toContain(before);
  const marked = source.replace(before, () => after);
  writeFileSync(getPath(name), marked.replace('§', ''));
  const lines = marked.slice(0, marked.indexOf('§') + 1).split('\n');
  return `incidents/${name}.yaml:${lines.length}:${lines.at(-1)?.length}`;
}

it('accepts a valid course', () => {
  expect(lint()).toEqual([]);
});

it('expands the built-in variables in a value', () => {
  replace('ban', 'apache, "address-{{vip}}", data', '"{{secondary}}:{{vip}}"');
  const [ban] = loadShopIncidents(1, course);
  expect(ban?.hints[2]).toBe(`Clear ${ban?.crash[0]}:192.168.56.100.`);
});

const wait = '{ wait-for: [§{ failover: {} }] }';
const elevenValues = [...'abcdefghijk'].join(', ');

it.each([
  ['ban', 'violates: [placement]', '§violate: [placement]', 'unknown key "violate"'],
  ['ban', 'level: easy', 'level: §simple', 'expected one of easy, medium, hard'],
  ['ban', 'format: 1', 'format: §2', 'Upgrade halab'],
  ['ban', 'ticket: shop-down', 'ticket: §constructor', 'expected one of shop-down'],
  ['ban', '[placement]', '[§place]', 'expected one of placement, fencing'],
  ['ban', 'refusedBy: cause', 'refusedBy: §reboot', 'unknown name "reboot"'],
  ['ban', 'refusedBy: cause', 'refusedBy: §placement', 'part of the stage "cause"'],
  ['typo', 'refusedBy: service', 'refusedBy: §crash', 'lists no node'],
  ['typo', 'refusedBy: service', 'refusedBy: §cause', 'list nothing'],
  ['ban', 'ban {{resource}}', 'ban §{{resourse}}', 'unknown variable {{resourse}}'],
  ['ban', 'Find the ban.', '"Run §{{halab}}"', "a lesson's hints"],
  ['ban', 'values:', 'values:\n  §vip: [a]', '{{vip}} is built in'],
  ['ban', 'values:', 'values:\n  §primary: [a]', '{{primary}} is built in'],
  ['ban', 'values:', 'values:\n  §active: [a]', '{{active}} is built in'],
  ['ban', 'values:', 'values:\n  §Port: [a]', 'expected lowercase letters'],
  ['ban', 'values:', 'values:\n  a: [§"{{resource}}"]', 'only built-in variables'],
  ['ban', 'values:', 'values:\n  a: [§80]', 'found 80'],
  ['ban', 'values:', 'values:\n  a: §[]', 'at least one entry'],
  ['ban', 'values:', `values:\n  a: §[${elevenValues}]`, 'at most 10 values'],
  ['ban', 'values:', `values:\n  a: [§${'x'.repeat(201)}]`, 'at most 200 characters'],
  ['typo', 'level: hard', 'level: hard\nvalues: §text', 'expected a mapping'],
  [
    'typo',
    'level: hard',
    'values: { a: [easy, hard, last] }\nlevel: §"{{a}}"',
    'level: found "last"',
  ],
  ['ban', '["{{secondary}}"]', '[§storage]', 'expected one of node1, node2'],
  ['ban', 'hints: [Read the scores., ', 'hints: §[', 'expected three hints'],
  ['ban', 'https://example.org/ban', '§javascript:alert(1)', 'debrief.source'],
  ['typo', '{ on: nodes, run: add-typo }', '§{ run: add-typo }', 'the keys "on" and "run"'],
  ['typo', '  common:', '  §pcs:', 'under the keys "pcs" and "crmsh"'],
  ['typo', '{ on: nodes, run: add-typo }', wait, 'cannot wait for the check "failover"'],
  ['typo', '{ on: nodes, run: remove-typo }', wait, 'cannot wait'],
  ['ban', '{ on: node1, run: crm-clear }', wait, 'cannot wait'],
  ['typo', '{ on: node1, run: clean-up }', wait, 'cannot wait'],
  ['tickets', 'symptom: [', 'symptom: [§{ failover: {} }, ', 'cannot wait'],
  ['tickets', 'cluster: web', 'cluster: §nfs', 'expected one of web'],
  ['tickets', '  shop-down:', '  §Shop:', 'expected lowercase letters'],
  ['tickets', '{{primary}}', '§{{resource}}', 'unknown variable'],
  ['clusters', '{{vip}}', '§{{primary}}', 'unknown variable'],
  ['clusters', '[base]', '[§basis]', 'expected one of base'],
  ['clusters', 'id: fencing', 'id: §placement', 'already in use'],
  ['clusters', 'id: fencing', 'id: §client', 'already in use'],
])('reports the position of a mistake in %s.yaml, case %#', (name, before, after, message) => {
  const position = replace(name, before, after);
  const problems = lint();
  expect(problems).toEqual([expect.stringContaining(message)]);
  expect(problems[0]?.split(': ')[0]).toBe(position);
});

it('refuses to load an invalid incident', () => {
  replace('typo', 'ticket: shop-down', 'ticket: other');
  expect(() => loadShopIncidents(1, course)).toThrow(LessonError);
});

describe('the files', () => {
  it('reports a file in place of the directory', () => {
    rmSync(join(course, 'incidents'), { recursive: true });
    writeFileSync(join(course, 'incidents'), '');
    expect(lint()).toEqual(['incidents: expected a directory with YAML files']);
  });

  it('reports YAML files that it would not read, missing files and special files', () => {
    for (const name of ['Big.yaml', 'short.yml', 'notes.txt', '.#ban.yaml'])
      writeFileSync(join(course, 'incidents', name), '');
    rmSync(getPath('tickets'));
    mkdirSync(getPath('directory'));
    execFileSync('mkfifo', [getPath('pipe')]);
    expect(lint().map((line) => line.split(':')[0])).toEqual(
      ['Big.yaml', 'short.yml', 'tickets.yaml', 'directory.yaml', 'pipe.yaml'].map(
        (name) => `incidents/${name}`,
      ),
    );
  });

  it('reports too many incidents without reading them', () => {
    for (let index = 0; index < 99; index += 1) writeFileSync(getPath(`a${index}`), '');
    expect(lint()).toEqual(['incidents: found 101 incidents; expected at most 100']);
  });

  it.each([
    ['a variable', `values: { a: [${'x'.repeat(200)}] }\nx: "${'{{a}}'.repeat(40_000)}"`],
    ['aliases', `x: [&a ${'x'.repeat(200_000)}${', *a'.repeat(90)}]`],
  ])('stops expanding a file that multiplies its text with %s', (_, source) => {
    writeFileSync(getPath('bomb'), source);
    expect(lint()).toEqual([expect.stringMatching(/^incidents.bomb.yaml:1:1: .* too large/)]);
  });
});

it.each(['incidents', 'incidents-web'])('reserves the lesson id "%s"', (id) => {
  expect(() => createLesson(course, id)).toThrow('is reserved');
  const file = join(course, 'course.yaml');
  writeFileSync(file, readFileSync(file, 'utf8').replace('[base]', `[base, ${id}]`));
  expect(lint()).toContainEqual(expect.stringMatching(/^course.yaml:4:17: .* is reserved/));
});

it('accepts the examples in the authoring guides', () => {
  const guide = ['incidents.md', 'exams.md']
    .map((name) => readFileSync(join(packageRoot, 'docs', 'authors', name), 'utf8'))
    .join('');
  const files = [...guide.matchAll(/^```yaml\n# (\S+\.yaml)\n(.*?)^```$/gms)];
  expect(files).toHaveLength(5);
  rmSync(course, { recursive: true });
  for (const [, name = '', source = ''] of files) {
    mkdirSync(dirname(join(course, name)), { recursive: true });
    writeFileSync(join(course, name), source);
  }
  // `halab course new` creates this glossary.
  writeFileSync(join(course, 'glossary.yaml'), 'format: 1\nshared: pacemaker\nterms: []\n');
  expect(lint()).toEqual([]);
});
