import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Session } from '../../../src/app/course/session.ts';
import { checkTask } from '../../../src/app/tasks/check.ts';
import type { ClusterState } from '../../../src/cluster/state.ts';
import type { Lesson, Task } from '../../../src/course/model/lesson.ts';
import { createInMemoryLab } from '../../support/in-memory-lab.ts';

const lesson = { id: 'a-lesson' } as Lesson;
const task = {
  id: 'a-task',
  timeoutSeconds: 60,
  expensiveChecks: [],
  checks: [{ online: { nodes: ['node1'] } }],
} as unknown as Task;

/** Returns a session whose only machine is unreachable, so the first poll decides nothing. */
const createFakeSession = (onPoll: () => void): Session =>
  ({
    lab: {
      state: { name: 'test' },
      machines: [{ name: 'node1', role: 'node', ip: '192.168.56.11' }],
    },
    progress: () => ({ lessons: {} }),
    observe: async () => {
      onPoll();
      return {
        machines: { node1: { name: 'node1', reachable: false, reason: 'it is off' } },
      } as unknown as ClusterState;
    },
    waitForIdle: async () => {},
    update: vi.fn(),
  }) as unknown as Session;

describe('an interrupted check', () => {
  it('throws with exit code 130 and records nothing', async () => {
    onTestFinished(createInMemoryLab().remove);
    const controller = new AbortController();
    const session = createFakeSession(() => controller.abort());
    await expect(
      checkTask(session, lesson, task, { signal: controller.signal }),
    ).rejects.toMatchObject({
      exitCode: 130,
      next: 'Run the check again: halab --lab test check',
    });
    expect(session.update).not.toHaveBeenCalled();
  });

  it('does not wait for a poll that hangs', async () => {
    onTestFinished(createInMemoryLab().remove);
    const session = { ...createFakeSession(() => {}), observe: () => new Promise<never>(() => {}) };
    const check = checkTask(session, lesson, task, { signal: AbortSignal.timeout(10) });
    await expect(check).rejects.toThrow('The check was interrupted');
  });
});
