import type { Breakdown } from '../../util/events.ts';

/** One thing that the smoke tried. */
export interface SmokeResult {
  readonly lesson: string;
  /** "task vip: passes after the solution", "drill power-cut". */
  readonly name: string;
  readonly passed: boolean;
  /** What was seen: evidence, or why it failed, or why it was not played. */
  readonly detail: string;
  /** It was not played, since what it stands on failed. It is neither passed nor failed. */
  readonly isSkipped?: true;
  readonly seconds: number;
  /** Seconds without an answer, where a drill measured them. */
  readonly outageSeconds?: number;
  /** What the outage went to, where the logs told. */
  readonly parts?: Breakdown;
}

/** Whether nothing failed, and everything was played. */
export const isGreen = (results: readonly SmokeResult[]): boolean =>
  results.every(({ passed, isSkipped }) => passed && isSkipped !== true);

/** How one thing went, before it has a name and a time. */
export type Outcome = Omit<SmokeResult, 'lesson' | 'name' | 'seconds'>;
