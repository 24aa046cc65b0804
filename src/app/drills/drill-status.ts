import type { VerdictStatus } from '../../checks/verdict.ts';

type WithStatus = { readonly status: VerdictStatus };

/** Returns "unknown" for a drill that has not passed only because evidence was missing. */
export function getDrillStatus({
  passed,
  outage,
  verdicts,
}: {
  readonly passed: boolean;
  readonly outage: { readonly verdict: WithStatus } | null;
  readonly verdicts: readonly WithStatus[];
}): VerdictStatus {
  if (passed) return 'passed';
  const statuses = [outage?.verdict, ...verdicts].map((verdict) => verdict?.status);
  return statuses.includes('unknown') && !statuses.includes('failed') ? 'unknown' : 'failed';
}

export const DRILL_HEADINGS: Readonly<Record<VerdictStatus, string>> = {
  passed: 'Drill passed',
  failed: 'Drill failed',
  unknown: 'Drill could not be checked',
};
