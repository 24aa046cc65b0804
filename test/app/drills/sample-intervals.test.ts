import { expect, it } from 'vitest';
import { parseCommandLog, parsePingLog } from '../../../src/app/drills/outage.ts';
import { recordedPings } from '../../fixtures/outage.ts';

it('covers the lost samples and some replies before and after them', () => {
  expect(parsePingLog(recordedPings('link-back')).intervals).toEqual([
    { answered: true, from: -1.53, until: 0, samples: 15 },
    { answered: false, from: 0, until: 4.62, samples: 42 },
    { answered: true, from: 4.62, until: 6.62, samples: 20 },
  ]);
});

it('ends with lost samples while the outage lasts', () => {
  expect(parsePingLog(recordedPings('link-down')).intervals).toEqual([
    { answered: true, from: -1.43, until: 0, samples: 15 },
    { answered: false, from: 0, until: 4.49, samples: 38 },
  ]);
});

it('covers all samples if none was lost, and none for an empty log', () => {
  expect(parsePingLog(recordedPings('steady')).intervals).toEqual([
    { answered: true, from: 0, until: 1.12, samples: 11 },
  ]);
  expect(parsePingLog('now 1795389525.9').intervals).toEqual([]);
});

it('extends to a second gap, and counts a slow command as one lost sample', () => {
  const successes = (from: number, count: number): string[] =>
    Array.from({ length: count }, (_, index) => `yes ${from + index} ${from + index}`);
  const log = [
    ...successes(100, 1),
    'yes 101 109',
    ...successes(110, 10),
    'no 120 120',
    'no 121 121',
  ];
  const { intervals, lost } = parseCommandLog(
    [...log, ...successes(122, 60), 'now 181.5'].join('\n'),
  );
  expect(intervals).toEqual([
    { answered: true, from: -1, until: 0, samples: 1 },
    { answered: false, from: 0, until: 8, samples: 1 },
    { answered: true, from: 8, until: 19, samples: 11 },
    { answered: false, from: 19, until: 21, samples: 2 },
    { answered: true, from: 21, until: 23.63, samples: 3 },
  ]);
  expect(lost).toBe(3);
});
