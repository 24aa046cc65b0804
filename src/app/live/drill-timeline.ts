import { wrapAnsi } from 'fast-wrap-ansi';
import type { OutageBreakdown, SampleInterval } from '../../util/events.ts';
import {
  type Box,
  CHAR_WIDTH_PX,
  MARGIN_PX,
  pickFittingText,
  pickTickStep,
  SvgCanvas,
} from '../drills/svg.ts';
import { getPhaseSegments, type PhaseSegment } from '../drills/timeline.ts';
import { messages } from './messages.ts';

/** The outage of a drill, as the drill's client measured it. */
export interface MeasuredOutage {
  readonly client: string;
  /** The timeline marks the longest gap. Other gaps appear as lost samples. */
  readonly longestSeconds: number;
  readonly parts: OutageBreakdown | null;
  readonly intervals: readonly SampleInterval[];
}

const labels = messages.timeline;
const LINE_HEIGHT_PX = 20;
const BAR_HEIGHT_PX = 22;
const ROW_HEIGHT_PX = 24;
/**
 * The minimum distance between two sample marks. If samples are closer, one mark covers several.
 */
const MIN_MARK_SPACING_PX = 4;
/** The estimated width of one character in the bold title font. */
const TITLE_CHAR_WIDTH_PX = 8;

/** An SVG canvas with its width in pixels and a function that maps seconds to an x coordinate. */
interface Plot {
  readonly canvas: SvgCanvas;
  readonly width: number;
  readonly toX: (seconds: number) => number;
}

/**
 * Renders a drill's outage as an SVG document, `width` pixels wide. A bar shows the phases of the
 * outage, from the fault to the first response. Below the bar, a row of marks shows which of the
 * client's requests were answered.
 */
export function drawOutage(title: string, outage: MeasuredOutage, width = 860): string {
  const { longestSeconds: seconds, intervals } = outage;
  const canvas = new SvgCanvas();
  const plotWidth = width - 2 * MARGIN_PX;
  const from = Math.min(0, intervals[0]?.from ?? 0);
  const until = Math.max(from + 1, seconds, intervals.at(-1)?.until ?? 0);
  const toX = (time: number): number => MARGIN_PX + ((time - from) / (until - from)) * plotWidth;
  const plot = { canvas, width, toX };

  const titles = wrapAnsi(title, Math.floor(plotWidth / TITLE_CHAR_WIDTH_PX), { hard: true }).split(
    '\n',
  );
  for (const [index, titleLine] of titles.entries())
    canvas.addText(titleLine, MARGIN_PX, MARGIN_PX + 12 + index * LINE_HEIGHT_PX, 'title');
  const top = MARGIN_PX + titles.length * LINE_HEIGHT_PX + 8;
  const bar = top + LINE_HEIGHT_PX + 4;
  const samples = bar + BAR_HEIGHT_PX + 6;
  const bottom = samples + ROW_HEIGHT_PX;

  const step = pickTickStep(until - from);
  for (let tick = 0; tick <= until; tick += step) {
    canvas.addRect('tick', [toX(tick), bottom, 1, 6]);
    canvas.addText(
      tick === 0 ? messages.wholeSeconds(0) : String(tick),
      toX(tick),
      bottom + 19,
      'middle',
    );
  }
  const phases = seconds === 0 ? [] : getPhaseSegments({ seconds, parts: outage.parts });
  for (const segment of phases) drawPhase(plot, segment, bar);
  for (const interval of intervals) drawSamples(plot, interval, samples);
  drawOutageBounds(plot, outage, top, bottom);
  // An outage that has not ended has no phases that could be unknown.
  const named = outage.parts === null && !hasRecovered(outage) ? [] : phases;
  const height = drawLegend(plot, named, outage.client, bottom + 2 * LINE_HEIGHT_PX + 6);
  return canvas.render(title, width, height);
}

const hasRecovered = ({ intervals, longestSeconds }: MeasuredOutage): boolean =>
  intervals.some(({ answered, until }) => answered && until > longestSeconds);

function drawPhase({ canvas, toX }: Plot, { phase, from, seconds }: PhaseSegment, y: number): void {
  const [x, widthPx] = [toX(from), toX(from + seconds) - toX(from)];
  const fullLabel = labels.phaseDuration(labels.phases[phase], seconds);
  canvas.addRect(phase, [x, y, widthPx, BAR_HEIGHT_PX], fullLabel);
  const label =
    phase === 'unknown' ? '' : pickFittingText(widthPx, [fullLabel, labels.phases[phase]]);
  if (label !== '') canvas.addText(label, x + widthPx / 2, y + 15.5, 'middle');
}

