import type { SampleInterval } from '../../util/events.ts';

/** A successful sample: its time in seconds on the client's clock, and its sequence number. */
export interface Reply {
  readonly at: number;
  readonly sequence: number;
}

/**
 * The data about a measurement that `buildSampleIntervals` needs. Times are in seconds on the
 * client's clock.
 */
interface Measurement {
  /** The time between two samples. */
  readonly intervalSeconds: number;
  /** The start and length of the longest gap. */
  readonly outage: { readonly from: number; readonly seconds: number };
  /**
   * The end time and last sequence number if the service was still down at the end, or else null.
   */
  readonly unanswered: { readonly now: number; readonly sequence: number } | null;
}

/**
 * Summarizes a drill's outage measurement as a list of time intervals. The list alternates between
 * intervals of answered requests and intervals of lost requests. Time 0 is the start of the longest
 * interruption.
 *
 * A measurement can last minutes, so the uneventful beginning and end are cut off. The result
 * includes the longest interruption, every other interruption of at least one second, and a margin
 * on each side.
 */
export function buildSampleIntervals(
  replies: readonly Reply[],
  measurement: Measurement,
): SampleInterval[] {
  const { outage } = measurement;
  const all = groupSamples(replies, measurement);
  const gaps = all.filter(({ answered, from, until }) => !answered && until - from >= 1);
  const first = Math.min(outage.from, ...gaps.map(({ from }) => from));
  const last = Math.max(outage.from + outage.seconds, ...gaps.map(({ until }) => until));
  // Without an outage, keep all samples.
  const margin = outage.seconds === 0 ? Number.POSITIVE_INFINITY : Math.max(2, (last - first) / 8);
  const toRelativeTime = (at: number): number => Math.round((at - outage.from) * 100) / 100 || 0;
  return all
    .filter(({ from, until }) => until > first - margin && from < last + margin)
    .map((span) => clipInterval(span, first - margin, last + margin))
    .map((span) => ({
      ...span,
      from: toRelativeTime(span.from),
      until: toRelativeTime(span.until),
    }));
}

function groupSamples(replies: readonly Reply[], { intervalSeconds, unanswered }: Measurement) {
  const spans: SampleInterval[] = [];
  let startIndex = 0;
  for (const [index, { at, sequence }] of replies.entries()) {
    const next = replies[index + 1];
    if (next !== undefined && next.sequence <= sequence + 1) continue;
    const isFinalReply = next === undefined && unanswered !== null;
    const until = isFinalReply
      ? at
      : Math.min(at + intervalSeconds, next?.at ?? at + intervalSeconds);
    const from = replies[startIndex]?.at ?? at;
    spans.push({ answered: true, from, until, samples: index + 1 - startIndex });
    startIndex = index + 1;
    const addLost = (end: number, samples: number) =>
      spans.push({ answered: false, from: until, until: end, samples });
    if (next !== undefined) addLost(next.at, next.sequence - sequence - 1);
    else if (unanswered !== null) addLost(unanswered.now, unanswered.sequence - sequence);
  }
  return spans;
}

/**
 * Returns the part of an interval that lies between `rangeStart` and `rangeEnd`. The interval's
 * request count is scaled to match: half of the interval gets half of the requests.
 */
function clipInterval(span: SampleInterval, rangeStart: number, rangeEnd: number): SampleInterval {
  const { from, until, samples } = span;
  if (from >= rangeStart && until <= rangeEnd) return span;
  const part = { from: Math.max(from, rangeStart), until: Math.min(until, rangeEnd) };
  const share = (part.until - part.from) / (until - from);
  return { ...span, ...part, samples: Math.round(samples * share) };
}
