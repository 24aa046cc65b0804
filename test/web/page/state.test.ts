import { describe, expect, it } from 'vitest';
import type { LabNow } from '../../../src/app/live/now.ts';
import {
  afterHappening,
  type Desk,
  knownIn,
  newDesk,
  newsIn,
} from '../../../src/web/page/state.ts';
import type { CourseView, LessonView, Told } from '../../../src/web/protocol.ts';
import { scenes } from '../scenes.ts';

const course = (current: string | null): CourseView => ({
  title: 'Pacemaker',
  lessons: ['one', 'two'].map((id) => ({ id, title: id, minutes: 5, status: 'open' })),
  current,
});
const task = (id: string, done: boolean) => ({
  ...{ id, title: `Task ${id}`, text: '', done, hints: [], hintsLeft: 0, flavours: [] },
});
const lesson = (id: string, done: readonly boolean[], part: Partial<LessonView> = {}) => ({
  ...{ id, title: id, minutes: 5, status: 'started' as const, intro: '', start: null },
  ...{ tasks: done.map((isDone, at) => task(`${at}`, isDone)), drills: [], knows: [], pages: [] },
  ...part,
});
const scene = (name: string, at = 0): LabNow => scenes[name]?.[at] as LabNow;
const now = (name: string, at = 0): Told => ({ kind: 'now', now: scene(name, at) });
const tell = (desk: Desk, ...all: readonly Told[]): Desk =>
  all.reduce((known, told) => afterHappening(known, { kind: 'told', told, at: 0 }), desk);

const told = tell(
  newDesk,
  { kind: 'course', course: course('one') },
  { kind: 'lesson', lesson: lesson('one', [false, false]) },
  now('failover'),
);

it('draws nothing before it knows all that it draws', () => {
  expect(knownIn(newDesk)).toBeNull();
  expect(knownIn(tell(newDesk, now('healthy')))).toBeNull();
  expect(knownIn(told)).toMatchObject({ lesson: { id: 'one' } });
});

it('stays with a lesson that has ended until it is told to go on', () => {
  const ended = tell(told, { kind: 'course', course: course('two') });
  expect(ended.shown).toBe('one');
  expect(afterHappening(ended, { kind: 'show', lesson: 'two' }).shown).toBe('two');
});

it("goes by the lab's clock, whatever the browser's says", () => {
  const { at } = scene('healthy');
  const desk = afterHappening(told, {
    ...{ kind: 'told', told: now('healthy'), at: Date.parse(at) + 5000 },
  });
  expect(desk.ahead).toBe(5000);
});

it('keeps what was seen when halab is gone, but not that a client is answered or that work goes on', () => {
  const work = { deed: 'up' as const, what: 'Up', since: '', steps: [], notes: [] };
  const before = tell(told, now('healthy'), { kind: 'work', work });
  const lost = afterHappening(before, { kind: 'link', link: 'lost' });
  expect(lost.now?.machines).toEqual(before.now?.machines);
  expect(lost.now?.client?.marks.slice(-2)).toEqual(['answered', 'unseen']);
  expect(lost.work).toBeNull();
  // Each try that fails says so again.
  expect(afterHappening(lost, { kind: 'link', link: 'lost' })).toBe(lost);
});

it('interrupts for what matters, and for nothing else', () => {
  const done = tell(told, { kind: 'lesson', lesson: lesson('one', [true, false]) });
  expect(newsIn(told, done)).toEqual([{ of: 'task', title: 'Task 0' }]);
  const all = tell(done, {
    kind: 'lesson',
    lesson: lesson('one', [true, true], { status: 'done' }),
  });
  expect(newsIn(done, all)).toEqual([{ of: 'lesson', title: 'one' }]);
  expect(newsIn(newDesk, told)).toEqual([]);
  expect(newsIn(told, tell(told, now('apart')))).toEqual([{ of: 'apart' }]);
  expect(newsIn(told, tell(told, now('healthy')))).toEqual([]);
  const lost = afterHappening(told, { kind: 'link', link: 'lost' });
  expect(newsIn(told, lost)).toEqual([{ of: 'lost' }]);
});

describe("a drill's result", () => {
  const title = 'Power cut';
  const timeAt = (seconds: number): string =>
    new Date(Date.parse(scene('failover').at) + seconds * 1000).toISOString();
  const ended = (seconds: number, failure: string | null): Told => {
    const lastDrill = {
      drill: 'cut',
      title,
      at: timeAt(seconds),
      seconds: 5,
      parts: null,
      failure,
    };
    return { kind: 'now', now: { ...scene('failover'), lastDrill } };
  };
  const recorded = (passedAt: string | null, part: Partial<LessonView> = {}): Told => {
    const drill = { id: 'cut', title, text: '', passedAt, outageSeconds: null, timeline: null };
    return { kind: 'lesson', lesson: lesson('one', [true, true], { drills: [drill], ...part }) };
  };
  /** As it really goes: the fault is undone seconds before anything is said of the result. */
  const drill = [now('failover', 2), now('failover')];
  const heard = (...all: readonly Told[]) => {
    let desk = tell(told, recorded(null));
    return all.flatMap((one) => {
      const before = desk;
      desk = tell(desk, one);
      return newsIn(before, desk);
    });
  };
  const passed = { of: 'drill', title, passed: true };
  const failed = { of: 'drill', title, passed: false };

  it('is told once for each run that passes, beside the end of the lesson', () => {
    const run = (at: number) => [
      ...drill,
      ended(at, null),
      recorded(timeAt(at), { status: 'done' }),
    ];
    expect(heard(...run(60), ended(60, null), ...run(120))).toEqual([
      ...[passed, { of: 'lesson', title: 'one' }, passed],
    ]);
  });

  it('is never "passed" for one that fails, whose outage is told before its verdicts', () => {
    const run = (at: number) => [...drill, ended(at, null), ended(at, 'late'), ended(at, 'late')];
    expect(heard(...run(60), ...run(120))).toEqual([failed, failed]);
  });

  it('is not told of one from before the page, or again by a new observer', () => {
    expect(heard(ended(-60, 'late'))).toEqual([]);
    expect(heard(ended(60, 'late'), now('failover'), ended(60, 'late'))).toEqual([failed]);
  });
});
