import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { PollScheduler } from '../../../src/app/live/poll-scheduler.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

/** Simulates polls of the given duration with constant changes. Returns the pause after each. */
function simulatePolls(scheduler: PollScheduler, count: number, durationMs: number): number[] {
  return Array.from({ length: count }, () => {
    const end = scheduler.startPoll();
    vi.advanceTimersByTime(durationMs);
    end();
    scheduler.markDirty();
    const pause = scheduler.getDelayMs();
    vi.advanceTimersByTime(pause);
    return pause;
  });
}

it('polls quickly during a failover, then slows down, and speeds up again after a quiet period', () => {
  vi.advanceTimersByTime(100_000);
  const scheduler = new PollScheduler(1000, 10);
  expect(scheduler.getDelayMs()).toBeLessThanOrEqual(0);
  for (const _ of ['at first', 'after a quiet period']) {
    const pauses = simulatePolls(scheduler, 20, 1000);
    expect(pauses.slice(0, 10)).toEqual(Array(10).fill(1000));
    expect(pauses.at(-1)).toBeCloseTo(11_500);
    vi.advanceTimersByTime(120_000);
  }
});

it.each([
  [10, 1000],
  [2, 100],
])('uses less than %d percent of the time, even in bursts', (percent, durationMs) => {
  const scheduler = new PollScheduler(1000, percent);
  const from = performance.now();
  for (let burst = 0; burst < 100; burst++) {
    simulatePolls(scheduler, 4, durationMs);
    vi.advanceTimersByTime(12 * durationMs);
  }
  expect((100 * 400 * durationMs) / (performance.now() - from)).toBeLessThan(percent);
});

it('polls once a minute and is idle when nothing changes', () => {
  const scheduler = new PollScheduler(1000, 10);
  const end = scheduler.startPoll();
  vi.advanceTimersByTime(2000);
  end();
  expect([scheduler.isDirty(), scheduler.isIdle(), scheduler.getDelayMs()]).toEqual([
    false,
    true,
    60_000,
  ]);
  scheduler.markDirty();
  expect(scheduler.isIdle()).toBe(false);
});

it.each([10, 2])(
  'does not charge the budget for waiting on a hung node (%d percent)',
  (percent) => {
    expect(simulatePolls(new PollScheduler(1000, percent), 3, 10_000)).toEqual([5000, 5000, 5000]);
  },
);

it('makes a poll due immediately after a reset', () => {
  const scheduler = new PollScheduler(1000, 10);
  simulatePolls(scheduler, 20, 1000);
  scheduler.startPoll()();
  scheduler.reset();
  expect(scheduler.getDelayMs()).toBeLessThanOrEqual(0);
});
