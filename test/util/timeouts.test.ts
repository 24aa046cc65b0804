import { afterEach, expect, it, vi } from 'vitest';
import { runLocally } from '../../src/util/local-runner.ts';
import { getRemainingTimeout, scaleTimeout } from '../../src/util/timeouts.ts';
import { waitFor } from '../../src/util/wait.ts';

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

it.each([
  ['1', 15, 15],
  ['100', 15, 1500],
  ['1.1', 10, 11],
  ['2.5', 5, 13],
  ['2', 0.1, 0.2],
  ['3', 0, 0],
  ['3', Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY],
])('with the scale %j, turns a timeout of %d into %d', (scale, timeout, expected) => {
  vi.stubEnv('HALAB_TIMEOUT_SCALE', scale);
  expect(scaleTimeout(timeout)).toBe(expected);
});

it.each(['0', '0.5', '101', '-2', 'slow', '2x', '0x10', '1e1', ' '])(
  'rejects the scale %j as a usage error',
  (scale) => {
    vi.stubEnv('HALAB_TIMEOUT_SCALE', scale);
    expect(() => scaleTimeout(1)).toThrow(expect.objectContaining({ exitCode: 2 }));
  },
);

it('subtracts elapsed time from the scaled timeout', () => {
  vi.stubEnv('HALAB_TIMEOUT_SCALE', '10');
  expect(scaleTimeout(getRemainingTimeout(15, 40))).toBe(110);
});

it('gives a local command the scaled timeout', async () => {
  vi.stubEnv('HALAB_TIMEOUT_SCALE', '20');
  const result = await runLocally(['sleep', '600'], { timeoutMs: 20 });
  expect(result.timedOut).toBe(true);
  expect(result.durationMs).toBeGreaterThan(390);
});

it.each([
  [{}, 3000],
  [{ scale: false }, 1000],
])('with the options %j, polls for %d ms', async (options, expectedMs) => {
  vi.stubEnv('HALAB_TIMEOUT_SCALE', '3');
  let nowMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const poll = (): null => {
    nowMs += 500;
    return null;
  };
  await waitFor(poll, { timeoutMs: 1000, intervalMs: 0, ...options });
  expect(nowMs).toBe(expectedMs);
});
