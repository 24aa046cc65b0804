import type { Exam } from '../../course/model/exam.ts';
import { readLab, readLabOrStub } from '../../lab/state/lab.ts';
import { loadCourseFor, loadExamCatalog } from '../attempts/catalog.ts';
import {
  type ExamAttempt,
  findCurrentPartIndex,
  getDeadline,
  getRemainingSeconds,
} from '../attempts/exam-attempt.ts';
import { formatTicket } from '../incidents/views.ts';
import { loadPartContent } from './exams.ts';
import { buildExamReport, type ExamReport } from './report.ts';
import { listReachedParts, type ReachedPart } from './submitted-work.ts';

// What a user interface may show. The view of an open exam has no results and reveals no cause.

/** One row of `halab exam list`. */
export interface ExamSummary {
  readonly course: string;
  readonly name: string;
  readonly title: string;
  readonly minutes: number;
  readonly objectives: number;
  readonly incidents: number;
}

/** Lists the exams of one or all courses, shortest first. */
export async function listExams(labName: string, onlyCourse?: string): Promise<ExamSummary[]> {
  const exams = await loadExamCatalog(readLabOrStub(labName), { course: onlyCourse, seed: 1 });
  return exams
    .map(({ course, id, title, minutes, objectives, incidents }) => ({
      course,
      name: id,
      title,
      minutes,
      objectives: objectives.length,
      incidents: incidents.length,
    }))
    .toSorted((a, b) => a.minutes - b.minutes);
}

export interface ExamPosition {
  readonly title: string;
  /** The number of the current part, from 1. */
  readonly part: number;
  readonly partCount: number;
}

/** An open exam as the learner sees it. */
export type OpenExamView =
  /** The clock runs until `deadline`, an ISO 8601 time. `text` has the tasks, in Markdown. */
  | (ExamPosition & { readonly phase: 'working'; readonly deadline: string; readonly text: string })
  /** The clock has stopped. halab is grading or preparing a part, or was interrupted doing so. */
  | (ExamPosition & { readonly phase: 'submitted'; readonly remainingSeconds: number });

export type ExamView =
  | OpenExamView
  | {
      readonly phase: 'finished';
      readonly title: string;
      readonly report: ExamReport;
      readonly reachedParts: readonly ReachedPart[];
    };

/** @throws HalabError (exit 2) if the course no longer has the exam's current part. */
export async function buildExamView(labName: string, attempt: ExamAttempt): Promise<ExamView> {
  const { lessons } = await loadCourseFor(readLab(labName), attempt.course);
  const report = buildExamReport(attempt, lessons);
  return report === null
    ? buildOpenExamView(labName, attempt)
    : {
        phase: 'finished',
        title: attempt.title,
        report,
        reachedParts: listReachedParts(readLab(labName), attempt),
      };
}

/** Like `buildExamView`, for an exam that is known to be open. */
export async function buildOpenExamView(
  labName: string,
  attempt: ExamAttempt,
): Promise<OpenExamView> {
  const { title, parts } = attempt;
  const index = findCurrentPartIndex(attempt);
  const part = parts[index];
  const position = { title, part: part ? index + 1 : parts.length, partCount: parts.length };
  const remainingSeconds = getRemainingSeconds(attempt);
  const deadline = getDeadline(attempt);
  if (part === undefined || deadline === null)
    return { ...position, phase: 'submitted', remainingSeconds };
  const content = await loadPartContent(labName, attempt, part);
  return {
    ...position,
    phase: 'working',
    deadline,
    text:
      'ticket' in content
        ? `### ${content.ticket.title}\n\n${formatTicket(content)}`
        : formatObjectives(content),
  };
}

function formatObjectives({ intro, objectives, incidents }: Exam): string {
  const sum = (items: readonly { points: number }[]): number =>
    items.reduce((total, { points }) => total + points, 0);
  return [
    intro,
    ...objectives.flatMap(({ title, text, criteria }, index) => [
      `### ${index + 1}. ${title} (${sum(criteria)} points)`,
      text,
    ]),
    '### Grading',
    'halab reboots all nodes before it grades your work. It then cuts the power to one node at a time, and waits for each node to rejoin. Only what works without your help earns points. You cannot return to a part after you have submitted it.',
    ...(incidents.length === 0
      ? []
      : [
          `In each later part, you repair an incident on another cluster. Those parts are worth ${sum(incidents)} points together, so keep some time for them.`,
        ]),
  ].join('\n\n');
}
