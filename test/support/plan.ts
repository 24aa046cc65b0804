import { expect } from 'vitest';
import type { WorkEvent } from '../../src/util/events.ts';

/** Checks that the work has reached every announced stage in order. Returns the stages' titles. */
export function expectPlanFollowed(events: readonly WorkEvent[]): string[] {
  const announced = events.flatMap((event) => (event.type === 'plan' ? event.stages : []));
  const reached = events.flatMap((event) => (event.type === 'stage-started' ? event.title : []));
  expect(announced).not.toEqual([]);
  expect(reached).toEqual(announced.map(({ title }) => title));
  return reached;
}
