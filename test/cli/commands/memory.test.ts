import { appendFileSync, cpSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { selectLessons } from '../../../src/app/smoke/sharding.ts';
import { addCourse } from '../../../src/course/authoring/add-course.ts';
import { lintCourse, loadCourse } from '../../../src/course/load/load.ts';
import { getLesson, pickLesson, suggestLargerLab } from '../../../src/course/progress/pick.ts';
import { createEmptyProgress } from '../../../src/course/progress/progress.ts';
import {
  createLabState,
  createStubLab,
  listLabNames,
  writeLab,
} from '../../../src/lab/state/lab.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../isolated-halab.ts';

const valid = fileURLToPath(new URL('../../fixtures/lessons/valid', import.meta.url));

let halab: IsolatedHalab;
beforeEach(() => {
  halab = createIsolatedHalab();
});
afterEach(() => halab.remove());

/**
 * Creates the course "roomy", whose lessons require the given memory in MiB, and returns its
 * directory. The lesson "service" depends on "names".
 */
function createCourse(memory: { names?: number; service?: number }): string {
  const dir = join(dirname(halab.home), 'roomy');
  cpSync(valid, dir, { recursive: true });
  for (const [lesson, memoryMiB] of Object.entries(memory))
    appendFileSync(join(dir, lesson, 'lesson.yaml'), `memory: ${memoryMiB}\n`);
  return dir;
}

const loadWithMemory = (dir: string, memory: number) => ({
  ...loadCourse(dir, createStubLab('test')),
  memory,
});

describe('a lab with less memory than a lesson requires', () => {
  const advice = 'halab --lab larger up --course roomy --machines 3 --memory 1024';
  beforeEach(async () => {
    await addCourse(createCourse({ names: 1024, service: 1024 }));
    writeLab(createLabState('default', { course: 'roomy' }));
  });

  it.each(['learn', 'learn names', '--yes reset service'])(
    'makes halab %s fail and suggest a larger lab',
    async (args) => {
      const { code, output } = await halab.run(...args.split(' '));
      expect(code).toBe(2);
      expect(output).toContain('needs 1024 MiB of memory per node, but this lab has 768 MiB.');
      expect(output).toContain(advice);
    },
  );

  it('gets the suggestion in the lesson list, unlike a lab that is large enough', async () => {
    expect((await halab.run('lessons')).output).toContain(advice);
    writeLab(createLabState('larger', { course: 'roomy', memory: 1024 }));
    const { output } = await halab.run('--lab', 'larger', 'lessons');
    expect(output).toContain('Names');
    expect(output).not.toContain('MiB');
  });
});

it('offers the lessons without a memory requirement in a small lab', () => {
  const course = loadWithMemory(createCourse({ service: 1024 }), 512);
  expect(pickLesson('default', course, createEmptyProgress(), undefined).id).toBe('names');
  expect(selectLessons(course, ['names']).map(({ id }) => id)).toEqual(['names']);
});

it('suggests one lab with both the missing machine and the missing memory', () => {
  const course = { ...loadWithMemory(createCourse({ service: 1024 }), 768), machineCount: 2 };
  const lesson = { ...getLesson(course, 'service'), machines: 3 as const };
  expect(suggestLargerLab(course, lesson)).toMatch(/--machines 3 --memory 1024$/);
});

describe('halab smoke', () => {
  it('rejects too little memory before creating a lab, and names the most demanding lesson', async () => {
    const dir = createCourse({ names: 640, service: 1024 });
    const { code, output } = await halab.run('smoke', '--course', dir, '--memory', 'small');
    expect(code).toBe(2);
    expect(output).toContain(
      '"service" needs 1024 MiB of memory per node, but the nodes in this run have only 512 MiB.',
    );
    expect(output).toContain('halab smoke --course roomy --memory 1024');
    expect(listLabNames()).toEqual([]);
  });

  it.each([
    [1024, 1024],
    [640, 768],
  ])('for a course that requires %i MiB creates VMs with %i MiB', async (service, memory) => {
    await halab.run('smoke', '--course', createCourse({ service }), '--keep');
    const stateJson = readFileSync(join(halab.home, 'labs', 'smoke', 'lab.json'), 'utf8');
    expect(JSON.parse(stateJson)).toMatchObject({ memory });
  });
});

it.each(['up', 'smoke'])(
  'halab %s rejects less memory than the tested minimum',
  async (command) => {
    const { code, output } = await halab.run(command, '--memory', '511');
    expect(code).toBe(2);
    expect(output).toContain('a number of MiB that is at least 512');
    expect(listLabNames()).toEqual([]);
  },
);

it.each([
  [{ service: 2 }, 'expected the memory of each node in MiB, at least 512'],
  [
    { names: 640 },
    'a prerequisite must not need more memory than its lesson: the lesson "service" needs only 512 MiB per VM, but its prerequisite "names" needs 640 MiB',
  ],
])('lint rejects the memory requirements %j', (memory, message) => {
  expect(lintCourse(createCourse(memory))).toContainEqual(
    expect.objectContaining({ message: expect.stringContaining(message) }),
  );
});
