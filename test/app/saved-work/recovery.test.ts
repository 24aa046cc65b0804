import '../../support/file-lock-mocks.ts';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { restoreCheckpoint, saveCheckpoint } from '../../../src/app/checkpoints/checkpoints.ts';
import { defaultHandleDeps } from '../../../src/app/lab/handle.ts';
import {
  deleteNamedCheckpoint,
  restoreNamedCheckpoint,
  saveNamedCheckpoint,
} from '../../../src/app/lifecycle/checkpoints.ts';
import { openSession } from '../../../src/app/saved-work/open.ts';
import { withSavedWork } from '../../../src/app/saved-work/saved-work.ts';
import { suspendLab } from '../../../src/app/saved-work/suspend.ts';
import { defaultSeatLabs, runLabWork } from '../../../src/classroom/seat/labs.ts';
import { readLab, updateLab } from '../../../src/lab/state/lab.ts';
import { HalabError } from '../../../src/util/errors.ts';
import type { Emit } from '../../../src/util/events.ts';
import * as freeSpace from '../../../src/util/free-space.ts';
import { createInMemoryLab, type InMemoryLab } from '../../support/in-memory-lab.ts';

const clock = vi.hoisted(() => ({ timeMs: 0 }));
vi.mock('node:timers/promises', () => ({
  async setTimeout(milliseconds: number) {
    clock.timeMs += 10 * milliseconds;
  },
}));

let memory: InMemoryLab;
let notes: string[];
const emit: Emit = (event) => {
  if (event.type === 'note') notes.push(event.text);
};
const open = () => openSession('test', emit);
const listCheckpoints = () => [...memory.checkpoints.keys()];
const readSavedScripts = (name: string) => memory.checkpoints.get(name)?.node1?.executedScripts;

function change(script: string): void {
  memory.executedScripts.node1 = [...(memory.executedScripts.node1 ?? []), script];
}

const runTrial = async () => withSavedWork(await open(), { emit }, async () => change('TRIAL'));

/**
 * Simulates `kill -9`: every call from the first matching crash point on fails.
 * @returns False if the work ended without reaching such a point.
 */
async function kill(work: () => Promise<unknown>, isDue: (point: string) => boolean) {
  let isKilled = false;
  memory.onCrashPoint = (point) => {
    isKilled ||= isDue(point);
    if (isKilled) throw new Error('killed');
  };
  await work().catch((error: unknown) => {
    if (!isKilled) throw error;
  });
  memory.onCrashPoint = () => {};
  return isKilled;
}

const killTrial = () => kill(runTrial, () => memory.executedScripts.node1?.at(-1) === 'TRIAL');

beforeEach(() => {
  notes = [];
  vi.spyOn(performance, 'now').mockImplementation(() => clock.timeMs);
  memory = createInMemoryLab();
  memory.fixture = () => 'two-online';
  for (const name of Object.keys(memory.deps) as (keyof typeof memory.deps)[])
    vi.spyOn(defaultHandleDeps, name).mockImplementation(memory.deps[name]);
  change('WORK');
});
afterEach(() => {
  vi.restoreAllMocks();
  memory.remove();
});

