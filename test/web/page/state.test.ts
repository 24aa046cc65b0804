import { describe, expect, it } from 'vitest';
import type { AttemptView } from '../../../src/app/incidents/views.ts';
import type { LabView } from '../../../src/app/live/lab-view.ts';
import type { VerdictStatus } from '../../../src/checks/verdict.ts';
import { formatAnnouncement } from '../../../src/web/page/a11y-text.ts';
import {
  findAnnouncements,
  initialState,
  type PageState,
  reducePageState,
  selectPageData,
} from '../../../src/web/page/state.ts';
import type { CourseView, LessonView, ServerMessage } from '../../../src/web/protocol.ts';
import { openAttempt, solvedAttempt } from '../../fixtures/attempt-views.ts';
import { scenes } from '../scenes.ts';

const course = (current: string | null): CourseView => ({
  title: 'Pacemaker',
  lessons: ['one', 'two'].map((id) => ({
    id,
    title: id,
    minutes: 5,
    status: 'open',
    part: '',
    work: '',
  })),
  isWalkThrough: false,
  hasFlavours: false,
  current,
});
const task = (id: string, done: boolean) => ({
  ...{ id, title: `Task ${id}`, text: '', done, hints: [], hintsLeft: 0, debrief: '' },
  needsFlavour: false,
  solvedBy: null,
  hasPendingCommands: false,
});
const lesson = (id: string, done: readonly boolean[], part: Partial<LessonView> = {}) => ({
  ...{ id, title: id, minutes: 5, status: 'started' as const, intro: '', start: null },
  ...{
    tasks: done.map((isDone, at) => task(`${at}`, isDone)),
    flavour: 'pcs' as const,
    drills: [],
    dueDrill: null,
    partEnd: '',
    challenge: null,
    takeaways: [],
    summary: '',
    manPages: [],
  },
  ...part,
});
const scene = (name: string, at = 0): LabView => scenes[name]?.[at] as LabView;
const labMessage = (name: string, at = 0): ServerMessage => ({ kind: 'lab', lab: scene(name, at) });
const applyMessages = (state: PageState, ...all: readonly ServerMessage[]): PageState =>
  all.reduce(
    (current, loaded) =>
      reducePageState(current, { kind: 'message', message: loaded, receivedAt: 0 }),
    state,
  );

const loaded = applyMessages(
  initialState,
  { kind: 'course', course: course('one') },
  { kind: 'lesson', lesson: lesson('one', [false, false]) },
  labMessage('failover'),
);

it('renders nothing until all data has arrived', () => {
  expect(selectPageData(initialState)).toBeNull();
  expect(selectPageData(applyMessages(initialState, labMessage('healthy')))).toBeNull();
  expect(selectPageData(loaded)).toMatchObject({ lesson: { id: 'one' } });
});

it('stays on a completed lesson until the user selects another', () => {
  const ended = applyMessages(loaded, { kind: 'course', course: course('two') });
  expect(ended.selectedLesson).toBe('one');
  expect(reducePageState(ended, { kind: 'select-lesson', lesson: 'two' }).selectedLesson).toBe(
    'two',
  );
});

it("tracks the offset between the browser's clock and the server's", () => {
  const { at } = scene('healthy');
  const state = reducePageState(loaded, {
    ...{ kind: 'message', message: labMessage('healthy'), receivedAt: Date.parse(at) + 5000 },
  });
  expect(state.clockOffsetMs).toBe(5000);
});

it('keeps the last lab view after a disconnect, but clears the client status and the action', () => {
  const action = { name: 'up' as const, title: 'Up', startedAt: '', steps: [], notes: [] };
  const before = applyMessages(loaded, labMessage('healthy'), { kind: 'action', action });
  const lost = reducePageState(before, { kind: 'connection', connection: 'lost' });
  expect(lost.lab?.machines).toEqual(before.lab?.machines);
  expect(lost.lab?.client?.results.slice(-2)).toEqual(['answered', 'skipped']);
  expect(lost.action).toBeNull();
  // Every failed reconnection attempt sends this event again.
  expect(reducePageState(lost, { kind: 'connection', connection: 'lost' })).toBe(lost);
});