/**
 * Draws one time interval of the outage chart, with a mark for each request that the client sent.
 * Answered requests get tall marks, and lost requests get short marks. An interval of lost requests
 * also gets a horizontal line. A single hanging request can fill a long interval, and the line
 * shows how long that interval lasted.
 */
function drawSamples({ canvas, toX }: Plot, interval: SampleInterval, y: number): void {
  const { answered, from, until, samples } = interval;
  const [x, widthPx] = [toX(from), toX(until) - toX(from)];
  const count = Math.min(samples, Math.max(1, Math.floor(widthPx / MIN_MARK_SPACING_PX)));
  const heightPx = answered ? ROW_HEIGHT_PX : 6;
  const marks = Array.from(
    { length: count },
    (_, index): Box => [
      x + (index * widthPx) / count + 1,
      y + ROW_HEIGHT_PX - heightPx,
      2,
      heightPx,
    ],
  );
  if (answered) {
    canvas.addBoxes('answered', marks);
    return;
  }
  canvas.addBoxes('lost', [...marks, [x, y + ROW_HEIGHT_PX - 1.5, widthPx, 1.5]]);
  const label = samples === 0 ? '' : pickFittingText(widthPx, [labels.lostSamples(samples)]);
  if (label !== '') canvas.addText(label, x + widthPx / 2, y + 12, 'middle');
}

/**
 * Draws a labelled vertical line at the start and at the end of the outage, or the text "no outage"
 * if there was none.
 */
function drawOutageBounds(plot: Plot, outage: MeasuredOutage, top: number, bottom: number): void {
  const { canvas, width, toX } = plot;
  const seconds = outage.longestSeconds;
  if (seconds === 0) {
    canvas.addText(labels.noOutage, MARGIN_PX, top + LINE_HEIGHT_PX + 19);
    return;
  }
  const endLabel = hasRecovered(outage)
    ? labels.firstResponse(seconds)
    : messages.outage(seconds, false);
  const [begin, end] = [toX(0), toX(seconds)];
  for (const x of [begin, end]) canvas.addRect('moment', [x - 0.5, top + 17, 1, bottom - top - 17]);
  // Each label starts or ends at its line. They move apart if the outage is too short for both.
  const [faultLabelWidth, endLabelWidth] = [
    labels.outageStart.length * CHAR_WIDTH_PX + 12,
    endLabel.length * CHAR_WIDTH_PX,
  ];
  const overlap = Math.max(0, faultLabelWidth + endLabelWidth - (end - begin));
  const preferredLeft = Math.max(MARGIN_PX, begin - Math.min(overlap, faultLabelWidth));
  const left = Math.min(preferredLeft, width - MARGIN_PX - faultLabelWidth - endLabelWidth);
  canvas.addText(labels.outageStart, left, top + 12);
  canvas.addText(endLabel, Math.max(end, left + faultLabelWidth + endLabelWidth), top + 12, 'end');
}

/**
 * Draws the legend of the outage chart. The legend includes the duration of each phase, because a
 * short bar has no room for that text.
 * @returns The y coordinate of the bottom of the drawing.
 */
function drawLegend(
  { canvas, width }: Plot,
  phases: readonly PhaseSegment[],
  client: string,
  top: number,
) {
  let [x, y] = [MARGIN_PX, top];
  const drawEntry = (className: string, label: string, [widthPx, heightPx] = [12, 12]): void => {
    const needed = widthPx + 5 + label.length * CHAR_WIDTH_PX;
    if (x > MARGIN_PX && x + needed > width - MARGIN_PX) [x, y] = [MARGIN_PX, y + LINE_HEIGHT_PX];
    canvas.addRect(className, [x, y + 1 - heightPx, widthPx, heightPx]);
    canvas.addText(label, x + widthPx + 5, y);
    x += needed + 8;
  };
  for (const { phase, seconds } of phases)
    drawEntry(phase, labels.phaseDuration(labels.phases[phase], seconds));
  if (phases.length > 0) [x, y] = [MARGIN_PX, y + LINE_HEIGHT_PX];
  drawEntry('answered', labels.answered(client), [3, 12]);
  x += 8;
  drawEntry('lost', labels.lost, [3, 5]);
  return y + MARGIN_PX;
}
