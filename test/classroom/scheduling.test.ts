import { describe, expect, it } from 'vitest';
import {
  assertSeatsFit,
  countFittingSeats,
  getSeatLimits,
  planResources,
} from '../../src/classroom/capacity.ts';
import { enqueue, listWaitingSeats, selectAdmissions } from '../../src/classroom/hub/queue.ts';
import { queueAutomaticJob, recordStatus } from '../../src/classroom/hub/reconcile.ts';
import { SeatLink } from '../../src/classroom/hub/seat-link.ts';
import {
  createClassroomState,
  createLearner,
  createSeatRecord,
  type Learner,
  type SeatRecord,
} from '../../src/classroom/hub/state.ts';
import { SeatSupervisor } from '../../src/classroom/hub/supervisor.ts';
import { describePhase, seemsStuck } from '../../src/classroom/hub/views.ts';
import {
  type Activity,
  PROTOCOL_VERSION,
  type Report,
  type SeatStatus,
  type Work,
} from '../../src/classroom/seat/protocol.ts';
import { defaultTopology } from '../../src/lab/state/topology.ts';

const state = createClassroomState({
  id: 'test',
  course: 'pacemaker',
  placement: { kind: 'kubernetes' },
  firstLesson: 'node-setup',
});

function createSeat(
  number: number,
  work: Work | null,
  learner: Learner | null = createLearner('Ada', null),
) {
  const seat: SeatRecord = { ...createSeatRecord(number), learner, process: 'running' };
  if (work !== null) enqueue(state, seat, work);
  return seat;
}

function admit(seat: SeatRecord): SeatRecord {
  for (const job of seat.jobs) job.isAdmitted = true;
  return seat;
}

const start: Work = { kind: 'start' };
const toNumbers = (seats: readonly SeatRecord[]): number[] => seats.map(({ number }) => number);

const activity: Activity = {
  ...{ kind: 'lesson', title: 'Quorum', task: '1/3', failingCheck: null },
  ...{ hintsUsed: 0, hintCount: 3, expectedMinutes: 8 },
};
const report: Report = { activity, health: { sign: 'good', text: '' }, results: [] };
const result = {
  key: 'a',
  title: '',
  outcome: '',
  score: 0,
  maxScore: 1,
  hintsUsed: 0,
  seconds: null,
};

describe('the queue', () => {
  it('serves learners in the order of their requests, and the warm pool last', () => {
    const [warm, early, late] = [
      createSeat(1, start, null),
      createSeat(3, start),
      createSeat(2, start),
    ];
    expect(toNumbers(listWaitingSeats([warm, late, early]))).toEqual([3, 2, 1]);
  });

  it('admits only as many jobs as there are free slots, but every drill', () => {
    const drill = createSeat(4, { kind: 'drill', lesson: 'virtual-ip', drill: 'power-cut' });
    const seats = [admit(createSeat(1, start)), createSeat(2, start), createSeat(3, start), drill];
    expect(toNumbers(selectAdmissions(seats, 2, () => false))).toEqual([2, 4]);
    expect(toNumbers(selectAdmissions(seats, 1, () => false))).toEqual([4]);
  });

  it('does not let an unreachable seat block the others', () => {
    const seats = [admit(createSeat(1, start)), createSeat(2, start)];
    expect(toNumbers(selectAdmissions(seats, 1, ({ number }) => number === 1))).toEqual([2]);
  });

  it('queues work once if the instructor clicks twice', () => {
    const seat = createSeat(1, start);
    enqueue(state, seat, start);
    expect(seat.jobs).toHaveLength(1);
  });

  it('hides an open desk while an exam waits', () => {
    const seat = new SeatSupervisor(createSeat(1, { kind: 'exam', exam: 'one-hour', seed: 1 }));
    seat.link = new SeatLink(seat.record);
    seat.link.status = { deskId: 'open' } as SeatStatus;
    expect(describePhase(seat, 1).phase).toBe('queued');
  });

  it('tells a waiting learner their place', () => {
    const seat = new SeatSupervisor({ ...createSeat(1, start), process: 'stopped' });
    const detail = 'Number 7 in the queue: starting the lab.';
    expect(describePhase(seat, 7)).toEqual({ phase: 'queued', detail });
  });
});

