import { randomInt } from 'node:crypto';
import type { Logger } from 'pino';
import { usageError } from '../../util/errors.ts';
import { Broadcaster } from '../../web/broadcaster.ts';
import type { Command } from '../commands.ts';
import type { BoardMessage, BoardRow, Catalog } from '../protocol.ts';
import type { Work } from '../seat/protocol.ts';
import { createSeatKey } from '../seat/tls.ts';
import type { Spawner } from '../spawners/spawner.ts';
import { assertWorkExists, findNamed } from './catalog.ts';
import { createCode, createToken } from './codes.ts';
import { enqueue, listWaitingSeats, selectAdmissions } from './queue.ts';
import { collectEndedJob, queueAutomaticJob, recordReport } from './reconcile.ts';
import { type ClassroomState, getLinks, type Learner, writeClassroomState } from './state.ts';
import { SeatSupervisor } from './supervisor.ts';
import { buildBoardRow, buildSeatView, isWarm } from './views.ts';

/** The hub looks at all seats at least this often, and this soon after a change. */
const UPDATE_INTERVAL_MS = 1000;
const DEBOUNCE_MS = 100;
/** How often the learners' results and times are saved. The seats have the results too. */
const SAVE_INTERVAL_MS = 15_000;
/** After this time without contact, a seat's job no longer blocks the queue. */
const STALL_MS = 120_000;
/** Nor does a job that takes longer than this, because its seat may hang or lie. */
const MAX_JOB_MS = 20 * 60_000;

export interface ClassroomOptions {
  readonly state: ClassroomState;
  readonly catalog: Catalog;
  readonly spawner: Spawner;
  readonly log: Logger;
  readonly maxSeats: number;
  /** How many seats are kept running for learners who have not joined yet. */
  readonly warmSeats: number;
  /** How many seats may start, reset or suspend at the same time. */
  readonly parallelJobs: number;
  /** How long a seat may be unused before it is suspended. */
  readonly idleMs: number;
}

/** A seat that has a learner. */
export type TakenSeat = SeatSupervisor & { readonly record: { readonly learner: Learner } };

/** The seats of a classroom, with their learners and their queue. It knows nothing about HTTP. */
export class Classroom {
  readonly state: ClassroomState;
  readonly catalog: Catalog;
  readonly board = new Broadcaster<BoardMessage>((message) =>
    message.kind === 'seat' ? `seat ${message.number}` : message.kind,
  );
  /** The rows that the board shows. */
  rows: readonly BoardRow[] = [];
  /** True while the state cannot be saved, for example because the disk is full. */
  hasSaveFailed = false;
  private readonly options: ClassroomOptions;
  private readonly seats = new Map<number, SeatSupervisor>();
  private readonly supervising = new Set<Promise<void>>();
  private readonly stopping = new AbortController();
  private timer: NodeJS.Timeout | undefined;
  private isUpdateDue = false;
  private updatedAtMs = Date.now();
  private savedAtMs = Date.now();
  private savedPlan = '';

  constructor(options: ClassroomOptions) {
    this.options = options;
    this.state = options.state;
    this.catalog = options.catalog;
    this.board.publish({ kind: 'catalog', catalog: this.catalog });
  }

  /** Reconnects to the seats that exist, and fills the warm pool. */
  start(): void {
    this.update();
  }

  /** Disconnects from the seats, which keep running, and saves the state. */
  async stop(): Promise<void> {
    this.stopping.abort();
    clearTimeout(this.timer);
    for (const seat of this.seats.values()) seat.interrupt();
    await Promise.all(this.supervising);
    writeClassroomState(this.state);
  }

  listTakenSeats(): TakenSeat[] {
    return [...this.seats.values()].filter(
      (seat): seat is TakenSeat => seat.record.learner !== null,
    );
  }

  /**
   * Gives a learner a seat, from the warm pool if possible.
   * @throws HalabError if joining is closed, all seats are taken or the state cannot be saved.
   */
  join(name: string, subject: string | null): Learner {
    const { state } = this;
    if (!state.isJoiningOpen) throw usageError('Joining is closed.', 'Ask the instructor.');
    const pool = this.listPool();
    if (pool.length === 0 && state.seats.length >= this.options.maxSeats)
      throw usageError('All seats are taken.', 'Ask the instructor.');
    const learner: Learner = {
      name,
      subject,
      token: createToken(),
      returnCode: createCode(3),
      joinedAt: new Date().toISOString(),
      hand: null,
      message: null,
      activity: null,
      taskSeconds: 0,
      results: [],
    };
    const seat = pool.find(isWarm) ?? pool[0] ?? this.addSeat();
    this.change(() => {
      seat.record.learner = learner;
      this.queueResume(seat);
    });
    this.options.log.info({ seat: seat.record.number }, 'learner joined');
    return learner;
  }

