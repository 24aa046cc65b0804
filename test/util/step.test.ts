import { expect, test } from 'vitest';
import { ExitCode, HalabError } from '../../src/util/errors.ts';
import type { WorkEvent } from '../../src/util/events.ts';
import { inStep } from '../../src/util/step.ts';

const heard = (): { events: WorkEvent[]; emit: (event: WorkEvent) => void } => {
  const events: WorkEvent[] = [];
  return { events, emit: (event) => events.push(event) };
};

test('a step tells that it has begun, how it gets on and that it is done, and gives what the work gives', async () => {
  const { events, emit } = heard();
  const step = {
    step: 'boil',
    title: 'Boiling',
    estimateSeconds: 3,
    outcome: (n: number) => `${n} eggs`,
  };
  const eggs = await inStep(emit, step, async (say) => {
    say('bubbles', 0.5);
    return 2;
  });
  expect(eggs).toBe(2);
  expect(events).toEqual([
    { type: 'step-started', step: 'boil', title: 'Boiling', estimateSeconds: 3 },
    { type: 'step-progress', step: 'boil', text: 'bubbles', fraction: 0.5 },
    { type: 'step-done', step: 'boil', seconds: expect.any(Number), text: '2 eggs' },
  ]);
});

test('a step whose work came to its end may have failed all the same', async () => {
  const { events, emit } = heard();
  const failure = (eggs: number) => (eggs < 3 ? 'too few' : null);
  expect(await inStep(emit, { step: 'boil', title: 'Boiling', failure }, async () => 2)).toBe(2);
  expect(events.at(-1)).toEqual({ type: 'step-failed', step: 'boil', text: 'too few' });
  await inStep(emit, { step: 'boil', title: 'Boiling', failure }, async () => 3);
  expect(events.at(-1)).toMatchObject({ type: 'step-done' });
});

test.each([
  ['failed', new Error('no gas')],
  ['interrupted', new HalabError('Interrupted.', { exitCode: ExitCode.interrupted })],
])('a step that ends early tells that it %s, and passes the error on', async (text, error) => {
  const { events, emit } = heard();
  const work = inStep(emit, { step: 'boil', title: 'Boiling' }, () => Promise.reject(error));
  await expect(work).rejects.toBe(error);
  expect(events.at(-1)).toEqual({ type: 'step-failed', step: 'boil', text });
});
