import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { checkSchema } from '../../src/checks/index.ts';
import type { ClusterState, Problem } from '../../src/cluster/state.ts';
import { createStubLab } from '../../src/lab/state/lab.ts';
import type { Cluster } from '../../src/trial/cluster-handle.ts';
import {
  type CheckedTask,
  evaluateTask,
  getPollDelayMs,
  type SettleOptions,
  type SettleResult,
} from '../../src/trial/settle.ts';
import { editBothViews, editState, getMachine } from '../checks/state-builder.ts';
import { recordedState } from '../fixtures/load.ts';

const check = checkSchema.parse({
  resource: { agent: 'ocf:heartbeat:IPaddr2', with: { ip: '192.168.56.100' }, started: 'once' },
});

const noResource = recordedState('two-online');
const onNode1 = recordedState('vip-started');
const onNode2 = recordedState('vip-on-node2');
const busy = editState('vip-resource-stopped', (draft) =>
  editBothViews(draft, (status) => {
    status.dcState = 'S_TRANSITION_ENGINE';
  }),
);

/**
 * Runs `evaluateTask` on a fake clock. Each poll takes 500 ms, and the last state repeats
 * forever.
 */
function runSettle(
  states: readonly ClusterState[],
  options: SettleOptions & Partial<CheckedTask & Pick<Cluster, 'observe' | 'waitForIdle'>> = {},
): { result: Promise<SettleResult>; observed: () => number; waits: string[] } {
  let time = 0;
  let count = 0;
  const waits: string[] = [];
  const cluster = {
    lab: createStubLab('default'),
    waitForIdle: async () => {},
    observe: async () => {
      time += 500;
      const state = states[Math.min(count, states.length - 1)];
      count += 1;
      if (state === undefined) throw new Error('no state');
      return state;
    },
    ...options,
  };
  const result = evaluateTask(
    cluster,
    { checks: [check], timeoutSeconds: 30, ...options },
    {
      onWait: (reason) => waits.push(reason),
      clock: {
        now: () => time,
        sleep: async (milliseconds) => {
          time += milliseconds;
        },
      },
      ...options,
    },
  );
  return { result, observed: () => count, waits };
}

