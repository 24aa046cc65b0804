import { expect, it } from 'vitest';
import { decideWait, findBrokenHold, type Poll } from '../../src/trial/patience.ts';
import type { Expectation } from '../../src/trial/steps.ts';

const kinds: Record<string, Partial<Poll>> = {
  '+': { result: 'met' },
  B: { result: 'met', isBusy: true },
  '-': {},
  b: { isBusy: true },
  x: { isExplained: true },
  '?': { result: 'undecided', isUnread: true },
};

/** Creates a poll every 10 s, one for each letter of `kinds`. */
const createPolls = (letters: string): Poll[] =>
  [...letters].map((letter, index) => ({
    ...{ seconds: 10 * index, isBusy: false, isUnread: false, isExplained: false },
    result: 'unmet',
    ...kinds[letter],
  }));

const drill = { patience: { timeoutSeconds: 60 } };

it.each<[string, string, Partial<Expectation>, string | null]>([
  ['one poll', '+', {}, null],
  ['two polls of an idle cluster', '++', {}, 'met'],
  ['a cluster that is still busy', 'BBB', {}, null],
  ['a cluster that the fault blocks', 'BBBB', {}, 'met'],
  ['a hold that has not ended', '+?+', { holdSeconds: 30 }, null],
  ['a hold with an unread poll', '+?++', { holdSeconds: 30 }, 'met'],
  ['a stable time that has started again', '++-++', { stableSeconds: 20 }, null],
  ['a cluster that has been idle for 40 s', 'bbbb----', {}, null],
  ['a cluster that has been idle for 50 s', 'bbbb-----', {}, 'given up'],
  ['a known cause', 'xxx', {}, 'given up'],
  ['missing evidence', '????????', {}, null],
  ['a drill before its timeout', 'xxxxxx', drill, null],
  ['a drill at its timeout', 'bbbbbbb', drill, 'given up'],
  ['a drill that cannot be read at its timeout', 'bbbbbb?', drill, null],
])('decides on %s during a fault', (_, letters, settings, decision) => {
  expect(decideWait(createPolls(letters), { type: 'expect', ...settings }, true)).toBe(decision);
});

it.each([
  ['-++-', 20],
  ['B-', null],
  ['+?', null],
])('finds that the polls %s have broken a hold after %s s', (letters, seconds) => {
  expect(findBrokenHold(createPolls(letters), { type: 'expect', holdSeconds: 60 })).toBe(seconds);
});
