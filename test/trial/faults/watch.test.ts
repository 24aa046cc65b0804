import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createSession } from '../../../src/app/session/session.ts';
import type { ActiveFault } from '../../../src/lab/state/lab.ts';
import type { Cluster } from '../../../src/trial/cluster-handle.ts';
import type { InjectedFault } from '../../../src/trial/faults/inject.ts';
import { watchForOutcome } from '../../../src/trial/faults/watch.ts';
import { recordedState } from '../../fixtures/load.ts';
import { createInMemoryLab, type InMemoryLab } from '../../support/in-memory-lab.ts';

let memory: InMemoryLab;
beforeEach(() => {
  memory = createInMemoryLab();
});
afterEach(() => memory.remove());

const injected = (overrides: Partial<ActiveFault> = {}): InjectedFault => ({
  before: recordedState('vip-started'),
  fault: {
    ...{ kind: 'power-off', machine: 'node1', since: new Date().toISOString(), until: null },
    ...{ units: [], parameters: {}, timer: null, timerStarted: null, drill: null },
    ...overrides,
  },
});

/** Returns a lab that shows one of the states per poll and then repeats the last one. */
async function createLabShowing(...states: string[]): Promise<Cluster> {
  let polls = 0;
  return {
    ...(await createSession(memory.lab, () => {}, memory.deps)),
    observe: async () => recordedState(states[Math.min(polls++, states.length - 1)] ?? ''),
  };
}

const options = { emit: () => {}, intervalMs: 1, timeoutSeconds: 0.05 };

describe('watchForOutcome', () => {
  it('polls until the outcome occurs', async () => {
    const lab = await createLabShowing('vip-started', 'vip-resource-stopped', 'vip-on-node2');
    expect(
      await watchForOutcome(lab, injected(), { ...options, timeoutSeconds: 20 }),
    ).toMatchObject({
      occurred: true,
      message: expect.stringContaining('node2 took over the resources of node1 (vip)'),
    });
  });

  it("reports a failure and the cluster's state after the timeout", async () => {
    expect(
      await watchForOutcome(await createLabShowing('vip-started'), injected(), options),
    ).toMatchObject({
      occurred: false,
      message: expect.stringContaining('vip runs on node1'),
    });
  });

  it('reports no failure for a fault that expires early or has no expected outcome', async () => {
    const hang = injected({ kind: 'hang', until: new Date(Date.now() + 100).toISOString() });
    const outcome = await watchForOutcome(await createLabShowing('vip-started'), hang, {
      ...options,
      timeoutSeconds: 20,
    });
    expect(outcome).toMatchObject({ occurred: null });
    expect(
      await watchForOutcome(await createLabShowing('bare'), injected({ kind: 'loss' }), options),
    ).toBeNull();
  });

  it('returns null when aborted', async () => {
    const signal = AbortSignal.abort();
    expect(
      await watchForOutcome(await createLabShowing('vip-started'), injected(), {
        ...options,
        signal,
      }),
    ).toBeNull();
  });
});
