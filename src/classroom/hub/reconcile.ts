import { isDeepStrictEqual } from 'node:util';
import { MAX_RESULTS, type SeatStatus, type Work } from '../seat/protocol.ts';
import { recordArrival } from './assignments.ts';
import { findDueSubmission, hasOpenExam, isWorkHandedIn, queueSubmission } from './exams.ts';
import {
  createJob,
  enqueue,
  enqueueFirst,
  hasAssignedJob,
  hasAssignmentFailed,
  isAssignedWork,
  isExamWork,
  listFailedExtensions,
  recordInterruption,
  removeFailedWork,
  resumesExam,
} from './queue.ts';
import type { ClassroomState, Learner, QueuedJob, SeatRecord } from './state.ts';
import type { SeatSupervisor } from './supervisor.ts';

// The rules by which the hub updates a seat's record from the seat's status. They do no I/O.

/** How long the hub waits before it repeats a start that has failed. */
const RESTART_DELAY_MS = 60_000;
/** How often the hub tries an assignment or a grading before it asks the instructor. */
const MAX_ATTEMPTS = 3;
/** A job fails if its seat reports the same step for this long. */
const MAX_STEP_MINUTES = 20;
/** A job also fails after this time. A seat that has to build its own images can need hours. */
const MAX_JOB_MINUTES = 180;

/** Removes a seat's first job if the seat has ended it, and returns that job. */
export function collectEndedJob(
  state: ClassroomState,
  seat: SeatSupervisor,
  nowMs: number,
): QueuedJob | null {
  const { record } = seat;
  const [job] = record.jobs;
  const reported = seat.link?.status?.job;
  if (job === undefined || reported?.id !== job.id || reported.state === 'running') return null;
  seat.usedAtMs = nowMs;
  if (reported.state === 'failed') {
    if (job.work.kind === 'start') seat.failedAtMs = nowMs;
    failJob(state, record, reported.text);
    return job;
  }
  record.jobs.shift();
  // With another assignment waiting, the lab is now at neither the old one nor the new one.
  if (hasAssignedJob(record)) recordInterruption(record, job.work);
  const { extraMinutes } = record;
  // An exam can have begun although its job has failed. A start then follows.
  const isExamOpened =
    job.work.kind === 'exam' || (job.work.kind === 'start' && hasOpenExam(record));
  if (isExamOpened && extraMinutes > 0)
    enqueueFirst(state, record, { kind: 'extend', extraMinutes });
  removeFailedWork(record, (failed) => makesUpFor(record, job.work, failed));
  if (isAssignedWork(job.work)) recordArrival(record);
  if (job.work.kind === 'suspend' && record.jobs.length === 0) record.process = 'stopped';
  return job;
}

/** A start follows every failed job, and must not hide that failure from the instructor. */
function makesUpFor(seat: SeatRecord, done: Work, failed: Work): boolean {
  if (done.kind === 'extend') return isDeepStrictEqual(done, failed);
  if (done.kind === 'start' && failed.kind === 'exam') return resumesExam(seat, failed);
  return isAssignedWork(done) || done.kind === failed.kind;
}

/** Fails a seat's first job if it has missed its deadline. Returns whether it has. */
export function enforceDeadline(
  state: ClassroomState,
  seat: SeatSupervisor,
  nowMs: number,
): boolean {
  const [job] = seat.record.jobs;
  if (!job?.isAdmitted) return false;
  if (seat.progress?.jobId !== job.id)
    seat.progress = { jobId: job.id, startedAtMs: nowMs, step: '', stepStartedAtMs: nowMs };
  const { progress, link } = seat;
  const step = link?.status?.job?.text ?? progress.step;
  if (step !== progress.step) Object.assign(progress, { step, stepStartedAtMs: nowMs });
  // A grading reports no steps. A drill and a turn report theirs only to the desk.
  const isStuck =
    !['grade', 'drill', 'turn'].includes(job.work.kind) &&
    nowMs - progress.stepStartedAtMs > MAX_STEP_MINUTES * 60_000;
  if (!isStuck && nowMs - progress.startedAtMs <= MAX_JOB_MINUTES * 60_000) return false;
  const summary = isStuck
    ? `The seat made no progress for ${MAX_STEP_MINUTES} minutes.`
    : `The seat did not finish in ${MAX_JOB_MINUTES} minutes.`;
  failJob(state, seat.record, `${summary} ${link?.problem ?? step}`.trim());
  return true;
}

