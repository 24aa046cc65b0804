// What a terminal showed, as an SVG that follows the reader's light or dark theme.

export const columns = 80;

const escaped = (text) => text.replace(/[&<>]/g, (sign) => `&#${sign.codePointAt(0)};`);

/** How a cell looks, as names of the classes below. */
function looksOf(cell) {
  const colour = { 1: 'bad', 2: 'good', 5: 'code' }[cell.isFgPalette() ? cell.getFgColor() : -1];
  return [colour, cell.isBold() ? 'bold' : '', cell.isUnderline() ? 'line' : '']
    .filter(Boolean)
    .join(' ');
}

/** The pieces of a line that look alike, with the column where each begins. */
function piecesOf(line) {
  const pieces = [];
  for (let column = 0; column < columns; column++) {
    const cell = line.getCell(column);
    const looks = looksOf(cell);
    const last = pieces.at(-1);
    if (last?.looks === looks) last.text += cell.getChars() || ' ';
    else pieces.push({ column, looks, text: cell.getChars() || ' ' });
  }
  // A picture shows several spaces as one, so what stands apart is placed by itself.
  return pieces.flatMap(({ column, looks, text }) =>
    [...text.matchAll(/\S+( \S+)*/g)].map((match) => ({
      column: column + match.index,
      looks,
      text: match[0],
    })),
  );
}

/** The lines on a terminal, with what has scrolled off it. */
export function linesOf({ buffer: { active } }) {
  const lines = Array.from({ length: active.length }, (_, row) => piecesOf(active.getLine(row)));
  while (lines.at(-1)?.length === 0) lines.pop();
  return lines;
}

/** Draws lines. `title` is read out where a picture cannot be seen. */
export function svgOf(lines, title) {
  const [wide, high, margin] = [8.4, 19, 16];
  const [width, height] = [columns * wide + 2 * margin, lines.length * high + 2 * margin];
  const texts = lines.flatMap((pieces, row) =>
    pieces.map(({ column, looks, text }) => {
      const place = `x="${(margin + column * wide).toFixed(1)}" y="${margin + row * high + 14}"`;
      // Whatever font the reader has, columns stay columns.
      const length = `textLength="${(text.length * wide).toFixed(1)}"`;
      return `<text ${place} ${length}${looks === '' ? '' : ` class="${looks}"`}>${escaped(text)}</text>`;
    }),
  );
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img">
<title>${escaped(title)}</title>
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
${texts.join('\n')}
</svg>
`;
}
