import { describe, expect, it } from 'vitest';
import {
  describeActiveFaults,
  findOverdueFaults,
  hasUnfinishedOperation,
} from '../../../src/app/lab/active-faults.ts';
import { type ActiveFault, createLabState } from '../../../src/lab/state/lab.ts';

const now = new Date('2026-11-30T08:00:00.000Z');
const minutesFromNow = (count: number): string =>
  new Date(now.getTime() + count * 60_000).toISOString();
const formatTime = (time: string): string => new Date(time).toLocaleTimeString('sv-SE');
const checkCommand = 'halab --lab test check';
const hang: ActiveFault = {
  kind: 'hang',
  machine: 'node1',
  since: minutesFromNow(-1),
  until: minutesFromNow(1),
  units: [],
  parameters: {},
  timer: null,
  timerStarted: null,
  drill: null,
};
const describeFaults = (...activeFaults: ActiveFault[]) =>
  describeActiveFaults(createLabState('test', { activeFaults }), now);

describe('describeActiveFaults', () => {
  it('reports nothing for a new lab', () => {
    expect(describeActiveFaults(createLabState('test'), now)).toEqual([]);
    expect(hasUnfinishedOperation(createLabState('test'))).toBe(false);
  });

  it('reports a manual fault with its end time and the undo command for this lab', () => {
    expect(describeFaults(hang)).toEqual([
      `Fault hang was injected on node1 at ${formatTime(hang.since)}. It ends automatically at ${formatTime(minutesFromNow(1))}. To revert it now, run: halab --lab test fault --undo`,
    ]);
    expect(hasUnfinishedOperation(createLabState('test', { activeFaults: [hang] }))).toBe(false);
    expect(describeFaults({ ...hang, until: null })[0]).toContain(
      'To revert it, run: halab --lab test fault --undo',
    );
  });

  it('reports a timed fault that is overdue', () => {
    const late = { ...hang, until: minutesFromNow(-0.5) };
    const endless = { ...hang, until: null };
    expect(findOverdueFaults({ activeFaults: [hang, late, endless] }, now)).toEqual([late]);
    expect(describeFaults({ ...hang, until: minutesFromNow(-0.5) })[0]).toBe(
      `Fault hang was injected on node1 at ${formatTime(hang.since)}. It should have ended at ${formatTime(minutesFromNow(-0.5))}. To make sure that it is reverted, run: halab --lab test fault --undo`,
    );
  });

  it("reports a drill's fault as an unfinished operation", () => {
    const cut = {
      ...hang,
      kind: 'power-off',
      since: minutesFromNow(-2),
      until: null,
      drill: 'cut',
    };
    const state = createLabState('test', { activeFaults: [cut] });
    expect(hasUnfinishedOperation(state)).toBe(true);
    expect(describeActiveFaults(state, now)).toEqual([
      `Fault power-off was injected on node1 by the drill "cut" at ${formatTime(minutesFromNow(-2))}. The drill will revert it. If the drill was interrupted, revert the fault by running: ${checkCommand}`,
    ]);
    const kind = { ...hang, drill: 'cut' };
    expect(hasUnfinishedOperation(createLabState('test', { activeFaults: [kind] }))).toBe(true);
    expect(describeFaults(kind)[0]).toContain('by the drill "cut"');
  });

  it("does not suggest a course's command in the lab of a scenario", () => {
    const pendingCheckpoint = { operation: 'restoring', name: 'mine' } as const;
    const state = createLabState('test', { purpose: 'scenario', pendingCheckpoint });
    expect(describeActiveFaults(state, now)[0]).toMatch(/halab --lab test up$/);
  });

  it('reports a checkpoint operation in progress', () => {
    for (const operation of ['saving', 'restoring'] as const) {
      const state = createLabState('test', { pendingCheckpoint: { operation, name: 'mine' } });
      expect(hasUnfinishedOperation(state)).toBe(true);
      expect(describeActiveFaults(state, now)).toEqual([expect.stringContaining('"mine"')]);
    }
  });
});
