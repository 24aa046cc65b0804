import { beforeEach, describe, expect, it } from 'vitest';
import { applyCommand } from '../../src/classroom/hub/apply-command.ts';
import { loadAnswer, loadCatalog } from '../../src/classroom/hub/catalog.ts';
import { queueOutage } from '../../src/classroom/hub/exams.ts';
import { listResults } from '../../src/classroom/hub/export.ts';
import { explainRefusal } from '../../src/classroom/hub/policy.ts';
import { createJob, enqueue, selectAdmissions } from '../../src/classroom/hub/queue.ts';
import {
  collectEndedJob,
  enforceDeadline,
  queueAutomaticJob,
} from '../../src/classroom/hub/reconcile.ts';
import { SeatLink } from '../../src/classroom/hub/seat-link.ts';
import {
  type ClassroomState,
  createClassroomState,
  createLearner,
  createSeatRecord,
} from '../../src/classroom/hub/state.ts';
import { SeatSupervisor } from '../../src/classroom/hub/supervisor.ts';
import type { Assignment, Command } from '../../src/classroom/protocol.ts';
import {
  type ExamStatus,
  type JobStatus,
  PROTOCOL_VERSION,
} from '../../src/classroom/seat/protocol.ts';
import type { ActionName } from '../../src/web/protocol.ts';

// The hub's rules for a class of three, without processes. The tests play the part of Ada's seat.

const catalog = await loadCatalog('pacemaker');
const incident: Assignment = { kind: 'incident', level: 'easy' };
const exam: Assignment = { kind: 'exam', exam: 'one-hour' };
const MINUTE_MS = 60_000;
let state: ClassroomState;
let ada: SeatSupervisor;

beforeEach(() => {
  state = createClassroomState({
    id: 'test',
    course: 'pacemaker',
    placement: { kind: 'kubernetes' },
    firstLesson: 'node-setup',
  });
  const createSeat = (number: number, name: string) => ({
    ...createSeatRecord(number),
    learner: createLearner(name, null),
    process: 'running' as const,
  });
  ada = new SeatSupervisor(createSeat(1, 'Ada'));
  state.seats = [ada.record, createSeat(2, 'Ben'), createSeat(3, 'Cleo')];
});

const run = (command: Command) => applyCommand(state, catalog, command);
const assign = (assignment: Assignment, seed?: number) =>
  run({ kind: 'assign', seat: null, assignment, seed });
const listWork = (seat = ada.record) => seat.jobs.map(({ work }) => work);
const listKinds = (seat = ada.record) => listWork(seat).map(({ kind }) => kind);
const reconcile = (nowMs = Date.now()) =>
  queueAutomaticJob(state, ada, { nowMs, idleMs: Number.POSITIVE_INFINITY });

/** Admits a seat's first job, and has the seat report its state with the desk closed. */
function reportJob(jobState: JobStatus['state'], text = '', seat = ada): void {
  const { id } = Object.assign(seat.record.jobs[0] ?? { id: '' }, { isAdmitted: true });
  seat.link = new SeatLink(seat.record);
  seat.link.status = {
    version: PROTOCOL_VERSION,
    deskId: null,
    isBusy: false,
    needsTurn: false,
    job: { id, state: jobState, text },
    report: null,
    exam: null,
    diskPercent: 0,
  };
  collectEndedJob(state, seat, 0);
}

function finishJobs(seats = state.seats): void {
  for (const seat of seats) reportJob('done', '', new SeatSupervisor(seat));
}

function failThreeTimes(): void {
  for (let count = 0; count < 3; count += 1) reportJob('failed', 'No space left');
}

