import type { ReportProblem } from './problem.ts';

/** Columns of a line as it is written. */
const widest = 79;
/** Of code, which is shown four columns further to the right and never wrapped, in a terminal that has 80. */
const widestCode = 76;

/**
 * The text with all that is no prose (code, comments, addresses, headings) blanked; every character stays in its place.
 * A heading may name what the text below it explains.
 */
export const proseOf = (markdown: string): string =>
  markdown.replace(
    /^ *```[\s\S]*?^ *```|<!--(?:(?!<!--)[\s\S])*?-->|^#.*|`(?:[^`\n]|\n(?!\s*\n))+`|https?:\/\/\S+|\]\([^()\s]*\)/gm,
    (found) => found.replace(/[^\n]/g, ' '),
  );

/**
 * Reports lines that are too wide for a terminal. A line that is one long word cannot be broken,
 * and may be as wide as it likes. `shown`: a line as the learner sees it, which is what counts where nothing is wrapped.
 */
export function reportWideLines(
  markdown: string,
  shown: (line: string) => string,
  report: ReportProblem,
): void {
  let isCode = false;
  for (const [index, line] of markdown.split(/\r?\n/).entries()) {
    if (line.trimStart().startsWith('```')) isCode = !isCode;
    const { length } = isCode ? shown(line) : line;
    const most = isCode ? widestCode : widest;
    const isWhole = isCode ? /^\s*\S+( \\)?$/.test(line) : /^\s*\S+$/.test(line);
    if (length > most && !isWhole)
      report(`the line has ${length} columns; expected at most ${most}`, index + 1, most + 1);
  }
}
