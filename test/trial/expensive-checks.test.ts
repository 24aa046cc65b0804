import { describe, expect, it, vi } from 'vitest';
import type { Session } from '../../src/app/course/session.ts';
import { checkSchema, getFollowUpCommands } from '../../src/checks/index.ts';
import type { ClusterState } from '../../src/cluster/state.ts';
import { evaluateTask, type SettleOptions } from '../../src/trial/settle.ts';
import { vipTask } from '../app/smoke/vip-task.ts';
import { editBothViews, editState, getMachine } from '../checks/state-builder.ts';
import { machines, recordedState } from '../fixtures/load.ts';

// With only the client aspect, the check runs one command, which pings the virtual IP address.
const failover = checkSchema.parse({
  failover: { skip: ['placement', 'fencing', 'standby', 'reboot'] },
});
const task = { ...vipTask(), timeoutSeconds: 30, expensiveChecks: [failover] };

/**
 * Creates a fake `observe` for a recorded state. Like the real one, it runs the commands of an
 * expensive check only in a follow-up.
 * @param exitCodes The exit code of those commands in each follow-up, or null for a timeout. The
 * last entry repeats forever.
 */
function createObserve(
  name: string,
  exitCodes: readonly (number | null)[],
  { isBusy = false } = {},
) {
  let followUpCount = 0;
  return vi.fn<Session['observe']>(
    async ({ checks = [], followUpOf } = {}): Promise<ClusterState> => {
      if (followUpOf === undefined) return recordedState(name);
      const exitCode = exitCodes[Math.min(followUpCount, exitCodes.length - 1)] ?? null;
      followUpCount += 1;
      return editState(name, (draft) => {
        for (const { run, on } of getFollowUpCommands(checks, followUpOf, machines))
          for (const machine of on)
            getMachine(draft, machine).commandOutputs[run] = { output: '', exitCode };
        if (!isBusy) return;
        editBothViews(draft, (status) => {
          status.dcState = 'S_TRANSITION_ENGINE';
        });
      });
    },
  );
}

type Observe = ReturnType<typeof createObserve>;

/** Names each observation so far by the checks that it was made for. */
const listObservations = (observe: Observe): string[] =>
  observe.mock.calls.map(([{ checks = [], followUpOf } = {}]) => {
    if (followUpOf !== undefined) return 'follow-up';
    return checks.includes(failover) ? 'expensive' : 'cheap';
  });

const countFollowUps = (observe: Observe): number =>
  listObservations(observe).filter((kind) => kind === 'follow-up').length;

const createSession = (observe: Observe): Session =>
  ({
    lab: { state: { name: 'default' }, machines },
    observe,
    waitForIdle: async () => {},
  }) as unknown as Session;

describe('evaluateTask', () => {
  it('runs no follow-up for an expensive check if a cheap check fails', async () => {
    const observe = createObserve('two-online', [0]);
    const result = await evaluateTask(createSession(observe), { ...task, timeoutSeconds: 0 });
    expect(result).toMatchObject({ passed: false, verdicts: [{ status: 'failed' }] });
    expect(listObservations(observe)).toEqual(['expensive']);
  });

  it('has no second round for a task without expensive checks', async () => {
    const observe = createObserve('vip-started', [0]);
    const result = await evaluateTask(createSession(observe), { ...task, expensiveChecks: [] });
    expect(result.passed).toBe(true);
    expect(listObservations(observe)).toEqual(['cheap', 'cheap']);
  });

  it('runs an expensive check once, after the cheap checks have passed', async () => {
    const observe = createObserve('vip-started', [0]);
    expect(await evaluateTask(createSession(observe), task)).toMatchObject({
      passed: true,
      verdicts: [{ status: 'passed' }, { code: 'failover.ok', data: { aspects: ['client'] } }],
    });
    expect(listObservations(observe)).toEqual(['expensive', 'follow-up']);
  });

  it('refuses the task if a cheap check stops passing during the second round', async () => {
    const observe = vi.fn<Session['observe']>(async ({ followUpOf } = {}) =>
      recordedState(followUpOf === undefined ? 'vip-started' : 'two-online'),
    );
    const { passed, verdicts } = await evaluateTask(createSession(observe), {
      ...task,
      timeoutSeconds: 0,
    });
    expect(passed).toBe(false);
    expect(verdicts[0]?.status).toBe('failed');
  });

  it('refuses the task if an expensive check is still unknown at the timeout', async () => {
    const observe = createObserve('vip-started', [null, 0]);
    expect(
      await evaluateTask(createSession(observe), { ...task, timeoutSeconds: 0 }),
    ).toMatchObject({
      passed: false,
      verdicts: [{ status: 'passed' }, { status: 'unknown', code: 'failover.no-result' }],
    });
  });
});

describe('the round of the expensive checks', () => {
  /** Polls on a fake clock, on which only the pauses take time. */
  function poll(observe: Observe, options: SettleOptions = {}) {
    let timeMs = 0;
    return evaluateTask(
      createSession(observe),
      { ...task, checks: [] },
      {
        clock: {
          now: () => timeMs,
          sleep: async (milliseconds) => {
            timeMs += milliseconds;
          },
        },
        ...options,
      },
    );
  }

  it('retries an unknown verdict until the timeout', async () => {
    const observe = createObserve('vip-started', [null]);
    expect(await poll(observe)).toMatchObject({
      passed: false,
      verdicts: [{ status: 'unknown' }],
      waitedSeconds: 30,
    });
    expect(countFollowUps(observe)).toBe(7);
  });

  it('passes as soon as a retry passes', async () => {
    const observe = createObserve('vip-started', [null, null, 0]);
    expect(await poll(observe)).toMatchObject({ passed: true, waitedSeconds: 10 });
  });

  it('repeats an unanswered request once on an idle cluster', async () => {
    expect((await poll(createObserve('vip-started', [1, 0]))).passed).toBe(true);
    expect(await poll(createObserve('vip-started', [1, 1, 0]))).toMatchObject({
      passed: false,
      verdicts: [{ status: 'failed', code: 'failover.client-not-served' }],
    });
  });

  it('retries a failure while the cluster is busy', async () => {
    const observe = createObserve('vip-started', [1, 1, 0], { isBusy: true });
    expect(await poll(observe)).toMatchObject({ passed: true, waitedSeconds: 10 });
  });

  it('retries a failure on an idle cluster if the caller waits until the deadline', async () => {
    const observe = createObserve('vip-started', [1, 1, 0]);
    expect((await poll(observe, { policy: 'expect-pass' })).passed).toBe(true);
  });

  it('runs no slow command after the signal has aborted', async () => {
    const observe = createObserve('vip-started', [null, 0]);
    expect((await poll(observe, { signal: AbortSignal.abort() })).passed).toBe(false);
    expect(countFollowUps(observe)).toBe(0);
  });
});