describe("the class's assignment", () => {
  it.each([incident, exam, { kind: 'reset', lesson: 'quorum' } as const])(
    'does not change when $kind is repeated',
    (assignment) => {
      assign(assignment);
      for (const jobState of ['running', 'done'] as const) {
        reportJob(jobState);
        const before = structuredClone(state);
        assign(assignment);
        expect(state).toEqual(before);
      }
      assign(assignment, 7);
      expect(state.seats.map(listKinds)).toEqual(Array(3).fill([assignment.kind]));
      reportJob('done');
      assign(assignment, 7);
      expect(listKinds()).toEqual([]);
    },
  );

  it('gives all seats one incident, but each seat other values in an exam', () => {
    const countDistinct = () =>
      new Set(state.seats.map((seat) => JSON.stringify(listWork(seat)))).size;
    assign(incident);
    expect([countDistinct(), state.isJoiningOpen]).toEqual([1, true]);
    assign(exam);
    expect([countDistinct(), state.isJoiningOpen]).toEqual([3, false]);
  });

  it('starts the cause that the instructor has chosen, and has its answer', async () => {
    const { id, title } = catalog.incidents[3] ?? { id: '', title: '' };
    assign({ kind: 'incident', name: id });
    const work = { kind: 'incident', incident: id, seed: state.current?.seed ?? 0 } as const;
    expect(listWork()).toEqual([work]);
    expect(await loadAnswer('pacemaker', work)).toContain(`The cause: ${title}`);
  });

  it('replaces waiting work, and can be cancelled', () => {
    assign(incident);
    reportJob('running');
    assign(exam);
    expect(state.seats.map(listKinds)).toEqual([['incident', 'exam'], ['exam'], ['exam']]);
    run({ kind: 'cancel', seat: null });
    expect([state.current, ...state.seats.flatMap(listKinds)]).toEqual([null]);
  });

  it('does not move new seats once its reset is cancelled', () => {
    assign({ kind: 'reset', lesson: 'quorum' });
    expect(state.firstLesson).toBe('quorum');
    run({ kind: 'cancel', seat: null });
    expect(state.firstLesson).toBe('node-setup');
  });

  it('returns a learner with an incident of their own to the course again', () => {
    assign({ kind: 'return-to-course' });
    finishJobs();
    run({ kind: 'assign', seat: ada.record.id, assignment: incident });
    reportJob('done');
    assign({ kind: 'return-to-course' });
    expect(state.seats.map(listKinds)).toEqual([['return-to-course'], [], []]);
  });

  it("interrupts a learner's own action", () => {
    enqueue(state, ada.record, { kind: 'turn' });
    reportJob('running');
    assign(exam);
    expect(listKinds()).toEqual(['exam']);
  });

  it('is not given again to a learner who has moved on', () => {
    assign(exam);
    reportJob('done');
    run({ kind: 'assign', seat: ada.record.id, assignment: { kind: 'return-to-course' } });
    assign(exam);
    expect(listKinds()).toEqual(['return-to-course']);
  });

  it('reaches a failed seat when it is repeated, but not after the collection', () => {
    assign(exam);
    failThreeTimes();
    assign(exam);
    expect(listKinds()).toEqual(['exam']);
    failThreeTimes();
    run({ kind: 'collect', seat: null });
    run({ kind: 'retry', seat: null });
    expect(listKinds()).toEqual([]);
  });

  it('interrupts the preparation of an exam that it replaces', () => {
    assign(exam);
    reportJob('running');
    assign(incident);
    expect(listKinds()).toEqual(['incident']);
  });

  it('is tried three times, and again on request, always with the same seed', () => {
    assign(incident);
    const work = listWork();
    reportJob('failed');
    reportJob('failed');
    expect(listWork()).toEqual(work);
    reportJob('failed', 'No space left');
    reconcile();
    expect(listKinds()).toEqual(['start']);
    reportJob('done');
    expect(ada.record.failure?.text).toBe('No space left');
    run({ kind: 'retry', seat: null });
    expect(listWork()).toEqual(work);
  });
});

