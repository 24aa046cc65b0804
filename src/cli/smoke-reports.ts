import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { type ReporterName, reporters, type SmokeReporter } from '../app/smoke/reporters.ts';
import type { SmokeResult } from '../app/smoke/results.ts';

/** A report format and its destination. */
export interface ReportTarget {
  readonly format: ReporterName;
  /** The file to write, or null for standard output. */
  readonly file: string | null;
}

/** Forwards smoke results to all requested reports. */
export interface Reports {
  result(result: SmokeResult): void;
  end(results: readonly SmokeResult[]): void;
}

/**
 * Opens the report files (TAP, JUnit or JSON) for the results of `halab smoke`. Each file is
 * created or truncated immediately, before the hour-long test starts. This reveals an unwritable
 * path early, and removes the results of any earlier run.
 */
export function openReports(targets: readonly ReportTarget[]): Reports {
  const reports = targets.map(({ format, file }) => ({
    reporter: reporters[format](),
    write: createWriter(file),
  }));
  const writeAll = (render: (reporter: SmokeReporter) => string): void => {
    for (const { reporter, write } of reports) write(render(reporter));
  };
  return {
    result: (result) => writeAll((reporter) => reporter.result(result)),
    end: (results) => writeAll((reporter) => reporter.end(results)),
  };
}

function createWriter(file: string | null): (text: string) => void {
  if (file === null) return (text) => process.stdout.write(text);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, '');
  return (text) => appendFileSync(file, text);
}
