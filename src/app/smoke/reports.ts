import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { type ReporterName, reporters, type SmokeReporter } from './reporters.ts';
import type { SmokeResult } from './results.ts';

/** A format for the results, and where they go. */
export interface ReportWanted {
  readonly format: ReporterName;
  /** null: standard output. */
  readonly file: string | null;
}

/** Hands results on, as they come and at the end, to all reports that are wanted. */
export interface Reports {
  result(result: SmokeResult): void;
  end(results: readonly SmokeResult[]): void;
}

/**
 * Begins the reports. Their files are made at once: who waits an hour for one must not learn only then that it cannot be
 * written, nor find that of another run.
 */
export function beginReports(wanted: readonly ReportWanted[]): Reports {
  const reports = wanted.map(({ format, file }) => ({
    reporter: reporters[format](),
    write: file === null ? writeOut : fileWriter(file),
  }));
  const tell = (textOf: (reporter: SmokeReporter) => string): void => {
    for (const { reporter, write } of reports) write(textOf(reporter));
  };
  return {
    result: (result) => tell((reporter) => reporter.result(result)),
    end: (results) => tell((reporter) => reporter.end(results)),
  };
}

const writeOut = (text: string): void => {
  process.stdout.write(text);
};

function fileWriter(file: string): (text: string) => void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, '');
  return (text) => appendFileSync(file, text);
}
