import '../../support/file-lock-mocks.ts';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createLabActions } from '../../../src/app/actions/create-lab-actions.ts';
import type { LabActions } from '../../../src/app/actions/lab-actions.ts';
import { saveCurrentWork } from '../../../src/app/checkpoints/checkpoints.ts';
import { openCourseState } from '../../../src/app/course/course-state.ts';
import { defaultHandleDeps } from '../../../src/app/lab/handle.ts';
import { solveTask } from '../../../src/app/lessons/tasks.ts';
import {
  deleteNamedCheckpoint,
  restoreNamedCheckpoint,
  saveNamedCheckpoint,
} from '../../../src/app/lifecycle/checkpoints.ts';
import { openSession } from '../../../src/app/saved-work/open.ts';
import { suspendLab } from '../../../src/app/saved-work/suspend.ts';
import type { Lesson, Task } from '../../../src/course/model/lesson.ts';
import {
  isTaskDone,
  markDrillPassed,
  markLessonEntered,
  markTaskDone,
  resetLessonProgress,
} from '../../../src/course/progress/progress.ts';
import { type LabState, updateLab } from '../../../src/lab/state/lab.ts';
import * as freeSpace from '../../../src/util/free-space.ts';
import { createInMemoryLab, type InMemoryLab } from '../../support/in-memory-lab.ts';
import { isFullSweep } from '../../support/sample.ts';
import { challenge, checkHosts, course, first, next, task } from './challenge-course.ts';

// Tests other commands while a challenge or an inspection occupies the VMs.

vi.mock('../../../src/app/course/course-cache.ts', () => ({ loadLabCourse: async () => course }));

let memory: InMemoryLab;
let actions: LabActions;
const ignore = (): void => {};
const { signal } = new AbortController();
const check = (lesson: Lesson, checked: Task) =>
  actions.checkTask(lesson, checked, ignore, signal, ignore);
const listCheckpoints = () => [...memory.checkpoints.keys()];

beforeEach(async () => {
  memory = createInMemoryLab();
  memory.fixture = () => 'hosts-right';
  for (const name of [
    'createEngine',
    'createShell',
    'createConnections',
    'findAccelerator',
  ] as const)
    vi.spyOn(defaultHandleDeps, name).mockImplementation(memory.deps[name]);
  actions = createLabActions('test', await openCourseState('test'), memory.deps);
  await actions.beginLesson(first, true, ignore);
});
afterEach(() => {
  vi.restoreAllMocks();
  memory.remove();
});

describe('a challenge', () => {
  beforeEach(async () => {
    await check(first, task);
    await saveNamedCheckpoint('test', 'earlier', ignore);
    await actions.startChallenge(first, ignore);
  });

  it('keeps the checkpoint that holds the finished lesson', async () => {
    await expect(deleteNamedCheckpoint('test', 'before-challenge', ignore)).rejects.toThrow(
      'in use',
    );
  });

  it.each(['earlier', 'before-challenge'])('cannot be solved by restoring "%s"', async (name) => {
    await expect(restoreNamedCheckpoint('test', name, ignore)).rejects.toThrow('in use');
  });

  it('allows its own checkpoints', async () => {
    await saveNamedCheckpoint('test', 'later', ignore);
    memory.executedScripts.node1 = ['BREAK', 'MISTAKE'];
    await restoreNamedCheckpoint('test', 'later', ignore);
    expect(memory.executedScripts.node1).toEqual(['BREAK']);
  });

  it('is not solved by a check after another terminal has ended it', async () => {
    await actions.endChallenge(ignore);
    await expect(check(first, challenge)).rejects.toThrow('has ended');
  });

  it('refuses a task of the next lesson that another terminal still shows', async () => {
    await expect(check(next, task)).rejects.toThrow('in use');
  });
});

it.each([
  ['a challenge', () => actions.startChallenge(first, ignore), () => actions.endChallenge(ignore)],
  [
    'an inspection',
    () => actions.setInspecting(true, ignore),
    () => actions.setInspecting(false, ignore),
  ],
])(
  'loses no work, wherever halab is killed while it suspends or resumes %s',
  { tags: 'slow' },
  async (_, start, end) => {
    await check(first, task);
    await saveCurrentWork(await openSession('test', ignore), 'failed-cold-start', ignore);
    memory.executedScripts.node1 = ['WORK'];
    let crashAt = 0;
    for (let isKilled = true; isKilled; crashAt += isFullSweep ? 1 : 7) {
      await start();
      memory.executedScripts.node1 = ['TEMPORARY'];
      let count = 0;
      memory.onCrashPoint = () => {
        if (count++ >= crashAt) throw new Error('killed');
      };
      const suspend = suspendLab({ labName: 'test', emit: ignore });
      await Promise.allSettled([suspend.then(() => openSession('test', ignore))]);
      isKilled = count > crashAt;
      memory.onCrashPoint = ignore;
      const { lab } = await openSession('test', ignore, { wasInaccessible: true });
      expect(memory.executedScripts.node1, `crash point ${crashAt}`).toEqual(['TEMPORARY']);
      expect(lab.state.savedWork).toMatchObject([{ phase: 'open' }]);
      await end();
      expect(memory.executedScripts.node1).toEqual(['WORK']);
      expect(listCheckpoints()).toEqual(['lesson-first', 'failed-cold-start']);
    }
    expect(crashAt).toBeGreaterThan(30);
  },
);

