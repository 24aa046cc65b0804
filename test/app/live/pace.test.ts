import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Pace } from '../../../src/app/live/pace.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

/** Looks that take so many milliseconds each, while something changes all the time. @returns the pause after each. */
function pausesOf(pace: Pace, count: number, took: number): number[] {
  return Array.from({ length: count }, () => {
    const end = pace.begin();
    vi.advanceTimersByTime(took);
    end();
    pace.stir();
    const pause = pace.dueIn();
    vi.advanceTimersByTime(pause);
    return pause;
  });
}

it('follows a failover closely, then slows down, and is quick again after a rest', () => {
  vi.advanceTimersByTime(100_000);
  const pace = new Pace(1000, 10);
  expect(pace.dueIn()).toBeLessThanOrEqual(0);
  for (const _ of ['at first', 'after a rest']) {
    const pauses = pausesOf(pace, 20, 1000);
    expect(pauses.slice(0, 10)).toEqual(Array(10).fill(1000));
    expect(pauses.at(-1)).toBeCloseTo(11_500);
    vi.advanceTimersByTime(120_000);
  }
});

it.each([
  [10, 1000],
  [2, 100],
])('takes less than %d percent of the time, in bursts too', (percent, took) => {
  const pace = new Pace(1000, percent);
  const from = performance.now();
  for (let burst = 0; burst < 100; burst++) {
    pausesOf(pace, 4, took);
    vi.advanceTimersByTime(12 * took);
  }
  expect((100 * 400 * took) / (performance.now() - from)).toBeLessThan(percent);
});

it('hardly ever looks without a change, and has time for other things then', () => {
  const pace = new Pace(1000, 10);
  const end = pace.begin();
  vi.advanceTimersByTime(2000);
  end();
  expect([pace.hasStirred(), pace.isIdle(), pace.dueIn()]).toEqual([false, true, 60_000]);
  pace.stir();
  expect(pace.isIdle()).toBe(false);
});

it.each([10, 2])('does not pay for waiting on a node that hangs, with %d percent', (percent) => {
  expect(pausesOf(new Pace(1000, percent), 3, 10_000)).toEqual([5000, 5000, 5000]);
});

it('looks at once when what it has seen is forgotten', () => {
  const pace = new Pace(1000, 10);
  pausesOf(pace, 20, 1000);
  pace.begin()();
  pace.forget();
  expect(pace.dueIn()).toBeLessThanOrEqual(0);
});
