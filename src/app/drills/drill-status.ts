import type { VerdictStatus } from '../../checks/verdict.ts';

export const DRILL_HEADINGS: Readonly<Record<VerdictStatus, string>> = {
  passed: 'Drill passed',
  failed: 'Drill failed',
  unknown: 'Drill could not be checked',
};
