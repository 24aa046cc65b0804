/** The result of one ping. `skipped` means that no machine could ping in that second. */
export type SampleResult = 'answered' | 'lost' | 'skipped';

/** Ping results with their ICMP sequence numbers, oldest first. */
export type Samples = readonly { readonly sequence: number; readonly result: SampleResult }[];

/** More samples than any terminal has columns. */
const MAX_SAMPLES = 600;

/**
 * Returns the ping history with a new result appended. A late reply to a ping that was already
 * counted as lost adds no entry. Instead, the existing entry is marked as answered.
 */
export function addSample(samples: Samples, { sequence, result }: Samples[number]): Samples {
  // Samples before a gap came from an earlier ping process, which used the same sequence numbers.
  const gapIndex = samples.findLastIndex((sample) => sample.result === 'skipped');
  const matchIndex = samples.findLastIndex(
    (sample, index) => index > gapIndex && sample.sequence === sequence,
  );
  if (matchIndex < 0) return [...samples, { sequence, result }].slice(-MAX_SAMPLES);
  // ping can print "no answer yet" for a packet whose reply it has just received.
  return result === 'lost' ? samples : samples.with(matchIndex, { sequence, result });
}

/**
 * Returns a copy of the ping history with a `skipped` entry appended. The entry stands for one
 * second in which no machine was available to send a ping.
 */
export const addGap = (samples: Samples): Samples =>
  [...samples, { sequence: -1, result: 'skipped' as const }].slice(-MAX_SAMPLES);

/**
 * Returns whether the virtual IP address currently responds to pings, judging by the newest
 * results. A single lost ping does not count as an outage, because the reply may still arrive. The
 * status is `unknown` if no machine was available to send a ping in the last second.
 */
export function getVirtualIpStatus(
  results: readonly SampleResult[],
): 'reachable' | 'unreachable' | 'unknown' {
  if (results.at(-1) === 'skipped') return 'unknown';
  return getCurrentOutageSeconds(results) > 1 ? 'unreachable' : 'reachable';
}

/**
 * Returns the number of pings lost since the last reply. One ping is sent per second, so this is
 * the length of the current outage in seconds.
 */
export const getCurrentOutageSeconds = (results: readonly SampleResult[]): number =>
  results.slice(results.lastIndexOf('answered') + 1).filter((result) => result === 'lost').length;

/** A run of consecutive samples with the same result. */
export interface ResultInterval {
  readonly result: SampleResult;
  /** The distance from the left edge of the row, in seconds. */
  readonly offset: number;
  readonly seconds: number;
}

/**
 * Groups consecutive identical ping results into intervals for the ping history chart. For example,
 * five lost pings in a row become one interval. The newest result is placed at the right edge of
 * the chart.
 * @param capacity The number of results that fit in the chart. Older results are dropped.
 */
export function groupIntoIntervals(
  results: readonly SampleResult[],
  capacity: number,
): ResultInterval[] {
  const shown = results.slice(-capacity);
  const intervals: ResultInterval[] = [];
  for (const [index, result] of shown.entries()) {
    const last = intervals.at(-1);
    if (last?.result === result)
      intervals[intervals.length - 1] = { ...last, seconds: last.seconds + 1 };
    else intervals.push({ result, offset: capacity - shown.length + index, seconds: 1 });
  }
  return intervals;
}

/**
 * Returns the length in seconds of the most recent outage. An outage is two or more lost pings in a
 * row. Returns 0 if there was no outage, or if the outage has scrolled off the screen.
 * @param capacity The number of ping results that fit on the screen.
 */
export function getLastOutageSeconds(results: readonly SampleResult[], capacity: number): number {
  const last = groupIntoIntervals(results, results.length).findLast(
    ({ result, seconds }) => result === 'lost' && seconds > 1,
  );
  return last !== undefined && last.offset + last.seconds > results.length - capacity
    ? last.seconds
    : 0;
}
