import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { Session } from '../../../src/app/course/session.ts';
import type { ObservedOutcome } from '../../../src/app/smoke/expectations.ts';
import type { Outcome } from '../../../src/app/smoke/results.ts';
import { runUndoSteps } from '../../../src/app/smoke/undo-steps.ts';
import type { ClusterState } from '../../../src/cluster/state.ts';
import type { UndoStep } from '../../../src/course/model/lesson.ts';
import { machines, recordedState } from '../../fixtures/load.ts';
import { vipTask } from './vip-task.ts';

// The operations performed on the VMs, in order.
const done: string[] = [];

vi.mock('../../../src/app/checkpoints/checkpoints.ts', () => ({
  saveCheckpoint: async () => done.push('save'),
  restoreCheckpoint: async () => done.push('restore'),
  deleteCheckpoints: async () => {},
}));
vi.mock('node:timers/promises', () => ({ setTimeout: async () => {} }));

const solvedState = recordedState('vip-started');
const broken = recordedState('vip-no-monitor');

/**
 * Creates a session whose cluster breaks after a script that contains "break", and recovers after
 * "repair" or a configuration restore.
 */
function createSession(): Session {
  let isBroken = false;
  return {
    lab: { machines, state: { name: 'default' } },
    shell: {
      runAsRoot: async (machine: string, script: string) => {
        done.push(`${machine}: ${script.trim().split('\n').at(-1)}`);
        if (script.includes('break')) isBroken = true;
        if (script.includes('repair') || script.includes('cibadmin --replace')) isBroken = false;
        return { reached: true, exitCode: 0, stdout: '', stderr: '', durationMs: 1 };
      },
    },
    observe: async () => (isBroken ? broken : solvedState),
  } as unknown as Session;
}

async function run(
  undo: readonly UndoStep[],
): Promise<{ solved: boolean; knownState: ClusterState | null; results: string[] }> {
  const results: string[] = [];
  let knownState: ClusterState | null = null;
  const runCase = async (name: string, work: () => Promise<Outcome & Partial<ObservedOutcome>>) => {
    const { passed, state = null } = await work();
    knownState = state;
    results.push(`${passed ? 'ok' : 'not ok'} ${name}`);
    return passed;
  };
  const solved = await runUndoSteps(createSession(), vipTask(undo), {
    emit: () => {},
    runCase,
    nextChecks: [],
  });
  return { solved, knownState, results };
}

const on = ['node1'];

describe('runUndoSteps', () => {
  beforeEach(() => {
    done.length = 0;
  });

  it('reverts a step with its redo script and verifies that the checks pass again', async () => {
    const { solved, knownState, results } = await run([
      { description: 'the monitor', on, run: 'break', redo: 'repair' },
    ]);
    expect(results).toEqual([
      'ok task vip: the checks fail without the monitor',
      'ok task vip: the checks pass again with the monitor',
    ]);
    expect(solved).toBe(true);
    expect(knownState).toBe(solvedState);
    expect(done).toEqual(['node1: break', 'node1: repair']);
  });

  it('saves and restores the configuration for redo: configuration', async () => {
    const { solved } = await run([
      { description: 'the monitor', on, run: 'break', redo: 'configuration' },
    ]);
    expect(solved).toBe(true);
    expect(done[0]).toBe('node1: cibadmin --query > /run/halab-kept.xml');
    expect(done.slice(1, 2)).toEqual(['node1: break']);
    expect(done).toHaveLength(3);
  });

  it('runs steps without redo last, and restores a checkpoint', async () => {
    const { solved, knownState, results } = await run([
      { description: 'one', on, run: 'break one' },
      { description: 'two', on, run: 'break two', redo: 'repair two' },
    ]);
    expect(solved).toBe(true);
    expect(knownState).toBe(null);
    expect(results.map((result) => result.split(' ').at(-1))).toEqual(['two', 'two', 'one']);
    expect(done).toEqual([
      'node1: break two',
      'node1: repair two',
      'save',
      'node1: break one',
      'restore',
    ]);
  });

  it('stops if a redo script does not restore the task', async () => {
    const { solved, results } = await run([
      { description: 'one', on, run: 'break one', redo: 'true' },
      { description: 'two', on, run: 'break two', redo: 'repair two' },
    ]);
    expect(solved).toBe(false);
    expect(results).toEqual([
      'ok task vip: the checks fail without one',
      'not ok task vip: the checks pass again with one',
    ]);
  });

  it('fails for an undo step that breaks nothing', async () => {
    const { results } = await run([{ description: 'nothing', on, run: 'true', redo: 'repair' }]);
    expect(results[0]).toBe('not ok task vip: the checks fail without nothing');
  });
});
