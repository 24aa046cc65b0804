import stringWidth from 'fast-string-width';
import { wrapAnsi } from 'fast-wrap-ansi';
import picocolors from 'picocolors';

type Paint = (text: string) => string;

/**
 * The width, colours and symbols for one output stream. All colours are readable on both light and
 * dark backgrounds (no white, yellow or dim). Colour never carries meaning alone: a symbol or a
 * word always says the same.
 */
export interface Style {
  /** The number of columns to use: the terminal's width, up to 80. */
  readonly width: number;
  readonly color: boolean;
  readonly symbols: Symbols;
  readonly bold: Paint;
  readonly italic: Paint;
  readonly good: Paint;
  readonly bad: Paint;
  readonly warning: Paint;
  /** Marks text that the user can type, such as commands and names. */
  readonly code: Paint;
  readonly heading: Paint;
  /** Marks halab's prompts and progress symbols. */
  readonly accent: Paint;
}

interface Symbols {
  readonly good: string;
  readonly bad: string;
  readonly warning: string;
  readonly bullet: string;
  readonly locked: string;
  readonly open: string;
  readonly started: string;
  readonly line: string;
  readonly bar: string;
  readonly separator: string;
  readonly ellipsis: string;
}

const unicodeSymbols: Symbols = {
  good: '✓',
  bad: '✗',
  warning: '!',
  bullet: '•',
  locked: '·',
  open: '○',
  started: '◐',
  line: '─',
  bar: '│',
  separator: '·',
  ellipsis: '…',
};

const asciiSymbols: Symbols = {
  good: '+',
  bad: 'x',
  warning: '!',
  bullet: '*',
  locked: '.',
  open: 'o',
  started: '>',
  line: '-',
  bar: '|',
  separator: '-',
  ellipsis: '...',
};

/** The properties of an output stream that determine its style. */
export interface StreamInfo {
  readonly isTTY?: boolean | undefined;
  readonly columns?: number | undefined;
}

type Environment = Readonly<Record<string, string | undefined>>;

/** The settings from which a style is created. */
export interface StyleOptions {
  readonly width?: number;
  readonly color?: boolean;
  readonly unicode?: boolean;
}

/**
 * Creates a `Style`, which holds the line width, colours and symbols for terminal output. The
 * defaults are 80 columns, no colour and Unicode symbols.
 */
export function createStyle({
  width = 80,
  color = false,
  unicode = true,
}: StyleOptions = {}): Style {
  const { bold, green, italic, magenta, red, underline } = picocolors.createColors(color);
  return {
    width,
    color,
    symbols: unicode ? unicodeSymbols : asciiSymbols,
    bold,
    italic,
    good: green,
    bad: red,
    warning: (text) => bold(magenta(text)),
    code: magenta,
    heading: (text) => underline(bold(text)),
    accent: bold,
  };
}

/**
 * Detects an output stream's width and whether the stream supports colour and Unicode. The width is
 * clamped to between 20 and 80 columns.
 */
export function detectStyle(stream: StreamInfo, env: Environment = process.env): Style {
  return createStyle({
    width: Math.max(20, Math.min(stream.columns ?? 80, 80)),
    color: supportsColor(stream, env),
    unicode: supportsUnicode(env),
  });
}

/**
 * Decides whether to use colour, with the same precedence as Node: FORCE_COLOR (force-color.org),
 * then NO_COLOR (no-color.org), then whether the stream is a terminal.
 */
function supportsColor(stream: StreamInfo, env: Environment): boolean {
  const forced = env.FORCE_COLOR;
  if (forced !== undefined) return forced !== '0' && forced !== 'false';
  if ((env.NO_COLOR ?? '') !== '') return false;
  return stream.isTTY === true && env.TERM !== 'dumb';
}

/**
 * Returns true if the locale uses UTF-8. The locale comes from LC_ALL, LC_CTYPE or LANG, in that
 * order, as in locale(7). If none of these variables is set, the result is false on Linux and true
 * on other systems.
 */
function supportsUnicode(env: Environment): boolean {
  const locale = env.LC_ALL || env.LC_CTYPE || env.LANG;
  if (locale === undefined || locale === '') return process.platform !== 'linux';
  return /utf-?8/i.test(locale);
}

/**
 * Wraps text at spaces, so that each line fits in `width` columns. Existing line breaks are kept.
 * The first line starts with `firstPrefix`, and all other lines start with `restPrefix`. The two
 * prefixes must be equally wide. A word that is too long for a line is not split, so that it can be
 * copied.
 */
export function wrap(
  text: string,
  width: number,
  firstPrefix = '',
  restPrefix = firstPrefix,
): string {
  const available = width - stringWidth(restPrefix);
  return text
    .split('\n')
    .flatMap((paragraph) =>
      wrapAnsi(paragraph.replaceAll(/ +/g, ' ').trim(), available).split('\n'),
    )
    .map((line, index) => `${index === 0 ? firstPrefix : restPrefix}${line}`.trimEnd())
    .join('\n');
}

/**
 * Truncates text to `width` columns, including the ellipsis that marks the cut. The text must not
 * contain escape sequences.
 */
export function truncate(text: string, width: number, ellipsis: string): string {
  if (stringWidth(text) <= width) return text;
  const available = width - stringWidth(ellipsis);
  let result = '';
  let columns = 0;
  for (const character of text) {
    columns += stringWidth(character);
    if (columns > available) break;
    result += character;
  }
  return `${result.trimEnd()}${ellipsis}`;
}

/** Appends spaces until the text is `columns` wide. Escape sequences do not count as columns. */
export const pad = (text: string, columns: number): string =>
  text + ' '.repeat(Math.max(0, columns - stringWidth(text)));

/**
 * Renders a borderless table with two spaces between columns. If the table is wider than
 * `style.width`, the widest columns are narrowed and their cells are wrapped.
 */
export function renderTable(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  style: Style,
): string {
  const columns = head.map((title, index) =>
    Math.max(
      stringWidth(title),
      ...rows.map((row) =>
        Math.max(...(row[index] ?? '').split('\n').map((line) => stringWidth(line))),
      ),
    ),
  );
  // Words are never split, so a column must stay as wide as its longest word.
  const minWidths = head.map((_, index) =>
    Math.max(
      8,
      ...rows.flatMap((row) => (row[index] ?? '').split(/\s/).map((word) => stringWidth(word))),
    ),
  );
  const gaps = 2 * (columns.length - 1);
  for (let sum = columns.reduce((a, b) => a + b, gaps); sum > style.width; sum -= 1) {
    const shrinkable = columns.map((width, index) => (width > (minWidths[index] ?? 0) ? width : 0));
    const widest = shrinkable.indexOf(Math.max(...shrinkable));
    if (shrinkable[widest] === 0) break;
    columns[widest] = (columns[widest] ?? 0) - 1;
  }
  const renderRow = (cells: readonly string[]): string => {
    const wrapped = columns.map((width, index) => wrap(cells[index] ?? '', width).split('\n'));
    const height = Math.max(...wrapped.map((lines) => lines.length));
    return Array.from({ length: height }, (_, line) =>
      columns
        .map((width, index) => pad(wrapped[index]?.[line] ?? '', width))
        .join('  ')
        .trimEnd(),
    ).join('\n');
  };
  return [
    renderRow(head.map((title) => style.bold(title))),
    columns.map((width) => style.symbols.line.repeat(width)).join('  '),
    ...rows.map(renderRow),
  ].join('\n');
}