describe('evaluateTask', () => {
  it('multiplies the timeout by HALAB_TIMEOUT_SCALE', async () => {
    vi.stubEnv('HALAB_TIMEOUT_SCALE', '4');
    onTestFinished(() => void vi.unstubAllEnvs());
    const { waitedSeconds } = await runSettle([busy], { policy: 'expect-pass' as const }).result;
    expect(waitedSeconds).toBeGreaterThanOrEqual(120);
    expect(waitedSeconds).toBeLessThan(125);
  });

  it('stops before the deadline only if a stuck cluster is idle', async () => {
    const options = { policy: 'expect-pass' as const, isStuck: () => true };
    const idle = editState('vip-resource-stopped', () => {});
    expect((await runSettle([idle], options).result).waitedSeconds).toBeLessThan(5);
    expect((await runSettle([busy], options).result).waitedSeconds).toBeGreaterThanOrEqual(30);
  });

  it('passes when two polls, about a second apart, agree', async () => {
    const { result, observed } = runSettle([onNode1]);
    expect(await result).toMatchObject({ passed: true, waitedSeconds: 1.5, state: onNode1 });
    expect(observed()).toBe(2);
  });

  it('accepts only an expected result after one poll of an idle cluster', async () => {
    const pass = runSettle([onNode1], { policy: 'expect-pass' });
    expect(await pass.result).toMatchObject({ passed: true, waitedSeconds: 0.5 });
    const refusal = runSettle([noResource], { policy: 'expect-refusal' });
    expect(await refusal.result).toMatchObject({ passed: false, waitedSeconds: 0.5 });
    const unexpected = runSettle([onNode1], { policy: 'expect-refusal' });
    expect(await unexpected.result).toMatchObject({ passed: true });
    expect(unexpected.observed()).toBe(2);
    const busyRun = runSettle([busy, busy, onNode1], { policy: 'expect-pass' });
    expect(await busyRun.result).toMatchObject({ passed: true });
    expect(busyRun.observed()).toBe(3);
    const refused = runSettle([busy, onNode1], { policy: 'expect-refusal' });
    expect(await refused.result).toMatchObject({ passed: true });
  });

  it('collects data for the extra checks without evaluating them', async () => {
    const other = checkSchema.parse({
      command: { description: 'a page', run: 'cat /page', on: 'all', matches: 'page' },
    });
    const requests: unknown[] = [];
    const { result } = runSettle([], {
      extraChecks: [other],
      observe: async ({ checks } = {}) => {
        requests.push(checks);
        return onNode1;
      },
    });
    const { passed, verdicts } = await result;
    expect(passed).toBe(true);
    expect(verdicts).toHaveLength(1);
    expect(requests[0]).toEqual([check, other]);
  });

  it('waits for an idle cluster between polls in unattended runs', async () => {
    const requests: number[] = [];
    const waitForIdle = async (seconds: number): Promise<void> => {
      requests.push(seconds);
    };
    const pass = runSettle([onNode1], {
      policy: 'expect-pass',
      waitForIdle,
    });
    expect(await pass.result).toMatchObject({ passed: true });
    expect(requests).toEqual([20]);
    requests.length = 0;
    const busyRun = runSettle([busy, onNode1], {
      policy: 'expect-pass',
      timeoutSeconds: 10,
      waitForIdle,
    });
    expect(await busyRun.result).toMatchObject({ passed: true });
    expect(busyRun.observed()).toBe(2);
    expect(requests).toHaveLength(2);
    expect(requests[0]).toBe(10);
    expect(requests[1]).toBeLessThan(10);
    requests.length = 0;
    // An expected failure usually needs only one poll.
    const refusal = runSettle([noResource], { policy: 'expect-refusal', waitForIdle });
    expect(await refusal.result).toMatchObject({ passed: false });
    expect(requests).toEqual([]);
    const late = runSettle([busy, noResource], { policy: 'expect-refusal', waitForIdle });
    expect(await late.result).toMatchObject({ passed: false });
    expect(requests).toEqual([20]);
  });

  it('scales the poll delay with the poll duration, up to 5 s', () => {
    expect([100, 600, 2000, 9000].map((durationMs) => getPollDelayMs(durationMs))).toEqual([
      500, 600, 2000, 5000,
    ]);
    const unattended = [100, 600, 2000, 9000].map((durationMs) =>
      getPollDelayMs(durationMs, { unattended: true }),
    );
    expect(unattended).toEqual([500, 1200, 4000, 5000]);
  });

  it('does not wait for an idle cluster in interactive runs', async () => {
    const requests: number[] = [];
    const waitForIdle = async (seconds: number): Promise<void> => {
      requests.push(seconds);
    };
    const { result } = runSettle([busy, busy, onNode1], { waitForIdle });
    expect(await result).toMatchObject({ passed: true });
    expect(requests).toEqual([]);
  });

  it('does not wait for an idle cluster after the timeout', async () => {
    const requests: number[] = [];
    const waitForIdle = async (seconds: number): Promise<void> => {
      requests.push(seconds);
    };
    const { result } = runSettle([busy], {
      policy: 'expect-pass' as const,
      timeoutSeconds: 0,
      waitForIdle,
    });
    expect(await result).toMatchObject({ passed: false });
    expect(requests).toEqual([]);
  });

  it('treats outputs that differ only in a duration as equal', async () => {
    const run = 'curl page';
    const refused = ['13 ms', '2 ms'].map((time) =>
      editState('vip-started', (draft) => {
        getMachine(draft, 'storage').commandOutputs = {
          [run]: { output: `curl: (7) Failed to connect after ${time}`, exitCode: 7 },
        };
      }),
    );
    const requests = checkSchema.parse({
      command: { description: 'The page is there', run, on: 'storage' },
    });
    const { result, observed } = runSettle(refused, { checks: [requests] });
    expect((await result).passed).toBe(false);
    expect(observed()).toBe(2);
  });

  it('does not accept a single passing poll', async () => {
    const stopped = recordedState('vip-resource-stopped');
    const { result, observed } = runSettle([onNode1, stopped, stopped]);
    expect(await result).toMatchObject({ passed: false });
    expect(observed()).toBe(3);
  });

  it('does not accept two passes with different data', async () => {
    const { result, observed } = runSettle([onNode1, onNode2, onNode2]);
    const { passed, verdicts } = await result;
    expect(passed).toBe(true);
    expect(verdicts[0]?.evidence).toContain('node2');
    expect(observed()).toBe(3);
  });

  it('extends the deadline for an unreachable machine if a pass is expected', async () => {
    // Each poll takes at least a second, so the 30 s timeout expires while node2 is unreachable.
    const unreachable = Array<ClusterState>(40).fill(recordedState('one-node-down'));
    const wanted = checkSchema.parse({ membership: { nodes: 'all', quorate: true } });
    const options = { checks: [wanted], timeoutSeconds: 30 };
    const unattended = await runSettle([...unreachable, onNode1], {
      ...options,
      policy: 'expect-pass' as const,
    }).result;
    expect(unattended).toMatchObject({ passed: true });
    expect(unattended.waitedSeconds).toBeGreaterThan(35);
    const neverBack = await runSettle(unreachable, { ...options, policy: 'expect-pass' as const })
      .result;
    expect(neverBack.passed).toBe(false);
    expect(neverBack.waitedSeconds).toBeGreaterThanOrEqual(90);
    expect(neverBack.waitedSeconds).toBeLessThan(92);
  });

  it('fails early when the cluster is idle', async () => {
    const here = checkSchema.parse({ address: { ip: '192.168.56.100', on: 'node1' } });
    const { result, observed, waits } = runSettle([onNode2], { checks: [here] });
    const { passed, verdicts } = await result;
    expect(passed).toBe(false);
    expect(verdicts[0]?.evidence).toContain('node2');
    expect(observed()).toBe(2);
    expect(waits).toEqual([]);
  });

  it('waits while the cluster is busy and reports the reason once', async () => {
    const { result, waits } = runSettle([busy, busy, busy, onNode1]);
    expect(await result).toMatchObject({ passed: true });
    expect(waits).toEqual([
      'The cluster is busy: its designated controller is in state S_TRANSITION_ENGINE.',
    ]);
  });

  it('returns a permanent failure immediately, even if the cluster is busy', async () => {
    const busyRun = editState('vip-no-monitor', (draft) =>
      editBothViews(draft, (status) => {
        status.dcState = 'S_TRANSITION_ENGINE';
      }),
    );
    const { result, observed } = runSettle([busyRun]);
    expect((await result).verdicts[0]).toMatchObject({ status: 'failed', permanent: true });
    expect(observed()).toBe(1);
    const other = checkSchema.parse({ unit: { name: 'apache2', active: true, on: 'node1' } });
    const both = runSettle([busyRun], { checks: [check, other] });
    expect((await both.result).passed).toBe(false);
    expect(both.observed()).toBe(2);
    const unattended = runSettle([busyRun, busyRun, onNode1], { policy: 'expect-pass' as const });
    expect((await unattended.result).passed).toBe(true);
  });

  it('gives up on a cluster that does not become idle in time', async () => {
    const { result } = runSettle([busy], { timeoutSeconds: 10 });
    const { passed, waitedSeconds } = await result;
    expect(passed).toBe(false);
    expect(waitedSeconds).toBeGreaterThanOrEqual(10);
    expect(waitedSeconds).toBeLessThan(12);
  });

  it('keeps polling an idle cluster if a pass is expected', async () => {
    const states = [...Array.from({ length: 8 }, () => noResource), onNode1];
    const { result, waits } = runSettle(states, { policy: 'expect-pass' as const });
    expect(await result).toMatchObject({ passed: true });
    expect(waits).toEqual(['The cluster has no resource with the agent ocf:heartbeat:IPaddr2.']);
  });

  it('gives up at the timeout if a pass is expected', async () => {
    const { result } = runSettle([noResource], {
      policy: 'expect-pass' as const,
      timeoutSeconds: 5,
    });
    const { passed, waitedSeconds } = await result;
    expect(passed).toBe(false);
    expect(waitedSeconds).toBeGreaterThanOrEqual(5);
    expect(waitedSeconds).toBeLessThan(7);
  });

  it('confirms a pass at the deadline with one more poll', async () => {
    const { result, observed } = runSettle([busy, onNode1], { timeoutSeconds: 1 });
    expect(await result).toMatchObject({ passed: true });
    expect(observed()).toBe(3);
  });

  it('stops when passing polls never agree', async () => {
    const flapping = Array.from({ length: 100 }, (_, index) =>
      index % 2 === 0 ? onNode1 : onNode2,
    );
    const { result, observed } = runSettle(flapping, { timeoutSeconds: 5 });
    expect(await result).toMatchObject({ passed: false });
    expect(observed()).toBeLessThan(10);
  });

  it('polls twice to confirm a pass even with a timeout of 0', async () => {
    const { result, observed } = runSettle([onNode1], { timeoutSeconds: 0 });
    expect(await result).toMatchObject({ passed: true });
    expect(observed()).toBe(2);
  });

  it('fails after one poll of an idle cluster with a timeout of 0', async () => {
    const stopped = (dcState: string, ...problems: Problem[]): ClusterState =>
      editState('vip-started', (draft) => {
        getMachine(draft, 'node1').problems = problems;
        editBothViews(draft, (status) => {
          status.dcState = dcState;
          for (const resource of status.resources)
            Object.assign(resource, { active: false, role: 'Stopped', nodes: [] });
        });
      });
    const counts = [];
    for (const [state, timeoutSeconds] of [
      [stopped('S_IDLE'), 0],
      [stopped('S_IDLE'), 30],
      [stopped('S_POLICY_ENGINE'), 0],
      [stopped('S_IDLE', { part: 'drbd', message: 'no answer in time' }), 0],
    ] as const) {
      const { result, observed } = runSettle([state], { timeoutSeconds });
      expect(await result).toMatchObject({ passed: false });
      counts.push(observed());
    }
    expect(counts).toEqual([1, 2, 2, 2]);
  });

  it('stops on abort without accepting an unconfirmed pass', async () => {
    const { result, observed } = runSettle([onNode1], { signal: AbortSignal.abort() });
    expect(await result).toMatchObject({ passed: false });
    expect(observed()).toBe(1);
  });

  it('propagates an error from a poll', async () => {
    const observe = async (): Promise<ClusterState> => {
      throw new Error('no ssh');
    };
    await expect(runSettle([], { observe }).result).rejects.toThrow('no ssh');
  });

  it('evaluates every check', async () => {
    const online = checkSchema.parse({ online: { nodes: 'all', dc: true } });
    const { result } = runSettle([noResource], { checks: [online, check] });
    const { passed, verdicts } = await result;
    expect(passed).toBe(false);
    expect(verdicts.map((verdict) => verdict.status)).toEqual(['passed', 'failed']);
  });
});
