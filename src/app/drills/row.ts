import type { Stretch } from '../../util/events.ts';

/** An answer on the client's clock, in seconds, and the number of its sample. */
export interface Answered {
  readonly at: number;
  readonly sequence: number;
}

/** How a measurement went; times are the client's, in seconds. */
interface Measurement {
  /** Between two samples. */
  readonly interval: number;
  /** Where the outage begins, and how long it is. */
  readonly outage: { readonly from: number; readonly seconds: number };
  /** When it ended without an answer, and the number of its last sample; null: it ended with one. */
  readonly unanswered: { readonly now: number; readonly sequence: number } | null;
}

/**
 * A client's samples as stretches, with times from the outage's beginning. They reach from a little before the outage to a little
 * after, and further where there was another silence: a client may go on asking for minutes.
 */
export function rowOf(answers: readonly Answered[], measurement: Measurement): Stretch[] {
  const { outage } = measurement;
  const all = stretchesOf(answers, measurement);
  const silences = all.filter(({ answered, from, until }) => !answered && until - from >= 1);
  const first = Math.min(outage.from, ...silences.map(({ from }) => from));
  const last = Math.max(outage.from + outage.seconds, ...silences.map(({ until }) => until));
  // Without an outage there is nothing to be near.
  const around = outage.seconds === 0 ? Number.POSITIVE_INFINITY : Math.max(2, (last - first) / 8);
  const since = (at: number): number => Math.round((at - outage.from) * 100) / 100 || 0;
  return all
    .filter(({ from, until }) => until > first - around && from < last + around)
    .map((stretch) => cut(stretch, first - around, last + around))
    .map((stretch) => ({ ...stretch, from: since(stretch.from), until: since(stretch.until) }));
}

function stretchesOf(answers: readonly Answered[], { interval, unanswered }: Measurement) {
  const stretches: Stretch[] = [];
  let begun = 0;
  for (const [index, { at, sequence }] of answers.entries()) {
    const next = answers[index + 1];
    if (next !== undefined && next.sequence <= sequence + 1) continue;
    const isLastEver = next === undefined && unanswered !== null;
    const until = isLastEver ? at : Math.min(at + interval, next?.at ?? at + interval);
    const from = answers[begun]?.at ?? at;
    stretches.push({ answered: true, from, until, samples: index + 1 - begun });
    begun = index + 1;
    const lost = (end: number, samples: number) =>
      stretches.push({ answered: false, from: until, until: end, samples });
    if (next !== undefined) lost(next.at, next.sequence - sequence - 1);
    else if (unanswered !== null) lost(unanswered.now, unanswered.sequence - sequence);
  }
  return stretches;
}

/** What of a stretch lies between two times, with its share of the samples. */
function cut(stretch: Stretch, first: number, last: number): Stretch {
  const { from, until, samples } = stretch;
  if (from >= first && until <= last) return stretch;
  const part = { from: Math.max(from, first), until: Math.min(until, last) };
  const share = (part.until - part.from) / (until - from);
  return { ...stretch, ...part, samples: Math.round(samples * share) };
}
