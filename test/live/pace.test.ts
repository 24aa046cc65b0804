import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Pace } from '../../src/live/pace.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

/** A look that takes two seconds. */
function look(pace: Pace): void {
  const end = pace.begin();
  vi.advanceTimersByTime(2000);
  end();
}

it('looks again soon after a change, then less and less often, and hardly ever without one', () => {
  vi.advanceTimersByTime(100_000);
  const pace = new Pace(1000, 10);
  expect(pace.dueIn()).toBeLessThanOrEqual(0);
  const pauses = Array.from({ length: 20 }, () => {
    look(pace);
    pace.stir();
    const pause = pace.dueIn();
    vi.advanceTimersByTime(pause);
    return pause;
  });
  expect(pauses.slice(0, 4)).toEqual([1000, 2000, 3000, 4000]);
  expect(pauses.at(-1)).toBe(18_000);
  look(pace);
  expect(pace.hasStirred()).toBe(false);
  expect(pace.dueIn()).toBe(60_000);
});

it.each([10, 2])('takes no more than %d percent of the time, however much changes', (percent) => {
  const pace = new Pace(1000, percent);
  for (let turn = 0; turn < 20; turn++) {
    vi.advanceTimersByTime(Math.max(0, pace.dueIn()));
    const end = pace.begin();
    vi.advanceTimersByTime(200);
    end();
    vi.advanceTimersByTime(1);
    pace.stir();
  }
  expect((100 * 200) / (201 + pace.dueIn())).toBeCloseTo(percent);
});

it('does not rest for longer on fast machines when a look has waited for one that hangs', () => {
  const [slow, fast] = [10, 2].map((percent) => new Pace(1000, percent).restAfter(10_000, 1));
  expect(slow).toBe(10_000);
  expect(fast).toBeLessThan(11_000);
});
