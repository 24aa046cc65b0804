import { XMLParser } from 'fast-xml-parser';
import { expect, it } from 'vitest';
import { drawTimeline } from '../../../src/app/drills/timeline.ts';

interface Rect {
  readonly x: number;
  readonly width: number;
  readonly class: string;
  readonly title?: string;
}

/** What a picture shows: its bars' pieces from left to right, and all words in it. */
function read(svg: string): { pieces: readonly Rect[]; words: readonly string[] } {
  const parser = new XMLParser({
    ignoreAttributes: false,
    attributeNamePrefix: '',
    parseAttributeValue: true,
    parseTagValue: false,
  });
  const { rect, text } = parser.parse(svg).svg;
  return {
    pieces: rect.filter(({ title }: Rect) => title !== undefined),
    words: text.map((one: { '#text': string }) => one['#text']),
  };
}

it('draws the parts of an outage one after the other, as long as they took', () => {
  const { pieces, words } = read(
    drawTimeline('The power of node1 is cut', [
      {
        name: 'power-cut',
        seconds: 20,
        recovered: true,
        parts: { detection: 10, fencing: null, promotion: 5, start: 5 },
      },
    ]),
  );
  expect(pieces.map(({ title }) => title)).toEqual([
    'detection 10.0 s',
    'promotion 5.0 s',
    'start 5.0 s',
  ]);
  const [detection, promotion, start] = pieces as [Rect, Rect, Rect];
  expect(detection.width).toBeCloseTo(2 * promotion.width, 0);
  expect(promotion.x).toBeCloseTo(detection.x + detection.width, 0);
  expect(start.x).toBeCloseTo(promotion.x + promotion.width, 0);
  expect(words).toContain('20.0 s');
});

it('says that an outage was not over, and nothing of parts that are not known', () => {
  const { pieces, words } = read(
    drawTimeline('Both nodes <off> & gone', [
      { name: 'both', seconds: 305.2, recovered: false, parts: null },
    ]),
  );
  expect(pieces.map((piece) => [piece.class, piece.title])).toEqual([
    ['unknown', 'not known 305.2 s'],
  ]);
  expect(words).toContain('not over after 305.2 s');
});

it('draws all on one scale, also an outage of no length', () => {
  const row = { recovered: true, parts: null };
  const { pieces } = read(
    drawTimeline('Two', [
      { name: 'none', seconds: 0, ...row },
      { name: 'long', seconds: 900, ...row },
    ]),
  );
  const [none, long] = pieces as [Rect, Rect];
  expect(none.width).toBe(0);
  expect(none.x).toBe(long.x);
  expect(long.x + long.width).toBeLessThan(860);
});