it('announces completions, partitions and disconnects, and nothing else', () => {
  const done = applyMessages(loaded, { kind: 'lesson', lesson: lesson('one', [true, false]) });
  expect(findAnnouncements(loaded, done)).toEqual([{ kind: 'task', title: 'Task 0' }]);
  const all = applyMessages(done, {
    kind: 'lesson',
    lesson: lesson('one', [true, true], { status: 'done' }),
  });
  expect(findAnnouncements(done, all)).toEqual([{ kind: 'lesson', title: 'one' }]);
  expect(findAnnouncements(initialState, loaded)).toEqual([]);
  expect(findAnnouncements(loaded, applyMessages(loaded, labMessage('apart')))).toEqual([
    { kind: 'partitioned' },
  ]);
  expect(findAnnouncements(loaded, applyMessages(loaded, labMessage('healthy')))).toEqual([]);
  const lost = reducePageState(loaded, { kind: 'connection', connection: 'lost' });
  expect(findAnnouncements(loaded, lost)).toEqual([{ kind: 'disconnected' }]);
});

describe("a drill's result", () => {
  const title = 'Power cut';
  const timeAt = (seconds: number): string =>
    new Date(Date.parse(scene('failover').at) + seconds * 1000).toISOString();
  const ended = (
    seconds: number,
    failure: string | null,
    status: VerdictStatus = failure === null ? 'passed' : 'failed',
  ): ServerMessage => {
    const lastDrill = {
      drill: 'cut',
      title,
      at: timeAt(seconds),
      outageSeconds: 5,
      breakdown: null,
      status,
      failure,
    };
    return { kind: 'lab', lab: { ...scene('failover'), lastDrill } };
  };
  const recorded = (passedAt: string | null, part: Partial<LessonView> = {}): ServerMessage => {
    const drill = {
      id: 'cut',
      title,
      text: '',
      passedAt,
      outageSeconds: null,
      timeline: null,
      debrief: '',
      follows: null,
      question: null,
    };
    return { kind: 'lesson', lesson: lesson('one', [true, true], { drills: [drill], ...part }) };
  };
  /** As in a real drill, the fault is reverted some seconds before the result is reported. */
  const drill = [labMessage('failover', 2), labMessage('failover')];
  const collectAnnouncements = (...all: readonly ServerMessage[]) => {
    let state = applyMessages(loaded, recorded(null));
    return all.flatMap((message) => {
      const before = state;
      state = applyMessages(state, message);
      return findAnnouncements(before, state);
    });
  };
  const passed = { kind: 'drill', title, status: 'passed' };
  const failed = { kind: 'drill', title, status: 'failed' };

  it('is announced once per passing run, along with the completed lesson', () => {
    const run = (at: number) => [
      ...drill,
      ended(at, null),
      recorded(timeAt(at), { status: 'done' }),
    ];
    expect(collectAnnouncements(...run(60), ended(60, null), ...run(120))).toEqual([
      ...[passed, { kind: 'lesson', title: 'one' }, passed],
    ]);
  });

  it('is never announced as passed for a failing run whose outage arrives before its verdicts', () => {
    const run = (at: number) => [...drill, ended(at, null), ended(at, 'late'), ended(at, 'late')];
    expect(collectAnnouncements(...run(60), ...run(120))).toEqual([failed, failed]);
  });

  it('is not announced as failed if it is unknown', () => {
    expect(collectAnnouncements(ended(60, 'unread', 'unknown')).map(formatAnnouncement)).toEqual([
      'Drill could not be checked: Power cut',
    ]);
  });

  it('is not announced for an old drill, or again when a new poller replays it', () => {
    expect(collectAnnouncements(ended(-60, 'late'))).toEqual([]);
    expect(
      collectAnnouncements(ended(60, 'late'), labMessage('failover'), ended(60, 'late')),
    ).toEqual([failed]);
  });
});

it('shows incidents without a course, and announces a new ticket and its repair', () => {
  const withAttempt = (state: PageState, attempt: AttemptView | null): PageState =>
    applyMessages(state, {
      kind: 'incidents',
      incidents: {
        tickets: [],
        exams: [],
        exam: null,
        attempt,
        discardQuestion: null,
        error: null,
      },
    });
  const idle = withAttempt(applyMessages(initialState, labMessage('healthy')), null);
  const open = withAttempt(idle, openAttempt);
  const solved = withAttempt(open, solvedAttempt);
  const { title } = openAttempt;
  expect(selectPageData(idle)).toHaveProperty('incidents');
  expect(findAnnouncements(idle, open)).toEqual([{ kind: 'ticket', title }]);
  expect(findAnnouncements(open, solved)).toEqual([{ kind: 'resolved', title }]);
  expect(findAnnouncements(initialState, open)).toEqual([]);
});
