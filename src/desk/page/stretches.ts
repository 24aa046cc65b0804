import type { Mark } from '../../live/samples.ts';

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
