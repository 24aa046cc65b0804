import { expect, it } from 'vitest';
import { readAskLog, readPingLog } from '../../../src/app/drills/outage.ts';
import { recordedPings } from '../../fixtures/outage.ts';

it('has the lost samples where the outage is, and some answers before and after', () => {
  expect(readPingLog(recordedPings('link-back')).row).toEqual([
    { answered: true, from: -1.53, until: 0, samples: 15 },
    { answered: false, from: 0, until: 4.62, samples: 42 },
    { answered: true, from: 4.62, until: 6.62, samples: 20 },
  ]);
});

it('ends with lost samples while there is no answer', () => {
  expect(readPingLog(recordedPings('link-down')).row).toEqual([
    { answered: true, from: -1.43, until: 0, samples: 15 },
    { answered: false, from: 0, until: 4.49, samples: 38 },
  ]);
});

it('has all samples when none was lost, and none of an empty log', () => {
  expect(readPingLog(recordedPings('steady')).row).toEqual([
    { answered: true, from: 0, until: 1.12, samples: 11 },
  ]);
  expect(readPingLog('now 1795389525.9').row).toEqual([]);
});

it('reaches to a second silence, and has one lost sample for a question that had to wait', () => {
  const answers = (from: number, count: number): string[] =>
    Array.from({ length: count }, (_, index) => `yes ${from + index} ${from + index}`);
  const log = [...answers(100, 1), 'yes 101 109', ...answers(110, 10), 'no 120 120', 'no 121 121'];
  const { row, lost } = readAskLog([...log, ...answers(122, 60), 'now 181.5'].join('\n'));
  expect(row).toEqual([
    { answered: true, from: -1, until: 0, samples: 1 },
    { answered: false, from: 0, until: 8, samples: 1 },
    { answered: true, from: 8, until: 19, samples: 11 },
    { answered: false, from: 19, until: 21, samples: 2 },
    { answered: true, from: 21, until: 23.63, samples: 3 },
  ]);
  expect(lost).toBe(3);
});
