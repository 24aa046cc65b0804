import type { SolvedBy, SolvedCounts } from '../../course/progress/help.ts';
import type {
  BoardRow,
  Catalog,
  Invitation,
  ProjectorView,
  SeatSummary,
  SeatView,
} from '../protocol.ts';
import { type Activity, keepsDeskOpen, type Result, type Work } from '../seat/protocol.ts';
import { hasGradingFailed, isWorkHandedIn } from './exams.ts';
import { hasAssignmentFailed, hasJob } from './queue.ts';
import type { SeatLink } from './seat-link.ts';
import { type ClassroomState, getLinks, type Learner } from './state.ts';
import type { SeatSupervisor } from './supervisor.ts';

// Pure functions that turn what the hub knows about a seat into what the pages show.

export interface SeatFacts extends Pick<SeatSupervisor, 'record' | 'sockets' | 'tab'> {
  readonly link: Pick<SeatLink, 'status' | 'problem' | 'hasConnected'> | null;
}

const workTitles: Readonly<Record<Work['kind'], string>> = {
  start: 'Starting the lab',
  suspend: 'Saving the lab to disk',
  reset: 'Resetting the lab',
  drill: 'Running a drill',
  turn: 'Running the requested action',
  incident: 'Preparing an incident',
  exam: 'Preparing the exam',
  extend: 'Adding time to the exam',
  submit: 'Saving the submitted work',
  grade: 'Grading the saved work',
  inspect: 'Restoring the submitted VMs',
  'return-to-course': 'Returning to the course',
};

/** @param place The seat's place in the queue, from 1. It is 0 if no job of the seat is waiting. */
export function describePhase(
  { record, link }: SeatFacts,
  place: number,
): Pick<SeatSummary, 'phase' | 'detail'> {
  const [job] = record.jobs;
  const status = link?.status ?? null;
  const title = workTitles[job?.work.kind ?? 'start'];
  const waiting = `Number ${place} in the queue: ${title.charAt(0).toLowerCase()}${title.slice(1)}.`;
  if (link !== null && status === null && (link.hasConnected || job === undefined)) {
    const problem = link.problem ?? 'halab is reconnecting to the seat, or restarting it.';
    return { phase: 'lost', detail: problem };
  }
  if (job?.isAdmitted === true && (!keepsDeskOpen(job.work) || status === null)) {
    const step = status?.job?.id === job.id ? status.job.text : link?.problem;
    return { phase: 'working', detail: `${title}. ${step ?? ''}`.trim() };
  }
  if (job === undefined && hasGradingFailed(record))
    return {
      phase: 'failed',
      detail: 'halab could not grade or prepare a part of the exam. The instructor can try again.',
    };
  if (status?.deskId != null && !hasJob(record, 'exam'))
    return { phase: 'ready', detail: job === undefined ? '' : place === 0 ? `${title}.` : waiting };
  if (job !== undefined) return { phase: 'queued', detail: waiting };
  if (record.process !== 'running')
    return { phase: 'suspended', detail: 'The lab is saved to disk.' };
  return record.failure?.undone[0]?.kind === 'start'
    ? { phase: 'failed', detail: record.failure.text }
    : { phase: 'working', detail: `${title}.` };
}

function summarize(seat: SeatFacts, place: number): SeatSummary {
  const { number, learner } = seat.record;
  return {
    number,
    name: learner?.name ?? null,
    returnCode: learner?.subject === null ? learner.returnCode : null,
    ...describePhase(seat, place),
    hand: learner?.hand ?? null,
  };
}

export const buildSeatView = (
  seat: SeatFacts,
  place: number,
  lastLesson: Catalog['lessons'][number] | undefined,
): SeatView => ({
  ...summarize(seat, place),
  deskId: seat.link?.status?.deskId ?? null,
  isReportWithheld:
    getCurrentExam(seat.record.learner)?.phase === 'finished' && !seat.record.isReleased,
  isHandedIn: isWorkHandedIn(seat.record),
  hasFailedJob: hasAssignmentFailed(seat.record),
  tab: seat.tab,
  message: seat.record.learner?.message ?? null,
  instructor: seat.sockets.type > 0 ? 'type' : seat.sockets.watch > 0 ? 'watch' : null,
  lastLesson: lastLesson?.title ?? null,
});