  /** Starts a seat that is suspended or has failed, and cancels a suspension that is waiting. */
  resume(seat: SeatSupervisor): void {
    this.change(() => this.queueResume(seat));
  }

  /** Raises a learner's hand with a note, or lowers it if the note is null. */
  setHand({ record }: TakenSeat, text: string | null): void {
    this.change(() => {
      record.learner.hand = text === null ? null : { text, at: new Date().toISOString() };
    });
  }

  /** @throws HalabError if the command names something that does not exist, or cannot be saved. */
  runCommand(command: Command): void {
    const { state, catalog } = this;
    const targets = 'seat' in command ? this.selectSeats(command.seat) : [];
    if (command.kind === 'run') assertWorkExists(catalog, command.work);
    if (command.kind === 'limit' && command.lastLesson !== null)
      findNamed(catalog.lessons, 'lesson', command.lastLesson);
    this.change(() => {
      if (command.kind === 'limit') state.lastLesson = command.lastLesson;
      if (command.kind === 'joining') state.isJoiningOpen = command.isOpen;
      if (command.kind === 'run') this.queueWork(targets, command.work, command.seat === null);
      for (const { record } of targets) {
        if (command.kind === 'lower-hand') record.learner.hand = null;
        if (command.kind === 'message')
          record.learner.message = { text: command.text, at: new Date().toISOString() };
        if (command.kind === 'remove')
          Object.assign(record, { learner: null, process: 'removed', jobs: [] });
      }
    });
  }

