import { describe, expect, it } from 'vitest';
import { describeUnreadState } from '../../src/checks/unknown.ts';
import { parseObservation } from '../../src/cluster/parse-observation.ts';
import type { ClusterState, CommandOutput } from '../../src/cluster/state.ts';
import { editState, evaluate, getMachine, powerOff } from './state-builder.ts';

const run = 'cat page';
const match = { output: 'Hello\n', exitCode: 0 };
const mismatch = { output: 'Goodbye\n', exitCode: 0 };
const timedOut = { output: '', exitCode: null };

type Result = CommandOutput | 'not-run' | 'off';

/** Returns a state with these results of the command on node1, node2 and storage. */
const withResults = (...results: Result[]): ClusterState =>
  editState('vip-started', (draft) => {
    for (const [index, name] of ['node1', 'node2', 'storage'].entries()) {
      const result = results[index] ?? mismatch;
      if (result === 'off') powerOff(draft, name);
      else getMachine(draft, name).commandOutputs = result === 'not-run' ? {} : { [run]: result };
    }
  });

const evaluateCommand = (on: string | string[], ...results: Result[]) =>
  evaluate(withResults(...results), {
    command: { description: 'The page is there', run, on, matches: '^Hello' },
  });

describe('a command without a result', () => {
  // Each case would pass if the command finished on node2 with the right result.
  const cases: [on: string | string[], node1: Result, storage: Result][] = [
    ['node2', match, match],
    ['nodes', match, match],
    ['all', match, match],
    [['node2', 'storage'], match, match],
    ['one-node', match, mismatch],
    ['one-node', mismatch, mismatch],
    ['nowhere', mismatch, mismatch],
  ];

  it.each(cases)('is unknown after a timeout with on: %s', (on, node1, storage) => {
    expect(evaluateCommand(on, node1, timedOut, storage)).toMatchObject({
      status: 'unknown',
      code: 'command.timed-out',
      data: { machine: 'node2' },
      permanent: false,
    });
  });

  it.each(cases)('is unknown if it was not run with on: %s', (on, node1, storage) => {
    expect(evaluateCommand(on, node1, 'not-run', storage)).toMatchObject({
      status: 'unknown',
      code: 'command.not-run',
    });
  });

  it('still fails when another machine decides the result', () => {
    expect(evaluateCommand('nowhere', timedOut, match).status).toBe('failed');
    expect(evaluateCommand('nodes', timedOut, mismatch).status).toBe('failed');
  });

  it('skips a machine that is off for one-node and nowhere, unless all are off', () => {
    expect(evaluateCommand('one-node', match, 'off').status).toBe('passed');
    expect(evaluateCommand('nowhere', mismatch, 'off').status).toBe('passed');
    expect(evaluateCommand('nowhere', 'off', 'off', 'off').status).toBe('failed');
  });
});

describe.each([
  ['addresses', { address: { ip: '192.168.56.101', on: 'nowhere' } }],
  ['addresses', { address: { ip: '192.168.56.100', on: 'one-node' } }],
  ['mounts', { mount: { target: '/srv/web', on: 'nowhere' } }],
  ['exports', { exported: { path: '/srv/web', on: 'nowhere' } }],
  ['hosts', { hosts: { name: 'node1', ip: '192.168.56.11', on: 'node2' } }],
] as const)('%s that could not be collected for %j', (part, check) => {
  it('make the verdict unknown after an error', () => {
    const state = editState('vip-started', (draft) => {
      const node = getMachine(draft, 'node2');
      node[part] = [];
      node.problems.push({ part, message: 'exit code 1' });
    });
    expect(evaluate(state, check)).toMatchObject({
      status: 'unknown',
      code: 'machine.unreadable',
      data: { machine: 'node2', part, error: 'exit code 1' },
    });
  });
});

it('names the VM on which timeout(1) expired, without quoting the command or its output', () => {
  const output =
    '1\n@@halab-t clock.start 0\nsecret\n@@halab-t command.0 124\n1\n@@halab-t clock.end 0\n';
  const node2 = {
    reached: true,
    output,
    stderr: '',
    exitCode: 0,
    sentAt: 0,
    receivedAt: 0,
  } as const;
  const state = parseObservation({
    token: 't',
    commands: ['secret'],
    observedAt: 0,
    responses: { node2 },
  });
  const text = describeUnreadState(state, 'default');
  expect(text).toMatch(/test command on node2 \(it timed out\).*try again/);
  expect(text).toMatch(/a mount or a daemon, or the host may be too busy/);
  expect(text).not.toContain('secret');
});
