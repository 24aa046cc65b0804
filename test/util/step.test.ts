import { expect, test } from 'vitest';
import { ExitCode, HalabError } from '../../src/util/errors.ts';
import type { WorkEvent } from '../../src/util/events.ts';
import { runStep } from '../../src/util/step.ts';

const recordEvents = (): { events: WorkEvent[]; emit: (event: WorkEvent) => void } => {
  const events: WorkEvent[] = [];
  return { events, emit: (event) => events.push(event) };
};

test('emits start, progress and done events and returns the result', async () => {
  const { events, emit } = recordEvents();
  const step = {
    step: 'boil',
    title: 'Boiling',
    estimateSeconds: 3,
    outcome: (n: number) => `${n} eggs`,
  };
  const eggs = await runStep(emit, step, async (reportProgress) => {
    reportProgress('bubbles', 0.5);
    return 2;
  });
  expect(eggs).toBe(2);
  expect(events).toEqual([
    { type: 'step-started', step: 'boil', title: 'Boiling', estimateSeconds: 3 },
    { type: 'step-progress', step: 'boil', text: 'bubbles', fraction: 0.5 },
    { type: 'step-done', step: 'boil', seconds: expect.any(Number), text: '2 eggs' },
  ]);
});

test('emits a failure if `failure` rejects the result', async () => {
  const { events, emit } = recordEvents();
  const failure = (eggs: number) => (eggs < 3 ? 'too few' : null);
  expect(await runStep(emit, { step: 'boil', title: 'Boiling', failure }, async () => 2)).toBe(2);
  expect(events.at(-1)).toEqual({ type: 'step-failed', step: 'boil', text: 'too few' });
  await runStep(emit, { step: 'boil', title: 'Boiling', failure }, async () => 3);
  expect(events.at(-1)).toMatchObject({ type: 'step-done' });
});

test.each([
  ['failed', new Error('no gas')],
  ['interrupted', new HalabError('Interrupted.', { exitCode: ExitCode.interrupted })],
])('emits "%s" and rethrows the error', async (text, error) => {
  const { events, emit } = recordEvents();
  const work = runStep(emit, { step: 'boil', title: 'Boiling' }, () => Promise.reject(error));
  await expect(work).rejects.toBe(error);
  expect(events.at(-1)).toEqual({ type: 'step-failed', step: 'boil', text });
});
