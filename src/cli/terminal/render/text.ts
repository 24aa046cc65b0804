import { halabCommandPattern } from '../../../course/text/host-commands.ts';
import { stripControlChars } from '../../../util/sanitize.ts';
import { detectStyle, type Style, wrap } from '../style.ts';

// The render functions return text without a trailing newline. By default they use the current
// style of stdout.
export const getStdoutStyle = (): Style => detectStyle(process.stdout);

/** Renders text as a heading, wrapped to the style's width and without control characters. */
export const renderHeading = (text: string, style: Style = getStdoutStyle()): string =>
  wrap(stripControlChars(text), style.width).replace(/^.+$/gm, (line) => style.heading(line));

/**
 * Renders plain text, wrapped to the style's width and without control characters. If a line must
 * be wrapped and ends with a colon and a halab command, the command gets one line of its own.
 */
export function renderText(text: string, style: Style = getStdoutStyle(), indent = ''): string {
  const renderLine = (line: string): string => {
    const wrapped = wrap(line, style.width, indent);
    const command = [...line.matchAll(halabCommandPattern)].at(-1)?.[0];
    if (command === undefined || !line.endsWith(`: ${command}`) || !wrapped.includes('\n'))
      return wrapped;
    return `${wrap(line.slice(0, -command.length), style.width, indent)}\n${indent}  ${command}`;
  };
  return stripControlChars(text).split('\n').map(renderLine).join('\n');
}

/**
 * Indents a script's lines without wrapping them, so that the user can copy the script into a
 * shell.
 */
export const indentScript = (script: string, style: Style): string[] =>
  stripControlChars(script)
    .trimEnd()
    .split('\n')
    .map((line) => (line === '' ? '' : `    ${style.code(line)}`));
