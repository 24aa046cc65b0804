import type { Logger } from 'pino';
import { usageError } from '../../util/errors.ts';
import { Broadcaster } from '../../web/broadcaster.ts';
import type { Command } from '../commands.ts';
import type { BoardMessage, BoardRow, Catalog, ProjectorView } from '../protocol.ts';
import type { Work } from '../seat/protocol.ts';
import type { Spawner } from '../spawners/spawner.ts';
import { applyCommand, queueResume } from './apply-command.ts';
import { assignSeat, recordArrival } from './assignments.ts';
import { createToken } from './codes.ts';
import { MIN_OUTAGE_MS, queueOutage } from './exams.ts';
import { readHostLoad } from './host-load.ts';
import { enqueue, listWaitingSeats, selectAdmissions } from './queue.ts';
import {
  collectEndedJob,
  enforceDeadline,
  queueAutomaticJob,
  recordStatus,
  updateTurn,
} from './reconcile.ts';
import {
  type ClassroomState,
  createLearner,
  createSeatRecord,
  getLinks,
  type Learner,
  writeClassroomState,
} from './state.ts';
import { SeatSupervisor } from './supervisor.ts';
import {
  buildBoardRow,
  buildInvitation,
  buildProjectorView,
  buildSeatView,
  isWarm,
} from './views.ts';

