import { join } from 'node:path';
import * as z from 'zod/mini';
import { type Lab, labFiles, readLabOrStub } from '../../lab/state/lab.ts';
import { usageError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { withFileLockSync } from '../../util/flock.ts';
import { getHalabHome } from '../../util/paths.ts';
import { readStateFile, writeStateFile } from '../../util/state-file.ts';
import { examCommand } from '../lab/incident-lab.ts';
import { examAttemptSchema } from './exam-attempt.ts';

const time = z.iso.datetime();

const attemptSchema = z.object({
  course: z.string(),
  incident: z.string(),
  seed: z.int(),
  /** The arguments of `halab incident start` that select the same incident again. */
  startArgs: z.string(),
  /** When the ticket was shown. */
  startedAt: time,
  /** When each hint was first shown. */
  hintsShownAt: z.array(time),
  /** The checks that refused the repair. */
  refusals: z.array(z.object({ at: time, message: z.string() })),
  /** When halab was grading. These periods count neither as time to repair nor as downtime. */
  gradingPeriods: z.array(z.object({ from: time, until: time })),
  /** Null while the attempt is open. */
  end: z.nullable(
    z.object({
      outcome: z.enum(['solved', 'given-up']),
      at: time,
      outages: z.nullable(z.array(z.object({ from: time, until: time, seconds: z.number() }))),
      lostRecords: z.nullable(z.int()),
    }),
  ),
});

/** A learner's work on one incident. */
export type Attempt = z.infer<typeof attemptSchema>;

const fileSpec = {
  description: 'your incidents and exams',
  format: 1,
  schema: z.object({
    format: z.literal(1),
    /** The solved incidents, as COURSE/INCIDENT. */
    solved: z.array(z.string()),
    /** The latest attempt. It is null while an incident is being prepared. */
    attempt: z.nullable(attemptSchema),
    /** The latest exam. It is in this file because an exam and an incident share the VMs. */
    exam: z.optional(examAttemptSchema),
  }),
};

/** The content of a lab's incidents.json. */
export type AttemptFile = z.infer<typeof fileSpec.schema>;

/**
 * Reads a lab's record of incidents. Corruption is reported to `emit`.
 * @throws HalabError if the file cannot be read.
 */
export function readAttemptFile(lab: Lab, emit: Emit): AttemptFile {
  const data = readStateFile(labFiles.incidents(lab), fileSpec, emit);
  return data ?? { format: 1, solved: [], attempt: null };
}

/**
 * Applies a change to a lab's record of incidents, and returns the result. This has its own lock,
 * because grading holds the lab's lock for minutes.
 */
export const updateAttemptFile = (
  lab: Lab,
  emit: Emit,
  change: (file: AttemptFile) => AttemptFile,
): AttemptFile =>
  withFileLockSync(join(getHalabHome(), 'locks', `${lab.state.name}.incidents`), () => {
    const file = change(readAttemptFile(lab, emit));
    writeStateFile(labFiles.incidents(lab), fileSpec, file);
    return file;
  });

/**
 * Checks that no exam is in progress in a lab.
 * @throws HalabError (exit 2) if one is.
 */
export function assertNoOpenExam(labName: string, emit: Emit): void {
  if (readAttemptFile(readLabOrStub(labName), emit).exam?.endedAt === null)
    throw usageError(
      'An exam is in progress.',
      `Continue it with "${examCommand(labName, 'status')}", or end it: ${examCommand(labName, 'give-up')}`,
    );
}