describe('automatic jobs', () => {
  /** Returns the job that a seat gets after it has been unused for an hour. */
  function findJob(status: Partial<SeatStatus>, change: (seat: SeatSupervisor) => void = () => {}) {
    const seat = new SeatSupervisor(createSeat(1, null));
    seat.link = new SeatLink(seat.record);
    seat.link.status = {
      deskId: 'open',
      isBusy: false,
      needsTurn: false,
      job: null,
      report,
      exam: null,
      diskPercent: 0,
      version: PROTOCOL_VERSION,
      ...status,
    };
    seat.usedAtMs = 0;
    change(seat);
    queueAutomaticJob(state, seat, { nowMs: 3_600_000, idleMs: 1_800_000 });
    return seat.record.jobs[0]?.work.kind;
  }

  it('suspends an unused seat', () => expect(findJob({})).toBe('suspend'));

  it('does not suspend a seat that is in use, in an exam, watched or in the warm pool', () => {
    const exam = { phase: 'working', deadline: new Date().toISOString() };
    expect([
      findJob({ isBusy: true }),
      findJob({}, (seat) => Object.assign(seat.record.learner ?? {}, { exam })),
      findJob({}, (seat) => Object.assign(seat, { usedAtMs: 3_000_000 })),
      findJob({}, (seat) => Object.assign(seat.sockets, { watch: 1 })),
      findJob({}, (seat) => Object.assign(seat.record, { learner: null })),
    ]).toEqual(Array(5).fill(undefined));
  });

  it('starts a seat whose desk is closed, but not right after a failed start', () => {
    const closed = { deskId: null };
    expect(findJob(closed)).toBe('start');
    expect(
      findJob(closed, (seat) => Object.assign(seat, { failedAtMs: 3_590_000 })),
    ).toBeUndefined();
  });
});

const recordReport = (learner: Learner, reported: Report) =>
  recordStatus(learner, { report: reported, exam: null });

describe("a learner's record", () => {
  it('restarts the clock for a new task, and keeps the results of the other lab', () => {
    const learner = createLearner('Ada', null);
    recordReport(learner, { ...report, results: [{ ...result, kind: 'lesson', score: 0 }] });
    learner.taskSeconds = 300;
    recordReport(learner, { ...report, results: [{ ...result, kind: 'lesson', score: 1 }] });
    expect(learner.taskSeconds).toBe(300);
    const results = [{ ...result, kind: 'incident' as const, score: 0 }];
    recordReport(learner, { ...report, activity: { ...activity, task: 'Repairing' }, results });
    expect(learner).toMatchObject({
      taskSeconds: 0,
      results: [
        { kind: 'lesson', score: 1 },
        { kind: 'incident', score: 0 },
      ],
    });
  });

  it("gets an exam's result even if the seat has returned to the course", () => {
    const learner = createLearner('Ada', null);
    const graded = { ...result, kind: 'exam', score: 1 } as const;
    recordStatus(learner, {
      report,
      exam: { seed: 1, phase: 'finished', part: 0, deadline: null, result: graded },
    });
    expect(learner.results).toEqual([graded]);
  });

  it.each([
    [{}, 15, false],
    [{}, 16, true],
    [{ hintsUsed: 3 }, 8, true],
    [{ expectedMinutes: 2 }, 9, false],
    [{ expectedMinutes: null }, 999, false],
  ])('with %o after %i minutes, seems stuck: %s', (change, minutes, isStuck) => {
    expect(seemsStuck({ ...activity, ...change }, minutes)).toBe(isStuck);
  });
});

describe('capacity', () => {
  const limits = getSeatLimits(defaultTopology);
  const host = planResources(30, limits);

  it("sizes a seat for the course's machines", () => {
    const machines = [
      ...defaultTopology.machines,
      { name: 'db', role: 'server', memory: 1000, disks: [100, 200] } as const,
    ];
    expect(getSeatLimits({ ...defaultTopology, machines })).toMatchObject({
      memoryMiB: limits.memoryMiB + 1400,
      cpus: 4,
      diskMiB: limits.diskMiB + 5300,
    });
  });

  it('fits exactly the planned seats, whichever of memory and disk is short', () => {
    expect(countFittingSeats(host, limits)).toBe(30);
    expect(countFittingSeats({ ...host, memoryMiB: host.memoryMiB - 1 }, limits)).toBe(29);
    expect(countFittingSeats({ ...host, diskMiB: 0 }, limits)).toBe(0);
  });

  it('refuses too many seats, and says how many fit', () => {
    expect(() => assertSeatsFit(30, { ...host, cpus: 1 }, limits)).not.toThrow();
    expect(() => assertSeatsFit(31, host, limits)).toThrow(
      'This host has room for 30 of the 31 seats.',
    );
  });
});
