import { expect, it } from 'vitest';
import { changesCheckOutcome } from '../../../src/app/live/outcome-change.ts';
import { checkSchema } from '../../../src/checks/index.ts';
import type { ClusterState } from '../../../src/cluster/state.ts';
import type { Task } from '../../../src/course/model/lesson.ts';
import { editState, getMachine } from '../../checks/state-builder.ts';
import { machines } from '../../fixtures/load.ts';

const run = 'cat page';
const check = checkSchema.parse({
  command: { description: 'The page', run, on: 'storage', matches: 'hello' },
});
const task = { checks: [check] } as unknown as Task;
const stateWithOutput = (output: string): ClusterState =>
  editState('vip-started', (draft) => {
    getMachine(draft, 'storage').commandOutputs = { [run]: { output, exitCode: 0 } };
  });

it.each([
  ['nothing', 'hello', true],
  ['hello', 'nothing', true],
  ['hello at 1', 'hello at 2', false],
  ['nothing at 1', 'nothing at 2', false],
])('when the output goes from %j to %j, the outcome changes: %s', (before, after, changes) => {
  expect(
    changesCheckOutcome({ state: stateWithOutput(before), task }, stateWithOutput(after), machines),
  ).toBe(changes);
});

it('keeps the previous output of a machine that is not in the update', () => {
  const emptyUpdate = { observedAt: 0, machines: {} };
  expect(
    changesCheckOutcome({ state: stateWithOutput('hello'), task }, emptyUpdate, machines),
  ).toBe(false);
});
