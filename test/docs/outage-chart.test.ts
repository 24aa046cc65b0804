import { XMLParser } from 'fast-xml-parser';
import { expect, it } from 'vitest';
import { drawTimeline } from '../../scripts/docs/outage-chart.ts';

interface Rect {
  readonly x: number;
  readonly width: number;
  readonly class: string;
  readonly title?: string;
}

/** Returns the bar segments of an SVG from left to right, and all of its text labels. */
function parseSvg(svg: string): { segments: readonly Rect[]; labels: readonly string[] } {
  const parser = new XMLParser({
    ignoreAttributes: false,
    attributeNamePrefix: '',
    parseAttributeValue: true,
    parseTagValue: false,
  });
  const { rect, text } = parser.parse(svg).svg;
  return {
    segments: rect.filter(({ title }: Rect) => title !== undefined),
    labels: text.map((element: { '#text': string }) => element['#text']),
  };
}

it('draws the phases end to end, in proportion to their duration', () => {
  const { segments, labels } = parseSvg(
    drawTimeline('The power to node1 is cut', [
      {
        name: 'power-cut',
        seconds: 20,
        recovered: true,
        parts: { detection: 10, fencing: null, stop: null, promotion: 5, start: 5, client: null },
      },
    ]),
  );
  expect(segments.map(({ title }) => title)).toEqual([
    'detection 10.0 s',
    'promotion 5.0 s',
    'start 5.0 s',
  ]);
  const [detection, promotion, start] = segments as [Rect, Rect, Rect];
  expect(detection.width).toBeCloseTo(2 * promotion.width, 0);
  expect(promotion.x).toBeCloseTo(detection.x + detection.width, 0);
  expect(start.x).toBeCloseTo(promotion.x + promotion.width, 0);
  expect(labels).toContain('20.0 s');
});

it('labels an ongoing outage and unknown phases', () => {
  const { segments, labels } = parseSvg(
    drawTimeline('Both nodes <off> & gone', [
      { name: 'both', seconds: 305.2, recovered: false, parts: null },
    ]),
  );
  expect(segments.map((segment) => [segment.class, segment.title])).toEqual([
    ['unknown', 'unknown 305.2 s'],
  ]);
  expect(labels).toContain('still down at 305.2 s');
});

it('uses one scale for all outages, including one of zero length', () => {
  const row = { recovered: true, parts: null };
  const { segments } = parseSvg(
    drawTimeline('Two', [
      { name: 'none', seconds: 0, ...row },
      { name: 'long', seconds: 900, ...row },
    ]),
  );
  const [none, long] = segments as [Rect, Rect];
  expect(none.width).toBe(0);
  expect(none.x).toBe(long.x);
  expect(long.x + long.width).toBeLessThan(860);
});
