// Renders a terminal screen as an SVG that follows the reader's light or dark theme.

import type { IBufferCell, IBufferLine, Terminal } from '@xterm/headless';

/** A run of text in one style. A line is a list of spans. */
export interface Span {
  readonly column: number;
  readonly classes: string;
  text: string;
}

export const columns = 80;

const escapeXml = (text: string) => text.replace(/[&<>]/g, (char) => `&#${char.codePointAt(0)};`);

/** Returns the CSS classes for a cell's colour and attributes. */
function getCssClasses(cell: IBufferCell): string {
  const colour = ({ 1: 'bad', 2: 'good', 5: 'code' } as Record<number, string>)[
    cell.isFgPalette() ? cell.getFgColor() : -1
  ];
  return [colour, cell.isBold() ? 'bold' : '', cell.isUnderline() ? 'line' : '']
    .filter(Boolean)
    .join(' ');
}

/** Splits a line into spans of the same style, each with its start column. */
function splitIntoSpans(line: IBufferLine | undefined): Span[] {
  const spans: Span[] = [];
  for (let column = 0; column < columns; column++) {
    const cell = line?.getCell(column);
    if (cell === undefined) break;
    const classes = getCssClasses(cell);
    const last = spans.at(-1);
    if (last?.classes === classes) last.text += cell.getChars() || ' ';
    else spans.push({ column, classes, text: cell.getChars() || ' ' });
  }
  // SVG collapses runs of spaces, so text after such a run becomes a separate span.
  return spans.flatMap(({ column, classes, text }) =>
    [...text.matchAll(/\S+( \S+)*/g)].map((match) => ({
      column: column + match.index,
      classes,
      text: match[0],
    })),
  );
}

/** Returns the lines of a terminal, including its scrollback, without trailing empty lines. */
export function readLines({ buffer: { active } }: Terminal): Span[][] {
  const lines = Array.from({ length: active.length }, (_, row) =>
    splitIntoSpans(active.getLine(row)),
  );
  while (lines.at(-1)?.length === 0) lines.pop();
  return lines;
}

const [cellWidth, cellHeight, margin] = [8.4, 19, 16];

const renderSpans = (spans: readonly Span[], row: number): string[] =>
  spans.map(({ column, classes, text }) => {
    const position = `x="${(margin + column * cellWidth).toFixed(1)}" y="${margin + row * cellHeight + 14}"`;
    // textLength keeps the columns aligned in any font.
    const length = `textLength="${(text.length * cellWidth).toFixed(1)}"`;
    return `<text ${position} ${length}${classes === '' ? '' : ` class="${classes}"`}>${escapeXml(text)}</text>`;
  });

const getHeight = (rows: number): number => rows * cellHeight + 2 * margin;

/** Renders lines as an SVG image. `title` is the text for screen readers. */
export const renderSvg = (lines: readonly Span[][], title: string): string =>
  renderDocument(lines.flatMap(renderSpans), getHeight(lines.length), title);

/**
 * Renders screens as an SVG image that shows each for `frameSeconds`, in a loop.
 * @param stillIndex The screen to show to a reader who has turned animations off.
 */
export function renderAnimatedSvg(
  frames: readonly Span[][][],
  { frameSeconds, stillIndex }: { frameSeconds: number; stillIndex: number },
  title: string,
): string {
  const height = getHeight(Math.max(...frames.map((lines) => lines.length)));
  // Most lines appear in many frames, so each is defined once.
  const ids = new Map<string, string>();
  const renderLine = (spans: readonly Span[], row: number): string => {
    if (spans.length === 0) return '';
    const content = renderSpans(spans, row).join('');
    if (!ids.has(content)) ids.set(content, `l${ids.size}`);
    return `<use href="#${ids.get(content)}"/>`;
  };
  const groups = frames.map(
    (lines, index) =>
      `<g transform="translate(0 ${index * height})">${lines.map(renderLine).join('')}</g>`,
  );
  const elements = [
    `<style>
@keyframes play { to { transform: translateY(-${frames.length * height}px) } }
#frames { animation: play ${frames.length * frameSeconds}s steps(${frames.length}) infinite }
@media (prefers-reduced-motion) { #frames { animation: none; transform: translateY(-${stillIndex * height}px) } }
</style>`,
    '<defs>',
    ...[...ids].map(([content, id]) => `<g id="${id}">${content}</g>`),
    '</defs>',
    '<g id="frames">',
    ...groups,
    '</g>',
  ];
  return renderDocument(elements, height, title);
}

function renderDocument(elements: readonly string[], height: number, title: string): string {
  const width = columns * cellWidth + 2 * margin;
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img">
<title>${escapeXml(title)}</title>
<style>
text { font: 14px ui-monospace, "DejaVu Sans Mono", Menlo, Consolas, monospace; fill: #1f2328 }
rect { fill: #f6f8fa; stroke: #d1d9e0 }
.good { fill: #116329 } .bad { fill: #a40e26 } .code { fill: #8250df } .bold { font-weight: bold } .line { text-decoration: underline }
@media (prefers-color-scheme: dark) {
text { fill: #e6edf3 } rect { fill: #0d1117; stroke: #3d444d }
.good { fill: #3fb950 } .bad { fill: #ff7b72 } .code { fill: #d2a8ff }
}
</style>
<rect x="0.5" y="0.5" width="${width - 1}" height="${height - 1}" rx="6"/>
${elements.join('\n')}
</svg>
`;
}