/** The hub looks at all seats at least this often, and this soon after a change. */
const UPDATE_INTERVAL_MS = 1000;
const DEBOUNCE_MS = 100;
/** How often the learners' results and times are saved. The seats have the results too. */
const SAVE_INTERVAL_MS = 15_000;
/** After this time without contact, a seat's job no longer blocks the queue. */
const STALL_MS = 120_000;
/** Nor does a job that takes longer than this, because its seat may hang or lie. */
const MAX_SLOT_MS = 60 * 60_000;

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
  readonly projector = new Broadcaster<ProjectorView>(() => 'class');
  /** The rows that the board shows. */
  rows: readonly BoardRow[] = [];
  /** True while the state cannot be saved, for example because the disk is full. */
  hasSaveFailed = false;
  private readonly options: ClassroomOptions;
  private readonly orphanedSeats: readonly number[];
  private readonly seats = new Map<number, SeatSupervisor>();
  private readonly supervising = new Set<Promise<void>>();
  private readonly stopping = new AbortController();
  private timer: NodeJS.Timeout | undefined;
  private isUpdateDue = false;
  private updatedAtMs: number;
  private savedPlan = '';

  /** @param storedSeats The numbers of the seats that have storage. */
  constructor(options: ClassroomOptions, storedSeats: readonly number[]) {
    this.orphanedSeats = storedSeats.filter(
      (stored) => !options.state.seats.some(({ number }) => number === stored),
    );
    this.options = options;
    this.state = options.state;
    this.updatedAtMs = this.state.savedAtMs;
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
    this.save();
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
  join(name: string, subject: string | null): TakenSeat {
    const { state } = this;
    if (!state.isJoiningOpen) throw usageError('Joining is closed.', 'Ask the instructor.');
    const pool = this.listPool();
    if (pool.length === 0 && state.seats.length >= this.options.maxSeats)
      throw usageError('All seats are taken.', 'Ask the instructor.');
    const seat =
      pool.find(isWarm) ?? pool.find(({ link }) => !link?.problem) ?? pool[0] ?? this.addSeat();
    const { record } = seat;
    seat.usedAtMs = Date.now();
    this.change(() => {
      record.learner = createLearner(name, subject);
      queueResume(state, record);
      if (state.current === null) return;
      record.classSeed = state.current.seed;
      // The seats of the pool are at the class's lesson, unless their reset has failed.
      const isThere =
        record.failure === null &&
        ['reset', 'return-to-course'].includes(state.current.assignment.kind);
      if (isThere) record.current = state.current;
      else assignSeat(state, this.catalog, record, state.current);
      recordArrival(record);
    });
    this.options.log.info({ seat: record.number }, 'learner joined');
    return seat as TakenSeat;
  }

  /** Starts a seat that is suspended or has failed, and cancels a suspension that is waiting. */
  resume(seat: SeatSupervisor): void {
    seat.usedAtMs = Date.now();
    this.change(() => queueResume(this.state, seat.record));
  }

  /** Queues work that a learner has asked for. */
  queueWork({ record }: TakenSeat, work: Work): void {
    this.change(() => enqueue(this.state, record, work));
  }

  /** Ends all sign-ins of a seat's learner, or of the instructor if `seat` is null. */
  signOut(seat: TakenSeat | null): void {
    this.change(() => {
      if (seat === null) this.state.boardKey = createToken();
      else seat.record.learner.sessionKey = createToken();
    });
  }

  /** Raises a learner's hand with a note, or lowers it if the note is null. */
  setHand({ record }: TakenSeat, text: string | null): void {
    this.change(() => {
      record.learner.hand = text === null ? null : { text, at: new Date().toISOString() };
    });
  }

  /**
   * Returns whether the command has changed anything.
   * @throws HalabError if the command names something that does not exist, or cannot be saved.
   */
  runCommand(command: Command): boolean {
    const hasChanged = this.change(() => applyCommand(this.state, this.catalog, command));
    if (command.kind !== 'restart') return hasChanged;
    const seat = [...this.seats.values()].find(({ record }) => record.id === command.seat);
    seat?.restart();
    return seat?.record.process === 'running';
  }

  /** Updates the seats and the pages soon. Changes that arrive together share one update. */
  readonly requestUpdate = (): void => {
    if (this.isUpdateDue || this.stopping.signal.aborted) return;
    this.isUpdateDue = true;
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.update(), DEBOUNCE_MS);
  };

  /** Applies and saves a change, or takes it back on an error. Returns false if nothing changed. */
  private change(apply: () => void): boolean {
    const before = JSON.stringify(this.state);
    try {
      apply();
      if (JSON.stringify(this.state) === before) return false;
      this.save();
    } catch (error) {
      const { seats, ...settings } = JSON.parse(before) as ClassroomState;
      Object.assign(this.state, settings);
      for (const [index, record] of this.state.seats.entries()) Object.assign(record, seats[index]);
      throw error;
    }
    this.requestUpdate();
    return true;
  }

  private save(): void {
    this.hasSaveFailed = true;
    this.state.savedAtMs = Date.now();
    writeClassroomState(this.state);
    this.hasSaveFailed = false;
    this.savedPlan = this.describePlan();
  }

  /** Returns the part of the state that must be on disk before the hub acts on it. */
  private describePlan(): string {
    return JSON.stringify(
      this.state.seats.map(({ key, process, jobs, learner }) => [
        key,
        process,
        jobs,
        learner?.exam,
      ]),
    );
  }

  private listPool(): SeatSupervisor[] {
    return [...this.seats.values()].filter(
      ({ record }) => record.learner === null && record.process !== 'removed',
    );
  }

  private addSeat(): SeatSupervisor {
    let number = 1;
    while (this.seats.has(number) || this.orphanedSeats.includes(number)) number += 1;
    const seat = new SeatSupervisor(createSeatRecord(number));
    this.state.seats.push(seat.record);
    this.supervise(seat);
    queueResume(this.state, seat.record);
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
    if (nowMs - this.updatedAtMs >= MIN_OUTAGE_MS) this.discountOutage(nowMs);
    for (const seat of this.seats.values()) this.updateSeat(seat, nowMs);
    this.updatedAtMs = nowMs;
    this.fillPool();
    this.admitJobs(nowMs);
    const hadSaveFailed = this.hasSaveFailed;
    const isSaveDue = hadSaveFailed || nowMs - this.state.savedAtMs >= SAVE_INTERVAL_MS;
    try {
      if (isSaveDue || this.describePlan() !== this.savedPlan) this.save();
      for (const seat of this.seats.values()) {
        seat.applyRecord();
        const { jobs, isReleased } = seat.record;
        seat.link?.sendOrders({ job: jobs[0]?.isAdmitted ? jobs[0] : null, isReleased });
      }
    } catch (error) {
      // The desks keep working. The jobs continue once the state can be saved again.
      if (!hadSaveFailed) this.options.log.error({ err: error }, 'cannot save the classroom');
    }
    this.publish();
  }

  /** The time in which the hub was down, or its host asleep, counts against no exam, job or task. */
  private discountOutage(nowMs: number): void {
    queueOutage(this.state, this.updatedAtMs, nowMs);
    for (const seat of this.seats.values()) seat.progress = null;
    this.updatedAtMs = nowMs;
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
    const status = seat.link?.status ?? null;
    if (record.learner !== null && status !== null) {
      if (seat.sockets.learner > 0 && status.deskId !== null)
        record.learner.taskSeconds += (nowMs - this.updatedAtMs) / 1000;
      recordStatus(record.learner, status);
    }
    const job = collectEndedJob(state, seat, nowMs);
    if (job !== null)
      log.info({ seat: record.number, work: job.work, result: status?.job }, 'job ended');
    // The hub sends no job while it cannot save, and that is not the seat's fault.
    if (this.hasSaveFailed) seat.progress = null;
    if (enforceDeadline(state, seat, nowMs)) {
      log.warn({ seat: record.number }, 'restarting a seat whose job has missed its deadline');
      seat.restart();
    }
    queueAutomaticJob(state, seat, { nowMs, idleMs });
    updateTurn(state, seat);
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
      const isSilent = seat.link?.status === null && nowMs - seat.link.lastContactAtMs > STALL_MS;
      return isSilent || nowMs - (seat.progress?.startedAtMs ?? nowMs) > MAX_SLOT_MS;
    };
    for (const record of selectAdmissions(this.state.seats, this.options.parallelJobs, isStalled)) {
      const [job] = record.jobs;
      if (job !== undefined) job.isAdmitted = true;
      record.process = 'running';
    }
  }

  private publish(): void {
    const { state, board, catalog } = this;
    const { lastLesson } = state;
    board.publish({
      kind: 'class',
      view: {
        invitation: buildInvitation(state),
        projectorUrl: getLinks(state).projector,
        assignment: state.current?.assignment ?? null,
        seed: state.current?.seed ?? null,
        host: readHostLoad(state.placement),
        hasSaveFailed: this.hasSaveFailed,
        orphanedSeats: this.orphanedSeats,
        maxSeats: this.options.maxSeats,
        lastLesson,
      },
    });
    const waiting = listWaitingSeats(state.seats);
    const limit = catalog.lessons.find(({ id }) => id === lastLesson);
    this.rows = [...this.seats.values()].flatMap((seat) => {
      const { number, process } = seat.record;
      const place = waiting.indexOf(seat.record) + 1;
      const row = process === 'removed' ? null : buildBoardRow(seat, place, this.updatedAtMs);
      board.publish({ kind: 'seat', number, row });
      if (row !== null) seat.views.publish(buildSeatView(seat, place, limit));
      return row ?? [];
    });
    this.projector.publish(buildProjectorView(state, catalog, this.rows));
  }
}
