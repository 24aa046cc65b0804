import { expect, it } from 'vitest';
import {
  afterHappening,
  type Desk,
  knownIn,
  newDesk,
  newsIn,
} from '../../../src/desk/page/state.ts';
import type { CourseView, LessonView, Told } from '../../../src/desk/protocol.ts';
import type { LabNow } from '../../../src/live/now.ts';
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
  expect(newsIn(told, done)).toEqual({ of: 'task', title: 'Task 0' });
  const all = tell(done, {
    kind: 'lesson',
    lesson: lesson('one', [true, true], { status: 'done' }),
  });
  expect(newsIn(done, all)).toEqual({ of: 'lesson', title: 'one' });
  expect(newsIn(newDesk, told)).toBeNull();
  const drilled = tell(told, now('failover', 2));
  expect(newsIn(told, drilled)).toBeNull();
  expect(newsIn(drilled, tell(drilled, now('failover', 3)))).toEqual({
    ...{ of: 'drill', title: 'Pull the plug on the active node', passed: true },
  });
  expect(newsIn(told, tell(told, now('apart')))).toEqual({ of: 'apart' });
  expect(newsIn(told, tell(told, now('healthy')))).toBeNull();
  const lost = afterHappening(told, { kind: 'link', link: 'lost' });
  expect(newsIn(told, lost)).toEqual({ of: 'lost' });
});
