import {
  type ExamAttempt,
  findCurrentPartIndex,
  getDeadline,
} from '../../app/attempts/exam-attempt.ts';
import { buildExamReport, type ExamReport, sumUncheckedPoints } from '../../app/exams/report.ts';
import type { AttemptView } from '../../app/incidents/views.ts';
import {
  type Cell,
  getClusterCells,
  getDrbdConnectionCell,
  getDrbdDiskCell,
  getInactiveResourceCell,
  getLinkCell,
  getMachineCell,
  getResourceLocationCell,
  getServiceCell,
} from '../../app/live/cells.ts';
import { getActiveTask, type LabView } from '../../app/live/lab-view.ts';
import { findWorst } from '../../checks/verdict.ts';
import { isChallenge } from '../../course/model/challenge.ts';
import type { Course } from '../../course/model/lesson.ts';
import { countSolved, getChallengeResult } from '../../course/progress/help.ts';
import {
  countHintsShown,
  getCurrentLesson,
  getLessonStatus,
  getPendingDrills,
  isTaskDone,
  type Progress,
} from '../../course/progress/progress.ts';
import {
  type Activity,
  type ExamStatus,
  limitText,
  MAX_RESULTS,
  type Report,
  type Result,
} from './protocol.ts';

// Pure functions that summarise a seat for the instructor's board.

/** The usual time for an incident, by level. */
const INCIDENT_MINUTES = { easy: 10, medium: 15, hard: 25 } as const;

const noTask = { failingCheck: null, hintsUsed: 0, hintCount: 0, expectedMinutes: null } as const;

/** Summarises a learner's work on the course. */
export function reportCourse(course: Course, progress: Progress, view: LabView): Report {
  const results = course.lessons.flatMap((lesson): Result[] => {
    const { id, title, tasks, drills } = lesson;
    const outcome = getLessonStatus(course, progress, id);
    if (!Object.hasOwn(progress.lessons, id)) return [];
    const doneTasks = tasks.filter((task) => isTaskDone(progress, id, task.id)).length;
    const score = doneTasks + drills.length - getPendingDrills(lesson, progress).length;
    const maxScore = tasks.length + drills.length;
    const hintsUsed = tasks.reduce((sum, task) => sum + countHintsShown(progress, id, task.id), 0);
    return [
      {
        kind: 'lesson',
        key: id,
        title,
        outcome,
        score,
        maxScore,
        hintsUsed,
        solved: countSolved(progress, [lesson]),
        challenge: getChallengeResult(progress, lesson),
        seconds: null,
      },
    ];
  });
  return buildReport(describeLesson(course, progress, view), view, results);
}

function describeLesson(course: Course, progress: Progress, { position }: LabView): Activity {
  const kind = 'lesson';
  const lesson = getCurrentLesson(course, progress);
  if (lesson === null) return { ...noTask, kind, title: course.title, task: 'Finished' };
  const { id, title, tasks, drills, minutes } = lesson;
  const expectedMinutes = Math.ceil(minutes / Math.max(1, tasks.length + drills.length));
  const task = getActiveTask(course, progress);
  if (task === null && getLessonStatus(course, progress, id) === 'open')
    return { ...noTask, kind, title, task: 'Not begun' };
  if (task === null && progress.challenge !== undefined)
    return { ...noTask, kind, title, task: 'Challenge' };
  if (task === null) return { ...noTask, kind, title, task: 'Drills', expectedMinutes };
  // The view may still describe the previous task.
  const checks = position?.task?.title === task.title ? (position.checks ?? []) : [];
  return {
    kind,
    title,
    task: isChallenge(task)
      ? `Challenge: ${task.title}`
      : `${tasks.indexOf(task) + 1}/${tasks.length} ${task.title}`,
    failingCheck: findWorst(checks)?.evidence ?? null,
    hintsUsed: countHintsShown(progress, id, task.id),
    hintCount: task.hints.length,
    expectedMinutes,
  };
}

