import * as z from 'zod/mini';

// The messages between the hub and a seat, on the seat's WebSocket `/control`. The hub sends its
// orders, and the seat its status, whenever they change. A learner may have taken over the seat, so
// the status has size limits, and the hub treats its texts as hostile.

/** Increase this with each incompatible change. The hub restarts a seat with another version. */
export const PROTOCOL_VERSION = 3;

const name = z.string().check(z.regex(/^[a-z0-9][a-z0-9-]{0,254}$/));
const count = z.int().check(z.nonnegative());

const MAX_TEXT_CHARS = 400;
const text = z.string().check(z.maxLength(MAX_TEXT_CHARS));

/** Cuts a text to the length that a status allows. */
export const limitText = (value: string): string => value.slice(0, MAX_TEXT_CHARS);

export const workSchema = z.discriminatedUnion('kind', [
  /** Starts or resumes the seat's current lab. */
  z.object({ kind: z.literal('start') }),
  z.object({ kind: z.literal('suspend') }),
  /** Puts the course's lab at the start of a lesson, and clears the progress from there on. */
  z.object({ kind: z.literal('reset'), lesson: name }),
  z.object({ kind: z.literal('drill'), lesson: name, drill: name }),
  /** Lets the desk run the heavy action that the learner has asked for, such as a cold start. */
  z.object({ kind: z.literal('turn') }),
  z.object({ kind: z.literal('incident'), incident: name, seed: z.int() }),
  z.object({ kind: z.literal('exam'), exam: name, seed: z.int() }),
  /** Raises the exam's total extra time, or gives back the time in which the hub was down. */
  z.object({
    kind: z.literal('extend'),
    extraMinutes: count,
    outage: z.optional(z.object({ from: z.iso.datetime(), until: z.iso.datetime() })),
  }),
  /** Stops the exam's clock at the time `at`, and saves the work. `isFinal` skips the later parts. */
  z.object({ kind: z.literal('submit'), at: z.iso.datetime(), isFinal: z.boolean() }),
  /** Grades the saved work, and then starts the next part or ends the exam. */
  z.object({
    kind: z.literal('grade'),
    /** A part, counted from 1, that the seat must neither grade nor prepare again. */
    skippedPart: z.optional(count),
    isFinal: z.optional(z.boolean()),
  }),
  /** Brings back the VMs of a part of the finished exam. */
  z.object({ kind: z.literal('inspect'), part: count }),
  /** Leaves an incident or an exam, and resumes the course's lab. */
  z.object({ kind: z.literal('return-to-course') }),
]);

/** Something that the hub can ask a seat to do. */
export type Work = z.infer<typeof workSchema>;

/** A seat runs each job once, however often the hub sends it. */
export const jobSchema = z.object({
  id: z.uuid(),
  work: workSchema,
  /** The lesson at which the course's lab begins, if the job has to create it. */
  firstLesson: name,
});
export type Job = z.infer<typeof jobSchema>;

/** Returns whether the learner keeps the desk and the terminals while the seat does this work. */
export const keepsDeskOpen = ({ kind }: Work): boolean =>
  ['drill', 'turn', 'extend'].includes(kind);

export const ordersSchema = z.object({
  /** The job that the seat should run. The seat interrupts any other. */
  job: z.nullable(jobSchema),
  /** Whether the learner may see an exam's report, or the cause of an incident that they gave up. */
  isReleased: z.boolean(),
});
export type Orders = z.infer<typeof ordersSchema>;

export const jobStatusSchema = z.object({
  id: z.uuid(),
  state: z.enum(['running', 'done', 'failed']),
  /** The current step of a running job, or the error of a failed one. */
  text,
});
export type JobStatus = z.infer<typeof jobStatusSchema>;

export const activitySchema = z.object({
  kind: z.enum(['lesson', 'incident', 'exam']),
  /** The title of the lesson, the ticket or the exam. */
  title: text,
  /** The current task or part, or the result. */
  task: text,
  /** What the first failing check of the task has observed. */
  failingCheck: z.nullable(text),
  hintsUsed: count,
  hintCount: count,
  /** How long the task usually takes, or null if the learner cannot be stuck on it. */
  expectedMinutes: z.nullable(count),
});

/** What a learner is working on. */
export type Activity = z.infer<typeof activitySchema>;

export const resultSchema = z.object({
  kind: z.enum(['lesson', 'incident', 'exam']),
  /** Identifies the lesson or the attempt. A later result with the same key replaces this one. */
  key: text,
  title: text,
  outcome: text,
  /** The tasks and drills of a lesson, or the points of an exam. An incident counts 1. */
  score: count,
  maxScore: count,
  /** The points of an exam that could not be checked. They are neither earned nor lost. */
  uncheckedScore: z.optional(count),
  hintsUsed: count,
  /** How many tasks of a lesson were solved in each way. */
  solved: z.optional(z.object({ alone: count, hints: count, solution: count })),
  /** How the challenge of a lesson was solved, if the lesson has one. */
  challenge: z.optional(z.enum(['alone', 'hints', 'solution', 'unsolved'])),
  /** The time spent on an incident or an exam. */
  seconds: z.nullable(z.number()),
});

/** A learner's result in one lesson, incident or exam. */
export type Result = z.infer<typeof resultSchema>;

export const examStatusSchema = z.object({
  seed: z.int(),
  /** `submitted` means that the clock has stopped until the work is graded. */
  phase: z.enum(['working', 'submitted', 'finished']),
  /** The first part that has not been graded, counted from 1, or 0 if there is none. */
  part: count,
  /** Null unless the clock runs. */
  deadline: z.nullable(z.iso.datetime()),
  result: resultSchema,
});
export type ExamStatus = z.infer<typeof examStatusSchema>;

export const MAX_RESULTS = 200;

const reportSchema = z.object({
  activity: activitySchema,
  health: z.object({ sign: z.enum(['good', 'warning', 'bad', 'unknown']), text }),
  results: z.array(resultSchema).check(z.maxLength(MAX_RESULTS)),
});

/** The state of a learner's work and cluster. */
export type Report = z.infer<typeof reportSchema>;

export const seatStatusSchema = z.object({
  version: z.literal(PROTOCOL_VERSION),
  /** Changes whenever the seat opens its desk. It is null while the desk is closed. */
  deskId: z.nullable(z.uuid()),
  /** True while the desk runs an action, such as a check. */
  isBusy: z.boolean(),
  /** True while that action waits for the job `turn`. */
  needsTurn: z.boolean(),
  /** The running or the latest job. */
  job: z.nullable(jobStatusSchema),
  /** The report of the open desk, or the last one of a closed desk. */
  report: z.nullable(reportSchema),
  /** The latest exam, even while the desk is closed or shows another lab. */
  exam: z.nullable(examStatusSchema),
  /** How full the seat's file system is. */
  diskPercent: count,
});
export type SeatStatus = z.infer<typeof seatStatusSchema>;

/**
 * Who uses a desk. The instructor can either only `watch`, or also `type` in the terminals. The hub
 * passes the role to a seat as the query parameter `role`.
 */
export type Role = 'learner' | 'watch' | 'type';
