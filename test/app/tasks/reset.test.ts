import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Session } from '../../../src/app/course/session.ts';
import {
  assertCheckpointName,
  type Checkpoint,
  ensureDiskSpaceForCheckpoint,
  listRestorableCheckpoints,
  MAX_LESSON_CHECKPOINTS,
  selectCheckpointsToPrune,
  writeCheckpointFile,
} from '../../../src/app/lab/checkpoint-file.ts';
import { hashLessonStart, resetToLessonStart, solveLesson } from '../../../src/app/tasks/reset.ts';
import { findResetRoute } from '../../../src/app/tasks/reset-route.ts';
import type { Lesson } from '../../../src/course/model/lesson.ts';
import type { Engine } from '../../../src/lab/engine/engine.ts';
import { createStubLab, type Lab, labFiles } from '../../../src/lab/state/lab.ts';
import type { Emit } from '../../../src/util/events.ts';
import { loadBuiltInCourse } from '../../fixtures/built-in-course.ts';
import { machines as labMachines, recordedState } from '../../fixtures/load.ts';

const course = loadBuiltInCourse('pacemaker');
const [machines, cluster, address] = course.lessons as readonly [Lesson, Lesson, Lesson];
const ids = (lessons: readonly Lesson[]): string[] => lessons.map(({ id }) => id);

describe('findResetRoute', () => {
  const start = { description: 'Clearing away', steps: [] };
  const lesson = (id: string, requires: string[], begins: Lesson['start'] = null): Lesson => ({
    ...address,
    ...{ id, requires, start: begins },
  });
  // Several branches depend on the second lesson. One of them has a start script.
  const first = lesson('first', []);
  const second = lesson('second', ['first']);
  const left = lesson('left', ['second']);
  const changing = lesson('changing', ['second'], start);
  const onChanging = lesson('on-changing', ['changing']);
  const onLeft = lesson('on-left', ['left']);
  const right = lesson('right', ['second']);
  const lessons = [first, second, left, changing, onChanging, onLeft, right];
  const route = (to: Lesson, ...starts: string[]) => {
    const checkpoints = starts.map((id) => (id === 'mine' ? id : `lesson-${id}`));
    const { checkpoint, lessonsToSolve: solve } = findResetRoute(
      { ...course, lessons },
      to,
      checkpoints,
    );
    return { checkpoint, solve: ids(solve) };
  };

  it("uses the lesson's checkpoint if it exists", () => {
    expect(route(right, 'first', 'right')).toEqual({ checkpoint: 'lesson-right', solve: [] });
  });

  it('starts from the nearest earlier checkpoint', () => {
    expect(route(right, 'first', 'second', 'mine')).toEqual({
      checkpoint: 'lesson-second',
      solve: ['second'],
    });
  });

  it('starts from an earlier lesson with the same prerequisites', () => {
    // `left` and `right` are independent, and both require `second`.
    expect(route(right, 'left')).toEqual({ checkpoint: 'lesson-left', solve: [] });
    expect(route(onChanging, 'first', 'left')).toEqual({
      checkpoint: 'lesson-left',
      solve: ['changing'],
    });
    // These checkpoints may contain unwanted changes: a lesson with more prerequisites, a later
    // lesson, and a lesson with a start script.
    expect(route(right, 'on-left').checkpoint).toBeNull();
    expect(route(left, 'right').checkpoint).toBeNull();
    expect(route(right, 'changing').checkpoint).toBeNull();
    expect(route(onChanging, 'changing').checkpoint).toBe('lesson-changing');
  });

  it('recreates the VMs if no checkpoint is usable', () => {
    expect(route(left, 'mine')).toEqual({ checkpoint: null, solve: ['first', 'second'] });
    expect(route(first)).toEqual({ checkpoint: null, solve: [] });
  });
});

describe('hashLessonStart', () => {
  it("depends on the box and earlier solutions, but not on the lesson's tasks", () => {
    const hash = hashLessonStart(course, address, 'box1');
    expect(hashLessonStart(course, address, 'box1')).toBe(hash);
    expect(hashLessonStart(course, address, 'box2')).not.toBe(hash);
    const changed = (lesson: Lesson): typeof course => ({
      ...course,
      lessons: course.lessons.map((known) =>
        known === lesson ? { ...lesson, tasks: lesson.tasks.slice(1) } : known,
      ),
    });
    expect(hashLessonStart(changed(cluster), address, 'box1')).not.toBe(hash);
    expect(hashLessonStart(changed(address), address, 'box1')).toBe(hash);
  });
});

