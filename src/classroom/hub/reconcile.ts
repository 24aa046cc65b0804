import { MAX_RESULTS, type Report, UNFINISHED_EXAM } from '../seat/protocol.ts';
import { enqueue } from './queue.ts';
import type { ClassroomState, Learner, QueuedJob } from './state.ts';
import type { SeatSupervisor } from './supervisor.ts';

// The rules by which the hub updates a seat's record from the seat's status. They do no I/O.

/** How long the hub waits before it repeats a start that has failed. */
const RESTART_DELAY_MS = 60_000;

/** Removes a seat's first job if the seat has ended it, and returns that job. */
export function collectEndedJob(seat: SeatSupervisor, nowMs: number): QueuedJob | null {
  const { record } = seat;
  const [job] = record.jobs;
  const reported = seat.link?.status?.job;
  if (job === undefined || reported?.id !== job.id || reported.state === 'running') return null;
  record.jobs.shift();
  seat.usedAtMs = nowMs;
  seat.admittedAtMs = null;
  const isStart = job.work.kind === 'start';
  if (reported.state === 'failed') {
    record.failure = { isStart, text: reported.text };
    if (isStart) seat.failedAtMs = nowMs;
    return job;
  }
  // A start follows every failed job, and must not hide that failure from the instructor.
  if (!isStart || record.failure?.isStart) record.failure = null;
  if (job.work.kind === 'suspend' && record.jobs.length === 0) record.process = 'stopped';
  return job;
}

/** Queues a start if a seat's desk is closed, or a suspension if nobody has used it for a while. */
export function queueAutomaticJob(
  state: ClassroomState,
  seat: SeatSupervisor,
  { nowMs, idleMs }: { readonly nowMs: number; readonly idleMs: number },
): void {
  const { record, sockets } = seat;
  const status = seat.link?.status ?? null;
  if (status === null || record.process !== 'running' || record.jobs.length > 0) return;
  if (status.deskId === null) {
    if (nowMs - seat.failedAtMs >= RESTART_DELAY_MS) enqueue(state, record, { kind: 'start' });
    return;
  }
  // The clock of an exam keeps running, so a learner must not have to wait for a resume.
  const isInExam = status.report?.results.some(({ outcome }) => outcome === UNFINISHED_EXAM);
  if (status.isBusy || isInExam || sockets.watch + sockets.type > 0) seat.usedAtMs = nowMs;
  if (record.learner !== null && nowMs - seat.usedAtMs >= idleMs)
    enqueue(state, record, { kind: 'suspend' });
}

/** Copies a seat's report into its learner's record. */
export function recordReport(learner: Learner, { activity, results }: Report): void {
  const previous = learner.activity;
  if (previous?.title !== activity.title || previous.task !== activity.task)
    learner.taskSeconds = 0;
  learner.activity = activity;
  // A seat reports only the results of the lab that it is running, so the others are kept.
  const byKey = new Map([...learner.results, ...results].map((r) => [`${r.kind} ${r.key}`, r]));
  learner.results = [...byKey.values()].slice(0, MAX_RESULTS);
}
