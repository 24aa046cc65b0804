import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { sessionOf } from '../../../src/app/session/session.ts';
import type { BegunFault } from '../../../src/course/faults/begin.ts';
import type { LabAtHand } from '../../../src/course/faults/kind.ts';
import { watchForeseen } from '../../../src/course/faults/watch.ts';
import type { StandingFault } from '../../../src/lab/lab.ts';
import { recordedState } from '../../fixtures/load.ts';
import { type LabInMemory, makeLabInMemory } from '../../support/in-memory-lab.ts';

let memory: LabInMemory;
beforeEach(() => {
  memory = makeLabInMemory();
});
afterEach(() => memory.remove());

const begun = (part: Partial<StandingFault> = {}): BegunFault => ({
  before: recordedState('vip-started'),
  fault: {
    ...{ kind: 'power-off', machine: 'node1', since: new Date().toISOString(), until: null },
    ...{ units: [], parameters: {}, timer: null, timerStarted: null, drill: null },
    ...part,
  },
});

/** A lab that shows these states, one a look, and the last one for ever. */
async function showing(...states: string[]): Promise<LabAtHand> {
  let looks = 0;
  return {
    ...(await sessionOf(memory.lab, () => {}, memory.tools)),
    observe: async () => recordedState(states[Math.min(looks++, states.length - 1)] ?? ''),
  };
}

const options = { emit: () => {}, pause: 1, within: 0.05 };

describe('what comes of a fault', () => {
  it('is looked for until it comes true', async () => {
    const lab = await showing('vip-started', 'vip-resource-stopped', 'vip-on-node2');
    expect(await watchForeseen(lab, begun(), { ...options, within: 20 })).toMatchObject({
      cameTrue: true,
      sentence: expect.stringContaining('node2 took over what node1 ran (vip)'),
    });
  });

  it('has not come true when the time is over, and what is there is told', async () => {
    expect(await watchForeseen(await showing('vip-started'), begun(), options)).toMatchObject({
      cameTrue: false,
      sentence: expect.stringContaining('vip runs on node1'),
    });
  });

  it('is not missed of a fault that ended too soon, nor of one that announces nothing', async () => {
    const hang = begun({ kind: 'hang', until: new Date(Date.now() + 100).toISOString() });
    const outcome = await watchForeseen(await showing('vip-started'), hang, {
      ...options,
      within: 20,
    });
    expect(outcome).toMatchObject({ cameTrue: null });
    expect(await watchForeseen(await showing('bare'), begun({ kind: 'loss' }), options)).toBeNull();
  });

  it('is nothing to who ends the watching', async () => {
    const signal = AbortSignal.abort();
    expect(
      await watchForeseen(await showing('vip-started'), begun(), { ...options, signal }),
    ).toBeNull();
  });
});
