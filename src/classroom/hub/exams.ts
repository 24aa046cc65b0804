import {
  enqueueFirst,
  hasJob,
  isAssignedWork,
  listFailedExtensions,
  removeFailedWork,
} from './queue.ts';
import type { ClassroomState, SeatRecord } from './state.ts';

// The rules by which the hub collects and grades exams. They do no I/O.

export const hasOpenExam = ({ learner }: SeatRecord): boolean =>
  learner?.exam != null && learner.exam.phase !== 'finished';

/** Returns whether the grading has failed so often that the instructor must decide what to do. */
export const hasGradingFailed = ({ failure }: SeatRecord): boolean =>
  failure?.undone.some(({ kind }) => kind === 'grade') === true;

/** Returns whether the learner may no longer change the VMs, even if the desk is still open. */
export const isWorkHandedIn = (seat: SeatRecord): boolean =>
  seat.learner?.exam?.phase === 'submitted' || hasJob(seat, 'submit') || hasGradingFailed(seat);

function retryExtensions(state: ClassroomState, seat: SeatRecord): void {
  for (const work of listFailedExtensions(seat)) enqueueFirst(state, seat, work);
  removeFailedWork(seat, ({ kind }) => kind === 'extend');
}

/** Returns the most time that a seat has failed to add to its clock, for example on a full disk. */
function sumOwedMs(seat: SeatRecord): number {
  const extensions = listFailedExtensions(seat);
  const extraMs = Math.max(0, ...extensions.map(({ extraMinutes }) => extraMinutes)) * 60_000;
  return extensions
    .flatMap(({ outage }) => outage ?? [])
    .reduce((sumMs, { from, until }) => sumMs + Date.parse(until) - Date.parse(from), extraMs);
}

/**
 * Has a seat stop the clock and save the work at once, and grade that work in its turn.
 * @param submission `at` is an ISO 8601 time. With `isFinal`, no further part begins.
 */
export function queueSubmission(
  state: ClassroomState,
  seat: SeatRecord,
  submission: { readonly at: string; readonly isFinal: boolean },
): void {
  if (seat.jobs.some(({ work }) => work.kind === 'submit' && work.isFinal)) return;
  retryExtensions(state, seat);
  seat.jobs = seat.jobs.filter(({ isAdmitted, work }) => isAdmitted || work.kind !== 'start');
  if (!seat.jobs.some(({ isAdmitted, work }) => !isAdmitted && work.kind === 'grade'))
    enqueueFirst(state, seat, { kind: 'grade' });
  enqueueFirst(state, seat, { kind: 'submit', ...submission });
}

/** Returns the submission that a seat needs now, or null if it needs none or has one queued. */
export function findDueSubmission(seat: SeatRecord, nowMs: number) {
  const exam = seat.learner?.exam;
  if (exam == null || exam.phase === 'finished' || hasJob(seat, 'grade', 'extend')) return null;
  const now = new Date(nowMs).toISOString();
  const isLeaving = seat.jobs.some(
    ({ work }) => isAssignedWork(work) && !(work.kind === 'exam' && work.seed === exam.seed),
  );
  if (isLeaving) return { at: now, isFinal: true };
  const isDue = exam.deadline === null || Date.parse(exam.deadline) + sumOwedMs(seat) <= nowMs;
  return isDue && !hasGradingFailed(seat) ? { at: now, isFinal: false } : null;
}

/** A shorter gap may be only the interval at which the hub saves its state. */
export const MIN_OUTAGE_MS = 60_000;

/** Gives open exams back a period in which the hub did not run, so that nobody had a terminal. */
export function queueOutage(state: ClassroomState, fromMs: number, untilMs: number): void {
  const outage = { from: new Date(fromMs).toISOString(), until: new Date(untilMs).toISOString() };
  for (const seat of state.seats) {
    // A seat finishes its job without the hub, so a part may have begun meanwhile.
    const [job] = seat.jobs;
    const mayHaveBegun = job?.isAdmitted && ['exam', 'grade'].includes(job.work.kind);
    if (
      (mayHaveBegun || seat.learner?.exam?.phase === 'working') &&
      !hasJob(seat, 'submit') &&
      !hasGradingFailed(seat)
    ) {
      // A seat ignores an outage that is older than the last one that it has recorded.
      retryExtensions(state, seat);
      enqueueFirst(state, seat, { kind: 'extend', extraMinutes: 0, outage });
    }
  }
}
