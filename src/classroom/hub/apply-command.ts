import { usageError } from '../../util/errors.ts';
import type { Command } from '../commands.ts';
import type { Catalog } from '../protocol.ts';
import type { Work } from '../seat/protocol.ts';
import {
  assignSeat,
  isPending,
  meetsRequest,
  omitExam,
  planWork,
  recordArrival,
  seedAssignment,
} from './assignments.ts';
import { findNamed } from './catalog.ts';
import { createCode, createToken } from './codes.ts';
import { hasGradingFailed, hasOpenExam, queueSubmission } from './exams.ts';
import {
  enqueue,
  enqueueFirst,
  hasAssignmentFailed,
  hasJob,
  isAssignedWork,
  isExamWork,
  listFailedExtensions,
  removeFailedWork,
  removeJobs,
} from './queue.ts';
import {
  type ClassroomState,
  createLearnerCredentials,
  type SeatRecord,
  type SeededAssignment,
} from './state.ts';

type CommandOf<Kind> = Extract<Command, { kind: Kind }>;
type SeatCommand = Exclude<Extract<Command, { seat: unknown }>, { kind: 'assign' }>;

/**
 * Changes the classroom's state as the instructor has asked. It does no I/O.
 * @throws HalabError (exit 2) if the command names something that does not exist.
 */
export function applyCommand(state: ClassroomState, catalog: Catalog, command: Command): void {
  switch (command.kind) {
    case 'limit':
      if (command.lastLesson !== null) findNamed(catalog.lessons, 'lesson', command.lastLesson);
      state.lastLesson = command.lastLesson;
      return;
    case 'joining':
      state.isJoiningOpen = command.isOpen;
      return;
    case 'replace-link':
      state[`${command.link}Token`] = createToken();
      // The board shows the projector's link, which in turn shows every new class code.
      if (command.link === 'instructor')
        Object.assign(state, { boardKey: createToken(), projectorToken: createToken() });
      if (command.link === 'join') state.joinCode = createCode(2);
      return;
    case 'assign':
      assign(state, catalog, command);
      return;
    case 'drill':
      findNamed(
        findNamed(catalog.lessons, 'lesson', command.lesson).drills,
        'drill',
        command.drill,
      );
  }
  const seats = selectSeats(state, command.seat);
  if (command.seat === null) changeClass(state, catalog, command);
  for (const seat of seats) {
    changeSeat(state, seat, command);
    changeLearner(state, seat, command);
  }
}

/** Applies a command to the class's assignment, which the learners who join later get. */
function changeClass(state: ClassroomState, catalog: Catalog, command: SeatCommand): void {
  const { current } = state;
  const isExam = current?.assignment.kind === 'exam';
  const callsOff = command.kind === 'cancel' || (command.kind === 'collect' && isExam);
  if (callsOff && isMostlyPending(state)) {
    revertAssignment(state, catalog);
    return;
  }
  if (!isExam) return;
  if (command.kind === 'collect') state.current = null;
  if (command.kind === 'extend' && command.extraMinutes > (current.extraMinutes ?? 0))
    state.current = { ...current, extraMinutes: command.extraMinutes };
}

/** Returns whether most learners, or else most warm seats, still await the class's assignment. */
function isMostlyPending(state: ClassroomState): boolean {
  const all = selectSeats(state, null);
  const taken = all.filter(({ learner }) => learner !== null);
  const seats = taken.length > 0 ? taken : all;
  const pending = seats.filter(
    (seat) => isPending(seat) && seat.current?.seed === state.current?.seed,
  );
  return pending.length > seats.length / 2;
}

/** Restores the previous assignment, so that new learners begin where most of the class is. */
function revertAssignment(state: ClassroomState, catalog: Catalog): void {
  const cancelledLesson = state.firstLesson;
  Object.assign(state, state.previous);
  if (state.firstLesson === cancelledLesson) return;
  const assignment = { kind: 'reset', lesson: state.firstLesson } as const;
  for (const seat of selectSeats(state, null))
    if (seat.learner === null)
      assignSeat(state, catalog, seat, seedAssignment({ assignment }, null));
}

