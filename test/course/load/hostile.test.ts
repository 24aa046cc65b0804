import { execFileSync } from 'node:child_process';
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { runCommandLine } from '../../../src/cli/program.ts';
import { createLesson } from '../../../src/course/authoring/scaffold.ts';
import { lintCourse, loadCourse } from '../../../src/course/load/load.ts';
import { formatDiagnostic, LessonError } from '../../../src/course/yaml/diagnostic.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';

const validCourse = fileURLToPath(new URL('../../fixtures/lessons/valid', import.meta.url));
let course = '';
beforeEach(() => {
  course = mkdtempSync(join(tmpdir(), 'halab-hostile-'));
  cpSync(validCourse, course, { recursive: true });
});
afterEach(() => rmSync(course, { recursive: true, force: true }));

const lesson = (): string => join(course, 'names', 'lesson.yaml');
const text = (): string => join(course, 'names', 'lesson.md');

/**
 * Returns the lint diagnostics, and asserts that loading agrees with them by throwing a
 * LessonError. Overlong lines and missing goals are reported only by lint.
 */
function lintAndLoad(): string[] {
  const diagnostics = lintCourse(course);
  const fatal = diagnostics.filter(({ message }) => !/^the line has|its goal/.test(message));
  for (const machineCount of [3, 2] as const) {
    const load = () => loadCourse(course, createStubLab('test', { machineCount }));
    if (fatal.length === 0) expect(load).not.toThrow();
    else if (machineCount === 3) expect(load).toThrow(LessonError);
  }
  return diagnostics.map((problem) =>
    formatDiagnostic({ ...problem, file: problem.file.slice(course.length + 1) }),
  );
}

/** Replaces text in a file. Throws if the text is not there. */
function replace(file: string, before: string, after: string): void {
  const content = readFileSync(file, 'utf8');
  if (!content.includes(before)) throw new Error(`no ${before} in ${file}`);
  writeFileSync(
    file,
    content.replace(before, () => after),
  );
}

/**
 * The CPU time allowed for lint and two loads. Unlike wall time, it does not depend on host load.
 */
