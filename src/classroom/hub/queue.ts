import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { COLD_START_ID } from '../../course/model/cold-start.ts';
import type { Work } from '../seat/protocol.ts';
import type { ClassroomState, QueuedJob, SeatRecord } from './state.ts';

// Starting, resetting, grading and suspending VMs takes much CPU time, so only a few seats do that
// at once. The other jobs wait in the classroom's state.

/** Creates a job with the last place in the queue. */
export function createJob(state: ClassroomState, work: Work): QueuedJob {
  state.jobCount += 1;
  const { firstLesson, jobCount: position } = state;
  return { id: randomUUID(), work, firstLesson, position, isAdmitted: false, failures: 0 };
}

/** Adds a job to the end of a seat's jobs, unless the last one does the same work. */
export function enqueue(state: ClassroomState, seat: SeatRecord, work: Work): void {
  if (!isDeepStrictEqual(seat.jobs.at(-1)?.work, work)) seat.jobs.push(createJob(state, work));
}

/** Adds a job ahead of a seat's waiting jobs. Extra time that was granted earlier stays first. */
export function enqueueFirst(state: ClassroomState, seat: SeatRecord, work: Work): void {
  const index = seat.jobs.findIndex((job) => !job.isAdmitted && job.work.kind !== 'extend');
  seat.jobs.splice(index === -1 ? seat.jobs.length : index, 0, createJob(state, work));
}

export const hasJob = ({ jobs }: SeatRecord, ...kinds: Work['kind'][]): boolean =>
  jobs.some(({ work }) => kinds.includes(work.kind));

/** Returns whether work takes a seat to a lesson, an incident or an exam. */
export const isAssignedWork = ({ kind }: Work): boolean =>
  ['reset', 'return-to-course', 'incident', 'exam'].includes(kind);

export const hasAssignedJob = ({ jobs }: SeatRecord): boolean =>
  jobs.some(({ work }) => isAssignedWork(work));

export const isReplacingVms = ({ jobs: [job] }: SeatRecord): boolean =>
  job?.isAdmitted === true && isAssignedWork(job.work);

export const hasAssignmentFailed = ({ failure }: SeatRecord): boolean =>
  failure?.undone.some(isAssignedWork) === true;

/** Returns whether a seat's lab has reached its assignment. A learner's reset does not undo that. */
export const hasReachedAssignment = ({ current, reached }: SeatRecord): boolean =>
  current?.seed === reached.current?.seed;

/** Records that a job has ended halfway. */
export function recordInterruption(seat: SeatRecord, work: Work): void {
  if (isAssignedWork(work) && !hasReachedAssignment(seat))
    seat.reached = { current: null, classSeed: null };
}

/** Removes jobs from a seat, which interrupts the one that is running. */
export function removeJobs(seat: SeatRecord, matches: (job: QueuedJob) => boolean): void {
  const [first] = seat.jobs;
  if (first?.isAdmitted && matches(first)) recordInterruption(seat, first.work);
  seat.jobs = seat.jobs.filter((job) => !matches(job));
}

export const listFailedExtensions = ({ failure }: SeatRecord) =>
  failure?.undone.filter((work) => work.kind === 'extend') ?? [];

/** Removes work from what a retry would repeat, and clears the failure if nothing is left. */
export function removeFailedWork(seat: SeatRecord, matches: (work: Work) => boolean): void {
  if (seat.failure === null) return;
  const undone = seat.failure.undone.filter((work) => !matches(work));
  seat.failure = undone.length === 0 ? null : { ...seat.failure, undone };
}

/** Returns whether a score depends on work, so that nothing may cancel or replace it. */
export const isExamWork = ({ kind }: Work): boolean => ['extend', 'submit', 'grade'].includes(kind);

/** Lists the seats whose next job waits for its turn: first those with a learner, in order. */
export const listWaitingSeats = (seats: readonly SeatRecord[]): SeatRecord[] =>
  seats
    .filter(({ jobs }) => jobs[0]?.isAdmitted === false)
    .toSorted(
      (a, b) =>
        Number(a.learner === null) - Number(b.learner === null) ||
        (a.jobs[0]?.position ?? 0) - (b.jobs[0]?.position ?? 0),
    );

/** Returns whether work only has to open the desk of an exam whose clock is already running. */
export function resumesExam({ learner }: SeatRecord, work: Work): boolean {
  if (learner?.exam?.phase !== 'working') return false;
  if (work.kind === 'exam') return work.seed === learner.exam.seed;
  return work.kind === 'start' || work.kind === 'grade';
}

/**
 * A fault drill mostly waits for the cluster. Submitted work must be saved before it changes, and
 * nobody waits for their desk while their exam's clock runs.
 */
function needsSlot(seat: SeatRecord): boolean {
  const { work } = seat.jobs[0] as QueuedJob;
  if (work.kind === 'drill') return work.drill === COLD_START_ID;
  return work.kind !== 'submit' && work.kind !== 'extend' && !resumesExam(seat, work);
}

function repeatsGrading(seat: SeatRecord): boolean {
  const { work, failures } = seat.jobs[0] as QueuedJob;
  return work.kind === 'grade' && failures > 0 && needsSlot(seat);
}

/**
 * Returns the seats whose next job may begin now.
 * @param isStalled Tells which seats cannot be reached. Their jobs must not block the queue.
 */
export function selectAdmissions(
  seats: readonly SeatRecord[],
  slots: number,
  isStalled: (seat: SeatRecord) => boolean,
): SeatRecord[] {
  const running = seats.filter((seat) => seat.jobs[0]?.isAdmitted && !isStalled(seat));
  const queued = listWaitingSeats(seats);
  // Too many gradings at once may be why one has failed, so they are repeated one at a time.
  const repeating = [...running, ...queued].find(repeatsGrading);
  const waiting = queued.filter((seat) => seat === repeating || !repeatsGrading(seat));
  const usedSlots = running.filter(needsSlot).length;
  return [
    ...waiting.filter(needsSlot).slice(0, Math.max(0, slots - usedSlots)),
    ...waiting.filter((seat) => !needsSlot(seat)),
  ];
}