/** A seat keeps reporting its latest exam after it has returned to the course. */
const getCurrentExam = (learner: Learner | null) =>
  learner?.activity?.kind === 'exam' ? learner.exam : null;

const countMinutes = (fromMs: number, untilMs: number): number =>
  Math.max(0, Math.floor((untilMs - fromMs) / 60_000));

export function buildBoardRow(seat: SeatFacts, place: number, nowMs: number): BoardRow {
  const { id, learner, failure, current, isReleased } = seat.record;
  const exam = getCurrentExam(learner);
  const summary = summarize(seat, place);
  const activity = learner?.activity ?? null;
  const results = learner?.results ?? [];
  const taskMinutes = Math.floor((learner?.taskSeconds ?? 0) / 60);
  return {
    ...summary,
    id,
    isVerified: learner?.subject != null,
    assignment: current?.assignment ?? null,
    exam: exam && {
      ...exam,
      minutesLeft: exam.deadline === null ? null : countMinutes(nowMs, Date.parse(exam.deadline)),
    },
    isReleased,
    hasGradingFailed: hasGradingFailed(seat.record),
    handMinutes: summary.hand === null ? 0 : countMinutes(Date.parse(summary.hand.at), nowMs),
    diskPercent: seat.link?.status?.diskPercent ?? null,
    isPresent: seat.sockets.learner > 0,
    activity,
    taskMinutes,
    solved: sumByWay(results, ({ solved }, way) => solved?.[way] ?? 0),
    challenges: sumByWay(results, ({ challenge }, way) => Number(challenge === way)),
    isStuck: summary.phase === 'ready' && activity !== null && seemsStuck(activity, taskMinutes),
    health: seat.link?.status?.report?.health ?? null,
    error: failure?.text ?? null,
  };
}

function sumByWay(
  results: readonly Result[],
  count: (result: Result, way: SolvedBy) => number,
): SolvedCounts {
  const sum = (way: SolvedBy) => results.reduce((total, result) => total + count(result, way), 0);
  return { alone: sum('alone'), hints: sum('hints'), solution: sum('solution') };
}

/** No task counts as taking too long before this. */
const MIN_STUCK_MINUTES = 10;

/** A learner seems stuck after twice the usual time, or after the usual time and all hints. */
export function seemsStuck(activity: Activity, taskMinutes: number): boolean {
  const { expectedMinutes, hintsUsed, hintCount } = activity;
  if (expectedMinutes === null) return false;
  const hasUsedAllHints = hintCount > 0 && hintsUsed >= hintCount;
  return (
    taskMinutes >=
    (hasUsedAllHints ? expectedMinutes : Math.max(MIN_STUCK_MINUTES, 2 * expectedMinutes))
  );
}

/** Returns whether a seat can be given to a new learner without a wait. */
export const isWarm = (seat: SeatFacts): boolean => describePhase(seat, 0).phase === 'ready';

export const buildInvitation = (state: ClassroomState): Invitation | null =>
  state.isJoiningOpen
    ? { url: getLinks(state).join, code: state.acceptsCodes ? state.joinCode : null }
    : null;

export const buildProjectorView = (
  state: ClassroomState,
  catalog: Catalog,
  rows: readonly BoardRow[],
): ProjectorView => ({
  courseTitle: catalog.courseTitle,
  invitation: buildInvitation(state),
  seats: rows
    .filter(({ name }) => name !== null)
    .map((row) => ({
      number: row.number,
      position: describePosition(row, catalog),
      isHandRaised: row.hand !== null,
    }))
    .toSorted((a, b) => a.number - b.number),
});

/** Uses none of a seat's own words, because the whole room reads the result. */
function describePosition({ phase, activity, exam }: BoardRow, { lessons }: Catalog): string {
  if (phase === 'suspended') return 'Away';
  if (phase !== 'ready' || activity === null) return 'Waiting';
  if (activity.kind === 'exam') return exam?.phase === 'finished' ? 'Finished' : 'Exam';
  if (activity.kind === 'incident')
    return activity.expectedMinutes === null ? 'Finished' : 'Repairing';
  const lessonNumber = lessons.findIndex(({ title }) => title === activity.title) + 1;
  const task = /^\d\d?\/\d\d?/.exec(activity.task)?.[0];
  return lessonNumber === 0 ? 'Finished' : `Lesson ${lessonNumber}${task ? `\nTask ${task}` : ''}`;
}
