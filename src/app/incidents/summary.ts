import type { Attempt } from '../attempts/attempt-file.ts';

/** The figures of a finished attempt. A figure is null if it could not be measured. */
export interface AttemptSummary {
  readonly outcome: 'solved' | 'given-up';
  /** From the ticket to the end of the attempt, without the time that halab spent on grading. */
  readonly repairSeconds: number;
  readonly downtimeSeconds: number | null;
  readonly lostRecords: number | null;
  readonly hintsUsed: number;
  /** What happened, oldest first. `at` is an ISO 8601 timestamp. */
  readonly timeline: readonly { readonly at: string; readonly text: string }[];
}

/** Summarises an attempt. Returns null while the attempt is open. */
export function summarizeAttempt(attempt: Attempt): AttemptSummary | null {
  const { startedAt, hintsShownAt, refusals, gradingPeriods, end } = attempt;
  if (end === null) return null;
  const { outcome, outages, lostRecords } = end;
  const gradingSeconds = gradingPeriods.reduce(
    (sum, { from, until }) => sum + (Date.parse(until) - Date.parse(from)) / 1000,
    0,
  );
  const events = [
    { at: startedAt, text: 'The ticket arrived.' },
    ...(outages ?? []).map(({ from, seconds }) => ({
      at: from,
      text: `The client was not served for the next ${Math.round(seconds)} s.`,
    })),
    ...hintsShownAt.map((at, index) => ({ at, text: `You read hint ${index + 1}.` })),
    ...refusals.map(({ at, message }) => ({ at, text: `A check failed: ${message}` })),
    { at: end.at, text: outcome === 'solved' ? 'You submitted the repair.' : 'You gave up.' },
  ];
  return {
    outcome,
    repairSeconds: (Date.parse(end.at) - Date.parse(startedAt)) / 1000 - gradingSeconds,
    downtimeSeconds: outages?.reduce((sum, { seconds }) => sum + seconds, 0) ?? null,
    lostRecords,
    hintsUsed: hintsShownAt.length,
    timeline: events.toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at)),
  };
}