describe('a cancellation', () => {
  const reset = { kind: 'reset', lesson: 'drbd' } as const;
  const cancel = (seat: string | null = null) => run({ kind: 'cancel', seat });
  const addWarmSeat = () =>
    state.seats[state.seats.push(createSeatRecord(state.seats.length + 1)) - 1];

  it('leaves the class in its incident after two wrong commands', () => {
    assign(incident);
    finishJobs();
    const { current } = state;
    assign(reset);
    assign(exam);
    cancel();
    expect([state.current, ada.record.current]).toEqual([current, current]);
    expect(state.firstLesson).toBe('node-setup');
    assign(incident);
    expect(state.seats.flatMap(listKinds)).toEqual([]);
  });

  it.each(['running', 'failed', 'done'] as const)(
    'lets the same incident reach only the seat whose wrong job is %s',
    (jobState) => {
      assign(incident);
      const work = listWork();
      finishJobs();
      assign(reset);
      reportJob(jobState);
      cancel();
      assign(incident);
      expect(state.seats.map(listWork)).toEqual([work, [], []]);
    },
  );

  it('remembers that a learner has moved on from the assignment of the class', () => {
    assign(incident);
    finishJobs();
    run({ kind: 'assign', seat: ada.record.id, assignment: { kind: 'incident', level: 'hard' } });
    reportJob('done');
    assign(reset);
    cancel();
    assign(incident);
    expect(state.seats.flatMap(listKinds)).toEqual([]);
  });

  it('on one seat lets the assignment of the class reach that seat again', () => {
    assign(incident);
    finishJobs();
    run({ kind: 'assign', seat: ada.record.id, assignment: reset });
    reportJob('running');
    cancel(ada.record.id);
    assign(incident);
    expect(state.seats.map(listKinds)).toEqual([['incident'], [], []]);
  });

  it.each(['cancel', 'collect'] as const)(
    'of a waiting exam by %s leaves nothing of it',
    (kind) => {
      assign(incident);
      finishJobs();
      assign(exam);
      run({ kind: 'extend', seat: null, extraMinutes: 30 });
      run({ kind, seat: null });
      assign(incident);
      expect(state.seats.flatMap(listKinds)).toEqual([]);
      assign(exam);
      expect(ada.record.extraMinutes).toBe(0);
    },
  );

  it('keeps an assignment that most of the class has reached', () => {
    assign(incident);
    const work = listWork();
    finishJobs(state.seats.slice(1));
    cancel();
    assign(incident);
    expect(state.seats.map(listWork)).toEqual([work, [], []]);
  });

  it('does not return to an exam that the cancelled command has collected', () => {
    assign(exam);
    finishJobs();
    assign(incident);
    cancel();
    expect([state.current, ada.record.current]).toEqual([null, null]);
  });

  it.each([false, true])("of a learner's own reset keeps the class's (begun: %s)", (hasBegun) => {
    assign(reset);
    finishJobs();
    enqueue(state, ada.record, reset);
    if (hasBegun) reportJob('running');
    cancel(ada.record.id);
    assign(reset);
    expect(listKinds()).toEqual([]);
  });

  it('lets a warm seat follow the reset that the learners have finished', () => {
    const warm = addWarmSeat();
    assign(reset);
    finishJobs(state.seats.slice(0, 3));
    cancel();
    expect([state.firstLesson, listWork(warm)]).toEqual(['drbd', [reset]]);
  });

  it('takes the warm seats back to the lesson of the class', () => {
    const [ahead, waiting] = [addWarmSeat(), addWarmSeat()];
    assign(reset);
    finishJobs(state.seats.slice(3, 4));
    cancel();
    for (const seat of [ahead, waiting])
      expect(listWork(seat)).toEqual([{ ...reset, lesson: 'node-setup' }]);
  });
});

describe("an instructor's drill", () => {
  const startDrill = () =>
    run({ kind: 'drill', seat: ada.record.id, lesson: 'virtual-ip', drill: 'power-cut' });

  it('may take three hours, because it reports its progress only to the desk', () => {
    startDrill();
    reportJob('running');
    const isOverdue = (minutes: number) => enforceDeadline(state, ada, minutes * MINUTE_MS);
    expect([0, 180, 181].map(isOverdue)).toEqual([false, false, true]);
  });

  it('is retried only for one seat, which resumes first', () => {
    startDrill();
    reportJob('failed');
    run({ kind: 'suspend', seat: ada.record.id });
    reportJob('done');
    run({ kind: 'retry', seat: null });
    expect(listKinds()).toEqual([]);
    run({ kind: 'retry', seat: ada.record.id });
    expect(listKinds()).toEqual(['start', 'drill']);
  });

  it('does not hide a reset that has failed before', () => {
    assign({ kind: 'reset', lesson: 'virtual-ip' });
    failThreeTimes();
    startDrill();
    reportJob('failed', 'The drill failed.');
    expect(ada.record.failure).toMatchObject({
      undone: [{ kind: 'reset' }],
      text: 'No space left',
    });
  });
});

