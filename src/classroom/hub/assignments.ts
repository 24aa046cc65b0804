import { randomInt } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { pickBySeed } from '../../course/model/seed.ts';
import { usageError } from '../../util/errors.ts';
import type { Assignment } from '../commands.ts';
import type { Catalog } from '../protocol.ts';
import type { Work } from '../seat/protocol.ts';
import { findNamed } from './catalog.ts';
import { hasOpenExam, queueSubmission } from './exams.ts';
import {
  enqueue,
  hasAssignedJob,
  hasAssignmentFailed,
  hasReachedAssignment,
  isExamWork,
  removeJobs,
} from './queue.ts';
import type { ClassroomState, SeatRecord, SeededAssignment } from './state.ts';

interface AssignmentRequest {
  readonly assignment: Assignment;
  readonly seed?: number | undefined;
}

/** Returns whether `current` is what the instructor asks for. */
export const meetsRequest = (
  current: SeededAssignment | null,
  { assignment, seed }: AssignmentRequest,
): boolean =>
  isDeepStrictEqual(current?.assignment, assignment) &&
  (seed === undefined || seed === current?.seed);

/** Returns `current` if it meets the request. Otherwise, draws a seed unless the request has one. */
export const seedAssignment = (
  request: AssignmentRequest,
  current: SeededAssignment | null,
): SeededAssignment =>
  current !== null && meetsRequest(current, request)
    ? current
    : { assignment: request.assignment, seed: request.seed ?? randomInt(1, 1_000_000_000) };

/**
 * Returns the work that takes a seat to an assignment. All seats get the same incident, so that the
 * class can discuss it, but each gets other values in an exam.
 * @throws HalabError (exit 2) if the course has nothing that matches.
 */
export function planWork(
  catalog: Catalog,
  { assignment, seed }: SeededAssignment,
  seatNumber: number,
): Work {
  switch (assignment.kind) {
    case 'return-to-course':
      return assignment;
    case 'reset':
      findNamed(catalog.lessons, 'lesson', assignment.lesson);
      return assignment;
    case 'exam':
      findNamed(catalog.exams, 'exam', assignment.exam);
      return { ...assignment, seed: seed + seatNumber };
    case 'incident': {
      const { name, level } = assignment;
      const candidates = catalog.incidents.filter(
        (incident) =>
          (name === undefined || name === incident.id || name === incident.ticket.id) &&
          (level === undefined || level === incident.level),
      );
      if (candidates.length === 0)
        throw usageError('There is no such incident.', 'Reload the page.');
      return { kind: 'incident', incident: pickBySeed(candidates, seed, 'incident').id, seed };
    }
  }
}

/** Returns an assignment unless it is an exam, to which nobody can return once it is replaced. */
export const omitExam = (seeded: SeededAssignment | null): SeededAssignment | null =>
  seeded?.assignment.kind === 'exam' ? null : seeded;

/** Returns whether a job has yet to take a seat to its assignment, or has failed to. */
export const isPending = (seat: SeatRecord): boolean =>
  (hasAssignedJob(seat) || hasAssignmentFailed(seat)) && !hasReachedAssignment(seat);

/** Records that a seat's lab is at its assignment, unless that is still pending. */
export function recordArrival(seat: SeatRecord): void {
  if (!isPending(seat))
    seat.reached = { current: omitExam(seat.current), classSeed: seat.classSeed };
}

/** Gives a seat an assignment in place of its waiting work. An open exam is collected first. */
export function assignSeat(
  state: ClassroomState,
  catalog: Catalog,
  seat: SeatRecord,
  seeded: SeededAssignment,
): void {
  const work = planWork(catalog, seeded, seat.number);
  // Outside an exam, a seat has extra time only if its exam has been cancelled.
  const replacesCancelled = seat.current?.assignment.kind !== 'exam' && work.kind === 'exam';
  const keptMinutes =
    replacesCancelled || seat.current?.seed === seeded.seed ? seat.extraMinutes : 0;
  seat.extraMinutes = Math.max(keptMinutes, seeded.extraMinutes ?? 0);
  seat.current = seeded;
  seat.isReleased = false;
  seat.failure = null;
  // An exam whose preparation ran to its end would be graded although nobody has seen it. A
  // learner's own action must not hold up the class.
  removeJobs(
    seat,
    (job) => !isExamWork(job.work) && (!job.isAdmitted || ['exam', 'turn'].includes(job.work.kind)),
  );
  if (hasOpenExam(seat))
    queueSubmission(state, seat, { at: new Date().toISOString(), isFinal: true });
  enqueue(state, seat, work);
}
