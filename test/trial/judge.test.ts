import { describe, expect, it } from 'vitest';
import { checkSchema, evaluateCheck } from '../../src/checks/index.ts';
import { failed } from '../../src/checks/verdict.ts';
import { findCause } from '../../src/trial/causes.ts';
import { judgeTrial } from '../../src/trial/judge.ts';
import { editBothViews, editState, getMachine, makeUnreachable } from '../checks/state-builder.ts';
import { emptyEvidence } from '../fixtures/evidence.ts';
import { machines, recordedState } from '../fixtures/load.ts';

const onNode2 = checkSchema.parse({ address: { ip: '192.168.56.100', on: 'node2' } });

describe('a forbidden state', () => {
  function judge(names: readonly string[], loadPerCore = 0) {
    const polls = names
      .map((name) =>
        name === 'slow'
          ? editState('bare', (draft) => makeUnreachable(draft, 'node2'))
          : recordedState(name),
      )
      .map((state) => evaluateCheck(onNode2, state, machines));
    return judgeTrial({ ...emptyEvidence, never: [polls], loadPerCore }, 'test');
  }

  it.each([
    [['vip-started', 'bare'], 'passed'],
    [['vip-started', 'vip-on-node2', 'vip-started'], 'passed'],
    [['vip-on-node2', 'vip-on-node2', 'vip-started'], 'failed'],
    [['slow', 'slow'], 'unknown'],
    [['vip-on-node2', 'slow'], 'unknown'],
    [['vip-on-node2', 'slow', 'vip-on-node2'], 'failed'],
  ])('with the polls %j is %s', (names, status) => {
    expect(judge(names).status).toBe(status);
  });

  it('shows its evidence, and fails at any load', () => {
    expect(judge(['vip-on-node2', 'vip-on-node2'], 9).verdicts).toMatchObject([
      {
        status: 'failed',
        expectation: expect.stringMatching(/^Never: node2 has 192\.168\.56\.100/),
        evidence: expect.stringContaining('node2 has'),
      },
    ]);
  });
});

describe('the cause of a failure', () => {
  const before = recordedState('vip-started');
  const withUnit = (name: string, active: string, enabled: string) =>
    editState('vip-started', (draft) => {
      getMachine(draft, 'node2').units[name] = { load: 'loaded', sub: 'dead', active, enabled };
    });

  it.each([
    ['corosync.service', 'failed', 'enabled', 'trial.failed-unit'],
    ['pacemaker.service', 'inactive', 'disabled', 'trial.disabled-unit'],
    ['pacemaker.service', 'inactive', 'enabled', undefined],
  ])('for %s that is %s and %s is %s', (name, active, enabled, code) => {
    expect(findCause(withUnit(name, active, enabled), null, before)?.code).toBe(code);
  });

  it('comes before the failed checks, with its first line in the journal', () => {
    const failure = {
      resource: 'vip',
      operation: 'start',
      node: 'node2',
      timedOut: false,
      when: '',
    };
    const state = editState('vip-resource-stopped', (draft) =>
      editBothViews(draft, (status) => {
        status.failures = [{ ...failure, exitStatus: 'error', exitReason: 'No such interface' }];
      }),
    );
    expect(findCause(state, state, before)).toBeNull();
    const cause = findCause(state, null, before);
    const step = { type: 'expect', checks: [onNode2] } as const;
    const verdicts = [evaluateCheck(onNode2, state, machines)];
    const evidence = {
      ...emptyEvidence,
      steps: [{ step, verdicts, result: cause ? failed(cause) : undefined, endedAt: 0 }],
      journals: [{ machine: 'node2', text: 'cron: error\nIPaddr2(vip): ERROR: eth9\nvip failed' }],
    };
    expect(judgeTrial(evidence, 'test').verdicts.map((verdict) => verdict.evidence)).toEqual([
      'The start of vip failed on node2 (No such interface). The journal says: IPaddr2(vip): ERROR: eth9',
      expect.stringContaining('192.168.56.100'),
    ]);
  });
});

it.each([
  ['check', 'vip-started', 'failed'],
  ['check', 'one-node-down', 'unknown'],
  ['expect', 'vip-started', 'unknown'],
] as const)('judges a failed %s step in the state %s under load as %s', (type, name, status) => {
  const state = recordedState(name);
  const verdicts = [evaluateCheck(onNode2, recordedState('vip-started'), machines)];
  const steps = [{ step: { type, checks: [onNode2] }, state, verdicts, endedAt: 0 }];
  expect(judgeTrial({ ...emptyEvidence, steps, loadPerCore: 9 }, 'test').status).toBe(status);
});