it("ends a challenge's setup on Ctrl-C, and restores the work", async () => {
  await check(first, task);
  const stop = new AbortController();
  memory.beforeCall = (call) => call.includes('set -e\n') && stop.abort();
  await expect(actions.startChallenge(first, ignore, stop.signal)).rejects.toMatchObject({
    exitCode: 130,
  });
  expect(listCheckpoints()).not.toContain('before-challenge');
});

it('still offers a challenge after the learner has read a skipped lesson', async () => {
  actions.updateProgress((progress) => {
    const fresh = { ...progress, lessons: {} };
    const reset = resetLessonProgress(course, fresh, next, { forget: false, at: new Date(1) });
    return markLessonEntered(
      markTaskDone(reset, 'next', 'task', '', new Date(2)),
      'first',
      new Date(3),
    );
  });
  await actions.startChallenge(next, ignore);
  expect(actions.readProgress().challenge).toEqual({ lesson: 'next', phase: 'open' });
});

it('counts a cold start only if it came after the last task', async () => {
  const pass = () =>
    actions.updateProgress((progress) =>
      markDrillPassed(progress, 'first', 'cold-start', null, new Date()),
    );
  const listPassed = () => Object.keys(actions.readProgress().lessons.first?.drills ?? {});
  pass();
  await check(first, task);
  expect(listPassed()).toEqual([]);
  pass();
  await check(first, task);
  await actions.startChallenge(first, ignore);
  await check(first, challenge);
  expect(listPassed()).toEqual(['cold-start']);
});

describe('a failed cold start', () => {
  const inspect = () => actions.setInspecting(true, ignore);
  const fillDisk = () =>
    vi
      .spyOn(freeSpace, 'getFreeBytes')
      .mockImplementation(() => (memory.checkpoints.has('failed-cold-start') ? 0 : 1e12));

  beforeEach(async () => {
    await saveCurrentWork(await openSession('test', ignore), 'failed-cold-start', ignore);
    memory.executedScripts.node1 = ['WORK'];
  });

  it("cannot be saved under a name whose restore would pass it off as the learner's work", async () => {
    await inspect();
    await expect(saveNamedCheckpoint('test', 'mine', ignore)).rejects.toThrow('not your work');
  });

  it('does not receive a solution', async () => {
    await inspect();
    await expect(solveTask('test', task, 'pcs', ignore)).rejects.toThrow('not your work');
  });

  it('is not reported as missing prerequisites, which would suggest a reset', async () => {
    await inspect();
    const lesson = { ...first, entry: [checkHosts('192.168.56.99')] };
    expect(await actions.checkPrerequisites(lesson, signal, ignore)).toEqual([]);
  });

  it.each<Partial<LabState>>([
    { savedWork: [{ reason: 'inspection', checkpoint: 'your-work', phase: 'open' }] },
    { savedWork: [{ reason: 'trial', checkpoint: 'your-work', phase: 'changing' }] },
    { pendingCheckpoint: { operation: 'restoring', name: 'your-work' } },
  ])('records no task if the lab changes to %j during the check', async (change) => {
    memory.beforeCall = () => updateLab(memory.lab, change);
    await expect(check(first, task)).rejects.toMatchObject({ exitCode: 2 });
    expect(isTaskDone(actions.readProgress(), 'first', 'task')).toBe(false);
  });

  it('is deleted by a reset, together with the saved work', async () => {
    await inspect();
    await actions.resetLesson(first, false, ignore, signal);
    expect(listCheckpoints()).toEqual(['lesson-first']);
  });

  it('makes room for a suspend on a full disk', async () => {
    await inspect();
    fillDisk();
    await suspendLab({ labName: 'test', emit: ignore, deps: memory.deps });
    await actions.setInspecting(false, ignore);
    expect(memory.executedScripts.node1).toEqual(['WORK']);
  });

  it('is not deleted to make room for its own inspection', async () => {
    fillDisk();
    await expect(inspect()).rejects.toThrow('disk space');
    expect(listCheckpoints()).toContain('failed-cold-start');
  });

  it('gives the work back, wherever the process dies during an inspection', {
    tags: 'slow',
  }, async () => {
    let crashAt = 0;
    for (let count = 1; count > crashAt - 1; crashAt += 1) {
      count = 0;
      memory.onCrashPoint = () => {
        if (count++ >= crashAt) throw new Error('killed');
      };
      await Promise.allSettled([inspect().then(() => actions.setInspecting(false, ignore))]);
      memory.onCrashPoint = ignore;
      await actions.setInspecting(false, ignore);
      expect(memory.executedScripts.node1).toEqual(['WORK']);
      expect(memory.power).toEqual({ node1: 'running', node2: 'running' });
    }
    expect(crashAt).toBeGreaterThan(30);
  });
});