describe('after a trial was killed', () => {
  beforeEach(killTrial);

  it('restores the work and deletes the temporary checkpoint', async () => {
    await open();
    expect(memory.executedScripts.node1).toEqual(['WORK']);
    expect(listCheckpoints()).not.toContain('your-work');
  });

  it('keeps a later change in a checkpoint, and says how to get it back', async () => {
    change('LATER');
    await saveNamedCheckpoint('test', 'mine', emit);
    expect(notes.join()).toContain('halab --lab test checkpoint restore before-recovery');
    await restoreCheckpoint(await open(), 'before-recovery', emit);
    expect(memory.executedScripts.node1).toContain('LATER');
  });

  it('does not replace the checkpoint of an earlier recovery', async () => {
    change('FIRST');
    await open();
    await killTrial();
    change('SECOND');
    await open();
    expect(readSavedScripts('before-recovery')).toContain('FIRST');
    expect(readSavedScripts('before-recovery-2')).toContain('SECOND');
  });

  it('lets the learner delete any checkpoint but the saved work, and saves no new one', async () => {
    await open();
    await killTrial();
    await deleteNamedCheckpoint('test', 'before-recovery', emit);
    await expect(deleteNamedCheckpoint('test', 'your-work', emit)).rejects.toThrow(
      'yet to restore',
    );
    expect(listCheckpoints()).toEqual(['your-work']);
  });

  it('keeps the disks if the memory does not fit', async () => {
    change('LATER');
    vi.spyOn(freeSpace, 'getFreeBytes').mockReturnValue(1e6);
    await open();
    expect(memory.checkpoints.get('before-recovery')?.node1).toEqual({
      power: 'off',
      executedScripts: ['WORK', 'TRIAL', 'LATER'],
    });
    expect(memory.power).toEqual({ node1: 'running', node2: 'running' });
  });

  it('restores nothing if it cannot keep the later change', async () => {
    change('LATER');
    memory.beforeCall = (call) => {
      if (call.startsWith('save')) throw new HalabError('The disk has failed.');
    };
    await expect(open().then(() => 'opened')).rejects.toMatchObject({
      next: expect.stringContaining('checkpoint restore your-work'),
    });
    expect(memory.executedScripts.node1).toContain('LATER');
  });

  it('does not return to the old work after the learner has restored a checkpoint', async () => {
    await open();
    await killTrial();
    await restoreNamedCheckpoint('test', 'before-recovery', emit);
    await open();
    expect(memory.executedScripts.node1).toEqual(['WORK', 'TRIAL']);
    expect(listCheckpoints()).toEqual(['before-recovery']);
  });

  it('is recovered by a seat that restarts while its VMs run', async () => {
    const labNames = { course: 'test', incidents: 'none' };
    await runLabWork(
      { ...defaultSeatLabs, labNames, course: 'pacemaker', accelerator: 'tcg' },
      { kind: 'start' },
      { emit, signal: AbortSignal.any([]), mode: 'course', firstLesson: '', setMode: () => {} },
    );
    expect(memory.executedScripts.node1).toEqual(['WORK']);
    expect(listCheckpoints()).toEqual([]);
  });
});

it.each([
  ['a trial', runTrial],
  ['a suspension', () => suspendLab({ labName: 'test', emit })],
])(
  'loses neither earlier nor later work, wherever %s is killed',
  { tags: 'slow' },
  async (_, work) => {
    let crashAt = 0;
    for (let count = 0; await kill(work, () => count++ >= crashAt); count = 0, crashAt += 1) {
      const canChange = memory.power.node1 === 'running';
      if (canChange) change('LATER');
      const session = await open();
      const kept = [memory.executedScripts.node1, readSavedScripts('before-recovery')].flat();
      expect(kept.includes('LATER'), `crash point ${crashAt}`).toBe(canChange);
      expect(memory.executedScripts.node1?.filter((script) => script !== 'LATER')).toEqual([
        'WORK',
      ]);
      expect(memory.power).toEqual({ node1: 'running', node2: 'running' });
      expect(listCheckpoints().filter((name) => name !== 'before-recovery')).toEqual([]);
      expect(session.lab.state).toMatchObject({ pendingCheckpoint: null, savedWork: [] });
      memory.recreate();
      change('WORK');
    }
    expect(crashAt).toBeGreaterThan(30);
  },
);

describe('a restore that must boot a node whose cluster does not start', () => {
  beforeEach(() => {
    const { respond } = memory;
    memory.respond = (machine, script) => ({
      ...respond(machine, script),
      ...(script.includes('systemctl start') && { exitCode: 91, stderr: 'corosync failed' }),
    });
  });
  /** Makes the memory of every existing checkpoint unusable. */
  const changeAccelerator = () => updateLab(memory.lab, { accelerator: 'kvm' });

  it("gives the trial its result, and keeps the learner's repair", async () => {
    const result = await withSavedWork(await open(), { emit }, async () => {
      changeAccelerator();
      return 'verdict';
    });
    expect(result).toBe('verdict');
    expect(notes.join()).toContain('corosync failed');
    change('REPAIR');
    await open();
    expect(memory.executedScripts.node1).toEqual(['WORK', 'REPAIR']);
  });

  it('fails at the start of a lesson, but is not repeated', async () => {
    await saveCheckpoint(await open(), { name: 'lesson-a', lesson: 'a', builtFrom: '' }, emit);
    changeAccelerator();
    await expect(restoreCheckpoint(await open(), 'lesson-a', emit)).rejects.toThrow('services');
    expect(readLab('test').state.pendingCheckpoint).toBeNull();
  });
});
