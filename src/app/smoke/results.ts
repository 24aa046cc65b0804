import type { OutageBreakdown } from '../../util/events.ts';

/** The result of one smoke test case. */
export interface SmokeResult {
  readonly lesson: string;
  /** The name of the test case, such as "drill power-cut". */
  readonly name: string;
  readonly passed: boolean;
  /** The evidence, or the reason why the case failed or was skipped. */
  readonly detail: string;
  /**
   * Set if the case did not run because an earlier one failed. It counts as neither passed nor
   * failed.
   */
  readonly isSkipped?: true;
  readonly seconds: number;
  /** The id of the drill, if the test case is a drill that ran to its end. */
  readonly drill?: string;
  /** The outage that the drill measured, if any. */
  readonly outageSeconds?: number;
  /** The phases of the outage, if the logs reveal them. */
  readonly breakdown?: OutageBreakdown;
}

/** @param reason Completes the sentence "skipped because …". */
export const createSkippedResult = (lesson: string, name: string, reason: string): SmokeResult => ({
  lesson,
  name,
  passed: false,
  isSkipped: true,
  seconds: 0,
  detail: `skipped because ${reason}`,
});

/** Returns whether every test case ran and passed. */
export const haveAllPassed = (results: readonly SmokeResult[]): boolean =>
  results.every(({ passed, isSkipped }) => passed && isSkipped !== true);

/** The result of a test case, without its name and duration. */
export type Outcome = Omit<SmokeResult, 'lesson' | 'name' | 'seconds'>;