function selectSeats(state: ClassroomState, id: string | null): SeatRecord[] {
  const seats = state.seats.filter(
    (seat) => seat.process !== 'removed' && (id === null || seat.id === id),
  );
  if (id !== null && seats.length === 0) throw usageError('That seat has been removed.');
  return seats;
}

function assign(state: ClassroomState, catalog: Catalog, command: CommandOf<'assign'>): void {
  const seeded = seedAssignment(command, state.current);
  const work = planWork(catalog, seeded, 0);
  if (command.seat === null && seeded !== state.current) {
    if (!isMostlyPending(state))
      state.previous = { current: omitExam(state.current), firstLesson: state.firstLesson };
    state.current = seeded;
    if (work.kind === 'reset') state.firstLesson = work.lesson;
    // With a second seat, a learner could look up the solutions of the lessons.
    if (work.kind === 'exam') state.isJoiningOpen = false;
  }
  for (const seat of selectSeats(state, command.seat)) {
    if (seat.learner === null && work.kind !== 'reset') continue;
    const hasAssignment = meetsRequest(seat.current, command);
    const isForClass = command.seat === null;
    const isDone = isForClass ? hasClassAssignment(seat, command, seeded) : hasAssignment;
    if (!isDone || (hasAssignment && hasAssignmentFailed(seat)))
      assignSeat(state, catalog, seat, seeded);
    else if (work.kind !== 'exam' && seat.current?.assignment.kind !== 'exam')
      seat.extraMinutes = 0;
    if (isForClass) seat.classSeed = seeded.seed;
    recordArrival(seat);
  }
}

/** Returns whether a seat has the class's assignment, or has had it and has moved on. */
function hasClassAssignment(
  { current, classSeed }: SeatRecord,
  request: CommandOf<'assign'>,
  { assignment, seed }: SeededAssignment,
): boolean {
  if (assignment.kind === 'return-to-course') return meetsRequest(current, request);
  if (classSeed === seed) return true;
  // The class shares one incident, even if a seat was given another of the same level before.
  return meetsRequest(current, assignment.kind === 'incident' ? { assignment, seed } : request);
}

/** Removes work from a seat's jobs, and from what a retry would repeat. */
function callOff(seat: SeatRecord, matches: (work: Work) => boolean): void {
  const wasPending = isPending(seat);
  removeJobs(seat, ({ work }) => matches(work));
  removeFailedWork(seat, matches);
  if (wasPending && !isPending(seat)) Object.assign(seat, seat.reached);
}

/** Applies the commands that also concern the seats of the warm pool. */
function changeSeat(state: ClassroomState, seat: SeatRecord, command: SeatCommand): void {
  const isForClass = command.seat === null;
  switch (command.kind) {
    case 'resume':
      queueResume(state, seat);
      return;
    case 'cancel': {
      // A warm seat must still reach the lesson at which new learners begin.
      if (isForClass && seat.learner === null) return;
      // A desk that waits for a turn would only ask again, from the end of the queue.
      const kept = seat.jobs[0]?.isAdmitted ? ['start'] : ['start', 'turn'];
      callOff(seat, (work) => !isExamWork(work) && !kept.includes(work.kind));
      return;
    }
    case 'retry':
      // A cluster that has failed a drill is a normal result, and its learner may have moved on.
      retry(state, seat, ({ kind }) => !isForClass || kind !== 'drill');
      return;
    case 'remove':
      if (seat.learner !== null) {
        const { name, subject, joinedAt, results } = seat.learner;
        state.removedLearners.push({ name, subject, joinedAt, results });
      }
      Object.assign(seat, { learner: null, process: 'removed', jobs: [] });
  }
}

