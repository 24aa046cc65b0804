import { wrapAnsi } from 'fast-wrap-ansi';
import type { Breakdown, Stretch } from '../../util/events.ts';
import { type Box, fitting, letter, margin, Sheet, stepOf } from '../drills/sheet.ts';
import { type Piece, piecesOf } from '../drills/timeline.ts';
import { text } from './text.ts';

/** What a drill's client saw. */
export interface SeenOutage {
  readonly client: string;
  readonly seconds: number;
  readonly parts: Breakdown | null;
  readonly row: readonly Stretch[];
}

const words = text.timeline;
const line = 20;
const barHeight = 22;
const rowHeight = 24;
/** Pixels from one sample's stroke to the next, at least: where samples are closer, a stroke stands for several. */
const pitch = 4;
/** Pixels that a letter of the title takes. */
const boldLetter = 8;

/** A sheet so many pixels wide, and how far from its left each second of the outage is. */
interface Scaled {
  readonly sheet: Sheet;
  readonly width: number;
  readonly xOf: (seconds: number) => number;
}

/** Draws a drill's outage, from the fault to the first answer, over the row of the client's samples: an SVG. */
export function drawOutage(title: string, outage: SeenOutage, width = 860): string {
  const { seconds, row } = outage;
  const sheet = new Sheet();
  const room = width - 2 * margin;
  const from = Math.min(0, row[0]?.from ?? 0);
  const until = Math.max(from + 1, seconds, row.at(-1)?.until ?? 0);
  const xOf = (at: number): number => margin + ((at - from) / (until - from)) * room;
  const scaled = { sheet, width, xOf };

  const titles = wrapAnsi(title, Math.floor(room / boldLetter), { hard: true }).split('\n');
  for (const [index, one] of titles.entries())
    sheet.text(one, margin, margin + 12 + index * line, 'title');
  const top = margin + titles.length * line + 8;
  const bar = top + line + 4;
  const samples = bar + barHeight + 6;
  const bottom = samples + rowHeight;

  const step = stepOf(until - from);
  for (let at = 0; at <= until; at += step) {
    sheet.rect('tick', [xOf(at), bottom, 1, 6]);
    sheet.text(at === 0 ? text.gap(0) : String(at), xOf(at), bottom + 19, 'middle');
  }
  const pieces = seconds === 0 ? [] : piecesOf(outage);
  for (const piece of pieces) drawPiece(scaled, piece, bar);
  for (const stretch of row) drawStretch(scaled, stretch, samples);
  drawMoments(scaled, outage, top, bottom);
  const height = drawKey(scaled, pieces, outage.client, bottom + 2 * line + 6);
  return sheet.svg(title, width, height);
}

function drawPiece({ sheet, xOf }: Scaled, { phase, from, seconds }: Piece, y: number): void {
  const [x, wide] = [xOf(from), xOf(from + seconds) - xOf(from)];
  const whole = words.took(words.phases[phase], seconds);
  sheet.rect(phase, [x, y, wide, barHeight], whole);
  const label = phase === 'unknown' ? '' : fitting(wide, [whole, words.phases[phase]]);
  if (label !== '') sheet.text(label, x + wide / 2, y + 15.5, 'middle');
}

/** High strokes for answers; for what was lost low ones on a line, since one question may wait all that time. */
function drawStretch({ sheet, xOf }: Scaled, stretch: Stretch, y: number): void {
  const { answered, from, until, samples } = stretch;
  const [x, wide] = [xOf(from), xOf(until) - xOf(from)];
  const count = Math.min(samples, Math.max(1, Math.floor(wide / pitch)));
  const high = answered ? rowHeight : 6;
  const strokes = Array.from(
    { length: count },
    (_, index): Box => [x + (index * wide) / count + 1, y + rowHeight - high, 2, high],
  );
  if (answered) {
    sheet.boxes('answered', strokes);
    return;
  }
  sheet.boxes('lost', [...strokes, [x, y + rowHeight - 1.5, wide, 1.5]]);
  const label = samples === 0 ? '' : fitting(wide, [words.lostSamples(samples)]);
  if (label !== '') sheet.text(label, x + wide / 2, y + 12, 'middle');
}

/** The two ends of the outage, each a line with its words. */
function drawMoments(scaled: Scaled, outage: SeenOutage, top: number, bottom: number): void {
  const { sheet, width, xOf } = scaled;
  const { seconds, row } = outage;
  if (seconds === 0) {
    sheet.text(words.noOutage, margin, top + line + 19);
    return;
  }
  const isOver = row.some(({ answered, until }) => answered && until > seconds);
  const last = isOver ? words.firstAnswer(seconds) : text.outage(seconds, false);
  const [begin, end] = [xOf(0), xOf(seconds)];
  for (const x of [begin, end]) sheet.rect('moment', [x - 0.5, top + 17, 1, bottom - top - 17]);
  // Each begins or ends at its line, and they draw apart where the outage is too short for both.
  const [faultWide, lastWide] = [words.fault.length * letter + 12, last.length * letter];
  const lacking = Math.max(0, faultWide + lastWide - (end - begin));
  const wanted = Math.max(margin, begin - Math.min(lacking, faultWide));
  const left = Math.min(wanted, width - margin - faultWide - lastWide);
  sheet.text(words.fault, left, top + 12);
  sheet.text(last, Math.max(end, left + faultWide + lastWide), top + 12, 'end');
}

/** What each look means, with the seconds for which a short piece has no room. @returns where it ends. */
function drawKey({ sheet, width }: Scaled, pieces: readonly Piece[], client: string, top: number) {
  let [x, y] = [margin, top];
  const entry = (look: string, says: string, [wide, high] = [12, 12]): void => {
    const needed = wide + 5 + says.length * letter;
    if (x > margin && x + needed > width - margin) [x, y] = [margin, y + line];
    sheet.rect(look, [x, y + 1 - high, wide, high]);
    sheet.text(says, x + wide + 5, y);
    x += needed + 8;
  };
  for (const { phase, seconds } of pieces) entry(phase, words.took(words.phases[phase], seconds));
  if (pieces.length > 0) [x, y] = [margin, y + line];
  entry('answered', words.answered(client), [3, 12]);
  x += 8;
  entry('lost', words.lost, [3, 5]);
  return y + margin;
}
