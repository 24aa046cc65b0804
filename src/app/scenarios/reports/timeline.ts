import { getSeconds, type Period } from '../../../util/period.ts';
import {
  CHAR_WIDTH_PX,
  MARGIN_PX,
  pickFittingText,
  pickTickStep,
  SvgCanvas,
} from '../../drills/svg.ts';
import { getPhaseSegments } from '../../drills/timeline.ts';
import type { Measurements } from '../results.ts';

const WIDTH_PX = 960;
const ROW_HEIGHT_PX = 26;
const BAR_HEIGHT_PX = 18;
/** The space for the number of one event. */
const NUMBER_WIDTH_PX = 14;

interface Row {
  readonly name: string;
  readonly bars: readonly (Period & { readonly className: string; readonly label?: string })[];
}

function listRows({ seconds, connections, outages, activity }: Measurements): Row[] {
  const phases = outages.flatMap(({ from: start, explanation }) =>
    explanation === null
      ? []
      : getPhaseSegments({ seconds: 0, parts: explanation.parts }).map(
          ({ phase, from, seconds: length }) => ({
            from: start + from,
            until: start + from + length,
            className: phase,
            label: phase,
          }),
        ),
  );
  return [
    ...connections.map(({ name, gaps }) => ({
      name: connections.length === 1 ? 'requests' : `${name} connections`,
      bars: [
        { from: 0, until: seconds, className: 'answered' },
        ...gaps.map((gap) => ({ ...gap, className: 'lost' })),
      ],
    })),
    ...(phases.length === 0 ? [] : [{ name: 'phases', bars: phases }]),
    ...[...new Set(activity.map(({ node }) => node))].sort().map((name) => ({
      name: name === activity[0]?.node ? `${name} (active at first)` : name,
      bars: activity
        .filter(({ node }) => node === name)
        .map((period) => ({ ...period, className: 'unknown', label: 'active' })),
    })),
  ];
}

/** Draws a trial as SVG: the requests, the phases, the active nodes and numbered events. */
export function drawTrial(title: string, measurements: Measurements): string {
  const rows = listRows(measurements);
  const seconds = Math.max(1, measurements.seconds);
  const left = MARGIN_PX + Math.max(...rows.map(({ name }) => name.length)) * CHAR_WIDTH_PX;
  const toX = (at: number): number => left + (at / seconds) * (WIDTH_PX - 2 * MARGIN_PX - left);
  const top = MARGIN_PX + 16;
  const height = rows.length * ROW_HEIGHT_PX;
  const canvas = new SvgCanvas();
  for (let at = 0; at <= seconds; at += pickTickStep(seconds)) {
    canvas.addRect('tick', [toX(at), top, 1, height]);
    canvas.addText(`${at} s`, toX(at), top + height + 16, 'middle');
  }
  for (const [index, { name, bars }] of rows.entries()) {
    const y = top + index * ROW_HEIGHT_PX + (ROW_HEIGHT_PX - BAR_HEIGHT_PX) / 2;
    canvas.addText(name, left - 10, y + 13, 'end');
    for (const { className, label = '', ...period } of bars) {
      const [x, width] = [toX(period.from), Math.max(2, toX(period.until) - toX(period.from))];
      // Answered requests get a thinner bar, so that colour is not the only difference.
      if (className === 'answered')
        canvas.addRect(className, [x, y + 6, width, BAR_HEIGHT_PX - 12]);
      else
        canvas.addRect(
          className,
          [x, y, width, BAR_HEIGHT_PX],
          `${label || 'outage'} ${getSeconds(period)} s`,
        );
      if (pickFittingText(width, [label]) !== '')
        canvas.addText(label, x + width / 2, y + 13, 'middle');
    }
  }
  let numberX = 0;
  for (const [index, { at, text }] of measurements.events.entries()) {
    numberX = Math.max(toX(at), numberX + NUMBER_WIDTH_PX);
    canvas.addRect('moment', [toX(at), top - 4, 1, height + 4], text);
    canvas.addText(String(index + 1), numberX, top - 8, 'middle title');
  }
  return canvas.render(title, WIDTH_PX, top + height + 12 + MARGIN_PX);
}