describe('a seat that has yet to reach its assignment', () => {
  const explain = (name: ActionName) =>
    explainRefusal(
      { role: 'learner', name, lesson: undefined },
      { lessons: [], lastLesson: null, seat: ada.record },
    );

  it("refuses the learner's actions while an exam waits, but not while an incident waits", () => {
    assign(incident);
    expect(explain('hint')).toBeNull();
    assign(exam);
    expect(explain('hint')).toMatch(/exam begins soon/);
  });

  it("refuses the learner's reset after a failure, until the instructor cancels", () => {
    Object.assign(ada.record.learner ?? {}, { activity: { kind: 'lesson' } });
    assign(exam);
    failThreeTimes();
    expect(explain('reset')).toMatch(/has failed/);
    run({ kind: 'cancel', seat: ada.record.id });
    expect(explain('reset')).toBeNull();
  });

  it('gets extra time after its queued exam has begun', () => {
    assign(exam);
    run({ kind: 'extend', seat: ada.record.id, extraMinutes: 10 });
    failThreeTimes();
    assign(exam);
    reportJob('done');
    expect(listWork()).toEqual([{ kind: 'extend', extraMinutes: 10 }]);
  });

  it("gets the class's extra time with a later assignment of the same exam", () => {
    assign(exam);
    run({ kind: 'assign', seat: ada.record.id, assignment: incident });
    run({ kind: 'extend', seat: null, extraMinutes: 10 });
    expect(ada.record.extraMinutes).toBe(0);
    run({ kind: 'assign', seat: ada.record.id, assignment: exam });
    reportJob('done');
    expect(listWork()).toEqual([{ kind: 'extend', extraMinutes: 10 }]);
  });

  it.each([
    ['cancel', 10],
    ['collect', 0],
  ] as const)('has, after %s, %d extra minutes in the next exam', (kind, minutes) => {
    assign(exam);
    run({ kind: 'extend', seat: null, extraMinutes: 10 });
    run({ kind, seat: null });
    assign(exam);
    expect(ada.record.extraMinutes).toBe(minutes);
  });

  it('is left out of a release while its exam is queued', () => {
    assign(exam);
    run({ kind: 'release', seat: null });
    expect(ada.record.isReleased).toBe(false);
  });
});

describe('the deadline of a job', () => {
  it.each([
    ['no progress', () => 'Cloning', 21],
    ['endless progress', (minute: number) => `Step ${minute}`, 181],
  ])('ends a job with %s', (_, getStep, expectedMinutes) => {
    run({ kind: 'suspend', seat: ada.record.id });
    let minutes = -1;
    do reportJob('running', getStep(++minutes));
    while (!enforceDeadline(state, ada, minutes * MINUTE_MS) && minutes < 999);
    expect([minutes, listKinds()]).toEqual([expectedMinutes, []]);
    expect(ada.record.failure?.text).toContain(getStep(minutes));
  });
});

it('cancels a running turn, and keeps the places of the waiting ones', () => {
  for (const seat of state.seats) enqueue(state, seat, { kind: 'turn' });
  reportJob('running');
  run({ kind: 'cancel', seat: null });
  expect(state.seats.map(listKinds)).toEqual([[], ['turn'], ['turn']]);
});

it('gives a seat whose desk stays closed only a few starts', () => {
  for (let count = 0; count < 60; count += 1) {
    reportJob('done');
    reconcile();
  }
  expect(state.jobCount).toBe(5);
});

it("keeps a removed learner's results, and spares the next learner with that number", () => {
  const command = { kind: 'remove', seat: ada.record.id } as const;
  run(command);
  state.seats[0] = { ...createSeatRecord(1), learner: createLearner('Dora', null) };
  expect(() => run(command)).toThrow('has been removed');
  expect(listResults(state).map(({ name }) => name)).toEqual(['Dora', 'Ben', 'Cleo', 'Ada']);
});

