import { flavours } from '../../model/flavours.ts';
import type { LessonText } from '../../model/lesson.ts';
import { HALAB_PLACEHOLDER } from '../../model/template.ts';
import { extractGoal, selectFlavour, splitDetail } from '../../text/layers.ts';
import { formatMarker } from '../../text/lesson-text.ts';
import { selectSolutionSections } from '../../text/solution-sections.ts';
import type { ReportProblem } from '../../yaml/diagnostic.ts';

/** The maximum width of a prose line in the source file. */
const MAX_PROSE_COLUMNS = 79;
/** Code is indented by four columns and never wrapped, and must fit an 80-column terminal. */
const MAX_CODE_COLUMNS = 76;
/** The most words of prose that a learner reads before they can work on a task. */
const MAX_TASK_WORDS = 250;
/** The guide's menu leaves this many rows of a 24-row terminal for the goal. */
const MAX_GOAL_LINES = 9;
const GOAL_PREFIX = '**Your task:**';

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

/** Counts the words of a text. Markers, table borders and other punctuation do not count. */
export const countWords = (markdown: string): number =>
  markdown
    .replace(/<!--(?:(?!<!--).)*?-->|^ *```.*/gm, '')
    .split(/\s+/)
    .filter((word) => /[\p{L}\p{N}]/u.test(word)).length;

/** Reports each task that does not start with a short goal, or that has too much prose. */
export function reportUnlayeredTasks(
  markdown: string,
  { tasks }: LessonText,
  report: ReportProblem,
): void {
  for (const [id, text] of Object.entries(tasks)) {
    const line = markdown.split(/\r?\n/).indexOf(formatMarker('task', id)) + 1 || undefined;
    const { main } = splitDetail(selectSolutionSections(text, false));
    const variants = flavours.map((flavour) => selectFlavour(main, flavour));
    const words = Math.max(
      ...variants.map((variant) => countWords(variant.replace(/^ *```[\s\S]*?^ *```/gm, ''))),
    );
    if (!main.startsWith(GOAL_PREFIX))
      report(`the task "${id}" does not start with its goal; expected ${GOAL_PREFIX}`, line);
    else if (variants.some((variant) => extractGoal(variant).split('\n').length > MAX_GOAL_LINES))
      report(
        `the goal of the task "${id}" is too long; expected at most ${MAX_GOAL_LINES} lines`,
        line,
      );
    if (words > MAX_TASK_WORDS)
      report(
        `the task "${id}" has ${words} words of prose; expected at most ${MAX_TASK_WORDS}. Move the result to <!-- debrief -->, and caveats to <!-- detail -->`,
        line,
      );
  }
}
