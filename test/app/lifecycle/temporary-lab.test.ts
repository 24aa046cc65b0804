import { afterEach, beforeEach, expect, it } from 'vitest';
import { type TemporaryLab, withTemporaryLab } from '../../../src/app/lifecycle/temporary-lab.ts';
import {
  createLabState,
  type LabPurpose,
  labExists,
  readLab,
  writeLab,
} from '../../../src/lab/state/lab.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../../cli/isolated-halab.ts';

let halab: IsolatedHalab;
beforeEach(() => {
  halab = createIsolatedHalab();
});
afterEach(() => halab.remove());

const createLab = (purpose: LabPurpose) => writeLab(createLabState('smoke', { purpose }));
const lab: TemporaryLab = { labName: 'smoke', purpose: 'lesson-smoke' };
const options = { keep: false, emit: () => {}, create: () => createLab('lesson-smoke') };

it.each([
  ['lesson-smoke', true, true, true],
  ['lesson-smoke', true, false, false],
  ['lesson-smoke', false, true, false],
  ['incident-smoke', true, true, false],
] as const)(
  'given a kept %s lab (keep: %s, fits: %s), reuses it: %s',
  async (purpose, keep, fits, expected) => {
    createLab(purpose);
    const seen = await withTemporaryLab(
      { ...lab, canReuse: () => fits },
      { ...options, keep },
      async (isReused) => [isReused, readLab('smoke').state.purpose],
    );
    expect(seen).toEqual([expected, 'lesson-smoke']);
    expect(labExists('smoke')).toBe(keep);
  },
);

it('does not let a second run delete the lab of the first', () =>
  withTemporaryLab(lab, options, async () => {
    await expect(withTemporaryLab(lab, options, async () => {})).rejects.toThrow(
      'Another halab process',
    );
    expect(labExists('smoke')).toBe(true);
  }));

it('keeps a lab that the user created under the same name during the run', async () => {
  await expect(withTemporaryLab(lab, options, async () => createLab('course'))).rejects.toThrow(
    'did not create',
  );
  expect(labExists('smoke')).toBe(true);
});
