import { expect, it } from 'vitest';
import { turnsACheck } from '../../../src/app/live/answers.ts';
import type { ClusterState } from '../../../src/cluster/state.ts';
import { checkSchema } from '../../../src/course/checks/index.ts';
import type { Task } from '../../../src/course/lesson.ts';
import { on, varied } from '../../course/checks/varied.ts';
import { machines } from '../../fixtures/load.ts';

const run = 'cat page';
const check = checkSchema.parse({
  answer: { what: 'The page', run, on: 'storage', says: 'hello' },
});
const task = { checks: [check] } as unknown as Task;
const saying = (output: string): ClusterState =>
  varied('vip-started', (draft) => {
    on(draft, 'storage').answers = { [run]: { output, exitCode: 0 } };
  });

it.each([
  ['nothing', 'hello', true],
  ['hello', 'nothing', true],
  ['hello at 1', 'hello at 2', false],
  ['nothing at 1', 'nothing at 2', false],
])('from %j to %j a check turns: %s', (before, now, turns) => {
  expect(turnsACheck({ state: saying(before), task }, saying(now), machines)).toBe(turns);
});

it('keeps the answers of a machine that was not asked', () => {
  const nobody = { observedAt: 0, machines: {} };
  expect(turnsACheck({ state: saying('hello'), task }, nobody, machines)).toBe(false);
});
