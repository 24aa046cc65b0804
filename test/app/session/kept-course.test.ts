import {
  chmodSync,
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  courseOf,
  keptCoursesFolder,
  loaderFiles,
  readCourse,
} from '../../../src/app/session/kept-course.ts';
import { loadCourse } from '../../../src/course/load.ts';
import { createStubLab } from '../../../src/lab/lab.ts';
import { kinds } from '../../../src/lab/providers/index.ts';
import { providerNames } from '../../../src/lab/providers/names.ts';

vi.mock('../../../src/course/load.ts', { spy: true });

const valid = fileURLToPath(new URL('../../fixtures/lessons/valid', import.meta.url));
const lab = createStubLab('test');

let home = '';
let folder = '';
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'halab-kept-'));
  folder = join(home, 'course');
  cpSync(valid, folder, { recursive: true });
  vi.stubEnv('HALAB_HOME', join(home, 'halab'));
  vi.mocked(loadCourse).mockClear();
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true, force: true });
});

const read = (one = lab) => readCourse(folder, one);
const loads = (): number => vi.mocked(loadCourse).mock.calls.length;
const entries = (): string[] =>
  readdirSync(keptCoursesFolder()).map((name) => join(keptCoursesFolder(), name));
const entry = (): string => entries()[0] ?? '';
/** Changes a lesson's file, which keeps its size and its times. */
function edit(name: string, from: string, to: string): void {
  const file = join(folder, name);
  const { atime, mtime } = statSync(file);
  const before = readFileSync(file, 'utf8');
  expect(before).toContain(from);
  expect(to).toHaveLength(from.length);
  writeFileSync(file, before.replace(from, to));
  utimesSync(file, atime, mtime);
}

describe('a course that was read', () => {
  it('is kept, and is the same the second time', async () => {
    const first = await read();
    expect(await read()).toStrictEqual(first);
    expect(first.lessons).toHaveLength(2);
    expect(loads()).toBe(1);
  });

  it('is for its owner alone', async () => {
    await read();
    expect(statSync(keptCoursesFolder()).mode & 0o777).toBe(0o700);
    expect(statSync(entry()).mode & 0o777).toBe(0o600);
  });

  it('is read again when a file has changed, be it of the same size and time', async () => {
    await read();
    edit('names/lesson.md', 'You have three', 'You own  three');
    expect((await read()).lessons[0]?.text.intro).toContain('You own  three');
    edit('course.yaml', 'A course for tests', 'A course for toads');
    expect((await read()).title).toBe('A course for toads');
    edit('names/lesson.yaml', 'Add {{node1_ip}}', 'Sub {{node1_ip}}');
    expect((await read()).lessons[0]?.tasks[0]?.hints[1]).toBe('Sub 192.168.56.11.');
    expect(loads()).toBe(4);
    await read();
    expect(loads()).toBe(4);
  });

  it('is no good any more when a file is gone or wrong, and is never kept then', async () => {
    await read();
    edit('names/lesson.yaml', 'minutes', 'minuets');
    await expect(read()).rejects.toThrow('mistake');
    await expect(read()).rejects.toThrow('mistake');
    edit('names/lesson.yaml', 'minuets', 'minutes');
    await read();
    rmSync(join(folder, 'names/lesson.md'));
    await expect(read()).rejects.toThrow('a mistake');
  });

  it('is kept as it was read, also when a file is changed meanwhile', async () => {
    vi.mocked(loadCourse).mockImplementationOnce((...args) => {
      const course = loadCourse(...args);
      edit('names/lesson.md', 'You have three', 'You own  three');
      return course;
    });
    expect((await read()).lessons[0]?.text.intro).toContain('You have three');
    expect((await read()).lessons[0]?.text.intro).toContain('You own  three');
  });

  it('is apart for each lab, and only the newest stay', async () => {
    const small = await read(createStubLab('test', { machineCount: 2 }));
    expect(small.machineCount).toBe(2);
    expect((await read()).machineCount).toBe(3);
    for (let at = 0; at < 10; at++) await read(createStubLab('test', { network: `10.0.${at}` }));
    expect(entries()).toHaveLength(8);
    expect((await read(createStubLab('test', { network: '10.0.9' }))).lessons).toHaveLength(2);
    expect(loads()).toBe(12);
  });

  it('is whole when two read it at once', async () => {
    const [one, other] = await Promise.all([read(), read()]);
    expect(other).toStrictEqual(one);
    expect(await read()).toStrictEqual(one);
    expect(loads()).toBe(2);
    expect(entries()).toHaveLength(1);
  });
});

describe('what was kept and cannot be believed', () => {
  it.each([
    ['empty', () => writeFileSync(entry(), '')],
    ['cut short', () => writeFileSync(entry(), readFileSync(entry()).subarray(0, -9))],
    [
      'of other words',
      () => {
        const text = readFileSync(entry(), 'utf8');
        writeFileSync(entry(), text.replace('You have three', 'You own  three'));
      },
    ],
    ['no text', () => writeFileSync(entry(), Buffer.from([0xff, 0x0a, 0xff]))],
    ['writable for others', () => chmodSync(entry(), 0o622)],
    ['in a folder where others may write', () => chmodSync(keptCoursesFolder(), 0o777)],
    [
      'a link',
      () => {
        const file = entry();
        const elsewhere = join(home, 'elsewhere');
        cpSync(file, elsewhere);
        rmSync(file);
        symlinkSync(elsewhere, file);
      },
    ],
  ])('is read anew: %s', async (_, harm) => {
    const first = await read();
    harm();
    expect(await read()).toStrictEqual(first);
    expect(loads()).toBe(2);
  });

  it("stands in nobody's way where nothing can be kept", async () => {
    writeFileSync(join(home, 'halab'), 'a file where the folder should be');
    expect((await read()).lessons).toHaveLength(2);
    expect((await read()).lessons).toHaveLength(2);
    expect(loads()).toBe(2);
  });
});

it('is of another halab when anything has changed that says what a course is', () => {
  const source = fileURLToPath(new URL('../../../src', import.meta.url));
  const seen = new Set<string>();
  const follow = (file: string): void => {
    if (seen.has(file)) return;
    seen.add(file);
    const imports = /^(?:import|export)(?! type\b)[^;]*? from '(\..*?)'/gms;
    for (const [, path = ''] of readFileSync(file, 'utf8').matchAll(imports))
      follow(join(dirname(file), path));
  };
  follow(join(source, 'course/load.ts'));
  // What is of these two rooms decides nothing in a lesson but how a file is read and a number is written. The lab for which
  // a course is read, of lab/layout.ts, is in the name under which it is kept.
  const decisive = [...seen]
    .map((file) => relative(source, file))
    .filter((file) => !/^(cluster\/|system\/|lab\/layout\.ts$)/.test(file));
  expect(decisive).toContain('faults/kinds/index.ts');
  expect(loaderFiles(source)).toEqual(expect.arrayContaining(decisive));
});

it('only the labs of providers with a power switch have the tasks and drills that need one', async () => {
  for (const provider of providerNames) {
    const { lessons } = await courseOf(createStubLab('test', { provider }));
    const needs = lessons.flatMap(({ tasks, drills }) =>
      [...tasks, ...drills].map((one) => one.needs),
    );
    expect(needs).toContain(undefined);
    expect(needs.includes('power-switch'), provider).toBe(
      kinds[provider].capabilities.noPowerSwitch === null,
    );
  }
});