const baseline = { reachable: [], online: [], quorate: false, connected: [] };
const checkpoint = (name: string, lesson: string | null, hour: number): Checkpoint => ({
  name,
  lesson,
  createdAt: new Date(Date.UTC(2026, 10, 23, hour)).toISOString(),
  baseline,
  liveness: null,
  pacemakerNodes: [],
  failures: [],
  units: {},
  builtFrom: null,
});

describe('solveLesson', () => {
  it('skips exercises, because later lessons do not depend on them', async () => {
    const scripts: string[] = [];
    const session = {
      lab: { machines: labMachines, state: { name: 'test', accelerator: 'tcg' } },
      shell: {
        runAsRoot: async (_machine: string, script: string) => {
          scripts.push(script);
          return { reached: true, exitCode: 0, stdout: '', stderr: '', durationMs: 1 };
        },
      },
      observe: async () => recordedState('vip-started'),
      waitForIdle: async () => {},
    } as unknown as Session;
    const createSolution = (run: string) => ({ pcs: [{ on: ['node1'], run }], crmsh: [] });
    const [template] = address.tasks;
    if (template === undefined) throw new Error('no task');
    const tasks = [
      { ...template, id: 'vip', exercise: false, solution: createSolution('create it') },
      { ...template, id: 'standby', exercise: true, solution: createSolution('move it') },
    ];
    const steps: string[] = [];
    await solveLesson(
      session,
      { ...address, tasks },
      {
        flavour: 'pcs',
        emit: (event) => {
          if (event.type === 'step-done') steps.push(event.step);
        },
      },
    );
    expect(scripts).toEqual(['set -e\ncreate it']);
    expect(steps).toEqual(['solve-virtual-ip-vip']);
  });

  it('does not poll after a task with `wait: false`', async () => {
    const runAsRoot = vi.fn(async () => ({ reached: true, exitCode: 0 }));
    const observe = vi.fn();
    const session = {
      lab: createStubLab('test'),
      shell: { runAsRoot },
      observe,
    } as unknown as Session;
    const tasks = address.tasks.filter(({ wait }) => wait === false);
    await solveLesson(session, { ...address, tasks }, { flavour: 'crmsh', emit: () => {} });
    expect(runAsRoot).toHaveBeenCalledOnce();
    expect(observe).not.toHaveBeenCalled();
  });

  it('finds exercises marked only on tasks that later lessons do not need', () => {
    expect(address.tasks.map(({ id, exercise }) => [id, exercise])).toEqual([
      ['vip', false],
      ['standby', true],
      ['stickiness', false],
      ['return', true],
    ]);
  });
});

describe('an interrupted reset', () => {
  it('does not run the start scripts after the VMs were recreated', async () => {
    const controller = new AbortController();
    const runAsRoot = vi.fn();
    const session = {
      course,
      lab: createStubLab('test'),
      checkpoints: async () => [],
      shell: { runAsRoot },
    } as unknown as Session;
    const start = { description: 'Clearing away', steps: [{ on: ['node1'], run: 'true' }] };
    const reset = resetToLessonStart(session, { ...machines, start } as Lesson, {
      emit: () => {},
      flavour: 'pcs',
      signal: controller.signal,
      rebuild: async () => {
        controller.abort();
        return session;
      },
    });
    await expect(reset).rejects.toMatchObject({ exitCode: 130 });
    expect(runAsRoot).not.toHaveBeenCalled();
  });

  it.each(['START FIRST', 'SOLVE', 'wait', 'START SECOND'])(
    'ends at once during "%s", and says that the VMs are not set up',
    async (hanging) => {
      const controller = new AbortController();
      const perform = async (action: string): Promise<void> => {
        if (!action.endsWith(hanging)) return;
        controller.abort();
        await new Promise(() => {});
      };
      const createSteps = (run: string) => [{ on: ['node1'], run }];
      const createStart = (run: string) => ({ description: run, steps: createSteps(run) });
      const solution = { pcs: createSteps('SOLVE'), crmsh: [] };
      const tasks = address.tasks.slice(0, 1).map((task) => ({ ...task, solution }));
      const first = { ...machines, start: createStart('START FIRST'), tasks };
      const second = { ...cluster, start: createStart('START SECOND') };
      const session = {
        course: { ...course, lessons: [first, second] },
        lab: createStubLab('test'),
        checkpoints: async () => [],
        shell: {
          runAsRoot: (_machine: string, script: string) =>
            perform(script).then(() => ({ reached: true, exitCode: 0, stdout: '', stderr: '' })),
        },
        observe: async () => recordedState('vip-started'),
        waitForIdle: () => perform('wait'),
      } as unknown as Session;
      const reset = resetToLessonStart(session, second, {
        emit: () => {},
        flavour: 'pcs',
        signal: controller.signal,
        rebuild: async () => session,
      });
      await expect(reset).rejects.toThrow('before it had finished setting up the VMs');
    },
  );
});

