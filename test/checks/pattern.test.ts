import { describe, expect, it, vi } from 'vitest';
import { evaluateCheck } from '../../src/checks/index.ts';
import { isValidPattern, testPattern } from '../../src/checks/pattern.ts';
import { formatVerdict } from '../../src/checks/verdict.ts';
import type { ClusterState } from '../../src/cluster/state.ts';
import { machines, recordedNames, recordedState } from '../fixtures/load.ts';

const slowInput = `${'a'.repeat(40)}!`;

describe('lesson patterns', () => {
  it.each(['(a+)+$', '(a|a)*$', '([a-z]+)*\\d', '^(\\w+\\s?)*$'])(
    'aborts the catastrophic backtracking of %s',
    (pattern) => {
      expect(isValidPattern(pattern)).toBe(true);
      const before = process.cpuUsage();
      expect(testPattern(pattern, slowInput, 100)).toBeNull();
      expect(process.cpuUsage(before).user).toBeLessThan(5_000_000);
    },
  );

  it('retries a search that timed out without getting CPU time', () => {
    const noCpuTime = { user: 0, system: 0 };
    const usage = vi
      .spyOn(process, 'cpuUsage')
      .mockReturnValueOnce(noCpuTime)
      .mockReturnValueOnce(noCpuTime);
    expect(testPattern('(a+)+$', slowInput, 100)).toBeNull();
    expect(usage).toHaveBeenCalledTimes(3);
    usage.mockRestore();
  });

  it.each([
    ['^b', 'a\nb', true],
    ['(a+)+$', 'aaa', true],
    ['(a+)+b', 'xyz', false],
    ['"word"', 'a "word" in quotes', true],
    ['', '', true],
  ])('matches %s in multiline mode', (pattern, text, isMatch) => {
    expect(testPattern(pattern, text)).toBe(isMatch);
  });

  it.each(['(', '[b-a]', '*'])('rejects the invalid pattern %s', (pattern) => {
    expect(isValidPattern(pattern)).toBe(false);
  });
});

describe('a check whose pattern times out', () => {
  const [name = ''] = recordedNames();
  const state = recordedState(name);
  const run = 'cat /file';
  const withOutput: ClusterState = {
    ...state,
    machines: Object.fromEntries(
      Object.entries(state.machines).map(([machine, machineState]) => [
        machine,
        machineState.reachable
          ? { ...machineState, commandOutputs: { [run]: { output: slowInput, exitCode: 0 } } }
          : machineState,
      ]),
    ),
  };

  // "nowhere" would pass if a timeout counted as "no match".
  it.each(['nodes', 'one-node', 'nowhere'] as const)(
    'is unknown with on: %s',
    { tags: 'slow' },
    (on) => {
      const check = {
        command: { description: 'The output matches', run, on, matches: '(a+)+$', exit: 0 },
      };
      expect(formatVerdict(evaluateCheck(check, withOutput, machines), 'default')).toMatchObject({
        status: 'unknown',
        evidence: expect.stringContaining('takes too long. This is a bug in the lesson.'),
      });
    },
  );
});
