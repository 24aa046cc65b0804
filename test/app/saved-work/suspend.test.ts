import { afterEach, beforeEach, expect, it } from 'vitest';
import { openSession } from '../../../src/app/saved-work/open.ts';
import { abandonLab, isLabSuspended, suspendLab } from '../../../src/app/saved-work/suspend.ts';
import { HalabError } from '../../../src/util/errors.ts';
import { createInMemoryLab, type InMemoryLab } from '../../support/in-memory-lab.ts';

const emit = (): void => {};
let memory: InMemoryLab;

beforeEach(() => {
  memory = createInMemoryLab();
  memory.fixture = () => 'two-online';
  memory.executedScripts.node1 = ["the learner's work"];
});
afterEach(() => memory.remove());

it('powers the VMs off, and resumes them with their work and their power states', async () => {
  memory.power.node2 = 'off';
  await suspendLab({ labName: 'test', emit, deps: memory.deps });
  expect([isLabSuspended('test'), memory.power.node1]).toEqual([true, 'off']);
  memory.executedScripts.node1 = [];
  await suspendLab({ labName: 'test', emit, deps: memory.deps });
  await openSession('test', emit, { deps: memory.deps });
  expect(memory.power).toEqual({ node1: 'running', node2: 'off' });
  expect(memory.executedScripts.node1).toEqual(["the learner's work"]);
  expect([isLabSuspended('test'), memory.checkpoints.size]).toEqual([false, 0]);
});

it('deletes the suspended state of an abandoned lab', async () => {
  await suspendLab({ labName: 'test', emit, deps: memory.deps });
  await abandonLab({ labName: 'test', emit, deps: memory.deps });
  expect([isLabSuspended('test'), memory.checkpoints.size]).toEqual([false, 0]);
});

it('keeps the VMs running if they cannot be saved', async () => {
  memory.beforeCall = (call) => {
    if (call.startsWith('save')) throw new HalabError('The disk is full.');
  };
  await expect(suspendLab({ labName: 'test', emit, deps: memory.deps })).rejects.toThrow(
    'The disk is full.',
  );
  expect(memory.power).toEqual({ node1: 'running', node2: 'running' });
  expect(isLabSuspended('test')).toBe(false);
});

it('lets crash recovery resume a lab whose suspension was interrupted', async () => {
  memory.beforeCall = (call) => {
    if (call === 'power off node2') throw new HalabError('Killed.');
  };
  await expect(suspendLab({ labName: 'test', emit, deps: memory.deps })).rejects.toThrow();
  memory.beforeCall = () => {};
  await openSession('test', emit, { deps: memory.deps });
  expect(memory.power).toEqual({ node1: 'running', node2: 'running' });
});
