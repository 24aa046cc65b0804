import { stripControlChars } from '../../../util/sanitize.ts';
import { detectStyle, type Style, wrap } from '../style.ts';

// The render functions return text without a trailing newline. By default they use the current
// style of stdout.
export const getStdoutStyle = (): Style => detectStyle(process.stdout);

/** Renders text as a heading, wrapped to the style's width and without control characters. */
export const renderHeading = (text: string, style: Style = getStdoutStyle()): string =>
  wrap(stripControlChars(text), style.width).replace(/^.+$/gm, (line) => style.heading(line));

/** Renders plain text, wrapped to the style's width and without control characters. */
export const renderText = (text: string, style: Style = getStdoutStyle()): string =>
  wrap(stripControlChars(text), style.width);

/**
 * Indents a script's lines without wrapping them, so that the user can copy the script into a
 * shell.
 */
export const indentScript = (script: string, style: Style): string[] =>
  stripControlChars(script)
    .trimEnd()
    .split('\n')
    .map((line) => (line === '' ? '' : `    ${style.code(line)}`));
