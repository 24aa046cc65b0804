import { describe, expect, it } from 'vitest';
import {
  distributeAmongLabs,
  selectLessons,
  splitIntoShards,
} from '../../../src/app/smoke/sharding.ts';
import type { Lesson } from '../../../src/course/model/lesson.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';
import { loadBuiltInCourse } from '../../fixtures/built-in-course.ts';

const course = loadBuiltInCourse('pacemaker');
const selectIds = (...named: string[]): string[] =>
  selectLessons(course, named).map(({ id }) => id);

/** Builds a lesson with the given estimated duration and prerequisites. */
function createLesson(id: string, seconds: number, ...requires: string[]): Lesson {
  // sharding.ts estimates a task at 2 s plus 0.17 times its timeout.
  const task = { id, exercise: false, undo: [], timeoutSeconds: (seconds - 2) / 0.17 };
  return { id, requires, machines: 2, drills: [], tasks: [task] } as unknown as Lesson;
}

/** Distributes the lessons between two labs and returns their ids. */
const distribute = (lessons: Lesson[]): string[][] =>
  distributeAmongLabs(
    { name: 'test', track: 'test', title: '', machineCount: 2, lessons },
    lessons,
    2,
  ).map((shard) => shard.map(({ id }) => id));

describe('the lessons of a smoke run', () => {
  it('are the named ones in course order, or all if none is named', () => {
    expect(selectIds()).toEqual(course.lessons.map(({ id }) => id));
    const [one = '', two = '', three = ''] = course.lessons.map(({ id }) => id);
    expect(selectIds(three, one)).toEqual([one, three]);
    expect(selectIds(two)).toEqual([two]);
  });

  it('must exist', () => {
    const [known = ''] = course.lessons.map(({ id }) => id);
    expect(() => selectIds(known, 'no-such')).toThrow('There is no lesson "no-such"');
  });

  it.each([1, 2, 3, 5, 10])('are each in exactly one of %i non-empty shards', (count) => {
    const shards = Array.from({ length: count }, (_, index) =>
      selectLessons(course, [], { index: index + 1, count }).map(({ id }) => id),
    );
    expect(shards.flat()).toEqual(course.lessons.map(({ id }) => id));
    expect(shards.every(({ length }) => length > 0)).toBe(true);
  });

  it('are distributed between two labs in course order', () => {
    const shards = distributeAmongLabs(course, course.lessons, 2).map((shard) =>
      shard.map(({ id }) => id),
    );
    expect(shards).toHaveLength(2);
    expect(selectIds(...shards.flat())).toEqual(course.lessons.map(({ id }) => id));
    expect(shards.flat()).toHaveLength(course.lessons.length);
    expect(shards.map((shard) => selectIds(...shard))).toEqual(shards);
  });

  it('are distributed so that two labs finish at about the same time', () => {
    // A contiguous split would take 1000 s in the first lab and 800 s in the second.
    const times = { one: 700, two: 300, three: 240, four: 560 };
    const lessons = Object.entries(times).map(([id, seconds]) => createLesson(id, seconds));
    expect(distribute(lessons)).toEqual([
      ['one', 'three'],
      ['two', 'four'],
    ]);
  });

  it('stay with their prerequisites, which another lab would have to solve again', () => {
    const base = createLesson('base', 600);
    const dependents = [createLesson('one', 300, 'base'), createLesson('two', 300, 'base')];
    expect(distribute([base, ...dependents, createLesson('alone', 600)])).toEqual([
      ['base', 'one', 'two'],
      ['alone'],
    ]);
  });

  it('form at most one shard per lesson', () => {
    const [one = '', two = ''] = course.lessons.map(({ id }) => id);
    const second = selectLessons(course, [one, two], { index: 2, count: 3 });
    expect(second.map(({ id }) => id)).toEqual([two]);
    expect(() => selectLessons(course, [one, two], { index: 3, count: 3 })).toThrow(
      'The --shard option asks for too many shards. The selected lessons can be split into at most 2 shards.',
    );
    expect(splitIntoShards(course, [], 2)).toEqual([[]]);
  });

  it('exclude those that need more VMs than the lab has', () => {
    const small = loadBuiltInCourse('pacemaker', createStubLab('test', { machineCount: 2 }));
    const [large] = course.lessons.filter(({ machines }) => machines === 3);
    if (large === undefined) throw new Error('every lesson fits a lab of two');
    const ids = selectLessons(small, []).map(({ id }) => id);
    expect(ids).toEqual(
      course.lessons.filter(({ machines }) => machines === 2).map(({ id }) => id),
    );
    expect(() => selectLessons(small, [large.id])).toThrow('needs a lab of 3 VMs');
  });
});
