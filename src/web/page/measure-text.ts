const MIN_FONT_PX = 11;

const context = document.createElement('canvas').getContext('2d') as CanvasRenderingContext2D;

/**
 * Truncates text with an ellipsis so that it fits `maxWidth` in the page's font. Returns "" if not
 * even one character fits.
 */
export function truncateToWidth(
  text: string,
  maxWidth: number,
  fontSize: number,
  weight = 400,
): string {
  const fits = (part: string): boolean => measureTextWidth(part, fontSize, weight) <= maxWidth;
  if (fits(text)) return text;
  let length = text.length - 1;
  while (length > 0 && !fits(`${text.slice(0, length)}…`)) length -= 1;
  return length === 0 ? '' : `${text.slice(0, length).trimEnd()}…`;
}

/** Returns the width of text in the page's font, in the same unit as `fontSize`. */
export function measureTextWidth(text: string, fontSize: number, weight = 400): number {
  context.font = `${weight} ${fontSize}px ${getComputedStyle(document.body).fontFamily}`;
  return context.measureText(text).width;
}

/**
 * Returns the largest size up to `sizePx` at which a line of a font is at most `maxLinePx` high.
 * Fonts and browsers differ: at 13 px, DejaVu Sans Mono takes 15 px in Chromium and 17 in Firefox.
 */
export function fitFontSizePx(family: string, sizePx: number, maxLinePx: number): number {
  context.font = `${sizePx}px ${family}`;
  const { fontBoundingBoxAscent, fontBoundingBoxDescent } = context.measureText('W');
  return fontBoundingBoxAscent + fontBoundingBoxDescent > maxLinePx && sizePx > MIN_FONT_PX
    ? fitFontSizePx(family, sizePx - 0.25, maxLinePx)
    : sizePx;
}
