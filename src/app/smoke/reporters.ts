import { XMLBuilder } from 'fast-xml-parser';
import { stripControlChars } from '../../util/sanitize.ts';
import type { SmokeResult } from './results.ts';

/**
 * Formats smoke results. `result` returns the text for one result, and `end` the end of the report.
 */
export interface SmokeReporter {
  result(result: SmokeResult): string;
  end(results: readonly SmokeResult[]): string;
}

/**
 * Returns a test result's detail text with control characters removed, because the text may contain
 * output from a VM.
 */
const sanitizeDetail = ({ detail }: SmokeResult): string => stripControlChars(detail);

const formatCaseName = ({ lesson, name }: SmokeResult): string => `${lesson}: ${name}`;

/** Creates a reporter for TAP 14: https://testanything.org/tap-version-14-specification.html */
function createTapReporter(): SmokeReporter {
  let count = 0;
  return {
    result(result) {
      count += 1;
      const head = count === 1 ? 'TAP version 14\n' : '';
      const detail = sanitizeDetail(result);
      const comment = detail
        .split('\n')
        .map((line) => `  # ${line}\n`)
        .join('');
      const name = `${count} - ${formatCaseName(result).replaceAll('#', '\\#')}`;
      if (result.isSkipped === true) return `${head}ok ${name} # SKIP ${detail}\n`;
      const line = `${result.passed ? 'ok' : 'not ok'} ${name} # ${result.seconds.toFixed(1)} s\n`;
      return `${head}${line}${comment}`;
    },
    end: (results) => `1..${results.length}\n`,
  };
}

/**
 * Creates a reporter for JUnit XML, with one test suite per lesson. It produces no output until all
 * results are in.
 */
function createJunitReporter(): SmokeReporter {
  return {
    result: () => '',
    end(results) {
      const suites = [...new Set(results.map(({ lesson }) => lesson))].map((lesson) => {
        const lessonResults = results.filter((result) => result.lesson === lesson);
        return {
          '@_name': lesson,
          '@_tests': lessonResults.length,
          '@_failures': lessonResults.filter(isFailed).length,
          '@_skipped': lessonResults.filter(({ isSkipped }) => isSkipped === true).length,
          '@_time': lessonResults.reduce((sum, { seconds }) => sum + seconds, 0).toFixed(1),
          testcase: lessonResults.map((result) => ({
            '@_classname': lesson,
            '@_name': result.name,
            '@_time': result.seconds.toFixed(1),
            ...buildJunitOutcome(result),
          })),
        };
      });
      const builder = new XMLBuilder({ ignoreAttributes: false, format: true });
      return `<?xml version="1.0" encoding="UTF-8"?>\n${builder.build({ testsuites: { testsuite: suites } })}`;
    },
  };
}

const isFailed = ({ passed, isSkipped }: SmokeResult): boolean => !passed && isSkipped !== true;

function buildJunitOutcome(result: SmokeResult): Record<string, unknown> {
  const { passed, isSkipped } = result;
  const detail = sanitizeDetail(result);
  if (isSkipped === true) return { skipped: { '@_message': detail } };
  if (passed) return { 'system-out': detail };
  return { failure: { '@_message': detail.split('\n')[0], '#text': detail } };
}

function createJsonReporter(): SmokeReporter {
  return { result: () => '', end: (results) => `${JSON.stringify({ results }, null, 2)}\n` };
}

/** Reporter factories by `--reporter` format. */
export const reporters = {
  tap: createTapReporter,
  junit: createJunitReporter,
  json: createJsonReporter,
} as const satisfies Record<string, () => SmokeReporter>;
export type ReporterName = keyof typeof reporters;
