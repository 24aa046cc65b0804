import { enqueueFirst, hasJob, isAssignedWork } from './queue.ts';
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
  seat.jobs = seat.jobs.filter(({ isAdmitted, work }) => isAdmitted || work.kind !== 'start');
  if (!seat.jobs.some(({ isAdmitted, work }) => !isAdmitted && work.kind === 'grade'))
    enqueueFirst(state, seat, { kind: 'grade', skipsUnchecked: false });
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
  const isDue = exam.deadline === null || Date.parse(exam.deadline) <= nowMs;
  return isDue && !hasGradingFailed(seat) ? { at: now, isFinal: false } : null;
}

/** A shorter gap may be only the interval at which the hub saves its state. */
const MIN_OUTAGE_MS = 60_000;

/** Gives open exams back the time since the hub last ran, in which nobody could reach a terminal. */
export function queueOutage(state: ClassroomState, nowMs: number): void {
  if (nowMs - state.savedAtMs < MIN_OUTAGE_MS) return;
  const outage = {
    from: new Date(state.savedAtMs).toISOString(),
    until: new Date(nowMs).toISOString(),
  };
  for (const seat of state.seats) {
    // A seat finishes its job without the hub, so a part may have begun meanwhile.
    const [job] = seat.jobs;
    const mayHaveBegun = job?.isAdmitted && ['exam', 'grade'].includes(job.work.kind);
    if (
      (mayHaveBegun || seat.learner?.exam?.phase === 'working') &&
      !hasJob(seat, 'submit') &&
      !hasGradingFailed(seat)
    )
      enqueueFirst(state, seat, { kind: 'extend', extraMinutes: 0, outage });
  }
}
