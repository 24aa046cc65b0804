import {
  appendFileSync,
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
  getCourseCacheDir,
  listLoaderFiles,
  loadCachedCourse,
  loadLabCourse,
} from '../../../src/app/course/course-cache.ts';
import { createCourseStubLab } from '../../../src/course/load/course-topology.ts';
import { loadCourse } from '../../../src/course/load/load.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';
import { defaultTopology, type Topology } from '../../../src/lab/state/topology.ts';
import { largeTopology } from '../../lab/large-topology.ts';

vi.mock('../../../src/course/load/load.ts', { spy: true });

const valid = fileURLToPath(new URL('../../fixtures/lessons/valid', import.meta.url));
const lab = createStubLab('test');

let home = '';
let courseDir = '';
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'halab-kept-'));
  courseDir = join(home, 'course');
  cpSync(valid, courseDir, { recursive: true });
  vi.stubEnv('HALAB_HOME', join(home, 'halab'));
  vi.mocked(loadCourse).mockClear();
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true, force: true });
});

const read = (item = lab) => loadCachedCourse(courseDir, item);
const declareTopology = (topology: Topology): void =>
  appendFileSync(join(courseDir, 'course.yaml'), `topology: ${JSON.stringify(topology)}\n`);
const countLoads = (): number => vi.mocked(loadCourse).mock.calls.length;
const listEntries = (): string[] =>
  readdirSync(getCourseCacheDir()).map((name) => join(getCourseCacheDir(), name));
const getFirstEntry = (): string => listEntries()[0] ?? '';
/** Edits a course file without changing its size or timestamps. */
function edit(name: string, from: string, to: string): void {
  const file = join(courseDir, name);
  const { atime, mtime } = statSync(file);
  const before = readFileSync(file, 'utf8');
  expect(before).toContain(from);
  expect(to).toHaveLength(from.length);
  writeFileSync(file, before.replace(from, to));
  utimesSync(file, atime, mtime);
}

describe('the course cache', () => {
  it('returns the same course without loading it again', async () => {
    const first = await read();
    expect(await read()).toStrictEqual(first);
    expect(first.lessons).toHaveLength(2);
    expect(countLoads()).toBe(1);
  });

  it('is accessible only to its owner', async () => {
    await read();
    expect(statSync(getCourseCacheDir()).mode & 0o777).toBe(0o700);
    expect(statSync(getFirstEntry()).mode & 0o777).toBe(0o600);
  });

  it('reloads the course when a file changes, even with the same size and mtime', async () => {
    await read();
    edit('names/lesson.md', 'You have three', 'You own  three');
    expect((await read()).lessons[0]?.text.intro).toContain('You own  three');
    edit('course.yaml', 'A course for tests', 'A course for toads');
    expect((await read()).title).toBe('A course for toads');
    edit('names/lesson.yaml', 'Add {{node1_ip}}', 'Sub {{node1_ip}}');
    expect((await read()).lessons[0]?.tasks[0]?.hints[1]).toBe('Sub 192.168.56.11.');
    expect(countLoads()).toBe(4);
    await read();
    expect(countLoads()).toBe(4);
  });

  it('never serves or stores a course with a missing or invalid file', async () => {
    await read();
    edit('names/lesson.yaml', 'minutes', 'minuets');
    await expect(read()).rejects.toThrow('has 1 error');
    await expect(read()).rejects.toThrow('has 1 error');
    edit('names/lesson.yaml', 'minuets', 'minutes');
    await read();
    rmSync(join(courseDir, 'names/lesson.md'));
    await expect(read()).rejects.toThrow(/has (1|an|one) error/);
  });

  it('detects a file that changed while the course was loading', async () => {
    vi.mocked(loadCourse).mockImplementationOnce((...args) => {
      const course = loadCourse(...args);
      edit('names/lesson.md', 'You have three', 'You own  three');
      return course;
    });
    expect((await read()).lessons[0]?.text.intro).toContain('You have three');
    expect((await read()).lessons[0]?.text.intro).toContain('You own  three');
  });

  it('has a separate entry for each lab configuration and evicts the oldest', async () => {
    const small = await read(createStubLab('test', { machineCount: 2 }));
    expect(small.machineCount).toBe(2);
    expect((await read()).machineCount).toBe(3);
    for (let index = 0; index < 10; index++)
      await read(createStubLab('test', { network: `10.0.${index}` }));
    expect(listEntries()).toHaveLength(8);
    expect((await read(createStubLab('test', { network: '10.0.9' }))).lessons).toHaveLength(2);
    expect(countLoads()).toBe(12);
  });

  it('stays consistent when two readers load the course at once', async () => {
    const [item, other] = await Promise.all([read(), read()]);
    expect(other).toStrictEqual(item);
    expect(await read()).toStrictEqual(item);
    expect(countLoads()).toBe(2);
    expect(listEntries()).toHaveLength(1);
  });
});