function retry(state: ClassroomState, seat: SeatRecord, matches: (work: Work) => boolean): void {
  if (hasAssignmentFailed(seat)) seat.isReleased = false;
  for (const work of seat.failure?.undone.filter(matches) ?? []) {
    if (work.kind === 'drill') queueResume(state, seat);
    enqueue(state, seat, work);
  }
  removeFailedWork(seat, matches);
}

function changeLearner(state: ClassroomState, seat: SeatRecord, command: SeatCommand): void {
  const { learner } = seat;
  if (learner === null) return;
  const now = new Date().toISOString();
  const isInExam = hasOpenExam(seat) || hasJob(seat, 'exam');
  switch (command.kind) {
    case 'message':
      learner.message = { text: command.text, at: now };
      return;
    case 'lower-hand':
      learner.hand = null;
      return;
    case 'replace-code':
      Object.assign(learner, createLearnerCredentials());
      return;
    case 'suspend':
      if (!isInExam && (seat.process === 'running' || seat.jobs.length > 0))
        enqueue(state, seat, { kind: 'suspend' });
      return;
    case 'drill':
      if (isInExam) return;
      queueResume(state, seat);
      enqueue(state, seat, { kind: 'drill', lesson: command.lesson, drill: command.drill });
      return;
    case 'extend':
      extendExam(state, seat, command.extraMinutes);
      return;
    case 'collect':
      collectExam(state, seat, now);
      return;
    case 'skip-unchecked':
      skipUnchecked(state, seat);
      return;
    case 'release':
      // A learner who is still in the exam could give up, and pass on the marking scheme.
      if (!isInExam) seat.isReleased = true;
  }
}

function extendExam(state: ClassroomState, seat: SeatRecord, extraMinutes: number): void {
  const awaitsExam =
    hasJob(seat, 'exam') || seat.failure?.undone.some(({ kind }) => kind === 'exam');
  if (!awaitsExam && !hasOpenExam(seat)) return;
  seat.extraMinutes = Math.max(seat.extraMinutes, extraMinutes);
  // A pending exam gets its extra time when it has begun.
  if (hasOpenExam(seat) && !hasJob(seat, 'exam'))
    enqueueFirst(state, seat, { kind: 'extend', extraMinutes });
}

function collectExam(state: ClassroomState, seat: SeatRecord, at: string): void {
  // The exam may begin before the seat learns that it has been called off.
  const mayBegin = seat.jobs.some(({ work, isAdmitted }) => isAdmitted && work.kind === 'exam');
  callOff(seat, ({ kind }) => kind === 'exam');
  if (seat.current?.assignment.kind !== 'exam') seat.extraMinutes = 0;
  if (mayBegin || hasOpenExam(seat)) queueSubmission(state, seat, { at, isFinal: true });
}

function skipUnchecked(state: ClassroomState, seat: SeatRecord): void {
  if (!hasGradingFailed(seat) || hasJob(seat, 'grade')) return;
  const undone = seat.failure?.undone ?? [];
  const isFinal = undone.some((work) => work.kind === 'submit' && work.isFinal);
  for (const work of listFailedExtensions(seat)) enqueue(state, seat, work);
  enqueue(state, seat, { kind: 'grade', skippedPart: seat.learner?.exam?.part, isFinal });
  for (const work of undone.filter(isAssignedWork)) enqueue(state, seat, work);
  seat.failure = null;
}

/** Starts a seat that is suspended or has failed to start, and cancels a waiting suspension. */
export function queueResume(state: ClassroomState, seat: SeatRecord): void {
  seat.jobs = seat.jobs.filter(({ work, isAdmitted }) => isAdmitted || work.kind !== 'suspend');
  const last = seat.jobs.at(-1);
  const isDown = seat.process === 'stopped' || seat.failure?.undone[0]?.kind === 'start';
  if (last === undefined ? isDown : last.work.kind === 'suspend')
    enqueue(state, seat, { kind: 'start' });
}
