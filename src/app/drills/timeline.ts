import type { Breakdown } from '../../util/events.ts';
import { phases } from './breakdown.ts';
import { fitting, letter, margin, Sheet, stepOf } from './sheet.ts';

/** An outage to be drawn. */
export interface TimelineRow {
  readonly name: string;
  readonly seconds: number;
  /** Whether the service answered again. */
  readonly recovered: boolean;
  /** What the seconds went to; null when that is not known. */
  readonly parts: Breakdown | null;
}

const width = 860;
const rowHeight = 26;
const barHeight = 18;
/** Room for "not over after 900.0 s", behind the longest bar. */
const roomForTotal = 22 * letter;

/** A part of an outage; `from`: seconds from the outage's beginning. */
export interface Piece {
  readonly phase: (typeof phases)[number] | 'unknown';
  readonly from: number;
  readonly seconds: number;
}

export function piecesOf({
  seconds,
  parts,
}: Pick<TimelineRow, 'seconds' | 'parts'>): readonly Piece[] {
  if (parts === null) return [{ phase: 'unknown', from: 0, seconds }];
  let from = 0;
  return phases.flatMap((phase) => {
    const took = parts[phase] ?? 0;
    if (took === 0) return [];
    const piece = { phase, from, seconds: took };
    from += took;
    return [piece];
  });
}

const phaseInWords = (phase: Piece['phase']): string => (phase === 'unknown' ? 'not known' : phase);

const inSeconds = (seconds: number): string => `${seconds.toFixed(1)} s`;

/**
 * Draws outages one below the other, on one scale, with what their time went to, below headings where there are any: an SVG
 * that follows the reader's light or dark theme.
 */
export function drawTimeline(
  title: string,
  rows: readonly (TimelineRow | { readonly heading: string })[],
): string {
  const outages = rows.filter((row) => 'seconds' in row);
  const left = margin + Math.max(...outages.map(({ name }) => name.length)) * letter + 10;
  const longest = Math.max(1, ...outages.map(({ seconds }) => seconds));
  const scale = (width - margin - roomForTotal - left) / longest;
  const top = margin + 2 * rowHeight;
  const bottom = top + rows.length * rowHeight;
  const sheet = new Sheet();
  sheet.text(title, margin, margin + 12, 'title');
  const step = stepOf(longest);
  for (let at = 0; at <= longest; at += step) {
    sheet.rect('tick', [left + at * scale, top - 6, 1, bottom - top + 6]);
    sheet.text(at === 0 ? '0 s' : String(at), left + at * scale, top - 10, 'middle');
  }
  for (const [index, row] of rows.entries()) {
    const y = top + index * rowHeight + (rowHeight - barHeight) / 2;
    const line = y + 13;
    if ('heading' in row) {
      sheet.text(row.heading, left, line, 'title');
      continue;
    }
    sheet.text(row.name, left - 10, line, 'end');
    for (const { phase, from, seconds } of piecesOf(row)) {
      const [x, wide] = [left + from * scale, seconds * scale];
      const whole = `${phaseInWords(phase)} ${inSeconds(seconds)}`;
      sheet.rect(phase, [x, y, wide, barHeight], whole);
      const words = phase === 'unknown' ? '' : fitting(wide, [whole, phase, seconds.toFixed(1)]);
      if (words !== '') sheet.text(words, x + wide / 2, line, 'middle');
    }
    const total = inSeconds(row.seconds);
    sheet.text(
      row.recovered ? total : `not over after ${total}`,
      left + row.seconds * scale + 6,
      line,
    );
  }
  let x = left;
  for (const phase of [...phases, 'unknown'] as const) {
    const words = phaseInWords(phase);
    sheet.rect(phase, [x, bottom + 15, 12, 12]);
    sheet.text(words, x + 17, bottom + 26);
    x += 17 + words.length * letter + 16;
  }
  return sheet.svg(title, width, bottom + 2 * rowHeight);
}
