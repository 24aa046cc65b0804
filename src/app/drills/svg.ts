import { XMLBuilder } from 'fast-xml-parser';

export const MARGIN_PX = 16;
/** An upper estimate of the average character width. */
export const CHAR_WIDTH_PX = 7.2;

const style = `
text { font: 13px system-ui, "Segoe UI", Roboto, "DejaVu Sans", sans-serif; fill: #1f2328 }
text.title { font-weight: bold } text.end { text-anchor: end } text.middle { text-anchor: middle }
.ground { fill: #f6f8fa; stroke: #d1d9e0 } .tick { fill: #d1d9e0 } .moment { fill: #1f2328 }
.detection { fill: #f2cc60 } .fencing { fill: #ffaba8 } .promotion { fill: #d8b9ff } .start { fill: #80ccff } .unknown { fill: #c8d1da }
.stop { fill: #ffc680 } .client { fill: #8ae5cf } .answered { fill: #1a7f37 } .lost { fill: #cf222e }
@media (prefers-color-scheme: dark) {
text { fill: #e6edf3 } .ground { fill: #0d1117; stroke: #3d444d } .tick { fill: #3d444d } .moment { fill: #e6edf3 }
.detection { fill: #7d4e00 } .fencing { fill: #a0111f } .promotion { fill: #6639ba } .start { fill: #0550ae } .unknown { fill: #57606a }
.stop { fill: #953800 } .client { fill: #0f5c50 } .answered { fill: #3fb950 } .lost { fill: #f85149 }
}
`;

/** A rectangle as x, y, width and height, in pixels. */
export type Box = readonly [number, number, number, number];

/**
 * Collects shapes and text and renders them as SVG. Class names refer to the style sheet above.
 * Text is always drawn on top of the shapes.
 */
export class SvgCanvas {
  private readonly rects: object[] = [];
  private readonly paths: object[] = [];
  private readonly texts: object[] = [];

  /** Adds a rectangle to the SVG drawing, with an optional tooltip. */
  addRect(className: string, box: Box, tooltip?: string): void {
    this.rects.push({
      ...toRect(className, box),
      ...(tooltip === undefined ? {} : { title: tooltip }),
    });
  }

  /**
   * Adds many rectangles with the same CSS class as a single SVG path, which keeps the file small.
   */
  addBoxes(className: string, boxes: readonly Box[]): void {
    const outline = ([x, y, width, height]: Box): string =>
      `M${formatPixels(x)} ${formatPixels(y)}h${formatPixels(width)}v${formatPixels(height)}h${formatPixels(-width)}z`;
    this.paths.push({ '@_class': className, '@_d': boxes.map(outline).join('') });
  }

  addText(content: string, x: number, y: number, className?: string): void {
    const classAttribute = className === undefined ? {} : { '@_class': className };
    this.texts.push({ ...toPosition(x, y), ...classAttribute, '#text': content });
  }

  /** Returns the SVG document. Its colours follow the viewer's light or dark theme. */
  render(title: string, width: number, height: number): string {
    const svg = {
      '@_xmlns': 'http://www.w3.org/2000/svg',
      '@_viewBox': `0 0 ${width} ${height}`,
      ...toSize(width, height),
      '@_role': 'img',
      title,
      style,
      rect: [toRect('ground', [0.5, 0.5, width - 1, height - 1]), ...this.rects],
      path: this.paths,
      text: this.texts,
    };
    return new XMLBuilder({ ignoreAttributes: false, format: true }).build({ svg });
  }
}

/**
 * Chooses the number of seconds between the ticks of a time axis. An axis from 0 to `maxSeconds`
 * gets at most ten steps.
 */
export function pickTickStep(maxSeconds: number): number {
  const steps = [1, 2, 5, 10, 20, 50, 100, 200];
  return steps.find((step) => maxSeconds / step <= 10) ?? 500;
}

/** Returns the first candidate text that fits into the given width, or "" if none fits. */
export const pickFittingText = (widthPx: number, candidates: readonly string[]): string =>
  candidates.find((text) => text.length * CHAR_WIDTH_PX + 6 <= widthPx) ?? '';

const formatPixels = (pixels: number): string => String(Math.round(pixels * 10) / 10);
const toPosition = (x: number, y: number): object => ({
  '@_x': formatPixels(x),
  '@_y': formatPixels(y),
});
const toSize = (width: number, height: number): object => ({
  '@_width': formatPixels(width),
  '@_height': formatPixels(height),
});
const toRect = (className: string, [x, y, width, height]: Box): object => ({
  ...toPosition(x, y),
  ...toSize(width, height),
  '@_class': className,
});