describe('pruning', () => {
  it(`keeps the newest ${MAX_LESSON_CHECKPOINTS} lesson checkpoints and all user checkpoints`, () => {
    const starts = [0, 1, 2, 3, 4].map((hour) => checkpoint(`lesson-${hour}`, `${hour}`, hour));
    expect(selectCheckpointsToPrune([checkpoint('mine', null, 0), ...starts])).toEqual([
      'lesson-1',
      'lesson-0',
    ]);
    expect(selectCheckpointsToPrune(starts.slice(2))).toEqual([]);
  });
});

describe('the checkpoint file', () => {
  let lab: Lab;
  const engineWith = (...names: string[]): Engine =>
    ({ listCheckpoints: async () => names }) as Partial<Engine> as Engine;

  let notes: string[];
  const emit: Emit = (event) => {
    if (event.type === 'note') notes.push(event.text);
  };

  beforeEach(() => {
    notes = [];
    lab = { ...createStubLab('test'), dir: mkdtempSync(join(tmpdir(), 'halab-checkpoints-')) };
  });
  afterEach(() => rmSync(lab.dir, { recursive: true }));

  it('lists only checkpoints whose snapshots still exist', async () => {
    expect(await listRestorableCheckpoints(lab, engineWith('mine'), emit)).toEqual([]);
    const both = [checkpoint('mine', null, 1), checkpoint('gone', null, 2)];
    writeCheckpointFile(lab, both);
    expect(await listRestorableCheckpoints(lab, engineWith('mine', 'strange'), emit)).toEqual([
      both[0],
    ]);
  });

  it.each(['{', '{"format":1}', '[]', '', '{"format":1,"checkpoints":[{"name":"x"}]}'])(
    'counts as empty, with a note, when it contains %s',
    async (text) => {
      writeFileSync(labFiles.checkpoints(lab), text);
      expect(await listRestorableCheckpoints(lab, engineWith('mine'), emit)).toEqual([]);
      expect(notes).toEqual([expect.stringContaining('has no usable backup')]);
    },
  );

  it('is left unchanged if a newer halab version wrote it', async () => {
    const text = '{"format":2,"checkpoints":{"other":true}}';
    writeFileSync(labFiles.checkpoints(lab), text);
    await expect(listRestorableCheckpoints(lab, engineWith('mine'), emit)).rejects.toMatchObject({
      exitCode: 2,
      message: "A newer halab version wrote the file that stores the lab's checkpoint list.",
    });
    expect(readFileSync(labFiles.checkpoints(lab), 'utf8')).toBe(text);
  });

  it('refuses a checkpoint that could fill the disk', () => {
    expect(() => ensureDiskSpaceForCheckpoint(lab, () => {})).not.toThrow();
    const huge = {
      ...lab,
      machines: lab.machines.map((machine) => ({ ...machine, memoryMiB: 1e9 })),
    };
    expect(() => ensureDiskSpaceForCheckpoint(huge, () => {})).toThrow('not enough disk space');
  });
});

describe('assertCheckpointName', () => {
  it.each(['before-drbd', '1', 'a'.repeat(41)])('accepts %s', (name) => {
    expect(() => assertCheckpointName(name)).not.toThrow();
  });
  it.each(['', 'Übung', '-a', 'a b', 'a'.repeat(42), 'lesson-virtual-ip', '../x'])(
    'rejects "%s"',
    (name) => {
      expect(() => assertCheckpointName(name)).toThrow();
    },
  );
});
