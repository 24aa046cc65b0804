import { describe, expect, it } from 'vitest';
import { evaluateCheck, getFollowUpCommands } from '../../src/checks/index.ts';
import { formatVerdict } from '../../src/checks/verdict.ts';
import { FAILOVER_FIXTURES, loadFailoverStates } from '../fixtures/failover-states.ts';
import { machines, recordedState } from '../fixtures/load.ts';
import { editState, getMachine } from './state-builder.ts';

// The recordings are keyed by the text of each command. After changing one of the check's scripts,
// record them again with test/e2e/failover-states.ts.
const check = { failover: {} };
const states = loadFailoverStates();
const evaluate = (name: string) =>
  formatVerdict(evaluateCheck(check, recordedState(name, FAILOVER_FIXTURES), machines), 'default');

describe('the failover check', () => {
  it.each(states)('has $expected in the state $name', ({ name, expected }) => {
    expect(evaluate(name).status).toBe(expected);
  });

  it('reports what is wrong, or what it verified', async () => {
    const lines = states.map(({ name }) => `${name}\n  ${evaluate(name).evidence}\n`);
    await expect(lines.join('')).toMatchFileSnapshot('golden/failover.txt');
  });

  it('refuses a plug whose UUID belongs to no node', () => {
    // Change the UUID that each node reports, and keep the fence device's list.
    const json = JSON.stringify(recordedState('as-taught', FAILOVER_FIXTURES));
    const state = JSON.parse(json.replaceAll(/"output":"[\da-f]{8}-/g, '"output":"00000000-'));
    expect(formatVerdict(evaluateCheck(check, state, machines), 'default')).toMatchObject({
      status: 'failed',
      evidence: expect.stringContaining('that plug belongs to another VM'),
    });
  });

  it('finds swapped plugs even if one node reports no UUID', () => {
    const json = JSON.stringify(recordedState('swapped-plugs', FAILOVER_FIXTURES));
    const state = JSON.parse(json.replace(/"output":"[\da-f-]{36}/, '"output":"'));
    expect(formatVerdict(evaluateCheck(check, state, machines), 'default')).toMatchObject({
      status: 'failed',
      evidence: expect.stringContaining('that plug belongs to node'),
    });
  });

  it.each([
    [3, 3, [], true],
    [2, 3, [], false],
    [2, 2, [], false],
    [2, 2, ['2Node'], true],
  ])(
    'simulates a failure with %i of %i votes and the flags %j with quorum: %s',
    (totalVotes, expectedVotes, flags, hasQuorum) => {
      const state = editState(
        'as-taught',
        (draft) => {
          for (const name of ['node1', 'node2'])
            Object.assign(getMachine(draft, name).corosync ?? {}, {
              totalVotes,
              expectedVotes,
              flags,
            });
        },
        FAILOVER_FIXTURES,
      );
      const values = getFollowUpCommands([check], state, machines).flatMap(
        ({ run }) => /has_quorum='?(\w+)/.exec(run)?.[1] ?? [],
      );
      expect(values).toEqual([String(hasQuorum), String(hasQuorum)]);
    },
  );

  it.each(['stonith_admin --list ', 'cibadmin --query --scope fencing-topology'])(
    'is unknown if "%s" cannot connect to Pacemaker',
    (command) => {
      const state = editState(
        'as-taught',
        (draft) => {
          for (const [run, result] of Object.entries(getMachine(draft, 'node2').commandOutputs))
            if (run.startsWith(command)) Object.assign(result, { output: '', exitCode: 102 });
        },
        FAILOVER_FIXTURES,
      );
      expect(evaluateCheck(check, state, machines)).toMatchObject({
        status: 'unknown',
        data: { machine: 'node2' },
      });
    },
  );

  it.each([
    [2, ['2Node'], 'failover.ok'],
    [2, ['2Node', 'WaitForAll'], 'failover.quorum-ignored'],
    [2, ['AutoTieBreaker'], 'failover.quorum-ignored'],
    [3, [], 'failover.quorum-ignored'],
  ])(
    'judges no-quorum-policy=ignore with %i votes and the flags %j: %s',
    (expectedVotes, flags, code) => {
      const state = editState(
        'quorum-ignored',
        (draft) => {
          for (const name of ['node1', 'node2'])
            Object.assign(getMachine(draft, name).corosync ?? {}, { expectedVotes, flags });
        },
        FAILOVER_FIXTURES,
      );
      expect(evaluateCheck({ failover: { skip: ['reboot'] } }, state, machines).code).toBe(code);
    },
  );

  it('is unknown if its commands have not run', () => {
    expect(evaluateCheck(check, recordedState('quorum-done'), machines)).toMatchObject({
      status: 'unknown',
      code: 'failover.no-result',
    });
  });

  it('fails, and runs no command, if a node is off', () => {
    const state = recordedState('one-node-down');
    expect(getFollowUpCommands([check], state, machines)).toEqual([]);
    expect(evaluateCheck(check, state, machines).code).toBe('machine.off');
  });

  it('neither verifies nor claims an aspect that the lesson skips', () => {
    const state = recordedState('swapped-plugs', FAILOVER_FIXTURES);
    expect(evaluateCheck({ failover: { skip: ['fencing'] } }, state, machines)).toMatchObject({
      status: 'passed',
      data: { aspects: ['placement', 'standby', 'reboot', 'client'] },
    });
  });
});
