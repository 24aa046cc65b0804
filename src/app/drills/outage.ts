import type { OutageSpec } from '../../course/model/lesson.ts';
import type { ClientLog } from '../../trial/client/client.ts';
import { findGaps, type Gap } from '../../trial/client/samples.ts';
import type { ClientSpec } from '../../trial/client/spec.ts';
import type { SampleInterval } from '../../util/events.ts';
import { findLongest, getSeconds, roundToTenths } from '../../util/period.ts';
import { buildSampleIntervals } from './sample-intervals.ts';

/** A shorter gap between ping replies is jitter. */
const PING_JITTER_SECONDS = 1;
/**
 * A shorter gap with a single failed or late command is jitter. One command that hits a timeout of
 * two seconds already makes a gap of more than three.
 */
const COMMAND_JITTER_SECONDS = 5;

/** What a client measured during a drill. */
export interface Outage {
  /** The total outage: the longest gap plus all other gaps that are not jitter. */
  readonly seconds: number;
  /** The longest gap without a timely reply. It is 0 if no sample was lost. */
  readonly longestSeconds: number;
  /** When the longest gap began, in seconds since the epoch on the host's clock. */
  readonly longestFrom: number;
  /** False if the service was not responding at the end. */
  readonly recovered: boolean;
  readonly samples: number;
  /** The number of samples that got no reply or a late one. */
  readonly lost: number;
  /** The samples during and around the outage. */
  readonly intervals: readonly SampleInterval[];
}

/**
 * Describes the request that measures an outage and how often it is sent, as in "ping 10.0.0.1 (ten
 * times a second)".
 */
export const describeSampler = ({ ping, command = '' }: OutageSpec): string =>
  ping === undefined ? `${command.trim()} (once a second)` : `ping ${ping} (ten times a second)`;

/**
 * Returns the client settings of a drill. A command runs only once a second, because two a second
 * take a quarter of a core under emulation.
 */
export const toClientSpec = ({
  ping,
  command = '',
}: Pick<OutageSpec, 'ping' | 'command'>): ClientSpec => ({
  ...(ping === undefined
    ? { kind: 'write', target: command, pauseSeconds: 1 }
    : { kind: 'ping', target: ping, pauseSeconds: 0.1 }),
  connections: ['new'],
  lateSeconds: 1,
});

/** Sums up the gaps in a client's log, from the first response on. */
export function computeOutage({ samples: all, now }: ClientLog, spec: ClientSpec): Outage {
  // The first request also includes the start of the client.
  const firstIndex = all.findIndex(({ isOk }, index) => isOk && index > 0);
  const samples = firstIndex < 0 ? [] : all.slice(firstIndex);
  // On a lossy link, the newest pings can be lost although the service is up.
  const isUndecided = ({ isOpen, lost }: Gap): boolean =>
    spec.kind === 'ping' &&
    isOpen &&
    lost.length > 0 &&
    lost.length * spec.pauseSeconds < PING_JITTER_SECONDS;
  const gaps = findGaps(samples, spec, now).filter((gap) => !isUndecided(gap));
  const longest = findLongest(gaps);
  const isJitter = (gap: Gap): boolean =>
    spec.kind === 'ping'
      ? getSeconds(gap) < PING_JITTER_SECONDS
      : gap.lost.length === 1 && getSeconds(gap) < COMMAND_JITTER_SECONDS;
  const counted = gaps.filter((gap) => gap === longest || gap.isOpen || !isJitter(gap));
  return {
    seconds: roundToTenths(counted.reduce((sum, gap) => sum + getSeconds(gap), 0)),
    longestSeconds: longest === undefined ? 0 : getSeconds(longest),
    longestFrom: longest?.from ?? now,
    recovered: samples.length > 0 && !gaps.some(({ isOpen }) => isOpen),
    samples: samples.length,
    lost: gaps.flatMap(({ lost }) => lost).length,
    intervals: buildSampleIntervals(samples, gaps),
  };
}
