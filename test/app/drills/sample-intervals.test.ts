import { expect, it } from 'vitest';
import { simulateCommands } from '../../fixtures/outage.ts';

const succeed = (count: number) => Array.from({ length: count }, () => [true, 0] as const);
const failed = [false, 0] as const;

it('ends with lost samples while the outage lasts', () => {
  expect(simulateCommands([...succeed(20), failed, failed], 1).intervals).toEqual([
    { answered: true, from: -2, until: 0, samples: 2 },
    { answered: false, from: 0, until: 2, samples: 2 },
  ]);
});

it('covers all samples if none was lost, and none for an empty log', () => {
  expect(simulateCommands(succeed(11)).intervals).toEqual([
    { answered: true, from: 0, until: 10, samples: 11 },
  ]);
  expect(simulateCommands([]).intervals).toEqual([]);
});

it('extends to a second gap, and counts a slow command as one lost sample', () => {
  const { intervals, lost } = simulateCommands([
    ...succeed(1),
    [true, 8],
    ...succeed(10),
    failed,
    failed,
    ...succeed(60),
  ]);
  expect(intervals).toEqual([
    { answered: true, from: -1, until: 0, samples: 1 },
    { answered: false, from: 0, until: 8, samples: 1 },
    { answered: true, from: 8, until: 19, samples: 11 },
    { answered: false, from: 19, until: 21, samples: 2 },
    { answered: true, from: 21, until: 23.63, samples: 3 },
  ]);
  expect(lost).toBe(3);
});