/** Summarises a learner's work on an incident. */
export function reportIncident(attempt: AttemptView, view: LabView): Report {
  const kind = 'incident';
  const { title, startedAt, level, hints, hintCount, result } = attempt;
  const hintsUsed = hints.length;
  const isSolved = result?.outcome === 'solved';
  const activity: Activity = {
    kind,
    title,
    task: result === null ? 'Repairing' : isSolved ? 'Solved' : 'Given up',
    failingCheck: null,
    hintsUsed,
    hintCount,
    expectedMinutes: result === null ? INCIDENT_MINUTES[level] : null,
  };
  const outcome = result?.outcome ?? 'started';
  const seconds = result === null ? null : Math.round(result.repairSeconds);
  const score = isSolved ? 1 : 0;
  return buildReport(activity, view, [
    { kind, key: startedAt, title, outcome, score, maxScore: 1, hintsUsed, seconds },
  ]);
}

/** Summarises a learner's work on an exam. `buildExamStatus` gives its result. */
export function reportExam(exam: ExamAttempt, view: LabView): Report {
  const { title, parts, endedAt } = exam;
  const task =
    endedAt === null ? `Part ${findCurrentPartIndex(exam) + 1} of ${parts.length}` : 'Finished';
  return buildReport({ ...noTask, kind: 'exam', title, task }, view, []);
}

/** Describes an exam's clock and result. An open exam has the points of its graded parts. */
export function buildExamStatus(exam: ExamAttempt): ExamStatus {
  const { seed, parts, endedAt } = exam;
  const startedAt = parts[0]?.startedAt ?? '';
  const report = buildExamReport({ ...exam, endedAt: endedAt ?? startedAt }, []) as ExamReport;
  const deadline = getDeadline(exam);
  const openPhase = deadline === null ? 'submitted' : 'working';
  return {
    seed,
    phase: endedAt === null ? openPhase : 'finished',
    part: findCurrentPartIndex(exam) + 1,
    deadline,
    result: {
      kind: 'exam',
      key: startedAt,
      title: limitText(exam.title),
      outcome: endedAt === null ? 'unfinished' : report.outcome,
      score: report.points,
      maxScore: report.maxPoints,
      uncheckedScore: sumUncheckedPoints(report.objectives),
      hintsUsed: 0,
      seconds: report.usedSeconds,
    },
  };
}

const buildReport = (activity: Activity, view: LabView, results: readonly Result[]): Report => ({
  activity: {
    ...activity,
    title: limitText(activity.title),
    task: limitText(activity.task),
    failingCheck: activity.failingCheck && limitText(activity.failingCheck),
  },
  health: summarizeHealth(view),
  results: results
    .slice(0, MAX_RESULTS)
    .map((result) => ({ ...result, title: limitText(result.title) })),
});

/** Names the worst problem that the learner's own cluster diagram shows. */
export function summarizeHealth(view: LabView): Report['health'] {
  if (view.polledAt === null || view.pausedReason !== null)
    return { sign: 'unknown', text: 'Not known' };
  const label = (subject: string, cells: readonly Cell[]): Cell[] =>
    cells.map(({ sign, text }) => ({ sign, text: limitText(`${subject}: ${text}`) }));
  const cells = [
    ...view.machines.flatMap((machine) =>
      label(machine.name, [getMachineCell(machine), ...machine.links.map(getLinkCell)]),
    ),
    ...view.machines.flatMap(({ name, services }) =>
      services.flatMap((service) => label(`${service.name} on ${name}`, [getServiceCell(service)])),
    ),
    ...view.machines.flatMap(({ name, node }) =>
      node === null ? [] : label(name, Object.values(getClusterCells(node))),
    ),
    ...view.resources.flatMap((resource) =>
      label(
        resource.id,
        resource.locations.length === 0
          ? [getInactiveResourceCell(resource)]
          : resource.locations.map((location) => getResourceLocationCell(resource, location)),
      ),
    ),
    ...view.drbd.flatMap(({ nodes }) =>
      label('DRBD', [...nodes.map(getDrbdConnectionCell), ...nodes.map(getDrbdDiskCell)]),
    ),
  ];
  for (const sign of ['bad', 'warning'] as const) {
    const problem = cells.find((cell) => cell.sign === sign);
    if (problem !== undefined) return { sign, text: problem.text };
  }
  return { sign: 'good', text: 'The lab is healthy' };
}
