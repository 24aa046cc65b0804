import type { Gap, Sample } from '../../trial/client/samples.ts';
import type { SampleInterval } from '../../util/events.ts';
import { findLongest } from '../../util/period.ts';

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
  samples: readonly Sample[],
  gaps: readonly Gap[],
): SampleInterval[] {
  const all = groupSamples(samples, gaps);
  const outage = findLongest(gaps) ?? all[0];
  if (outage === undefined) return [];
  const shown = [outage, ...gaps.filter(({ from, until }) => until - from >= 1)];
  const first = Math.min(...shown.map(({ from }) => from));
  const last = Math.max(...shown.map(({ until }) => until));
  const margin = Math.max(2, (last - first) / 8);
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

function groupSamples(samples: readonly Sample[], gaps: readonly Gap[]): SampleInterval[] {
  const spans: SampleInterval[] = [];
  const addAnswered = (until: number): void => {
    const from = spans.at(-1)?.until ?? samples[0]?.at ?? until;
    const count = samples.filter(({ isOk, at }) => isOk && at >= from && at <= until).length;
    if (until > from) spans.push({ answered: true, from, until, samples: count });
  };
  for (const { from, until, lost } of gaps) {
    addAnswered(from);
    spans.push({ answered: false, from, until, samples: lost.length });
  }
  addAnswered(samples.at(-1)?.at ?? 0);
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
