import { expect, test } from 'vitest';
import { waitFor } from '../../src/util/wait.ts';

test('polls until there is a result', async () => {
  let attempts = 0;
  const result = await waitFor(() => (++attempts === 3 ? 'yes' : null), {
    timeoutMs: 5000,
    intervalMs: 1,
  });
  expect([result, attempts]).toEqual(['yes', 3]);
});

test('polls at least once and returns null after the timeout', async () => {
  let attempts = 0;
  const poll = () => {
    attempts++;
    return null;
  };
  expect(await waitFor(poll, { timeoutMs: 0, intervalMs: 1 })).toBeNull();
  expect(attempts).toBe(1);
});

test('treats false as a result', async () => {
  expect(await waitFor(async () => false, { timeoutMs: 0, intervalMs: 1 })).toBe(false);
});

test("passes the last attempt's duration to an interval function", async () => {
  const durations: number[] = [];
  await waitFor(() => (durations.length === 2 ? 'done' : null), {
    timeoutMs: 5000,
    intervalMs: (durationMs) => {
      durations.push(durationMs);
      return 1;
    },
  });
  expect(durations.every((durationMs) => durationMs >= 0)).toBe(true);
});

test('returns immediately on abort, even during a long interval', async () => {
  const controller = new AbortController();
  setTimeout(() => controller.abort(), 20);
  // If the abort were ignored, this would run into the test's timeout.
  const forever = { timeoutMs: Number.POSITIVE_INFINITY, intervalMs: 2 ** 31 - 1 };
  expect(await waitFor(() => null, { ...forever, signal: controller.signal })).toBeNull();
});
