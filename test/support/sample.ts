/** Whether the sweeps test every case, as with `npm run test:full`, instead of a sample. */
export const isFullSweep = process.env.TEST_SWEEPS === 'full';

/**
 * Returns the cases that a sweep should test. `npm test` gets the first case of each group, so the
 * sample covers every group and is the same in each run. `npm run test:full` gets all cases.
 */
export function sampleCases<T>(cases: readonly T[], getGroup: (item: T) => string): T[] {
  const groups = cases.map(getGroup);
  return cases.filter((_, index) => isFullSweep || groups.indexOf(groups[index] ?? '') === index);
}

/**
 * Returns the crash points that a sweep should test, as positions that start at 1. The sample has
 * one point of each kind. Points are of one kind if their first lines differ only in numbers.
 * @param points The names of the points that a run without a crash passes, in order.
 */
export const sampleCrashPoints = (points: readonly string[]): number[] =>
  sampleCases([...points.entries()], ([, name]) => name.replaceAll(/\d+|\n.*/gs, '')).map(
    ([index]) => index + 1,
  );
