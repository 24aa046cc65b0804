import { XMLBuilder } from 'fast-xml-parser';

export const margin = 16;
/** Pixels that a letter takes at most, on average. */
export const letter = 7.2;

const style = `
text { font: 13px system-ui, "Segoe UI", Roboto, "DejaVu Sans", sans-serif; fill: #1f2328 }
text.title { font-weight: bold } text.end { text-anchor: end } text.middle { text-anchor: middle }
.ground { fill: #f6f8fa; stroke: #d1d9e0 } .tick { fill: #d1d9e0 } .moment { fill: #1f2328 }
.detection { fill: #f2cc60 } .fencing { fill: #ffaba8 } .promotion { fill: #d8b9ff } .start { fill: #80ccff } .unknown { fill: #c8d1da }
.answered { fill: #1a7f37 } .lost { fill: #cf222e }
@media (prefers-color-scheme: dark) {
text { fill: #e6edf3 } .ground { fill: #0d1117; stroke: #3d444d } .tick { fill: #3d444d } .moment { fill: #e6edf3 }
.detection { fill: #7d4e00 } .fencing { fill: #a0111f } .promotion { fill: #6639ba } .start { fill: #0550ae } .unknown { fill: #57606a }
.answered { fill: #3fb950 } .lost { fill: #f85149 }
}
`;

/** From the left, from the top, how wide and how high, in pixels. */
export type Box = readonly [number, number, number, number];

/** What a timeline is drawn on. A `look` is a class of the style above. Words lie over all else. */
export class Sheet {
  private readonly rects: object[] = [];
  private readonly paths: object[] = [];
  private readonly texts: object[] = [];

  /** `says`: what is shown when the mouse rests on it. */
  rect(look: string, box: Box, says?: string): void {
    this.rects.push({ ...rectOf(look, box), ...(says === undefined ? {} : { title: says }) });
  }

  /** Many boxes of one look, in few bytes. */
  boxes(look: string, boxes: readonly Box[]): void {
    const outline = ([x, y, wide, high]: Box): string =>
      `M${tenths(x)} ${tenths(y)}h${tenths(wide)}v${tenths(high)}h${tenths(-wide)}z`;
    this.paths.push({ '@_class': look, '@_d': boxes.map(outline).join('') });
  }

  text(words: string, x: number, y: number, look?: string): void {
    const looks = look === undefined ? {} : { '@_class': look };
    this.texts.push({ ...placed(x, y), ...looks, '#text': words });
  }

  /** All of it as an SVG that follows the reader's light or dark theme. */
  svg(title: string, width: number, height: number): string {
    const svg = {
      '@_xmlns': 'http://www.w3.org/2000/svg',
      '@_viewBox': `0 0 ${width} ${height}`,
      ...sized(width, height),
      '@_role': 'img',
      title,
      style,
      rect: [rectOf('ground', [0.5, 0.5, width - 1, height - 1]), ...this.rects],
      path: this.paths,
      text: this.texts,
    };
    return new XMLBuilder({ ignoreAttributes: false, format: true }).build({ svg });
  }
}

/** Seconds between two marks of a scale: so that it has at most ten. */
export function stepOf(longest: number): number {
  const steps = [1, 2, 5, 10, 20, 50, 100, 200];
  return steps.find((step) => longest / step <= 10) ?? 500;
}

/** The longest of some words that there is room for; "" if there is none. */
export const fitting = (room: number, words: readonly string[]): string =>
  words.find((text) => text.length * letter + 6 <= room) ?? '';

const tenths = (pixels: number): string => String(Math.round(pixels * 10) / 10);
const placed = (x: number, y: number): object => ({ '@_x': tenths(x), '@_y': tenths(y) });
const sized = (wide: number, high: number): object => ({
  '@_width': tenths(wide),
  '@_height': tenths(high),
});
const rectOf = (look: string, [x, y, wide, high]: Box): object => ({
  ...placed(x, y),
  ...sized(wide, high),
  '@_class': look,
});
