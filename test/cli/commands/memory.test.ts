import { appendFileSync, cpSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { lessonsToPlay } from '../../../src/app/smoke/parts.ts';
import { addCourse } from '../../../src/course/add-course.ts';
import { lintCourse, loadCourse } from '../../../src/course/load.ts';
import { largerLab, lessonCalled, pickLesson } from '../../../src/course/pick.ts';
import { emptyProgress } from '../../../src/course/progress.ts';
import { createStubLab, labNames, newRecord, writeLab } from '../../../src/lab/lab.ts';
import { type OwnHalab, ownHalab } from './halab.ts';

const valid = fileURLToPath(new URL('../../fixtures/lessons/valid', import.meta.url));

let halab: OwnHalab;
beforeEach(() => {
  halab = ownHalab();
});
afterEach(() => halab.remove());

/** The folder of a course, "roomy", whose lessons say so many MiB. Its "service" requires "names". */
function needing(memory: { names?: number; service?: number }): string {
  const folder = join(dirname(halab.home), 'roomy');
  cpSync(valid, folder, { recursive: true });
  for (const [lesson, each] of Object.entries(memory))
    appendFileSync(join(folder, lesson, 'lesson.yaml'), `memory: ${each}\n`);
  return folder;
}

const courseIn = (folder: string, memory: number) => ({
  ...loadCourse(folder, createStubLab('test')),
  memory,
});

describe('a lab with less memory than a lesson needs', () => {
  const advice = 'halab --lab larger up --course roomy --machines 3 --memory 1024';
  beforeEach(async () => {
    await addCourse(needing({ names: 1024, service: 1024 }));
    writeLab(newRecord('default', { course: 'roomy' }));
  });

  it.each(['learn', 'learn names', '--yes reset service'])(
    'is told so by halab %s, with what to type',
    async (words) => {
      const { code, said } = await halab.run(...words.split(' '));
      expect(code).toBe(2);
      expect(said).toContain(
        'needs 1024 MiB of memory in each machine; those of this lab have 768.',
      );
      expect(said).toContain(advice);
    },
  );

  it('is told so in the list of lessons, and the larger lab is not', async () => {
    expect((await halab.run('lessons')).said).toContain(advice);
    writeLab(newRecord('larger', { course: 'roomy', memory: 1024 }));
    const { said } = await halab.run('--lab', 'larger', 'lessons');
    expect(said).toContain('Names');
    expect(said).not.toContain('MiB');
  });
});

it('a small lab has the lessons that say nothing of memory', () => {
  const course = courseIn(needing({ service: 1024 }), 512);
  expect(pickLesson(course, emptyProgress(), undefined).id).toBe('names');
  expect(lessonsToPlay(course, ['names']).map(({ id }) => id)).toEqual(['names']);
});

it('a lab that lacks a machine and memory is told of one that has both', () => {
  const course = { ...courseIn(needing({ service: 1024 }), 768), machineCount: 2 };
  const lesson = { ...lessonCalled(course, 'service'), machines: 3 as const };
  expect(largerLab(course, lesson)).toMatch(/--machines 3 --memory 1024$/);
});

describe('a smoke', () => {
  it('with too little memory is refused before a lab is made, by the lesson that needs most', async () => {
    const folder = needing({ names: 640, service: 1024 });
    const { code, said } = await halab.run('smoke', '--course', folder, '--memory', 'small');
    expect(code).toBe(2);
    expect(said).toContain('"service" needs 1024 MiB of memory in each machine, not 512.');
    expect(said).toContain('halab smoke --course roomy --memory 1024');
    expect(labNames()).toEqual([]);
  });

  it.each([
    [1024, 1024],
    [640, 768],
  ])('of a course that needs %i MiB makes machines of %i', async (service, memory) => {
    await halab.run('smoke', '--course', needing({ service }), '--keep');
    const record = readFileSync(join(halab.home, 'labs', 'smoke', 'lab.json'), 'utf8');
    expect(JSON.parse(record)).toMatchObject({ memory });
  });
});

it.each(['up', 'smoke'])('halab %s takes no less memory than was ever tried', async (command) => {
  const { code, said } = await halab.run(command, '--memory', '511');
  expect(code).toBe(2);
  expect(said).toContain('a number of MiB from 512 up');
  expect(labNames()).toEqual([]);
});

it.each([
  [{ service: 2 }, 'expected the MiB of each machine, 512 or more'],
  [{ names: 640 }, '"service" is for machines of 512 MiB, but requires "names", which needs 640'],
])('lint refuses the memory %j', (memory, why) => {
  expect(lintCourse(needing(memory))).toContainEqual(
    expect.objectContaining({ message: expect.stringContaining(why) }),
  );
});
