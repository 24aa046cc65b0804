import { describe, expect, it } from 'vitest';
import type { Session } from '../../../src/app/course/session.ts';
import {
  formatVerdictLines,
  verifyTaskUnsolved,
  waitUntilTaskSolved,
} from '../../../src/app/smoke/expectations.ts';
import type { FormattedVerdict } from '../../../src/checks/verdict.ts';
import type { ClusterState } from '../../../src/cluster/state.ts';
import { editState, makeUnreachable } from '../../checks/state-builder.ts';
import { machines, recordedState } from '../../fixtures/load.ts';
import { vipTask } from './vip-task.ts';

/** Runs verifyTaskUnsolved with a known state, against a cluster in which the task is solved. */
async function runExpectation(
  knownState: ClusterState | null,
): Promise<{ passed: boolean; polled: boolean }> {
  let polled = false;
  const session = {
    lab: { machines, state: { name: 'default' } },
    waitForIdle: async () => {},
    observe: async () => {
      polled = true;
      return recordedState('vip-started');
    },
  } as unknown as Session;
  const { passed } = await verifyTaskUnsolved(session, vipTask(), knownState);
  return { passed, polled };
}

describe('verifyTaskUnsolved', () => {
  it('uses a known settled state without polling', async () => {
    const knownState = recordedState('vip-no-monitor');
    expect(await runExpectation(knownState)).toEqual({ passed: true, polled: false });
  });

  it.each([
    [2, 30, true],
    [9, 0, false],
  ])('retries %i unknown polls for %i s, and passes: %s', async (count, timeoutSeconds, passed) => {
    const slow = editState('vip-no-monitor', (draft) => {
      for (const name of ['node1', 'node2']) makeUnreachable(draft, name);
    });
    let polls = 0;
    const observe = async () => (polls++ < count ? slow : recordedState('vip-no-monitor'));
    const lab = { machines, state: { name: 'default' } };
    const session = { lab, observe, waitForIdle: async (_) => {} } as Session;
    expect(await verifyTaskUnsolved(session, { ...vipTask(), timeoutSeconds })).toMatchObject({
      passed,
    });
  });

  it('polls if no state is known', async () => {
    expect(await runExpectation(null)).toEqual({ passed: false, polled: true });
  });

  it('polls if the checks pass in the known state', async () => {
    const knownState = recordedState('vip-started');
    expect(await runExpectation(knownState)).toEqual({ passed: false, polled: true });
  });

  it('polls if the cluster was in transition', async () => {
    const knownState = recordedState('node2-joining');
    expect(await runExpectation(knownState)).toEqual({ passed: false, polled: true });
  });

  it('polls if a machine was unreachable', async () => {
    const knownState = editState('vip-no-monitor', (draft) => {
      draft.machines.node2 = { name: 'node2', reachable: false, reason: 'connection timed out' };
    });
    expect(await runExpectation(knownState)).toEqual({ passed: false, polled: true });
  });
});

it.each([
  [
    'solved',
    (session: Session, signal: AbortSignal) => waitUntilTaskSolved(session, vipTask(), [], signal),
  ],
  [
    'unsolved',
    (session: Session, signal: AbortSignal) => verifyTaskUnsolved(session, vipTask(), null, signal),
  ],
])('stops waiting for a task to be %s on Ctrl-C', async (_, wait) => {
  const controller = new AbortController();
  let polls = 0;
  const observe = async () => {
    polls++;
    controller.abort();
    return editState('vip-no-monitor', (draft) => {
      for (const name of ['node1', 'node2']) makeUnreachable(draft, name);
    });
  };
  const session = { lab: { machines, state: { name: 'default' } }, observe } as Session;
  expect(await wait(session, controller.signal)).toMatchObject({ passed: false });
  expect(polls).toBe(1);
});

describe('formatVerdictLines', () => {
  it('labels the status, the expectation and the evidence of each verdict', () => {
    const verdicts = [
      { status: 'passed', expectation: 'vip is running', evidence: 'vip runs on node1.' },
      { status: 'failed', expectation: 'vip is running', evidence: 'vip is stopped.' },
      { status: 'unknown', expectation: 'vip is running', evidence: 'node1 is unreachable.' },
    ] as FormattedVerdict[];
    expect(formatVerdictLines(verdicts).split('\n')).toEqual([
      'passed: expected: vip is running; found: vip runs on node1.',
      'failed: expected: vip is running; found: vip is stopped.',
      'unknown: expected: vip is running; found: node1 is unreachable.',
    ]);
  });
});