const MAX_CPU_SECONDS = 20;
function measureCpuSeconds(work: () => void): number {
  const before = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

describe('loading an untrusted course', () => {
  it.each([
    ['"{{node1_ip"', '"{{node1_ip" is not closed; expected {{name}} on one line'],
    ['"{{node1_ip}"', '"{{node1_ip}" is not closed'],
    ['"{{"', '"{{" is not closed'],
    ['"{{node1_ip\\n}}"', '"{{node1_ip" is not closed'],
  ])('reports an unclosed variable: ip: %s', (written, message) => {
    replace(lesson(), '"{{node1_ip}}"', written);
    expect(lintAndLoad()).toEqual([expect.stringMatching(/^names\/lesson\.yaml:\d+:\d+: /)]);
    expect(lintAndLoad()[0]).toContain(message);
  });

  it('reports an unclosed variable in lesson.md, but not single braces', () => {
    appendFileSync(text(), '\nLog in to {{node1_ip. A single { or } is none.\nNor is }}.\n');
    const line = readFileSync(text(), 'utf8').split('\n').length - 2;
    expect(lintAndLoad()).toEqual([
      `names/lesson.md:${line}:11: the variable "{{node1_ip. A single { or } is" is not closed; expected {{name}} on one line`,
    ]);
  });

  it.each([['&r [*r]'], ['&r [[*r]]'], ['&r {a: [*r]}'], ['[&a {b: &c [*a]}, *c]']])(
    'reports a circular alias: requires: %s',
    (written) => {
      replace(lesson(), 'requires: []', `requires: ${written}`);
      expect(lintAndLoad()).toContainEqual(
        expect.stringMatching(
          /^names\/lesson\.yaml:\d+:\d+: invalid YAML: circular alias \(the alias is inside the node that it refers to\)$/,
        ),
      );
    },
  );

  it.each([
    [
      '100,000 unknown keys',
      Array.from({ length: 100_000 }, (_, index) => `key${index}: 1`).join('\n'),
    ],
    [
      'as many keys as fit in the size limit',
      Array.from({ length: 25_000 }, (_, index) => `k${index}: 1`).join('\n'),
    ],
    [
      'as many keys as fit in the node limit',
      Array.from({ length: 2000 }, (_, index) => `k${index}: 1`).join('\n'),
    ],
    ['1,500 tasks', `tasks:\n${'- {id: x}\n'.repeat(1500)}`],
    ['a very long key', `${'k'.repeat(200_000)}: 1`],
    ['deep lists', '['.repeat(20_000)],
    ['deep lists that are closed', `x: ${'['.repeat(5000)}${']'.repeat(5000)}`],
    ['deep maps', `x: ${'{a: '.repeat(10_000)}`],
    ['deep entries', '- '.repeat(20_000)],
    ['deep keys', `${'? '.repeat(10_000)}x`],
    ['aliases', `x: &a [${'1,'.repeat(500)}]\ny: [${'*a,'.repeat(4000)}]`],
    ['an undefined alias', 'x: *nothing'],
    ['many unclosed variables', `x: "${'{{'.repeat(100_000)}"`],
    ['keys from Object.prototype', '__proto__: {a: 1}\nconstructor: 1'],
  ])('rejects lesson.yaml in bounded time: %s', { tags: 'slow' }, (_, yaml) => {
    appendFileSync(lesson(), `\n${yaml}\n`);
    let messages: string[] = [];
    const seconds = measureCpuSeconds(() => {
      messages = lintAndLoad();
    });
    expect(seconds).toBeLessThan(MAX_CPU_SECONDS);
    expect(messages[0]).toMatch(/^names\/lesson\.yaml/);
    expect(messages.length).toBeLessThan(12_000);
  });

  it.each([
    ['a very long line', 'x'.repeat(10_000_000)],
    ['a marker that does not end', `<!-- task: ${' '.repeat(200_000)}x`],
    ['a variable that does not end', '{{'.repeat(20_000)],
  ])('checks lesson.md in bounded time: %s', { tags: 'slow' }, (_, markdown) => {
    appendFileSync(text(), `\n${markdown}\n`);
    expect(measureCpuSeconds(lintAndLoad)).toBeLessThan(MAX_CPU_SECONDS);
  });

  it('lists 20 unknown keys and counts the rest', () => {
    appendFileSync(lesson(), Array.from({ length: 30 }, (_, index) => `\nkey${index}: 1`).join(''));
    expect(lintAndLoad()).toHaveLength(21);
    expect(lintAndLoad()).toContainEqual(
      expect.stringContaining('the file: 10 more unknown keys are not listed here'),
    );
  });

  it('rejects a course with too many lessons', { tags: 'slow' }, () => {
    const names = Array.from({ length: 20_000 }, (_, index) => `a${index}`);
    replace(
      join(course, 'course.yaml'),
      'lessons: [names, service]',
      `lessons:\n${names.map((name) => `  - ${name}\n`).join('')}`,
    );
    expect(lintAndLoad()).toContainEqual(expect.stringContaining('course.yaml'));
    const few = Array.from({ length: 200 }, (_, index) => `a${index}`);
    cpSync(join(validCourse, 'course.yaml'), join(course, 'course.yaml'));
    replace(
      join(course, 'course.yaml'),
      'lessons: [names, service]',
      `lessons:\n${few.map((name) => `  - ${name}\n`).join('')}`,
    );
    expect(lintAndLoad()).toContainEqual(
      expect.stringContaining('found 200 lessons; expected at most 100'),
    );
  });

  it.each(['course.yaml', 'names/lesson.yaml', 'names/lesson.md'])(
    'reports %s if it is a pipe, a directory, a device or not UTF-8',
    (name) => {
      const file = join(course, name);
      rmSync(file);
      execFileSync('mkfifo', [file]);
      expect(lintAndLoad()).toContain(
        `${name}: the file cannot be read: the path is a pipe; expected a regular file`,
      );
      rmSync(file);
      mkdirSync(file);
      expect(lintAndLoad()).toContain(
        `${name}: the file cannot be read: the path is a directory; expected a regular file`,
      );
      rmSync(file, { recursive: true });
      symlinkSync('/dev/zero', file);
      expect(lintAndLoad()).toContain(
        `${name}: the file cannot be read: the path is a device; expected a regular file`,
      );
      rmSync(file);
      writeFileSync(file, Buffer.from('title: Gr\xfc\xdfe\n', 'latin1'));
      expect(lintAndLoad()).toContain(`${name}:1:1: the file is not valid UTF-8`);
      writeFileSync(
        file,
        Buffer.concat([readFileSync(join(validCourse, name)), Buffer.from([0xc3])]),
      );
      const last = readFileSync(join(validCourse, name), 'utf8').split('\n').length;
      expect(lintAndLoad()).toContain(`${name}:${last}:1: the file is not valid UTF-8`);
    },
  );

  it('ignores a byte order mark', () => {
    for (const file of [lesson(), text(), join(course, 'course.yaml')])
      writeFileSync(file, `\ufeff${readFileSync(file, 'utf8')}`);
    expect(lintAndLoad()).toEqual([]);
  });

  it('refuses to add a lesson if course.yaml is a pipe', () => {
    rmSync(join(course, 'course.yaml'));
    execFileSync('mkfifo', [join(course, 'course.yaml')]);
    expect(() => createLesson(course, 'another')).toThrow(/cannot be read/);
  });

  it('escapes control characters in diagnostics', () => {
    appendFileSync(lesson(), '\n"\\e[2J": 1\n');
    expect(lintAndLoad()[0]).toContain('unknown key "\\u001b[2J"');
  });

  it('does not crash wherever lesson.yaml is truncated', { tags: 'slow' }, () => {
    const source = readFileSync(lesson(), 'utf8');
    for (let length = 0; length < source.length - 2; length += 11) {
      writeFileSync(lesson(), source.slice(0, length));
      expect(() => lintAndLoad(), `after ${length} characters`).not.toThrow();
    }
  });

  it('lists 30 diagnostics in an error and counts the rest', () => {
    appendFileSync(lesson(), `\ntasks:\n${'- {id: x}\n'.repeat(50)}`);
    const load = () => loadCourse(course, createStubLab('test'));
    expect(load).toThrow(LessonError);
    try {
      load();
    } catch (error) {
      expect((error as LessonError).reason?.split('\n')).toHaveLength(31);
      expect((error as LessonError).reason).toMatch(/\nand \d+ more$/);
    }
  });

  it('makes halab lesson lint exit with 1 instead of crashing', async () => {
    replace(lesson(), 'requires: []', 'requires: &r [*r]');
    let output = '';
    vi.spyOn(process.stdout, 'write').mockImplementation((part) => {
      output += String(part);
      return true;
    });
    try {
      expect(await runCommandLine(['node', 'halab', 'lesson', 'lint', course], '0')).toBe(1);
    } finally {
      vi.restoreAllMocks();
    }
    expect(output).toContain('circular alias (the alias is inside the node that it refers to)');
  });
});