  /** Updates the seats and the pages soon. Changes that arrive together share one update. */
  readonly requestUpdate = (): void => {
    if (this.isUpdateDue || this.stopping.signal.aborted) return;
    this.isUpdateDue = true;
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.update(), DEBOUNCE_MS);
  };

  private selectSeats(number: number | null): TakenSeat[] {
    const seats = this.listTakenSeats().filter(
      ({ record }) => number === null || record.number === number,
    );
    if (number !== null && seats.length === 0)
      throw usageError(`Seat ${number} has no learner.`, 'Reload the page.');
    return seats;
  }

  private queueWork(seats: readonly SeatSupervisor[], work: Work, isForAll: boolean): void {
    const { state } = this;
    // With one seed, the whole class gets the same cause and can discuss it afterwards.
    const seeded = work.kind === 'incident' ? { seed: randomInt(1, 100_000), ...work } : work;
    // Learners who join later should begin where the class is.
    const movesClass = isForAll && work.kind === 'reset';
    if (movesClass) state.firstLesson = work.lesson;
    for (const seat of movesClass ? [...seats, ...this.listPool()] : seats) {
      const isStopped = seat.record.process === 'stopped' && seat.record.jobs.length === 0;
      if (work.kind === 'suspend' && isStopped) continue;
      if (work.kind === 'start' || work.kind === 'drill') this.queueResume(seat);
      if (work.kind !== 'start') enqueue(state, seat.record, seeded);
    }
  }

  private queueResume(seat: SeatSupervisor): void {
    const { record } = seat;
    seat.usedAtMs = Date.now();
    seat.failedAtMs = 0;
    record.jobs = record.jobs.filter(
      ({ work, isAdmitted }) => isAdmitted || work.kind !== 'suspend',
    );
    const last = record.jobs.at(-1);
    if (last === undefined ? record.process === 'stopped' : last.work.kind === 'suspend')
      enqueue(this.state, record, { kind: 'start' });
  }

  /** Applies and saves a change. If it cannot be saved, it is taken back. */
  private change(apply: () => void): void {
    const before = JSON.stringify(this.state);
    apply();
    if (JSON.stringify(this.state) === before) return;
    try {
      this.save();
    } catch (error) {
      const { seats, ...settings } = JSON.parse(before) as ClassroomState;
      Object.assign(this.state, settings);
      for (const [index, record] of this.state.seats.entries()) Object.assign(record, seats[index]);
      throw error;
    }
    this.requestUpdate();
  }

  private save(): void {
    this.hasSaveFailed = true;
    writeClassroomState(this.state);
    this.hasSaveFailed = false;
    this.savedAtMs = Date.now();
    this.savedPlan = this.describePlan();
  }

  /** Returns the part of the state that must be on disk before the hub acts on it. */
  private describePlan(): string {
    return JSON.stringify(this.state.seats.map(({ key, process, jobs }) => [key, process, jobs]));
  }

  private listPool(): SeatSupervisor[] {
    return [...this.seats.values()].filter(
      ({ record }) => record.learner === null && record.process !== 'removed',
    );
  }

  private addSeat(): SeatSupervisor {
    let number = 1;
    while (this.seats.has(number)) number += 1;
    const key = createSeatKey();
    const seat = new SeatSupervisor({
      number,
      key,
      learner: null,
      process: 'stopped',
      jobs: [],
      failure: null,
    });
    this.state.seats.push(seat.record);
    this.supervise(seat);
    this.queueResume(seat);
    return seat;
  }

  private supervise(seat: SeatSupervisor): void {
    const { spawner, log } = this.options;
    const { number } = seat.record;
    this.seats.set(number, seat);
    const seatLog = log.child({ seat: number });
    const running = seat.run(spawner, seatLog, this.requestUpdate, this.stopping.signal);
    this.supervising.add(running);
    void running.then(() => this.supervising.delete(running));
  }

  private update(): void {
    const nowMs = Date.now();
    this.isUpdateDue = false;
    this.timer = setTimeout(() => this.update(), UPDATE_INTERVAL_MS);
    for (const record of this.state.seats)
      if (!this.seats.has(record.number)) this.supervise(new SeatSupervisor(record));
    for (const seat of this.seats.values()) this.updateSeat(seat, nowMs);
    this.updatedAtMs = nowMs;
    this.fillPool();
    this.admitJobs(nowMs);
    const hadSaveFailed = this.hasSaveFailed;
    const isSaveDue = hadSaveFailed || nowMs - this.savedAtMs >= SAVE_INTERVAL_MS;
    try {
      if (isSaveDue || this.describePlan() !== this.savedPlan) this.save();
      for (const seat of this.seats.values()) {
        seat.applyRecord();
        const [job] = seat.record.jobs;
        if (job?.isAdmitted) seat.link?.sendJob(job);
      }
    } catch (error) {
      // The desks keep working. The jobs continue once the state can be saved again.
      if (!hadSaveFailed) this.options.log.error({ err: error }, 'cannot save the classroom');
    }
    this.publish();
  }

  private updateSeat(seat: SeatSupervisor, nowMs: number): void {
    const { state } = this;
    const { log, idleMs } = this.options;
    const { record } = seat;
    if (seat.isRemoved) {
      this.seats.delete(record.number);
      state.seats.splice(state.seats.indexOf(record), 1);
      return;
    }
    const job = collectEndedJob(seat, nowMs);
    if (job !== null)
      log.info({ seat: record.number, work: job.work, failure: record.failure }, 'job ended');
    queueAutomaticJob(state, seat, { nowMs, idleMs });
    const report = seat.link?.status?.report ?? null;
    if (record.learner === null || report === null) return;
    if (seat.sockets.learner > 0) record.learner.taskSeconds += (nowMs - this.updatedAtMs) / 1000;
    recordReport(record.learner, report);
  }

  private fillPool(): void {
    const { state } = this;
    const { warmSeats, maxSeats } = this.options;
    const missing = Math.min(warmSeats - this.listPool().length, maxSeats - state.seats.length);
    for (let added = 0; state.isJoiningOpen && added < missing; added += 1) this.addSeat();
  }

  private admitJobs(nowMs: number): void {
    const isStalled = ({ number }: { readonly number: number }): boolean => {
      const seat = this.seats.get(number) as SeatSupervisor;
      seat.admittedAtMs ??= nowMs;
      const isSilent = seat.link?.status === null && nowMs - seat.link.lastContactAtMs > STALL_MS;
      return isSilent || nowMs - seat.admittedAtMs > MAX_JOB_MS;
    };
    for (const record of selectAdmissions(this.state.seats, this.options.parallelJobs, isStalled)) {
      const [job] = record.jobs;
      if (job !== undefined) job.isAdmitted = true;
      record.process = 'running';
    }
  }

  private publish(): void {
    const { state, board, catalog } = this;
    const { joinCode, isJoiningOpen, lastLesson } = state;
    const { maxSeats } = this.options;
    const joinUrl = getLinks(state).join;
    board.publish({
      kind: 'class',
      view: { joinCode, joinUrl, isJoiningOpen, maxSeats, lastLesson },
    });
    const waiting = listWaitingSeats(state.seats);
    const limit = catalog.lessons.find(({ id }) => id === lastLesson);
    this.rows = [...this.seats.values()].flatMap((seat) => {
      const { number, process } = seat.record;
      const place = waiting.indexOf(seat.record) + 1;
      const row = process === 'removed' ? null : buildBoardRow(seat, place);
      board.publish({ kind: 'seat', number, row });
      if (row !== null) seat.views.publish(buildSeatView(seat, place, limit));
      return row ?? [];
    });
  }
}
