import * as z from 'zod/mini';
import type { Exam } from '../../course/model/exam.ts';

// The record of an exam. It holds the whole score sheet, so a report stays the same when the course
// changes. The clock is a set of timestamps, so no process has to keep running.

const time = z.iso.datetime();

const resultSchema = z.object({
  /** `unknown` means that the criterion could not be checked. */
  status: z.enum(['passed', 'failed', 'unknown']),
  /** What the grading observed, or "" after a pass. */
  evidence: z.string(),
});

/** The result of grading one criterion. */
export type CriterionResult = z.infer<typeof resultSchema>;

const partSchema = z.object({
  /** The incident of this part, or null for the part in which the learner builds a cluster. */
  incident: z.nullable(z.string()),
  /** The clock runs from `startedAt` to `stoppedAt`. */
  startedAt: z.nullable(time),
  stoppedAt: z.nullable(time),
  /** The results by criterion id, or null if the part has not been graded. */
  results: z.nullable(z.record(z.string(), resultSchema)),
  /** The results of gradings that could not check everything, while the part awaits another one. */
  provisionalResults: z.optional(z.record(z.string(), resultSchema)),
  objectives: z.array(
    z.object({
      title: z.string(),
      lesson: z.string(),
      criteria: z.array(z.object({ id: z.string(), description: z.string(), points: z.int() })),
    }),
  ),
});

export type ExamPart = z.infer<typeof partSchema>;

export const examAttemptSchema = z.object({
  course: z.string(),
  exam: z.string(),
  seed: z.int(),
  title: z.string(),
  minutes: z.int(),
  /** How many of those minutes an instructor has added. */
  extraMinutes: z.optional(z.int()),
  /** The total time in which a classroom's hub was down, and when it last came back. */
  outages: z.optional(z.object({ seconds: z.number(), endedAt: time })),
  /** True if an instructor has collected the exam, so that no further part begins. */
  isCollected: z.optional(z.boolean()),
  passPercent: z.int(),
  parts: z.array(partSchema),
  /** Null while the exam is open. */
  endedAt: z.nullable(time),
});

/** A learner's work on one exam. */
export type ExamAttempt = z.infer<typeof examAttemptSchema>;

/** Creates the record of an exam whose first part starts at the given ISO 8601 time. */
export function createExamAttempt(exam: Exam, seed: number, startedAt: string): ExamAttempt {
  const { course, id, title, minutes, passPercent } = exam;
  const notStarted = { startedAt: null, stoppedAt: null, results: null };
  const objectives = exam.objectives.map((objective) => ({
    title: objective.title,
    lesson: objective.lesson,
    criteria: objective.criteria.map(({ id, description, points }) => ({
      id,
      description,
      points,
    })),
  }));
  const parts = [
    { ...notStarted, startedAt, incident: null, objectives },
    ...exam.incidents.map((entry) => ({
      ...notStarted,
      incident: entry.incident.id,
      objectives: [describeIncident(entry)],
    })),
  ];
  return { course, exam: id, seed, title, minutes, passPercent, parts, endedAt: null };
}

const describeIncident = ({
  incident,
  points,
}: Exam['incidents'][number]): ExamPart['objectives'][number] => ({
  title: `Incident: ${incident.title}`,
  lesson: incident.lesson,
  criteria: [
    {
      id: 'repair',
      description: 'The cause is gone, no record is lost, and the safeguards are on.',
      points: Math.ceil(points / 2),
    },
    {
      id: 'failover',
      description: 'The repaired cluster fails over in both directions.',
      points: Math.floor(points / 2),
    },
  ],
});

/** Returns the index of the first part that has not been graded, or -1 if there is none. */
export const findCurrentPartIndex = ({ parts }: ExamAttempt): number =>
  parts.findIndex(({ results }) => results === null);

/** Returns the time that is left for the parts whose clock has not stopped. It can be negative. */
export const getRemainingSeconds = ({ minutes, parts, outages }: ExamAttempt): number =>
  parts.reduce(
    (remaining, { startedAt, stoppedAt }) =>
      startedAt === null || stoppedAt === null
        ? remaining
        : remaining - Math.max(0, Date.parse(stoppedAt) - Date.parse(startedAt)) / 1000,
    minutes * 60 + (outages?.seconds ?? 0),
  );

export const getCurrentPart = (attempt: ExamAttempt): ExamPart | undefined =>
  attempt.parts[findCurrentPartIndex(attempt)];

export function changeCurrentPart(attempt: ExamAttempt, change: Partial<ExamPart>): ExamAttempt {
  const current = getCurrentPart(attempt);
  const parts = attempt.parts.map((part) => (part === current ? { ...part, ...change } : part));
  return { ...attempt, parts };
}

/** Returns the ISO 8601 time at which the clock runs out, or null if the clock has stopped. */
export function getDeadline(attempt: ExamAttempt): string | null {
  const part = getCurrentPart(attempt);
  if (part?.startedAt == null || part.stoppedAt !== null) return null;
  return new Date(Date.parse(part.startedAt) + getRemainingSeconds(attempt) * 1000).toISOString();
}