/** Sends a seat's first job to the end of the queue, or gives it up and records the failure. */
function failJob(state: ClassroomState, seat: SeatRecord, text: string): void {
  const { work, failures } = seat.jobs.shift() as QueuedJob;
  recordInterruption(seat, work);
  if (isAssignedWork(work) && hasAssignedJob(seat)) return;
  // The result of a drill must not hide why the seat has missed its assignment.
  if (work.kind === 'drill' && hasAssignmentFailed(seat)) return;
  if ((isAssignedWork(work) || isExamWork(work)) && failures + 1 < MAX_ATTEMPTS) {
    // A seat refuses an assignment until its exam has been graded.
    const index = isAssignedWork(work)
      ? seat.jobs.findLastIndex((job) => job.work.kind === 'grade') + 1
      : 0;
    seat.jobs.splice(index, 0, { ...createJob(state, work), failures: failures + 1 });
    return;
  }
  // The later jobs would replace the VMs that have yet to be graded.
  const isGrading = work.kind === 'submit' || work.kind === 'grade';
  const blocked = isGrading ? seat.jobs.splice(0).map((job) => job.work) : [];
  // The instructor must still be able to retry what has failed before.
  const earlier = (seat.failure?.undone ?? []).filter(
    (old) =>
      !isAssignedWork(work) &&
      (isAssignedWork(old) || (isExamWork(old) && !isGrading && old.kind !== work.kind)),
  );
  // A retry must extend the clock before it stops it.
  const extensions = isExamWork(work) ? listFailedExtensions(seat) : [];
  seat.failure = { undone: [...extensions, work, ...blocked, ...earlier], text };
}

/** Queues a submission that is due, a start if the desk is closed, or an idle seat's suspension. */
export function queueAutomaticJob(
  state: ClassroomState,
  seat: SeatSupervisor,
  { nowMs, idleMs }: { readonly nowMs: number; readonly idleMs: number },
): void {
  const { record, sockets, automaticJobs } = seat;
  const submission = findDueSubmission(record, nowMs);
  if (submission !== null && automaticJobs.submissions.take())
    queueSubmission(state, record, submission);
  const status = seat.link?.status ?? null;
  if (
    status === null ||
    record.process !== 'running' ||
    record.jobs.length > 0 ||
    isWorkHandedIn(record)
  )
    return;
  if (status.deskId === null) {
    if (nowMs - seat.failedAtMs >= RESTART_DELAY_MS && automaticJobs.starts.take())
      enqueue(state, record, { kind: 'start' });
    return;
  }
  // The clock of an exam keeps running, so a learner must not have to wait for a resume.
  if (status.isBusy || hasOpenExam(record) || sockets.watch + sockets.type > 0)
    seat.usedAtMs = nowMs;
  if (record.learner !== null && nowMs - seat.usedAtMs >= idleMs)
    enqueue(state, record, { kind: 'suspend' });
}

/** Queues a turn for a desk that waits for one, and withdraws it if the learner stops waiting. */
export function updateTurn(
  state: ClassroomState,
  { record, link, automaticJobs }: SeatSupervisor,
): void {
  if (link?.status == null || record.process !== 'running') return;
  if (!link.status.needsTurn)
    record.jobs = record.jobs.filter(({ work, isAdmitted }) => isAdmitted || work.kind !== 'turn');
  else if (record.jobs.length === 0 && automaticJobs.turns.take())
    enqueue(state, record, { kind: 'turn' });
}

/** Copies what a seat reports into its learner's record. */
export function recordStatus(
  learner: Learner,
  { report, exam }: Pick<SeatStatus, 'report' | 'exam'>,
): void {
  const previous = learner.activity;
  const activity = report?.activity ?? previous;
  if (previous?.title !== activity?.title || previous?.task !== activity?.task)
    learner.taskSeconds = 0;
  Object.assign(learner, { activity, exam });
  // A seat reports only the results of the lab that it is running, so the others are kept.
  const results = [
    ...learner.results,
    ...(report?.results ?? []),
    ...(exam === null ? [] : [exam.result]),
  ];
  const byKey = new Map(results.map((result) => [`${result.kind} ${result.key}`, result]));
  learner.results = [...byKey.values()].slice(0, MAX_RESULTS);
}
