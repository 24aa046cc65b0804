import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SmokeResult } from '../../src/app/smoke/results.ts';
import type { Flavour } from '../../src/course/model/flavours.ts';
import { packageRoot } from '../../src/util/paths.ts';
import { tryReadText } from '../../src/util/read-file.ts';

/** The file with one line of JSON for each attempt. Lines are only ever added. */
export const recordsFile = join(packageRoot, 'test/e2e/records.jsonl');

/** "laptop" is emulation on the slowed clock of scripts/laptop-speed.ts. */
export type Speed = 'emulated' | 'laptop';

/** Something that must have passed on VMs before a release. */
export interface Job {
  /** KIND:NAME@SPEED, such as "lesson:pacemaker/drbd@laptop". */
  readonly id: string;
  /** A hash of the content on which the result depends. It does not cover halab's own code. */
  readonly hash: string;
}

export type DrillOutage = Pick<SmokeResult, 'drill' | 'outageSeconds' | 'breakdown'>;

/** The result of one job. */
export interface Outcome {
  /** The first line of the reason, or null if the job has passed. */
  readonly failure: string | null;
  /** For a trial of a scenario, its longest outage or its findings. */
  readonly summary?: string;
  /** For a lesson, the outages of its drills. */
  readonly drills?: readonly DrillOutage[];
}

/** One attempt at a job. */
export interface Attempt extends Job, Outcome {
  readonly commit: string;
  readonly speed: Speed;
  readonly tool: Flavour | null;
  /** The end of the command, in ISO 8601. */
  readonly endedAt: string;
  /** The real duration of the command, which may have covered several jobs. */
  readonly seconds: number;
}

/**
 * Returns the attempts in a file, oldest first. A missing file has none.
 * @throws SyntaxError if a line is not JSON.
 */
export const readAttempts = (file: string): Attempt[] =>
  (tryReadText(file) ?? '')
    .split('\n')
    .filter(Boolean)
    .map((line): Attempt => JSON.parse(line))
    // A merge can change the order of the lines.
    .toSorted((a, b) => a.endedAt.localeCompare(b.endedAt));

/** Adds attempts with a single write, so that several processes can share the file. */
export const appendAttempts = (file: string, attempts: readonly Attempt[]): void =>
  appendFileSync(file, attempts.map((attempt) => `${JSON.stringify(attempt)}\n`).join(''));

export type JobStatus = 'passed' | 'failed' | 'changed' | 'missing';

/** Returns the latest attempt with the job's current content, which decides its status. */
export const findLatestAttempt = ({ id, hash }: Job, attempts: readonly Attempt[]) =>
  attempts.findLast((attempt) => attempt.id === id && attempt.hash === hash);

export function getStatus(job: Job, attempts: readonly Attempt[]): JobStatus {
  const latest = findLatestAttempt(job, attempts);
  if (latest !== undefined) return latest.failure === null ? 'passed' : 'failed';
  return attempts.some(({ id }) => id === job.id) ? 'changed' : 'missing';
}
