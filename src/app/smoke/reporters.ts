import { XMLBuilder } from 'fast-xml-parser';
import { stripControlChars } from '../../util/sanitize.ts';
import type { SmokeResult } from './results.ts';

/** Turns results into text as they come; `end` gives what closes the report. */
export interface SmokeReporter {
  result(result: SmokeResult): string;
  end(results: readonly SmokeResult[]): string;
}

/** What was seen, which may be what a machine printed. */
const detailOf = ({ detail }: SmokeResult): string => stripControlChars(detail);

const nameOf = ({ lesson, name }: SmokeResult): string => `${lesson}: ${name}`;

/** Test Anything Protocol 14: https://testanything.org/tap-version-14-specification.html */
function tap(): SmokeReporter {
  let count = 0;
  return {
    result(result) {
      count += 1;
      const head = count === 1 ? 'TAP version 14\n' : '';
      const detail = detailOf(result);
      const comment = detail
        .split('\n')
        .map((line) => `  # ${line}\n`)
        .join('');
      const name = `${count} - ${nameOf(result).replaceAll('#', '\\#')}`;
      if (result.isSkipped === true) return `${head}ok ${name} # SKIP ${detail}\n`;
      const line = `${result.passed ? 'ok' : 'not ok'} ${name} # ${result.seconds.toFixed(1)} s\n`;
      return `${head}${line}${comment}`;
    },
    end: (results) => `1..${results.length}\n`,
  };
}

/** The JUnit XML that CI servers read: a suite for each lesson. */
function junit(): SmokeReporter {
  return {
    result: () => '',
    end(results) {
      const suites = [...new Set(results.map(({ lesson }) => lesson))].map((lesson) => {
        const own = results.filter((result) => result.lesson === lesson);
        return {
          '@_name': lesson,
          '@_tests': own.length,
          '@_failures': own.filter(isFailed).length,
          '@_skipped': own.filter(({ isSkipped }) => isSkipped === true).length,
          '@_time': own.reduce((sum, { seconds }) => sum + seconds, 0).toFixed(1),
          testcase: own.map((result) => ({
            '@_classname': lesson,
            '@_name': result.name,
            '@_time': result.seconds.toFixed(1),
            ...outcomeOf(result),
          })),
        };
      });
      const builder = new XMLBuilder({ ignoreAttributes: false, format: true });
      return `<?xml version="1.0" encoding="UTF-8"?>\n${builder.build({ testsuites: { testsuite: suites } })}`;
    },
  };
}

const isFailed = ({ passed, isSkipped }: SmokeResult): boolean => !passed && isSkipped !== true;

function outcomeOf(result: SmokeResult): Record<string, unknown> {
  const { passed, isSkipped } = result;
  const detail = detailOf(result);
  if (isSkipped === true) return { skipped: { '@_message': detail } };
  if (passed) return { 'system-out': detail };
  return { failure: { '@_message': detail.split('\n')[0], '#text': detail } };
}

function json(): SmokeReporter {
  return { result: () => '', end: (results) => `${JSON.stringify({ results }, null, 2)}\n` };
}

/** The reporters by name. */
export const reporters = { tap, junit, json } as const satisfies Record<
  string,
  () => SmokeReporter
>;
export type ReporterName = keyof typeof reporters;
