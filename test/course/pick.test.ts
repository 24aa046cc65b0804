import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { loadCourse } from '../../src/course/load.ts';
import { assertBegun, largerLab, namedLesson } from '../../src/course/pick.ts';
import {
  emptyProgress,
  lessonChosen,
  lessonEntered,
  lessonReset,
  lessonStatus,
} from '../../src/course/progress.ts';
import { createStubLab } from '../../src/lab/lab.ts';
import { lessonsDir } from '../../src/util/paths.ts';

const course = loadCourse(join(lessonsDir, 'pacemaker'), createStubLab('test'));
const at = new Date('2026-11-30T08:00:00.000Z');

describe('a lesson that is named', () => {
  const named = (name: string) => namedLesson(course, emptyProgress(), name).id;

  it('is known by its id and by its number', () => {
    expect([named('virtual-ip'), named('3')]).toEqual(['virtual-ip', 'virtual-ip']);
  });

  it('may be misspelt, and is then guessed', () => {
    expect(() => named('virtal-ip')).toThrow(
      'There is no lesson "virtal-ip". Did you mean "virtual-ip"?',
    );
    expect(() => named('0')).toThrow('There is no lesson "0".');
  });
});

describe('a lesson that begins with a change of the machines', () => {
  const lesson = course.lessons.find(
    ({ start, requires }) => start !== null && requires.length > 0,
  );
  if (lesson === undefined) throw new Error('no lesson of the course has a start');
  // All that it stands on counts as skipped, and it is open.
  const [required = ''] = lesson.requires;
  const { lessons } = lessonReset(course, emptyProgress(), lesson, { forget: false, at });
  const open = { ...emptyProgress(), lessons: { ...lessons } };
  delete open.lessons[lesson.id];

  it('is not judged before that is done, and can still be begun when it was only turned to', () => {
    expect(lessonStatus(course, open, required)).toBe('skipped');
    const turnedTo = lessonChosen(open, lesson.id);
    for (const progress of [open, turnedTo]) {
      expect(lessonStatus(course, progress, lesson.id)).toBe('open');
      expect(() => assertBegun(course, progress, lesson)).toThrow(
        `The lesson "${lesson.title}" has not begun.`,
      );
    }
    expect(turnedTo.chosen).toBe(lesson.id);
  });

  it('is judged once it has begun', () => {
    const begun = lessonEntered(open, lesson.id, at);
    expect(() => assertBegun(course, begun, lesson)).not.toThrow();
  });

  it('is no matter for one that changes nothing', () => {
    const plain = course.lessons.find(
      ({ start, requires }) => start === null && requires.length === 0,
    );
    if (plain === undefined) throw new Error('every lesson has a start');
    expect(() => assertBegun(course, emptyProgress(), plain)).not.toThrow();
  });
});

it('a larger lab is made for the same course', () => {
  const classic = loadCourse(join(lessonsDir, 'heartbeat'), createStubLab('test'));
  const advice = classic.lessons
    .filter(({ machines }) => machines === 3)
    .map((lesson) => largerLab(classic, lesson));
  expect(advice[0]).toMatch(/halab --lab three up --course heartbeat --machines 3$/);
});
