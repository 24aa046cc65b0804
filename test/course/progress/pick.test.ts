import { describe, expect, it } from 'vitest';
import {
  assertLessonStarted,
  getLessonOrCurrent,
  pickLesson,
  suggestLargerLab,
} from '../../../src/course/progress/pick.ts';
import {
  createEmptyProgress,
  getLessonStatus,
  markLessonEntered,
  resetLessonProgress,
  selectLesson,
} from '../../../src/course/progress/progress.ts';
import { loadBuiltInCourse } from '../../fixtures/built-in-course.ts';

const course = loadBuiltInCourse('pacemaker');
const at = new Date('2026-11-30T08:00:00.000Z');

describe('looking up a lesson', () => {
  const findId = (name: string) =>
    getLessonOrCurrent('default', course, createEmptyProgress(), name).id;

  it('accepts an id or a number', () => {
    expect([findId('virtual-ip'), findId('3')]).toEqual(['virtual-ip', 'virtual-ip']);
  });

  it('suggests the closest id for a misspelt one', () => {
    expect(() => findId('virtal-ip')).toThrow(
      'There is no lesson "virtal-ip". Did you mean "virtual-ip"?',
    );
    expect(() => findId('0')).toThrow('There is no lesson "0".');
  });
});

describe('a lesson with start scripts', () => {
  const lesson = course.lessons.find(
    ({ start, requires }) => start !== null && requires.length > 0,
  );
  if (lesson === undefined) throw new Error('no lesson of the course has a start');
  // Its prerequisites count as skipped, so the lesson is open.
  const [required = ''] = lesson.requires;
  const { lessons } = resetLessonProgress(course, createEmptyProgress(), lesson, {
    forget: false,
    at,
  });
  const open = { ...createEmptyProgress(), lessons: { ...lessons } };
  delete open.lessons[lesson.id];

  it('cannot be checked until it has started, even if it is selected', () => {
    expect(getLessonStatus(course, open, required)).toBe('skipped');
    const selected = selectLesson(open, lesson.id);
    for (const progress of [open, selected]) {
      expect(getLessonStatus(course, progress, lesson.id)).toBe('open');
      expect(() => assertLessonStarted('default', course, progress, lesson)).toThrow(
        `You have not started the lesson "${lesson.title}" yet.`,
      );
    }
    expect(selected.chosen).toBe(lesson.id);
  });

  it('can be checked once it has started', () => {
    const started = markLessonEntered(open, lesson.id, at);
    expect(() => assertLessonStarted('default', course, started, lesson)).not.toThrow();
  });

  it('is the only kind of lesson that must be started first', () => {
    const withoutStart = course.lessons.find(
      ({ start, requires }) => start === null && requires.length === 0,
    );
    if (withoutStart === undefined) throw new Error('every lesson has a start');
    expect(() =>
      assertLessonStarted('default', course, createEmptyProgress(), withoutStart),
    ).not.toThrow();
  });
});

it('names the lab in the commands that errors suggest', () => {
  const pickLocked = () => pickLesson('classic', course, createEmptyProgress(), 'virtual-ip');
  expect(pickLocked).toThrow(
    expect.objectContaining({
      next: expect.stringMatching(/halab --lab classic reset virtual-ip$/),
    }),
  );
});

it('suggests a larger lab for the same course', () => {
  const classic = loadBuiltInCourse('heartbeat');
  const advice = classic.lessons
    .filter(({ machines }) => machines === 3)
    .map((lesson) => suggestLargerLab(classic, lesson));
  expect(advice[0]).toMatch(/halab --lab three up --course heartbeat --machines 3$/);
});