describe('an exam', () => {
  const deadlineMs = Date.now() + 60 * MINUTE_MS;
  function setPhase(phase: ExamStatus['phase']): void {
    const deadline = phase === 'working' ? new Date(deadlineMs).toISOString() : null;
    for (const { learner } of state.seats)
      Object.assign(learner ?? {}, {
        exam: { seed: 1, part: 1, phase, deadline },
        activity: { kind: 'exam' },
      });
  }
  const explain = (name: ActionName) =>
    explainRefusal(
      { role: 'learner', name, lesson: undefined },
      { lessons: [], lastLesson: null, seat: ada.record },
    );
  beforeEach(() => setPhase('working'));

  it('is submitted once, at its deadline', () => {
    reconcile(deadlineMs - 1);
    expect(listKinds()).toEqual([]);
    reconcile(deadlineMs);
    reconcile(deadlineMs + 1);
    expect(listKinds()).toEqual(['submit', 'grade']);
  });

  it('is not submitted while extra time is on its way to the seat', () => {
    run({ kind: 'extend', seat: ada.record.id, extraMinutes: 10 });
    reconcile(deadlineMs);
    expect(state.seats.flatMap(listKinds)).toEqual(['extend']);
  });

  it('is not submitted if its deadline has passed while the hub was down', () => {
    queueOutage(state, Date.now(), deadlineMs);
    reconcile(deadlineMs);
    expect(listWork()).toMatchObject([{ outage: { until: new Date(deadlineMs).toISOString() } }]);
  });

  it('keeps the time that a seat has failed to add, but still has a deadline', () => {
    queueOutage(state, deadlineMs - 30 * MINUTE_MS, deadlineMs);
    failThreeTimes();
    run({ kind: 'extend', seat: ada.record.id, extraMinutes: 5 });
    reportJob('done');
    ada.link = null;
    reconcile(deadlineMs + 29 * MINUTE_MS);
    expect(listKinds()).toEqual([]);
    reconcile(deadlineMs + 30 * MINUTE_MS);
    failThreeTimes();
    failThreeTimes();
    run({ kind: 'retry', seat: null });
    expect(listKinds()).toEqual(['extend', 'submit', 'grade']);
  });

  it.each([{ kind: 'grade' }, { kind: 'exam', exam: 'one-hour', seed: 1 }] as const)(
    'repeats $kind without a slot once the clock runs',
    (work) => {
      for (const seat of state.seats) seat.jobs = [{ ...createJob(state, work), failures: 1 }];
      expect(selectAdmissions(state.seats, 0, () => false)).toHaveLength(3);
    },
  );

  it('counts extra time once, however often it has failed', () => {
    for (let count = 0; count < 2; count += 1) {
      run({ kind: 'extend', seat: ada.record.id, extraMinutes: 10 });
      failThreeTimes();
    }
    reconcile(deadlineMs + 10 * MINUTE_MS);
    expect(listKinds()).toContain('submit');
  });

  it('is not started again if it has begun although its job has failed', () => {
    enqueue(state, ada.record, { kind: 'exam', exam: 'one-hour', seed: 1 });
    failThreeTimes();
    reconcile();
    reportJob('done');
    expect(ada.record.failure).toBeNull();
  });

  it('is saved on all seats at once, but graded only in the free slots', () => {
    run({ kind: 'collect', seat: null });
    run({ kind: 'collect', seat: null });
    run({ kind: 'cancel', seat: null });
    expect(selectAdmissions(state.seats, 1, () => false)).toHaveLength(3);
    for (const { jobs } of state.seats) jobs.shift();
    setPhase('submitted');
    expect(selectAdmissions(state.seats, 1, () => false).map(listKinds)).toEqual([['grade']]);
  });

  it('is graded again on only one seat at a time', () => {
    run({ kind: 'collect', seat: null });
    for (const seat of state.seats)
      seat.jobs = seat.jobs.slice(1).map((job) => ({ ...job, failures: 1 }));
    setPhase('submitted');
    expect(selectAdmissions(state.seats, 3, () => false)).toEqual([ada.record]);
    reportJob('running');
    expect(selectAdmissions(state.seats, 3, () => false)).toEqual([]);
  });

  it('is graded before its seat returns to the course, even if the grading fails', () => {
    assign({ kind: 'return-to-course' });
    expect(listKinds()).toEqual(['submit', 'grade', 'return-to-course']);
    setPhase('submitted');
    reportJob('done');
    failThreeTimes();
    reconcile();
    expect(listKinds()).toEqual([]);
    run({ kind: 'retry', seat: null });
    expect(listKinds()).toEqual(['grade', 'return-to-course']);
    failThreeTimes();
    run({ kind: 'skip-unchecked', seat: ada.record.id });
    expect(listWork()).toEqual([
      { kind: 'grade', skippedPart: 1, isFinal: false },
      { kind: 'return-to-course' },
    ]);
  });

  it('stays collected if the instructor skips a grading that has failed', () => {
    setPhase('submitted');
    reconcile();
    reportJob('done');
    reportJob('running');
    run({ kind: 'collect', seat: null });
    failThreeTimes();
    run({ kind: 'skip-unchecked', seat: ada.record.id });
    expect(listWork()).toEqual([{ kind: 'grade', skippedPart: 1, isFinal: true }]);
  });

  it('cannot be left with a reset, and its submission cannot be stopped', () => {
    expect([explain('stop'), explain('reset')]).toEqual([
      null,
      expect.stringMatching(/another lab/),
    ]);
    setPhase('submitted');
    for (const name of ['stop', 'up', 'exam-give-up'] as const)
      expect(explain(name)).toMatch(/has been submitted/);
  });

  it.each(['exam-report', 'exam-answer', 'exam-inspect'] as const)(
    'withholds %s until the release',
    (name) => {
      setPhase('finished');
      expect(explain(name)).toMatch(/not released/);
      run({ kind: 'release', seat: null });
      expect(explain(name)).toBeNull();
    },
  );
});
