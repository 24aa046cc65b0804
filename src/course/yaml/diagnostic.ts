import { ExitCode, HalabError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { formatShellCommand } from '../../util/quote.ts';

/**
 * A problem in a course file. Line and column start at 1; both are 0 if the problem concerns the
 * whole file.
 */
export interface Diagnostic {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** States what was found and what was expected. */
  readonly message: string;
}

/** Formats a diagnostic as `FILE:LINE:COLUMN: message`, with control characters escaped. */
export const formatDiagnostic = ({ file, line, column, message }: Diagnostic): string =>
  escapeControlChars(line === 0 ? `${file}: ${message}` : `${file}:${line}:${column}: ${message}`);

/**
 * Replaces control characters with `\uXXXX` escapes. Error messages can quote text from an
 * untrusted course, and raw control characters in that text could manipulate the terminal.
 */
export const escapeControlChars = (text: string): string =>
  text.replaceAll(
    /(?![\t\n])[\p{Cc}\p{Bidi_Control}]/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );

/**
 * Groups diagnostics by file, and sorts each group by line and column. The files stay in the order
 * in which they first appear in the input.
 */
export function sortDiagnostics(diagnostics: readonly Diagnostic[]): Diagnostic[] {
  const files = [...new Set(diagnostics.map(({ file }) => file))];
  return diagnostics.toSorted(
    (a, b) =>
      files.indexOf(a.file) - files.indexOf(b.file) || a.line - b.line || a.column - b.column,
  );
}

/** The number of diagnostics that an error message lists. `halab lesson lint` lists all of them. */
const MAX_LISTED_DIAGNOSTICS = 30;

/** Formats the first 30 diagnostics, one per line, followed by a count of the rest. */
export const summarizeDiagnostics = (diagnostics: readonly Diagnostic[]): string =>
  [
    ...diagnostics.slice(0, MAX_LISTED_DIAGNOSTICS).map(formatDiagnostic),
    ...(diagnostics.length > MAX_LISTED_DIAGNOSTICS
      ? [`and ${diagnostics.length - MAX_LISTED_DIAGNOSTICS} more`]
      : []),
  ].join('\n');

/**
 * Thrown when a course is invalid. Carries every diagnostic, although the message lists only 30.
 */
export class LessonError extends HalabError {
  readonly diagnostics: readonly Diagnostic[];

  constructor(dir: string, diagnostics: readonly Diagnostic[]) {
    const count = diagnostics.length === 1 ? '1 error' : `${diagnostics.length} errors`;
    super(`The course in ${dir} has ${count}.`, {
      reason: summarizeDiagnostics(diagnostics),
      next: `Fix the course, then check it with: ${halabCommand(null, formatShellCommand(['lesson', 'lint', dir]))}`,
      exitCode: ExitCode.usage,
    });
    this.name = 'LessonError';
    this.diagnostics = diagnostics;
  }
}

/** Records a problem in one file. Omit the line if the problem concerns the whole file. */
export type ReportProblem = (message: string, line?: number, column?: number) => void;

/** Returns a function that appends diagnostics for `file` to the given list. */
export const createReporter =
  (file: string, diagnostics: Diagnostic[]): ReportProblem =>
  (message, line = 0, column = line === 0 ? 0 : 1) =>
    void diagnostics.push({ file, line, column, message });

/** Converts a character offset in a text to a line and a column, which start at 1. */
export function toLineAndColumn(text: string, offset: number): [line: number, column: number] {
  const before = text.slice(0, offset).split('\n');
  return [before.length, (before.at(-1)?.length ?? 0) + 1];
}
