import {
  CHAR_WIDTH_PX,
  MARGIN_PX,
  pickFittingText,
  pickTickStep,
  SvgCanvas,
} from '../../src/app/drills/svg.ts';
import { getPhaseSegments } from '../../src/app/drills/timeline.ts';
import { OUTAGE_PHASES, type OutageBreakdown } from '../../src/util/events.ts';

/** One outage in a timeline. */
export interface TimelineRow {
  readonly name: string;
  readonly seconds: number;
  /** False if the service was still down at the end. */
  readonly recovered: boolean;
  /** The phases of the outage, or null if they are unknown. */
  readonly parts: OutageBreakdown | null;
}

const WIDTH_PX = 860;
const ROW_HEIGHT_PX = 26;
const BAR_HEIGHT_PX = 18;
/** The space after the longest bar, which fits "still down at 900.0 s". */
const TOTAL_LABEL_WIDTH_PX = 22 * CHAR_WIDTH_PX;

const formatSeconds = (seconds: number): string => `${seconds.toFixed(1)} s`;

/**
 * Draws a chart with one stacked bar per outage. Each segment of a bar is one phase of the outage,
 * such as fencing. All bars share one time axis, and `rows` may contain headings between the bars.
 * Returns an SVG document that follows the viewer's light or dark theme.
 */
export function drawTimeline(
  title: string,
  rows: readonly (TimelineRow | { readonly heading: string })[],
): string {
  const outages = rows.filter((row) => 'seconds' in row);
  const left = MARGIN_PX + Math.max(...outages.map(({ name }) => name.length)) * CHAR_WIDTH_PX + 10;
  const longest = Math.max(1, ...outages.map(({ seconds }) => seconds));
  const scale = (WIDTH_PX - MARGIN_PX - TOTAL_LABEL_WIDTH_PX - left) / longest;
  const top = MARGIN_PX + 2 * ROW_HEIGHT_PX;
  const bottom = top + rows.length * ROW_HEIGHT_PX;
  const canvas = new SvgCanvas();
  canvas.addText(title, MARGIN_PX, MARGIN_PX + 12, 'title');
  const step = pickTickStep(longest);
  for (let at = 0; at <= longest; at += step) {
    canvas.addRect('tick', [left + at * scale, top - 6, 1, bottom - top + 6]);
    canvas.addText(at === 0 ? '0 s' : String(at), left + at * scale, top - 10, 'middle');
  }
  for (const [index, row] of rows.entries()) {
    const y = top + index * ROW_HEIGHT_PX + (ROW_HEIGHT_PX - BAR_HEIGHT_PX) / 2;
    const textY = y + 13;
    if ('heading' in row) {
      canvas.addText(row.heading, MARGIN_PX, textY, 'title');
      continue;
    }
    canvas.addText(row.name, left - 10, textY, 'end');
    for (const { phase, from, seconds } of getPhaseSegments(row)) {
      const [x, barWidth] = [left + from * scale, seconds * scale];
      const tooltip = `${phase} ${formatSeconds(seconds)}`;
      canvas.addRect(phase, [x, y, barWidth, BAR_HEIGHT_PX], tooltip);
      const label =
        phase === 'unknown' ? '' : pickFittingText(barWidth, [tooltip, phase, seconds.toFixed(1)]);
      if (label !== '') canvas.addText(label, x + barWidth / 2, textY, 'middle');
    }
    const total = formatSeconds(row.seconds);
    canvas.addText(
      row.recovered ? total : `still down at ${total}`,
      left + row.seconds * scale + 6,
      textY,
    );
  }
  let x = left;
  for (const phase of [...OUTAGE_PHASES, 'unknown'] as const) {
    canvas.addRect(phase, [x, bottom + 15, 12, 12]);
    canvas.addText(phase, x + 17, bottom + 26);
    x += 17 + phase.length * CHAR_WIDTH_PX + 16;
  }
  return canvas.render(title, WIDTH_PX, bottom + 2 * ROW_HEIGHT_PX);
}
