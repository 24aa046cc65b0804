import { describe, expect, it } from 'vitest';
import { countLessonWords, countWordsBefore } from '../../scripts/audit/lesson-words.ts';
import { loadCatalog } from '../../src/app/attempts/catalog.ts';
import { listBuiltInCourses } from '../../src/course/model/courses.ts';
import { flavours } from '../../src/course/model/flavours.ts';
import type { Lesson } from '../../src/course/model/lesson.ts';
import {
  describePartEnd,
  listConflictingLessons,
  listParts,
} from '../../src/course/progress/parts.ts';
import {
  createEmptyProgress,
  findDueDrill,
  getPrerequisites,
  markDrillPassed,
  markTaskDone,
  type Progress,
  postponeDueDrill,
} from '../../src/course/progress/progress.ts';
import { createStubLab } from '../../src/lab/state/lab.ts';
import { loadBuiltInCourse } from '../fixtures/built-in-course.ts';

const course = loadBuiltInCourse('pacemaker');
const core = listParts(course)[0]?.lessons ?? [];
const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);
const getLesson = (id: string) => course.lessons.find((lesson) => lesson.id === id) as Lesson;

describe.each(flavours)('Core with %s', (flavour) => {
  it('has at most 12,000 visible words', () => {
    expect(sum(core.map((lesson) => countLessonWords(lesson, flavour)))).toBeLessThan(12_000);
  });

  it('cuts the power within 2,500 words of the start', () => {
    const lesson = getLesson('virtual-ip');
    const drills = lesson.drills.filter(({ follows }) => follows === 'vip');
    expect(drills.map(({ fault }) => fault?.kind)).toEqual(['power-off']);
    const words = [
      ...getPrerequisites(course, lesson).map((other) => countLessonWords(other, flavour)),
      ...drills.map((drill) => countWordsBefore(lesson, drill, flavour)),
    ];
    expect(sum(words)).toBeLessThan(2500);
  });
});

it('fits Core into four hours', () => {
  expect(core).toHaveLength(8);
  expect(sum(core.map(({ minutes }) => minutes))).toBeLessThanOrEqual(240);
});

function finish(lessons: readonly Lesson[]): Progress {
  const now = new Date();
  const timeline = { client: 'storage', parts: null, causes: {}, lines: [], intervals: [] };
  const outage = { ...timeline, seconds: 12.34, longestSeconds: 12.34 };
  let progress = createEmptyProgress();
  for (const { id, tasks, drills } of lessons) {
    for (const task of tasks) progress = markTaskDone(progress, id, task.id, '', now);
    for (const drill of drills)
      progress = markDrillPassed(progress, id, drill.id, drill.outage ? outage : null, now);
  }
  return progress;
}

it('ends Core with the measured outages and a warning, even if a lesson was left out', () => {
  const last = getLesson('failover-policy');
  expect(describePartEnd(course, finish(core), last)).toMatch(
    /Virtual IP failover .* 12\.3 s.*unsafe, because it has no fencing/s,
  );
  expect(describePartEnd(course, finish(core), getLesson('drbd'))).toBe('');
  const withoutCups = core.filter(({ id }) => id !== 'print-server');
  expect(describePartEnd(course, finish(withoutCups), last)).toMatch(/the end of "Core".*unsafe/s);
});

it('offers the power cut after the first task, until it is postponed', () => {
  const lesson = getLesson('virtual-ip');
  expect(findDueDrill(lesson, createEmptyProgress())).toBeUndefined();
  const progress = markTaskDone(createEmptyProgress(), lesson.id, 'vip', '', new Date());
  expect(findDueDrill(lesson, progress)?.id).toBe('power-cut');
  expect(findDueDrill(lesson, postponeDueDrill(progress, lesson))).toBeUndefined();
});

it('lets only an optional lesson conflict with work that it does not build on', () => {
  const listConflicts = (id: string) =>
    listConflictingLessons(course, getLesson(id), core.slice(0, 4)).map((other) => other.id);
  expect(listConflicts('active-active')).toEqual(['nfs-mount']);
  expect(listConflicts('nfs-export')).toEqual([]);
  expect(listConflicts('drbd')).toEqual([]);
});

describe.each(listBuiltInCourses())('the course %s', (name) => {
  const loaded = loadBuiltInCourse(name);

  it('asks a different question before each fault', () => {
    const drills = loaded.lessons.flatMap((lesson) => lesson.drills.filter(({ fault }) => fault));
    const questions = drills.flatMap(({ question }) => (question ? JSON.stringify(question) : []));
    expect(new Set(questions).size).toBe(drills.length);
  });

  it('offers only incidents whose causes the learner knows', { tags: 'slow' }, async () => {
    const incidents = await loadCatalog(createStubLab('test'), { course: name, seed: 1 });
    const offers = loaded.lessons.flatMap((lesson) =>
      [...lesson.text.summary.matchAll(/incident start (\S+) --level (\w+)/g)].map(
        ([, ticket, level]) => ({ lesson, ticket, level }),
      ),
    );
    expect(offers).not.toEqual([]);
    for (const { lesson, ticket, level } of offers) {
      const known = [lesson, ...getPrerequisites(loaded, lesson)].map(({ id }) => id);
      const causes = incidents.filter((one) => one.ticket.id === ticket && one.level === level);
      expect(causes, `${lesson.id} offers ${ticket}`).not.toEqual([]);
      expect(known).toEqual(expect.arrayContaining(causes.map((cause) => cause.lesson)));
      expect(lesson.text.summary.replaceAll('\n', ' ')).toContain(causes[0]?.ticket.title);
    }
  });
});
