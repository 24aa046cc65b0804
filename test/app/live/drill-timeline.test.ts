import { XMLParser } from 'fast-xml-parser';
import { expect, it } from 'vitest';
import { drawOutage, type SeenOutage } from '../../../src/app/live/drill-timeline.ts';
import { recordedOutage } from '../../fixtures/outage.ts';

interface Shape {
  readonly class: string;
  readonly x: number;
  readonly width: number;
  readonly title?: string;
  readonly d: string;
  readonly '#text': string;
}

/** What a picture shows: the parts of its bar, where each stroke of a kind stands, and all words. */
function drawn(outage: SeenOutage) {
  const parser = new XMLParser({
    ...{ ignoreAttributes: false, attributeNamePrefix: '' },
    ...{ parseAttributeValue: true, parseTagValue: false },
    isArray: (name) => name === 'path',
  });
  const svg = drawOutage('The cable is pulled', outage);
  const { rect, path, text }: Record<'rect' | 'path' | 'text', Shape[]> = parser.parse(svg).svg;
  return {
    pieces: rect.filter(({ title }) => title !== undefined),
    strokes: (look: string): number[] =>
      path
        .filter((one) => one.class === look)
        .flatMap(({ d }) => [...d.matchAll(/M([\d.]+) [\d.]+h2v/g)].map(([, x]) => Number(x))),
    words: text.map((one) => one['#text']),
  };
}

it('draws a stroke for each sample: the lost ones under the parts of the outage, the answered beside', () => {
  const { pieces, strokes, words } = drawn(recordedOutage('link-back'));
  const [detection, start] = pieces as [Shape, Shape];
  expect([detection.title, start.title]).toEqual(['detection 3.3 s', 'start 1.3 s']);
  const isUnder = (x: number): boolean => x >= detection.x && x <= start.x + start.width;
  expect(strokes('lost').map(isUnder)).toEqual(Array(42).fill(true));
  expect(strokes('answered').map(isUnder)).toEqual(Array(35).fill(false));
  expect(words).toEqual(
    expect.arrayContaining(['fault felt', 'first answer after 4.6 s', '42 lost']),
  );
});

it('has no first answer where none came', () => {
  const { words } = drawn(recordedOutage('link-down'));
  expect(words).toContain('Still no answer after 4.5 s');
  expect(words.join()).not.toContain('first answer');
});

it('draws the samples alone where there was no outage', () => {
  const { pieces, strokes, words } = drawn(recordedOutage('steady'));
  expect([pieces.length, strokes('answered').length, strokes('lost').length]).toEqual([0, 11, 0]);
  expect(words).toContain('no outage');
  expect(words).not.toContain('fault felt');
});

it('stays small however long the outage is', () => {
  const row = [{ answered: false, from: 0, until: 900, samples: 9000 }];
  const { strokes, words } = drawn({ client: 'storage', seconds: 900, parts: null, row });
  expect(strokes('lost').length).toBeLessThan(250);
  expect(words).toContain('9000 lost');
});
