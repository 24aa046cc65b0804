/** A span of time. Both ends are in seconds on the same clock. */
export interface Period {
  readonly from: number;
  readonly until: number;
}

export const roundToTenths = (seconds: number): number => Math.round(seconds * 10) / 10;

/** Returns the length of a period, rounded to tenths of a second. */
export const getSeconds = ({ from, until }: Period): number => roundToTenths(until - from);

/** Returns the longest of some periods, or undefined if there is none. */
export const findLongest = <T extends Period>(periods: readonly T[]): T | undefined =>
  periods.toSorted((a, b) => b.until - b.from - (a.until - a.from))[0];
