import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { packCourse, unpackCourse } from '../../../src/course/authoring/archive.ts';
import { openCourseYaml } from '../../../src/course/load/includes.ts';
import type { Diagnostic } from '../../../src/course/yaml/diagnostic.ts';
import { readText } from '../../../src/course/yaml/read-text.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';

let courseDir = '';
beforeEach(() => {
  courseDir = join(mkdtempSync(join(tmpdir(), 'halab-includes-')), 'friday');
});
afterEach(() => rmSync(dirname(courseDir), { recursive: true }));

/** Writes the files of a course, and loads a YAML file with the given content. */
function load(content: unknown, files: Record<string, string> = {}) {
  for (const [name, text] of Object.entries({ ...files, 'course.yaml': stringify(content) })) {
    mkdirSync(dirname(join(courseDir, name)), { recursive: true });
    writeFileSync(join(courseDir, name), text);
  }
  const diagnostics: Diagnostic[] = [];
  const variables = { ...createStubLab('test').variables, vip: '192.0.2.1', vip2: '192.0.2.2' };
  const context = { courseDir, variables, diagnostics, read: readText, parse: undefined };
  const { data } = openCourseYaml(join(courseDir, 'course.yaml'), variables, context);
  const problems = diagnostics.map(
    ({ file, line, message }) => `${relative(courseDir, file)}:${line}: ${message}`,
  );
  return { data, problems };
}

function runScript(run: string, files: Record<string, string>): string {
  const { data, problems } = load({ run }, files);
  expect(problems).toEqual([]);
  const script = (data as { run: string }).run;
  return execFileSync('bash', ['-ec', script], { cwd: courseDir, encoding: 'utf8' });
}

describe('files', () => {
  it('runs a script with arguments and variables, and continues after its exit', () => {
    const files = {
      'files/a-b.sh': '#!/bin/bash\n{{run a_b.sh}} "$1"\nexit 0\n',
      'files/a_b.sh': 'echo "$1 {{vip}}"\r\n',
    };
    expect(runScript('{{run a-b.sh}} one; {{run a-b.sh}} {{vip2}}', files)).toBe(
      'one 192.0.2.1\n192.0.2.2 192.0.2.1\n',
    );
  });

  it('stops at a command that fails inside a file', () => {
    expect(() => runScript('{{run a}}; true', { 'files/a': 'false\ntrue' })).toThrow('failed');
  });

  // Only GNU install has the option -D.
  it.runIf(process.platform === 'linux').each([
    ["#!/bin/sh\necho '$HOME' `id` \\n\nEND_OF_FILE\n", 0o755],
    ['[Unit]\n', 0o644],
  ])('installs %j unchanged', (text, mode) => {
    runScript('{{install a@.x}} new/file', { 'files/a@.x': text });
    const path = join(courseDir, 'new/file');
    expect([readFileSync(path, 'utf8'), statSync(path).mode & 0o777]).toEqual([text, mode]);
  });

  it.each(['../course.yaml', '/etc/passwd', 'pacemaker/../x', '..'])('refuses %s', (name) => {
    expect(load({ run: `{{run ${name}}}` }).problems).toEqual([
      `course.yaml:1: found "${name}"; expected the name of a file in files/, or COURSE/NAME`,
    ]);
  });

  it('reports a missing file where it is used, and a wrong variable in the file', () => {
    const files = { 'files/a': '{{run a}}\n{{nothing}}' };
    expect(load([{ run: '{{run a}}' }, { run: '{{install b}}' }], files).problems).toEqual([
      expect.stringContaining('files/a:2: unknown variable {{nothing}}'),
      'course.yaml:2: files/b: the file does not exist',
    ]);
  });
});

describe('named checks', () => {
  const files = {
    'checks/held.yaml':
      'parameters: { ip: "{{vip}}", on: null }\ncheck:\n  address: { ip: "{{ip}}", on: "{{on}}" }',
    'checks/loop.yaml': 'check: { use: loop }',
    'checks/typo.yaml': 'check:\n  adress: {}',
  };

  it('fills in given and default parameters', () => {
    const references = [
      { use: 'held', with: { on: 'node1' } },
      { use: 'held', with: { on: 'nowhere', ip: '{{vip2}}' }, machines: 3 },
    ];
    expect(load(references, files)).toEqual({
      problems: [],
      data: [
        { address: { ip: '192.0.2.1', on: 'node1' } },
        { address: { ip: '192.0.2.2', on: 'nowhere' }, machines: 3 },
      ],
    });
  });

  it.each([
    [{ use: 'held' }, 'course.yaml:1: the check "held" requires the parameter "on"'],
    [{ use: 'held', with: { on: 'all', at: 1 } }, 'has no parameter "at"; it has ip, on'],
    [{ use: 'held', on: 'all' }, 'expected "use: NAME"'],
    [{ use: 'other' }, 'course.yaml:1: checks/other.yaml: the file does not exist'],
    [{ use: 'loop' }, 'checks/loop.yaml:1: a named check cannot use another named check'],
    [{ use: 'typo' }, 'checks/typo.yaml:2: '],
  ])('refuses %j', (reference, problem) => {
    expect(load([reference], files).problems[0]).toContain(problem);
  });
});

it('packs the files and the named checks of a course', async () => {
  load({}, { 'files/a@.service': 'x', 'files/.secret': 'x', 'checks/b.yaml': 'x' });
  const { files } = unpackCourse(await packCourse(courseDir));
  expect([...files.keys()].sort()).toEqual(['checks/b.yaml', 'course.yaml', 'files/a@.service']);
});

describe('a hostile course', () => {
  it('cannot multiply a long parameter', () => {
    const check = `parameters: { a: null }\ncheck: "${'{{a}}'.repeat(10_000)}"`;
    const { problems } = load([{ use: 'x', with: { a: 'a'.repeat(100_000) } }], {
      'checks/x.yaml': check,
    });
    expect(problems[0]).toContain('too large');
  });

  it('cannot have a large file read without end', () => {
    const files = { 'files/x': `#!${'a'.repeat(250_000)}\ntrue` };
    expect(load(Array(40).fill('{{run x}}'), files).problems[0]).toContain('too large');
  });

  it('cannot have an invalid check expanded for each of its uses', () => {
    const references = Array.from({ length: 50 }, () => ({ use: 'x' }));
    expect(load(references, { 'checks/x.yaml': 'check: 1' }).problems).toHaveLength(1);
  });
});
