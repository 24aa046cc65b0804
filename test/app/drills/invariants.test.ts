import { expect, it } from 'vitest';
import { getDrillStatus } from '../../../src/app/drills/drill-status.ts';
import { createInvariantMonitor } from '../../../src/app/drills/invariants.ts';
import type { Session } from '../../../src/app/session/session.ts';
import { checkSchema } from '../../../src/checks/index.ts';
import { editState, getMachine, makeUnreachable } from '../../checks/state-builder.ts';
import { machines, recordedState } from '../../fixtures/load.ts';

const onNode2 = checkSchema.parse({ address: { ip: '192.168.56.100', on: 'node2' } });

/** Polls once per recorded state and returns the monitor's verdicts. */
async function monitorStates(...states: string[]) {
  const requestedChecks: unknown[] = [];
  const observe: Session['observe'] = async (options) => {
    requestedChecks.push(options?.checks);
    const name = states[requestedChecks.length - 1] ?? '';
    return name === 'slow'
      ? editState('bare', (draft) => makeUnreachable(draft, 'node2'))
      : recordedState(name);
  };
  const session = { observe, lab: { machines, state: { name: 'test' } } } as Session;
  const monitor = createInvariantMonitor(session, [onNode2]);
  for (const _ of states) await monitor.poll();
  expect(requestedChecks).toEqual(states.map(() => [onNode2]));
  return monitor.getVerdicts();
}

it('passes a condition that no poll has seen', async () => {
  expect(await monitorStates('vip-started', 'bare')).toMatchObject([
    {
      status: 'passed',
      expectation: expect.stringMatching(/^Never: node2 has 192\.168\.56\.100/),
      evidence:
        'The cluster avoided the forbidden state during the drill: halab polled it 2 times, and no two consecutive polls showed that state.',
    },
  ]);
});

it('passes a condition seen in only one poll, because nodes respond at different times', async () => {
  const [verdict] = await monitorStates('vip-started', 'vip-on-node2', 'vip-started');
  expect(verdict?.status).toBe('passed');
});

it('fails a condition seen in two consecutive polls and shows the evidence', async () => {
  const [verdict] = await monitorStates('vip-on-node2', 'vip-on-node2', 'vip-started');
  expect(verdict).toMatchObject({
    status: 'failed',
    evidence: expect.stringContaining('node2 has'),
  });
});

it('reports a condition as unknown if its command timed out in every poll', async () => {
  const check = checkSchema.parse({ command: { description: 'It runs', run: 'x', on: 'node1' } });
  const state = editState('vip-started', (draft) => {
    getMachine(draft, 'node1').commandOutputs = { x: { output: '', exitCode: null } };
  });
  const session = { observe: async () => state, lab: { machines, state: { name: 'test' } } };
  const monitor = createInvariantMonitor(session as Session, [check]);
  await monitor.poll();
  await monitor.poll();
  expect(monitor.getVerdicts()).toMatchObject([{ status: 'unknown', code: 'command.timed-out' }]);
});

it.each([
  [['slow', 'slow'], 'unknown'],
  [['vip-on-node2', 'slow'], 'unknown'],
  [['vip-on-node2', 'slow', 'vip-on-node2'], 'failed'],
])('does not count a poll that timed out as proof: %j is %s', async (states, status) => {
  const verdicts = await monitorStates(...states);
  expect(verdicts).toMatchObject([{ status }]);
  expect(getDrillStatus({ passed: false, outage: null, verdicts })).toBe(status);
});
