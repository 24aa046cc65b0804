import { formatList } from '../../util/format-list.ts';
import type { Sample } from './samples.ts';

/** How the records that a service has differ from those that the client has sent. */
export interface RecordComparison {
  /** The acknowledged requests whose record is missing on the server that answered last. */
  readonly lost: readonly Sample[];
  /** A sentence for each other kind of damage. */
  readonly inconsistencies: readonly string[];
}

/** Returns a sentence about some records, or no sentence if there are none. */
function describe(records: readonly number[], buildText: (count: string) => string): string[] {
  const count = records.length === 1 ? '1 record' : `${records.length} records`;
  return records.length === 0 ? [] : [`${buildText(count)}, starting with ${records[0]}.`];
}

/**
 * Compares a client's log with the records that were read back after it. Records from before the
 * first request, or of requests that had not ended, are ignored.
 * @param copies The records of each server. A single copy has the key "".
 */
export function compareRecords(
  samples: readonly Sample[],
  copies: ReadonlyMap<string, readonly number[]>,
): RecordComparison {
  const sent = new Set(samples.map(({ record }) => record));
  const first = samples.reduce((min, { record }) => Math.min(min, record), Infinity);
  // The records of a connection increase, so any request that is still waiting has a higher one.
  const lastByConnection = new Map(samples.map(({ connection, record }) => [connection, record]));
  const last = Math.min(...lastByConnection.values());
  const stored = new Set([...copies.values()].flat().sort((a, b) => a - b));
  const unsent = [...stored].filter(
    (record) => !sent.has(record) && first < record && record < last,
  );
  const missing = [...copies].flatMap(([server, records]) => {
    const own = new Set(records);
    const lacking = [...stored].filter((record) => sent.has(record) && !own.has(record));
    return describe(lacking, (count) => `${server} lacks ${count} of the other servers`);
  });
  const duplicates = [...copies].map(([server, records]) => {
    const seen = new Set<number>();
    const isRepeated = (record: number): boolean => seen.size === seen.add(record).size;
    return { server, repeated: records.filter((record) => sent.has(record) && isRepeated(record)) };
  });
  const affected = duplicates.filter(({ repeated }) => repeated.length > 0);
  const place = copies.has('') ? '' : ` on ${formatList(affected.map(({ server }) => server))}`;
  // A former primary may still have records that the service no longer serves.
  const served = new Set(copies.get(samples.findLast(({ isOk }) => isOk)?.server ?? '') ?? stored);
  return {
    lost: samples.filter(({ isOk, record }) => isOk && !served.has(record)),
    inconsistencies: [
      ...missing,
      ...describe(
        affected[0]?.repeated ?? [],
        (count) => `The service${place} stored ${count} twice`,
      ),
      ...describe(unsent, (count) => `The service has ${count} that the client never sent`),
    ],
  };
}
