import '../../support/file-lock-mocks.ts';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createLabActions } from '../../../src/app/actions/create-lab-actions.ts';
import type { LabActions } from '../../../src/app/actions/lab-actions.ts';
import { openCourseState } from '../../../src/app/course/course-state.ts';
import { checkSchema } from '../../../src/checks/index.ts';
import { describeLessonWork, getSolvedBy } from '../../../src/course/progress/help.ts';
import {
  getCurrentLesson,
  getCurrentTask,
  markTaskDone,
} from '../../../src/course/progress/progress.ts';
import { ActionRunner } from '../../../src/web/actions.ts';
import { buildLessonView } from '../../../src/web/views.ts';
import { createInMemoryLab, type InMemoryLab } from '../../support/in-memory-lab.ts';
import { challenge, course, first, next, task } from './challenge-course.ts';

vi.mock('../../../src/app/course/course-cache.ts', () => ({ loadLabCourse: async () => course }));

let memory: InMemoryLab;
let actions: LabActions;
const ignore = (): void => {};
const { signal } = new AbortController();
const desk = new ActionRunner({ getActions: async () => actions, onProgress: ignore });
const request = { lesson: 'first', task: 'task' };
const finishLesson = () =>
  actions.updateProgress((progress) =>
    markTaskDone(progress, 'first', 'task', '', new Date(Date.now() - 1)),
  );
const start = () => actions.startChallenge(first, ignore);

beforeEach(async () => {
  memory = createInMemoryLab();
  memory.fixture = () => 'hosts-right';
  actions = createLabActions('test', await openCourseState('test'), memory.deps);
});
afterEach(() => memory.remove());

describe('a challenge', () => {
  it('can start neither before its lesson is done nor after the next one has begun', async () => {
    await expect(start()).rejects.toThrow('No challenge can start');
    finishLesson();
    await desk.run('begin', { lesson: 'next' });
    await expect(start()).rejects.toThrow('No challenge can start');
  });

  it('is the current task until it is solved, and keeps its result after it ends', async () => {
    finishLesson();
    await start();
    expect(getCurrentLesson(course, actions.readProgress())).toBe(first);
    expect(getCurrentTask(first, actions.readProgress())).toBe(challenge);
    actions.revealNextHint(first, challenge);
    await desk.run('check', { ...request, task: 'challenge' });
    expect(getCurrentTask(first, actions.readProgress())).toBeNull();
    await actions.endChallenge(ignore);
    expect(memory.executedScripts.node1).toEqual([]);
    expect(memory.checkpoints.size).toBe(0);
    expect(getCurrentLesson(course, actions.readProgress())).toBe(next);
    expect(describeLessonWork(actions.readProgress(), first)).toBe(
      'Tasks solved: 1 alone. Challenge: solved with hints.',
    );
  });

  it('survives a second start and a look at a finished lesson, but not the next lesson', async () => {
    finishLesson();
    await start();
    await expect(start()).rejects.toThrow('in use for the challenge');
    await desk.run('begin', { lesson: 'first' });
    expect(memory.executedScripts.node1).toEqual(['BREAK']);
    await desk.run('begin', { lesson: 'next' });
    expect(memory.executedScripts.node1).toEqual(['start next']);
  });

  it('ends with a reset, which deletes its checkpoint', async () => {
    await desk.run('begin', { lesson: 'first' });
    finishLesson();
    await start();
    await actions.resetLesson(first, false, ignore, signal);
    expect(actions.readProgress().challenge).toBeUndefined();
    expect([...memory.checkpoints.keys()]).toEqual(['lesson-first']);
  });

  it('warns if its checkpoint is gone', async () => {
    finishLesson();
    await start();
    memory.checkpoints.clear();
    const emit = vi.fn();
    await actions.endChallenge(emit);
    expect(emit).toHaveBeenCalledWith(expect.objectContaining({ code: 'checkpoint-missing' }));
  });

  it('leaves the VMs ready for the next lesson, wherever the process dies', {
    tags: 'slow',
  }, async () => {
    finishLesson();
    let crashAt = 0;
    for (let hasCrashed = true; hasCrashed; crashAt += 1) {
      let count = 0;
      // A dead process cannot clean up, so every later call fails too.
      memory.onCrashPoint = () => {
        if (count++ >= crashAt) throw new Error('killed');
      };
      hasCrashed = await start()
        .then(() => actions.endChallenge(ignore))
        .then(
          () => false,
          () => count > crashAt,
        );
      memory.onCrashPoint = ignore;
      await actions.checkPrerequisites(next, signal, ignore);
      expect(memory.executedScripts.node1).toEqual([]);
      expect(memory.power).toEqual({ node1: 'running', node2: 'running' });
      expect(actions.readProgress().challenge).toBeUndefined();
    }
    expect(crashAt).toBeGreaterThan(30);
  });
});

describe('the help that a learner has used', () => {
  it.each([
    [[], 'alone'],
    [['show-task', 'walk-through'], 'alone'],
    [['hint'], 'hints'],
    [['hint', 'hint'], 'solution'],
    [['solution'], 'solution'],
    [['walk-through', 'show-task'], 'solution'],
  ] as const)('counts the actions %j as "%s", and ignores later help', async (names, way) => {
    const body = { ...request, flavour: 'pcs', isOn: true };
    for (const name of names) await desk.run(name, body);
    await desk.run('walk-through', { isOn: false });
    finishLesson();
    await desk.run('solution', body);
    expect(getSolvedBy(finishLesson(), first, task)).toBe(way);
  });

  it('sends the commands of a walk-through only for an opened task, never for a challenge', async () => {
    const getView = () => buildLessonView(course, first, actions.readProgress());
    await desk.run('walk-through', { isOn: true });
    expect(getView().tasks).toMatchObject([{ text: 'Goal', hasPendingCommands: true }]);
    await desk.run('show-task', request);
    finishLesson();
    expect(getView().tasks).toMatchObject([{ text: 'Goal\nCommands', hasPendingCommands: false }]);
    expect(getView().challenge).toMatchObject({ text: 'Goal', hasPendingCommands: false });
  });
});

it('skips the entry checks only while the lesson was the last to change the VMs', async () => {
  const entry = [checkSchema.parse({ hosts: { name: 'other', ip: '192.0.2.1', on: 'nodes' } })];
  const enter = () => actions.checkPrerequisites({ ...first, entry }, signal, ignore);
  expect(await enter()).toHaveLength(1);
  finishLesson();
  expect(await enter()).toEqual([]);
  actions.updateProgress((progress) => markTaskDone(progress, 'next', 'task', '', new Date()));
  expect(await enter()).toHaveLength(1);
});
