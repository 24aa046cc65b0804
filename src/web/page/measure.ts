const context = document.createElement('canvas').getContext('2d') as CanvasRenderingContext2D;

/** Cuts text to so many units of width, as it is drawn in the page's letters at that size. */
export function cutToFit(text: string, room: number, size: number, weight = 400): string {
  context.font = `${weight} ${size}px ${getComputedStyle(document.body).fontFamily}`;
  const fits = (part: string): boolean => context.measureText(part).width <= room;
  if (fits(text)) return text;
  let length = text.length - 1;
  while (length > 0 && !fits(`${text.slice(0, length)}…`)) length -= 1;
  return length === 0 ? '' : `${text.slice(0, length).trimEnd()}…`;
}

/** How wide text is in the page's letters, in units. */
export function widthOf(text: string, size: number, weight = 400): number {
  context.font = `${weight} ${size}px ${getComputedStyle(document.body).fontFamily}`;
  return context.measureText(text).width;
}
