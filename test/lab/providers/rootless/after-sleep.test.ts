import { expect, it } from 'vitest';
import { clockCommand, sleepWatch } from '../../../../src/lab/providers/rootless/after-sleep.ts';

it('knows a sleep by the clock that stood still, and tells of each one once', () => {
  let [timeOfDay, awake] = [1_800_000_000_000, 5000];
  const hasSlept = sleepWatch({ timeOfDay: () => timeOfDay, awake: () => awake });
  const pass = (milliseconds: number, { asleep = 0 } = {}): boolean => {
    timeOfDay += milliseconds + asleep;
    awake += milliseconds;
    return hasSlept();
  };
  expect(pass(1000)).toBe(false);
  // A program that was not served for long has not slept.
  expect(pass(60_000)).toBe(false);
  expect(pass(1000, { asleep: 8 * 3_600_000 })).toBe(true);
  expect(pass(1000)).toBe(false);
  // Set little by little, until it is too much.
  expect([1, 2, 3].map(() => pass(1000, { asleep: 25_000 }))).toEqual([false, false, true]);
});

it("sets a machine's clock to the time of this computer", () => {
  const [question = ''] = clockCommand('halab_node1', 1_800_000_000_500).slice(-1);
  expect(JSON.parse(question)).toEqual({
    execute: 'guest-exec',
    arguments: { path: '/bin/date', arg: ['--set=@1800000000.500'] },
  });
});
