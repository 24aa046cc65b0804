import { HALAB_PLACEHOLDER } from '../../model/template.ts';
import type { ReportProblem } from '../../yaml/diagnostic.ts';

/** The maximum width of a prose line in the source file. */
const MAX_PROSE_COLUMNS = 79;
/** Code is indented by four columns and never wrapped, and must fit an 80-column terminal. */
const MAX_CODE_COLUMNS = 76;

/**
 * Replaces the code, comments, URLs and headings in Markdown with spaces. The linter searches the
 * remaining prose for glossary terms that are used before they are explained. Headings are blanked
 * because they are allowed to use a term early. The result has the same length as the input, so
 * character offsets stay valid.
 */
export const maskNonProse = (markdown: string): string =>
  markdown.replace(
    /^ *```[\s\S]*?^ *```|<!--(?:(?!<!--)[\s\S])*?-->|^#.*|`(?:[^`\n]|\n(?!\s*\n))+`|https?:\/\/\S+|\]\([^()\s]*\)/gm,
    (match) => match.replace(/[^\n]/g, ' '),
  );

/**
 * Reports the lines of a Markdown text that are too wide for a terminal. A line with only one word
 * is exempt, because it cannot be wrapped.
 * @param expandLine Replaces the `{{name}}` variables in a line with their values. It is applied
 * only to lines in code blocks, because halab never wraps those lines for display.
 */
export function reportWideLines(
  markdown: string,
  expandLine: (line: string) => string,
  report: ReportProblem,
): void {
  let isCode = false;
  for (const [index, line] of markdown.split(/\r?\n/).entries()) {
    // A fence and its markers are never displayed.
    if (line.trimStart().startsWith('```')) {
      isCode = !isCode;
      continue;
    }
    const { length } = (isCode ? expandLine(line) : line).replaceAll(HALAB_PLACEHOLDER, 'halab');
    const maxColumns = isCode ? MAX_CODE_COLUMNS : MAX_PROSE_COLUMNS;
    const isUnbreakable = isCode ? /^\s*\S+( \\)?$/.test(line) : /^\s*\S+$/.test(line);
    if (length > maxColumns && !isUnbreakable)
      report(
        `the line has ${length} columns; expected at most ${maxColumns}`,
        index + 1,
        maxColumns + 1,
      );
  }
}
