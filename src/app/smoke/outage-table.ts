import { OUTAGE_PHASES } from '../../util/events.ts';
import type { SmokeResult } from './results.ts';

const outageColumns = ['lesson', 'drill', 'outage', ...OUTAGE_PHASES];

/**
 * Builds one table row for each outage that a failure drill measured. The columns are the lesson,
 * the drill, the total outage in seconds, and the seconds spent in each phase of the failover.
 */
function buildOutageRows(results: readonly SmokeResult[]): string[][] {
  return results.flatMap(({ lesson, drill, outageSeconds, breakdown }) => {
    if (drill === undefined || outageSeconds === undefined) return [];
    const seconds = [outageSeconds, ...OUTAGE_PHASES.map((phase) => breakdown?.[phase] ?? null)];
    const cells = seconds.map((value) => (value === null ? '-' : value.toFixed(1)));
    return [[lesson, drill, ...cells]];
  });
}

/** Formats the measured outages as a plain-text table, in seconds. Returns "" if there are none. */
export function formatOutageTable(results: readonly SmokeResult[]): string {
  const lines = buildOutageRows(results);
  if (lines.length === 0) return '';
  const table = [outageColumns, ...lines];
  const widths = outageColumns.map((_, index) =>
    Math.max(...table.map((line) => line[index]?.length ?? 0)),
  );
  return table
    .map((line) =>
      line
        .map((cell, index) =>
          index < 2 ? cell.padEnd(widths[index] ?? 0) : cell.padStart(widths[index] ?? 0),
        )
        .join('  ')
        .trimEnd(),
    )
    .map((line) => `${line}\n`)
    .join('');
}
