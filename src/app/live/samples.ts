import type { PingSample } from '../drills/outage.ts';

/** What came of one sample of a client that asks once a second; unseen: nobody could ask then. */
export type Mark = 'answered' | 'lost' | 'unseen';

/** The oldest first, each with the number that ping gives it. */
export type Samples = readonly { readonly sequence: number; readonly mark: Mark }[];

/** So many are kept: a terminal has no more columns. */
const most = 600;

/** Takes a sample in. An answer that comes late makes a lost one answered. */
export function withSample(samples: Samples, { sequence, answeredAt }: PingSample): Samples {
  const mark: Mark = answeredAt === null ? 'lost' : 'answered';
  // Before a gap there was another ping, whose samples have the same numbers.
  const gap = samples.findLastIndex((one) => one.mark === 'unseen');
  const at = samples.findLastIndex((one, index) => index > gap && one.sequence === sequence);
  if (at < 0) return [...samples, { sequence, mark }].slice(-most);
  // ping says "no answer yet" also of what it has just heard.
  return mark === 'lost' ? samples : samples.with(at, { sequence, mark });
}

/** Notes that nobody could ask for a second. */
export const withGap = (samples: Samples): Samples =>
  [...samples, { sequence: -1, mark: 'unseen' as const }].slice(-most);

/** How a client fares now. One lost sample is no silence yet: its answer may only be late. */
export function fareIn(marks: readonly Mark[]): 'answered' | 'silent' | 'unseen' {
  if (marks.at(-1) === 'unseen') return 'unseen';
  return silenceIn(marks) > 1 ? 'silent' : 'answered';
}

/** Seconds without an answer, until now. */
export const silenceIn = (marks: readonly Mark[]): number =>
  marks.slice(marks.lastIndexOf('answered') + 1).filter((mark) => mark === 'lost').length;

/** Seconds in which a client fared the same. */
export interface Stretch {
  readonly mark: Mark;
  /** From the left, in seconds. */
  readonly at: number;
  readonly seconds: number;
}

/** The newest samples that have room, as stretches; the newest stand on the right. */
export function stretchesOf(marks: readonly Mark[], room: number): Stretch[] {
  const shown = marks.slice(-room);
  const stretches: Stretch[] = [];
  for (const [index, mark] of shown.entries()) {
    const last = stretches.at(-1);
    if (last?.mark === mark)
      stretches[stretches.length - 1] = { ...last, seconds: last.seconds + 1 };
    else stretches.push({ mark, at: room - shown.length + index, seconds: 1 });
  }
  return stretches;
}

/** Seconds of the last silence that is still in sight, with what has moved out of it; 0: none is. One lost sample is no silence. */
export function lastSilence(marks: readonly Mark[], room: number): number {
  const last = stretchesOf(marks, marks.length).findLast(
    ({ mark, seconds }) => mark === 'lost' && seconds > 1,
  );
  return last !== undefined && last.at + last.seconds > marks.length - room ? last.seconds : 0;
}
