import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { openSession, openSessionWithoutRecovery } from '../../../src/app/saved-work/open.ts';
import { type LabState, readLab, updateLab } from '../../../src/lab/state/lab.ts';
import type { Emit } from '../../../src/util/events.ts';
import { getHalabHome } from '../../../src/util/paths.ts';
import { createInMemoryLab, type InMemoryLab } from '../../support/in-memory-lab.ts';

let memory: InMemoryLab;
let notes: string[];
const emit: Emit = (event) => {
  if (event.type === 'note') notes.push(event.text);
};
const open = () => openSession('test', emit, { deps: memory.deps });
const readState = (): LabState => readLab('test').state;

const interruptedDrill: Partial<LabState> = {
  activeFaults: [
    {
      kind: 'power-off',
      machine: 'node1',
      since: '2026-11-30T08:00:00.000Z',
      until: null,
      units: ['corosync.service'],
      parameters: {},
      timer: null,
      timerStarted: null,
      drill: 'power-cut',
    },
  ],
};

beforeEach(() => {
  notes = [];
  memory = createInMemoryLab();
});
afterEach(() => memory.remove());

describe('opening a healthy lab', () => {
  it('emits no note and contacts no VM', async () => {
    await open();
    expect(memory.calls).toEqual([]);
    expect(notes).toEqual([]);
  });

  it('restarts the virtual switch under the lock', async () => {
    memory.isPrepared = false;
    memory.beforeCall = () => {
      expect(readFileSync(join(getHalabHome(), 'locks', 'test.held'), 'utf8')).toContain(
        'restarting the virtual switch',
      );
    };
    await open();
    expect(memory.calls).toEqual(['prepare']);
  });
});

describe('opening a lab after an interrupted drill', () => {
  beforeEach(() => {
    updateLab(memory.lab, interruptedDrill);
    memory.power.node1 = 'off';
  });

  it('reverts the fault', async () => {
    const { lab } = await open();
    expect(lab.state.activeFaults).toEqual([]);
    expect(readState().activeFaults).toEqual([]);
    expect(memory.power.node1).toBe('running');
    expect(memory.calls.at(-1)).toContain('systemctl start corosync.service');
    expect(notes).toEqual(['The drill "power-cut" was interrupted. Reverting its faults.']);
  });

  it('works without recovery when the fault cannot be reverted', async () => {
    memory.beforeCall = (call) => {
      if (call.startsWith('start')) throw new Error('it does not start');
    };
    await expect(open()).rejects.toThrow('it does not start');
    const { lab } = await openSessionWithoutRecovery('test', emit, { deps: memory.deps });
    expect(lab.state.activeFaults).toHaveLength(1);
  });

  it('completes the recovery on the next attempt after a crash at any call', async () => {
    await open();
    const callCount = memory.calls.length;
    expect(callCount).toBeGreaterThan(2);
    for (let crashAt = 1; crashAt <= callCount; crashAt++) {
      updateLab(memory.lab, interruptedDrill);
      memory.power.node1 = 'off';
      let callsSeen = 0;
      memory.beforeCall = () => {
        callsSeen += 1;
        if (callsSeen === crashAt) throw new Error('killed');
      };
      await expect(open(), `crash at call ${crashAt}`).rejects.toThrow('killed');
      memory.beforeCall = () => {};
      await open();
      expect(readState().activeFaults, `after a crash at call ${crashAt}`).toEqual([]);
      expect(memory.power.node1).toBe('running');
    }
  });
});

describe('opening a lab after an interrupted save', () => {
  beforeEach(() => {
    updateLab(memory.lab, { pendingCheckpoint: { operation: 'saving', name: 'mine' } });
    memory.power.node1 = 'paused';
    memory.checkpoints.set('mine', { node1: { power: 'running', executedScripts: [] } });
  });

  it('resumes the VMs and deletes the partial checkpoint', async () => {
    await open();
    expect(readState().pendingCheckpoint).toBeNull();
    expect(memory.power.node1).toBe('running');
    expect([...memory.checkpoints.keys()]).toEqual([]);
    expect(notes).toEqual([
      'Saving checkpoint "mine" was interrupted. The partial checkpoint is being removed.',
    ]);
  });
});

describe('opening a lab after an interrupted restore', () => {
  it('resumes the VMs and warns if the checkpoint no longer exists', async () => {
    updateLab(memory.lab, { pendingCheckpoint: { operation: 'restoring', name: 'gone' } });
    memory.power.node2 = 'paused';
    await open();
    expect(readState().pendingCheckpoint).toBeNull();
    expect(memory.power.node2).toBe('running');
    expect(notes).toEqual([
      expect.stringContaining('Some VMs may have been restored while others were not'),
    ]);
    expect(notes[0]).toContain('halab --lab test reset');
    expect(memory.calls).not.toContain('restore gone');
    // A restore starts by disconnecting the network links.
    expect(memory.calls).toEqual(expect.arrayContaining(['plug node1 in', 'plug node2 in']));
  });
});
