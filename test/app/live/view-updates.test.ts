import { expect, it } from 'vitest';
import type { LabView } from '../../../src/app/live/lab-view.ts';
import { applyUpdate, diffViews, isCompleteView } from '../../../src/app/live/view-updates.ts';
import { recordedState } from '../../fixtures/load.ts';
import { buildTestView } from './view-builder.ts';

const started = buildTestView(recordedState('vip-started'));
const getUpdateTypes = (previous: LabView | null, current: LabView): string[] =>
  diffViews(previous, current).map(({ type }) => type);

it('sends all fields first, and then only those that changed', () => {
  expect(getUpdateTypes(null, started)).toEqual([
    'cluster',
    'course',
    'activity',
    'client',
    'tick',
  ]);
  expect(getUpdateTypes(started, structuredClone(started))).toEqual(['tick']);
  const withClient = { ...started, client: { from: 'storage', results: ['lost' as const] } };
  expect(getUpdateTypes(started, withClient)).toEqual(['client', 'tick']);
});

it('rebuilds each view from its updates', () => {
  let received: Partial<LabView> = {};
  let previous: LabView | null = null;
  for (const current of [started, buildTestView(recordedState('one-node-down')), started]) {
    received = diffViews(previous, current).reduce(applyUpdate, received);
    expect(received).toEqual(current);
    previous = current;
  }
});

it('treats a view as incomplete while an update is missing', () => {
  const [, ...others] = diffViews(null, started);
  expect(isCompleteView(others.reduce(applyUpdate, {}))).toBe(false);
  expect(isCompleteView(started)).toBe(true);
});
