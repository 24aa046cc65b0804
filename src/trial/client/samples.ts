import type { ClientSpec, Connection } from './spec.ts';

// All times are in seconds. Points in time count from the epoch.

/** One request of a client, which is one line of its log. */
export interface Sample {
  /** When the request ended. */
  readonly at: number;
  /** Whether the service acknowledged the request, however late. */
  readonly isOk: boolean;
  /** The time since the previous request of the same connection ended. */
  readonly seconds: number;
  readonly connection: Connection;
  readonly record: number;
  /** The value of `$server`, or "". */
  readonly server: string;
  readonly error: string;
}

/** A period without timely responses. */
export interface Gap {
  readonly from: number;
  readonly until: number;
  /** True if the gap had not ended when the log was read. */
  readonly isOpen: boolean;
  /** The requests that failed or were late. A request that still waits has no sample. */
  readonly lost: readonly Sample[];
}

/** Parses the output of scripts/client.py, and skips damaged lines. */
export const parseSamples = (log: string): Sample[] =>
  [...log.matchAll(/^(\S+) (ok|failed) (\d+) ([\d.]+) (new|long-lived)(?:@(\S+))? ?(.*)$/gm)]
    .map(([, time = '', result, record, seconds, connection, server = '', error = '']) => ({
      at: Date.parse(time) / 1000,
      isOk: result === 'ok',
      seconds: Number(seconds),
      connection: connection as Connection,
      record: Number(record),
      server,
      error,
    }))
    .filter(({ at }) => !Number.isNaN(at));

/** How long a slow client machine may take to send a request and to log its result. */
const LOG_DELAY_SECONDS = 2;

/**
 * Finds the gaps in the samples of one connection. A gap starts when the first lost request is
 * sent, and ends with the next response.
 * @param now When the log was read.
 */
export function findGaps(
  samples: readonly Sample[],
  { pauseSeconds, lateSeconds }: Pick<ClientSpec, 'pauseSeconds' | 'lateSeconds'>,
  now: number,
): Gap[] {
  const gaps: Gap[] = [];
  const getSentAt = ({ at, seconds }: Sample): number => at - seconds + pauseSeconds;
  let lost: Sample[] = [];
  for (const sample of samples) {
    if (!sample.isOk || sample.seconds - pauseSeconds > lateSeconds) lost.push(sample);
    if (!sample.isOk || lost[0] === undefined) continue;
    gaps.push({ from: getSentAt(lost[0]), until: sample.at, isOpen: false, lost });
    lost = [];
  }
  const from = lost[0] ? getSentAt(lost[0]) : (samples.at(-1)?.at ?? now) + pauseSeconds;
  if (lost.length > 0 || now - from > lateSeconds + LOG_DELAY_SECONDS)
    gaps.push({ from, until: Math.max(from, now), isOpen: true, lost });
  return gaps;
}

/** Joins the gaps that overlap, or that are less than `withinSeconds` apart. */
export function mergeGaps(gaps: readonly Gap[], withinSeconds: number): Gap[] {
  const merged: Gap[] = [];
  for (const gap of gaps.toSorted((a, b) => a.from - b.from)) {
    const previous = merged.at(-1);
    if (previous === undefined || gap.from - previous.until >= withinSeconds) merged.push(gap);
    else
      merged[merged.length - 1] = {
        from: previous.from,
        until: Math.max(previous.until, gap.until),
        isOpen: previous.isOpen || gap.isOpen,
        lost: [...previous.lost, ...gap.lost],
      };
  }
  return merged;
}
