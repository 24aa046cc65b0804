import { XMLParser } from 'fast-xml-parser';
import { expect, it } from 'vitest';
import { drawOutage, type MeasuredOutage } from '../../../src/app/live/drill-timeline.ts';
import { recordedOutage } from '../../fixtures/outage.ts';

interface Shape {
  readonly class: string;
  readonly x: number;
  readonly width: number;
  readonly title?: string;
  readonly d: string;
  readonly '#text': string;
}

/**
 * Draws an outage and returns its phase bars, the x positions of its sample marks and its labels.
 */
function drawAndParse(outage: MeasuredOutage) {
  const parser = new XMLParser({
    ...{ ignoreAttributes: false, attributeNamePrefix: '' },
    ...{ parseAttributeValue: true, parseTagValue: false },
    isArray: (name) => name === 'path',
  });
  const svg = drawOutage('The cable is pulled', outage);
  const { rect, path, text }: Record<'rect' | 'path' | 'text', Shape[]> = parser.parse(svg).svg;
  return {
    pieces: rect.filter(({ title }) => title !== undefined),
    strokes: (className: string): number[] =>
      path
        .filter((shape) => shape.class === className)
        .flatMap(({ d }) => [...d.matchAll(/M([\d.]+) [\d.]+h2v/g)].map(([, x]) => Number(x))),
    labels: text.map((shape) => shape['#text']),
  };
}

it('draws lost samples below the outage phases and answered samples outside them', () => {
  const { pieces, strokes, labels } = drawAndParse(recordedOutage('link-back'));
  const [detection, start] = pieces as [Shape, Shape];
  expect([detection.title, start.title]).toEqual(['detection 3.3 s', 'start 1.8 s']);
  const isUnder = (x: number): boolean => x >= detection.x && x <= start.x + start.width;
  expect(strokes('lost').map(isUnder)).toEqual(Array(46).fill(true));
  expect(strokes('answered').map(isUnder)).toEqual(Array(33).fill(false));
  expect(labels).toEqual(
    expect.arrayContaining(['outage starts', 'first response after 5.1 s', '46 lost']),
  );
});

it('shows no first response and no phases if the client never got one', () => {
  const { labels } = drawAndParse(recordedOutage('link-down'));
  expect(labels).toContain('Service still down after 4.9 s');
  expect(labels.join()).not.toMatch(/first response|phases unknown/);
});

it('draws only the samples if there was no outage', () => {
  const { pieces, strokes, labels } = drawAndParse(recordedOutage('steady'));
  expect([pieces.length, strokes('answered').length, strokes('lost').length]).toEqual([0, 16, 0]);
  expect(labels).toContain('no outage');
  expect(labels).not.toContain('outage starts');
});

it('limits the number of marks for a long outage', () => {
  const intervals = [{ answered: false, from: 0, until: 900, samples: 9000 }];
  const { strokes, labels } = drawAndParse({
    client: 'storage',
    longestSeconds: 900,
    parts: null,
    intervals,
  });
  expect(strokes('lost').length).toBeLessThan(250);
  expect(labels).toContain('9000 lost');
});
