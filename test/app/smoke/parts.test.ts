import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { inParts, lessonsToPlay, sharedByLabs } from '../../../src/app/smoke/parts.ts';
import type { Lesson } from '../../../src/course/lesson.ts';
import { loadCourse } from '../../../src/course/load.ts';
import { createStubLab } from '../../../src/lab/lab.ts';

const course = loadCourse(
  fileURLToPath(new URL('../../../lessons/pacemaker', import.meta.url)),
  createStubLab('test'),
);
const played = (...named: string[]): string[] => lessonsToPlay(course, named).map(({ id }) => id);

/** A lesson that keeps a lab busy for about so many seconds, and stands on these. */
function taking(id: string, seconds: number, ...requires: string[]): Lesson {
  // parts.ts: two seconds and 0.17 of what a task may take.
  const task = { id, exercise: false, undo: [], within: (seconds - 2) / 0.17 };
  return { id, requires, machines: 2, drills: [], tasks: [task] } as unknown as Lesson;
}

/** How two labs share a course of these lessons. */
const shared = (lessons: Lesson[]): string[][] =>
  sharedByLabs(
    { name: 'test', track: 'test', title: '', machineCount: 2, lessons },
    lessons,
    2,
  ).map((part) => part.map(({ id }) => id));

describe('the lessons that a smoke plays', () => {
  it('are all when none is named, and otherwise those that are named, in the order of the course', () => {
    expect(played()).toEqual(course.lessons.map(({ id }) => id));
    const [one = '', two = '', three = ''] = course.lessons.map(({ id }) => id);
    expect(played(three, one)).toEqual([one, three]);
    expect(played(two)).toEqual([two]);
  });

  it('must be there', () => {
    const [known = ''] = course.lessons.map(({ id }) => id);
    expect(() => played(known, 'no-such')).toThrow('There is no lesson "no-such"');
  });

  it.each([1, 2, 3, 5, 10])('are each in one of %i parts, none of which is empty', (count) => {
    const parts = Array.from({ length: count }, (_, at) =>
      lessonsToPlay(course, [], { index: at + 1, count }).map(({ id }) => id),
    );
    expect(parts.flat()).toEqual(course.lessons.map(({ id }) => id));
    expect(parts.every(({ length }) => length > 0)).toBe(true);
  });

  it('are shared by two labs, each in one of them and in the order of the course', () => {
    const parts = sharedByLabs(course, course.lessons, 2).map((part) => part.map(({ id }) => id));
    expect(parts).toHaveLength(2);
    expect(played(...parts.flat())).toEqual(course.lessons.map(({ id }) => id));
    expect(parts.flat()).toHaveLength(course.lessons.length);
    expect(parts.map((part) => played(...part))).toEqual(parts);
  });

  it('are divided so that two labs are busy for about as long', () => {
    // Neighbours alone would keep the first lab busy for 1000 s and the second for 800.
    const times = { one: 700, two: 300, three: 240, four: 560 };
    const lessons = Object.entries(times).map(([id, seconds]) => taking(id, seconds));
    expect(shared(lessons)).toEqual([
      ['one', 'three'],
      ['two', 'four'],
    ]);
  });

  it('stay with what they stand on, which the other lab would have to solve all the same', () => {
    const base = taking('base', 600);
    const onIt = [taking('one', 300, 'base'), taking('two', 300, 'base')];
    expect(shared([base, ...onIt, taking('alone', 600)])).toEqual([
      ['base', 'one', 'two'],
      ['alone'],
    ]);
  });

  it('make no more parts than there are lessons', () => {
    const [one = '', two = ''] = course.lessons.map(({ id }) => id);
    const second = lessonsToPlay(course, [one, two], { index: 2, count: 3 });
    expect(second.map(({ id }) => id)).toEqual([two]);
    expect(() => lessonsToPlay(course, [one, two], { index: 3, count: 3 })).toThrow(
      'These lessons make 2 parts and no more.',
    );
    expect(inParts(course, [], 2)).toEqual([[]]);
  });

  it('leave out what a smaller lab has no machines for', () => {
    const small = loadCourse(
      fileURLToPath(new URL('../../../lessons/pacemaker', import.meta.url)),
      createStubLab('test', { machineCount: 2 }),
    );
    const [large] = course.lessons.filter(({ machines }) => machines === 3);
    if (large === undefined) throw new Error('every lesson fits a lab of two');
    const ids = lessonsToPlay(small, []).map(({ id }) => id);
    expect(ids).toEqual(
      course.lessons.filter(({ machines }) => machines === 2).map(({ id }) => id),
    );
    expect(() => lessonsToPlay(small, [large.id])).toThrow('needs a lab of three machines');
  });
});
