import { reporters } from '../../smoke/reporters.ts';
import { hasPassed } from '../results.ts';
import type { Report } from './report.ts';
import {
  formatPhases,
  formatRunName,
  listCommands,
  listProblems,
  summarizeResult,
} from './text.ts';

/** Formats JUnit XML. Trials that have not run count as skipped, and those without a verdict fail. */
export function formatJunit(report: Report): string {
  const unfinished = { lesson: report.name, passed: false, seconds: 0 };
  return reporters.junit().end([
    ...(report.error === null ? [] : [{ ...unfinished, name: 'set-up', detail: report.error }]),
    ...report.results.map((result) => ({
      lesson: report.name,
      name: formatRunName(result),
      passed: hasPassed(result),
      seconds: result.seconds,
      detail: [
        ...(result.status === 'passed' ? [summarizeResult(result)] : listProblems(result)),
        formatPhases(result),
        ...listCommands(report, result).map((command) => command.join(': ')),
      ]
        .filter(Boolean)
        .join('\n'),
    })),
    ...report.pending.map((run) => ({
      ...unfinished,
      name: formatRunName(run),
      detail: 'not run',
      isSkipped: true as const,
    })),
  ]);
}
