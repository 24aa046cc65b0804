import { expect, test } from 'vitest';
import { waitFor } from '../../src/util/wait.ts';

test('asks until there is an answer', async () => {
  let asked = 0;
  const answer = await waitFor(() => (++asked === 3 ? 'yes' : null), {
    timeoutMs: 5000,
    intervalMs: 1,
  });
  expect([answer, asked]).toEqual(['yes', 3]);
});

test('asks at least once, and gives up when the limit is over', async () => {
  let asked = 0;
  const ask = () => {
    asked++;
    return null;
  };
  expect(await waitFor(ask, { timeoutMs: 0, intervalMs: 1 })).toBeNull();
  expect(asked).toBe(1);
});

test('false is an answer', async () => {
  expect(await waitFor(async () => false, { timeoutMs: 0, intervalMs: 1 })).toBe(false);
});

test('a pause may depend on what the answer took', async () => {
  const took: number[] = [];
  await waitFor(() => (took.length === 2 ? 'done' : null), {
    timeoutMs: 5000,
    intervalMs: (milliseconds) => {
      took.push(milliseconds);
      return 1;
    },
  });
  expect(took.every((milliseconds) => milliseconds >= 0)).toBe(true);
});

test('an abort ends the waiting at once, also in a long pause', async () => {
  const controller = new AbortController();
  setTimeout(() => controller.abort(), 20);
  // Else it would end with the test's own time limit.
  const forever = { timeoutMs: Number.POSITIVE_INFINITY, intervalMs: 2 ** 31 - 1 };
  expect(await waitFor(() => null, { ...forever, signal: controller.signal })).toBeNull();
});