describe('an untrustworthy cache entry', () => {
  it.each([
    ['empty', () => writeFileSync(getFirstEntry(), '')],
    [
      'truncated',
      () => writeFileSync(getFirstEntry(), readFileSync(getFirstEntry()).subarray(0, -9)),
    ],
    [
      'modified',
      () => {
        const text = readFileSync(getFirstEntry(), 'utf8');
        writeFileSync(getFirstEntry(), text.replace('You have three', 'You own  three'));
      },
    ],
    ['not UTF-8', () => writeFileSync(getFirstEntry(), Buffer.from([0xff, 0x0a, 0xff]))],
    ['writable by others', () => chmodSync(getFirstEntry(), 0o622)],
    ['in a world-writable directory', () => chmodSync(getCourseCacheDir(), 0o777)],
    [
      'a symlink',
      () => {
        const file = getFirstEntry();
        const elsewhere = join(home, 'elsewhere');
        cpSync(file, elsewhere);
        rmSync(file);
        symlinkSync(elsewhere, file);
      },
    ],
  ])('is ignored when it is %s', async (_, corrupt) => {
    const first = await read();
    corrupt();
    expect(await read()).toStrictEqual(first);
    expect(countLoads()).toBe(2);
  });

  it('does not prevent loading when the cache cannot be written', async () => {
    writeFileSync(join(home, 'halab'), 'a file in place of the directory');
    expect((await read()).lessons).toHaveLength(2);
    expect((await read()).lessons).toHaveLength(2);
    expect(countLoads()).toBe(2);
  });
});

it('includes every source file that affects course loading in the loader hash', () => {
  const source = fileURLToPath(new URL('../../../src', import.meta.url));
  const seen = new Set<string>();
  const follow = (file: string): void => {
    if (seen.has(file)) return;
    seen.add(file);
    const imports = /^(?:import|export)(?! type\b)[^;]*? from '(\..*?)'/gms;
    for (const [, path = ''] of readFileSync(file, 'utf8').matchAll(imports))
      follow(join(dirname(file), path));
  };
  follow(join(source, 'course/load/load.ts'));
  // cluster/ and util/ only affect how files are read and numbers are formatted. The machines and
  // variables that lab/ derives from a topology are already part of the cache key.
  const decisive = [...seen]
    .map((file) => relative(source, file))
    .filter((file) => !/^(cluster\/|util\/|lab\/|\.\.\/vagrant\/)/.test(file));
  expect(decisive).toContain('trial/faults/kinds/index.ts');
  expect(listLoaderFiles(source)).toEqual(expect.arrayContaining(decisive));
});

it("asks for a new lab after the course's topology has changed", async () => {
  await read();
  declareTopology(largeTopology);
  await expect(read()).rejects.toMatchObject({
    message: expect.stringContaining('now declares a different topology'),
    next: expect.stringContaining('halab --lab test destroy'),
  });
});

it('accepts a topology that only spells out the defaults', async () => {
  const before = await read();
  const machines = defaultTopology.machines.map((machine) => ({
    optional: false,
    disks: [256],
    ...machine,
  }));
  declareTopology({ ...defaultTopology, machines });
  expect(await read()).toEqual(before);
});

it('rejects a lab without a new add-on, even if another lab has cached the course', async () => {
  const topology = { ...defaultTopology, addons: ['postgresql'] };
  declareTopology(topology);
  await read(createStubLab('new', { topology }));
  await expect(read()).rejects.toThrow('now declares a different topology');
});

it("uses the memory that the nodes declare instead of the lab's default", async () => {
  const course = await loadLabCourse(
    createCourseStubLab('test', 'load-balancing', { memory: 2048 }),
  );
  expect(course.memory).toBe(512);
});
