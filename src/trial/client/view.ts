import type { ClientLog } from './client.ts';
import { findGaps, type Gap, mergeGaps } from './samples.ts';
import type { ClientSpec } from './spec.ts';

/** Two gaps that are less than this far apart count as one outage. */
const MERGE_SECONDS = 3;

/** The client must be served for this long before an outage counts as over. */
export const STABLE_SECONDS = 6;

/** What the client has experienced. Times are in seconds since the epoch. */
export interface ClientView extends ClientLog {
  /** The gaps of each connection, in the order of `ClientSpec.connections`. */
  readonly gaps: readonly (readonly Gap[])[];
  /** The periods in which at least one connection was not served. */
  readonly outages: readonly Gap[];
  /** For how long all connections have been served. It is 0 during an outage. */
  readonly servedSeconds: number;
}

/** Finds the outages in a client's log. */
export function summarizeLog(log: ClientLog, spec: ClientSpec): ClientView {
  const series = spec.connections.map((name) =>
    log.samples.filter(({ connection }) => connection === name),
  );
  const gaps = series.map((samples) => mergeGaps(findGaps(samples, spec, log.now), MERGE_SECONDS));
  const outages = mergeGaps(gaps.flat(), MERGE_SECONDS);
  const servedFrom = Math.max(
    outages.at(-1)?.until ?? 0,
    ...series.map((samples) => samples[0]?.at ?? log.now),
  );
  const servedUntil = Math.min(...series.map((samples) => samples.at(-1)?.at ?? 0));
  return { ...log, gaps, outages, servedSeconds: Math.max(0, servedUntil - servedFrom) };
}

/** Says why a client has not been served for long enough. */
export function describeUnserved({ outages, servedSeconds }: ClientView): string {
  if (servedSeconds > 0) return 'The client has been served for only a few seconds.';
  const error = outages.at(-1)?.lost.at(-1)?.error;
  return error ? `The client's requests fail (${error}).` : 'The client gets no response.';
}
