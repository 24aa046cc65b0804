import { expect, it } from 'vitest';
import { afterLiveEvent, eventsBetween, isWhole } from '../../../src/app/live/events.ts';
import type { LabNow } from '../../../src/app/live/now.ts';
import { recordedState } from '../../fixtures/load.ts';
import { pictureOf } from './scene.ts';

const started = pictureOf(recordedState('vip-started'));
const typesBetween = (before: LabNow | null, now: LabNow): string[] =>
  eventsBetween(before, now).map(({ type }) => type);

it('tells a newcomer everything, and then what has changed', () => {
  expect(typesBetween(null, started)).toEqual(['observed', 'judged', 'worked', 'sampled', 'now']);
  expect(typesBetween(started, structuredClone(started))).toEqual(['now']);
  const asked = { ...started, client: { from: 'storage', marks: ['lost' as const] } };
  expect(typesBetween(started, asked)).toEqual(['sampled', 'now']);
});

it('makes the same pictures of the events again', () => {
  let known: Partial<LabNow> = {};
  let before: LabNow | null = null;
  for (const now of [started, pictureOf(recordedState('one-node-down')), started]) {
    known = eventsBetween(before, now).reduce(afterLiveEvent, known);
    expect(known).toEqual(now);
    before = now;
  }
});

it('has no picture while a part of it is missing', () => {
  const [, ...others] = eventsBetween(null, started);
  expect(isWhole(others.reduce(afterLiveEvent, {}))).toBe(false);
  expect(isWhole(started)).toBe(true);
});
