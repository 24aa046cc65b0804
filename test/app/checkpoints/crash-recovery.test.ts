import '../../support/file-lock-mocks.ts';
import { rmSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  deleteCheckpoints,
  pruneCheckpoints,
  restoreCheckpoint,
  saveCheckpoint,
} from '../../../src/app/checkpoints/checkpoints.ts';
import { listPacemakerNodes } from '../../../src/app/checkpoints/resource-failures.ts';
import type { Session } from '../../../src/app/course/session.ts';
import {
  type Checkpoint,
  getLessonCheckpointName,
  listRestorableCheckpoints,
  writeCheckpointFile,
} from '../../../src/app/lab/checkpoint-file.ts';
import { prepareLessonOnFirstEntry } from '../../../src/app/lessons/begin-lesson.ts';
import { openSession, openSessionWithoutRecovery } from '../../../src/app/saved-work/open.ts';
import { checkTask } from '../../../src/app/tasks/check.ts';
import { resetToLessonStart, solveLesson } from '../../../src/app/tasks/reset.ts';
import { runSolution } from '../../../src/app/tasks/solve.ts';
import { checkSchema } from '../../../src/checks/index.ts';
import type { RawObservation } from '../../../src/cluster/collect.ts';
import { getHealthBaseline } from '../../../src/cluster/health-baseline.ts';
import type { ClusterState } from '../../../src/cluster/state.ts';
import type { Course, Lesson, Task } from '../../../src/course/model/lesson.ts';
import {
  isTaskDone,
  markLessonEntered,
  markTaskDone,
  resetLessonProgress,
} from '../../../src/course/progress/progress.ts';
import { labFiles, readLab, updateLab } from '../../../src/lab/state/lab.ts';
import { HalabError } from '../../../src/util/errors.ts';
import type { Emit } from '../../../src/util/events.ts';
import { createInMemoryLab, type InMemoryLab } from '../../support/in-memory-lab.ts';
import { sampleCrashPoints } from '../../support/sample.ts';

// Injects a crash, a failure or a Ctrl-C at every step of the commands that change checkpoints and
// progress. Sleeping takes no real time, and locks are mocked; lock.test.ts covers crashes of a
// lock holder.

const world = vi.hoisted(() => ({
  slept: 0,
  course: null as unknown,
  write: (_moment: string): void => {},
}));
vi.mock('node:timers/promises', () => ({
  setTimeout: async (milliseconds: number) => {
    world.slept += milliseconds;
  },
}));
vi.mock('../../../src/app/course/course-cache.ts', () => ({
  loadLabCourse: async () => world.course,
}));
vi.mock('../../../src/util/lock.ts', async (original) => ({
  ...(await original<object>()),
  withLock: (_lab: string, _purpose: string, work: () => Promise<unknown>) => work(),
}));
// Parse each fixture only once. Thousands of polls return the same output with different tokens.
vi.mock('../../../src/cluster/parse-observation.ts', async (original) => {
  const read = await original<typeof import('../../../src/cluster/parse-observation.ts')>();
  const known = new Map<string, ClusterState>();
  const parseObservation = (raw: RawObservation): ClusterState => {
    const seen = Object.entries(raw.responses).map(([machine, response]) =>
      response.reached ? `${machine}: ${response.output}` : `${machine} is unreachable`,
    );
    const key = seen.join('\n').replaceAll(raw.token, '');
    const state = known.get(key) ?? read.parseObservation(raw);
    known.set(key, state);
    return state;
  };
  return { ...read, parseObservation };
});
vi.mock('../../../src/util/durable-file.ts', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  writeFileDurably(paths: string | string[], text: string) {
    const name = basename([paths].flat().at(-1) ?? '');
    world.write(`before ${name} is written`);
    for (const file of [paths].flat()) {
      // Replace the file instead of truncating it, which makes some file systems flush to disk.
      rmSync(file, { force: true });
      writeFileSync(file, text);
    }
    world.write(`after ${name} was written`);
  },
}));

type HalabEvent = Parameters<Emit>[0];

const realNow = performance.now.bind(performance);
let memory: InMemoryLab;
let events: HalabEvent[];
const emit: Emit = (event) => {
  events.push(event);
};

const notes = (): string[] =>
  events.flatMap((event) => (event.type === 'note' ? [event.text] : []));

beforeEach(() => {
  events = [];
  vi.spyOn(performance, 'now').mockImplementation(() => realNow() + world.slept);
});
afterEach(() => {
  vi.restoreAllMocks();
  memory.remove();
});

const address = checkSchema.parse({
  resource: { agent: 'ocf:heartbeat:IPaddr2', with: { ip: '192.168.56.100' }, started: 'once' },
});
const onBoth = (run: string) => [{ on: ['node1', 'node2'], run }];
const task = (id: string, exercise: boolean): Task => ({
  ...{ id, title: id, timeoutSeconds: 10, exercise, hints: [], undo: [], expensiveChecks: [] },
  checks: [address],
  solution: { pcs: onBoth(`do ${id}`), crmsh: [] },
});
const lesson = (id: string, requires: string[], rest: Partial<Lesson>): Lesson => ({
  ...{ id, title: id, minutes: 1, machines: 2, requires, entry: [], start: null },
  ...{ drills: [], takeaways: [], manPages: [] },
  text: { intro: '', tasks: {}, drills: {}, taskDebriefs: {}, drillDebriefs: {}, summary: '' },
  tasks: [task(`${id}-task`, false)],
  ...rest,
});
const plain = lesson('plain', [], {});
const rich = lesson('rich', ['plain'], {
  entry: [address],
  start: { description: 'Clearing away', steps: onBoth('clear away') },
});
const course: Course = {
  name: 'test',
  track: 'test',
  title: '',
  machineCount: 2,
  lessons: [plain, rich],
};
world.course = course;

const solved = ['do plain-task'];
const begun = [...solved, 'clear away'];

/**
 * Creates an idle lab whose VMs have run the given scripts. Polls show the address once it is
 * solved.
 */
function createLab(scripts: readonly string[]): void {
  memory = createInMemoryLab();
  memory.fixture = () => (isSolved() ? 'vip-started' : 'bare');
  for (const machine of Object.keys(memory.executedScripts))
    memory.executedScripts[machine] = scripts;
}
const isSolved = (): boolean =>
  Object.values(memory.executedScripts).every((scripts) => scripts.includes('do plain-task'));

const readState = () => readLab('test').state;
const open = (): Promise<Session> => openSession('test', emit, { deps: memory.deps });
const openWithoutRecovery = (): Promise<Session> =>
  openSessionWithoutRecovery('test', emit, { deps: memory.deps });
const userCheckpoint = (name: string) => ({ name, lesson: null, builtFrom: null });
const readNames = async (): Promise<string[]> =>
  (await listRestorableCheckpoints(memory.lab, memory.deps.createEngine(memory.lab), () => {})).map(
    ({ name }) => name,
  );

/** Adds a checkpoint of the VMs' current state to the lab, as test setup. */
async function addCheckpoint(
  name: string,
  from: string | null = null,
  at = new Date(),
): Promise<void> {
  const session = await open();
  const contents = Object.entries(memory.executedScripts).map(([machine, scripts]) => [
    machine,
    { power: 'running', executedScripts: scripts } as const,
  ]);
  memory.checkpoints.set(name, Object.fromEntries(contents));
  const sample = { membershipsFormed: null, tokenAgeMs: null, connections: [] };
  const checkpoint: Checkpoint = {
    ...{ ...userCheckpoint(name), lesson: from, createdAt: at.toISOString() },
    baseline: getHealthBaseline(await session.observe()),
    pacemakerNodes: listPacemakerNodes(await session.observe()),
    failures: [],
    units: {},
    liveness: { node1: sample, node2: sample },
  };
  writeCheckpointFile(memory.lab, [...session.registeredCheckpoints(), checkpoint]);
}

/** Asserts the invariants of an idle lab: VMs running, clocks set, checkpoints consistent. */
async function expectIdleLab(): Promise<void> {
  expect(memory.power).toEqual({ node1: 'running', node2: 'running' });
  expect(readState().pendingCheckpoint).toBeNull();
  expect([...memory.staleClocks], 'clocks').toEqual([]);
  expect(new Set(await readNames()), 'registered checkpoints match the snapshots').toEqual(
    new Set(memory.checkpoints.keys()),
  );
}
const expectScripts = (scripts: readonly string[]): void => {
  expect(memory.executedScripts).toEqual({ node1: scripts, node2: scripts });
};

class Crash extends Error {}

interface Scenario {
  /** Creates the lab in which `work` runs. */
  readonly lab: () => Promise<void>;
  readonly work: (signal: AbortSignal) => Promise<unknown>;
  /** Checks the outcome. `error` is what `work` threw, or undefined if it succeeded. */
  readonly after: (error: unknown) => Promise<void>;
}

/**
 * Runs the scenario once without a crash. Then runs it once per sampled crash point, each time in a
 * new lab, and calls `act` from that point on.
 * @returns The number of crash points.
 */
async function runAtEveryCrashPoint(
  { lab, work, after }: Scenario,
  act: (point: string, isFirst: boolean, signal: AbortController) => void,
): Promise<number> {
  const points: string[] = [];
  // The first run appends the numbers of the other runs.
  const numbers = [Infinity];
  for (const number of numbers) {
    if (number !== Infinity) memory.remove();
    events = [];
    await lab();
    events = [];
    const controller = new AbortController();
    let seen = 0;
    let where = '';
    const at = (point: string): void => {
      seen += 1;
      if (number === Infinity) points.push(point);
      if (seen === number) where = point;
      if (seen >= number) act(point, seen === number, controller);
    };
    memory.onCrashPoint = at;
    world.write = at;
    let error: unknown;
    try {
      await work(controller.signal);
    } catch (caught) {
      error = caught;
    }
    // Let concurrent operations finish.
    for (let turn = 0; turn < 20; turn++) await null;
    memory.onCrashPoint = () => {};
    world.write = () => {};
    const title = `crash point ${number} (${where.split('\n')[0]})`;
    if (number === Infinity) {
      if (error !== undefined)
        throw new Error('failed although nothing was injected', { cause: error });
      await after(undefined);
      numbers.push(...sampleCrashPoints(points));
      continue;
    }
    expect(seen, 'the crash point was reached').toBeGreaterThanOrEqual(number);
    await after(error).catch((cause: unknown) => {
      throw new Error(`${title}: ${(cause as Error).message}`, { cause });
    });
  }
  return points.length;
}

/** Simulates kill -9: from the crash point on, every call throws, including cleanup. */
const crashEverywhere = (scenario: Scenario): Promise<number> =>
  runAtEveryCrashPoint(scenario, (point) => {
    throw new Crash(point);
  });

/** Makes a single call fail and lets the later ones succeed. */
const failEverywhere = (scenario: Scenario): Promise<number> =>
  runAtEveryCrashPoint(scenario, (point, isFirst) => {
    if (isFirst) throw new HalabError(`it failed: ${point}`);
  });

const abortEverywhere = (scenario: Scenario): Promise<number> =>
  runAtEveryCrashPoint(scenario, (_moment, isFirst, controller) => {
    if (isFirst) controller.abort();
  });

/** Asserts that the injected failure is the reported one, and that every started step has ended. */
function expectFailureReported(error: unknown): void {
  if (error !== undefined)
    expect(`${error} ${(error as HalabError).reason}`).toContain('it failed');
  const countEvents = (type: HalabEvent['type']) =>
    events.filter((event) => event.type === type).length;
  expect(countEvents('step-done') + countEvents('step-failed'), 'steps that ended').toBe(
    countEvents('step-started'),
  );
}

/** Asserts that `work` either succeeds or fails with the message that it was already done. */
async function expectDoneOrAlreadyDone(work: Promise<unknown>, message: string): Promise<void> {
  const error = await work.then(
    () => null,
    (caught: unknown) => caught,
  );
  if (error !== null) expect(String(error)).toContain(message);
}

describe('saving a checkpoint', () => {
  const scenario: Scenario = {
    async lab() {
      createLab(solved);
      await addCheckpoint('older');
    },
    work: async () => saveCheckpoint(await open(), userCheckpoint('mine'), emit),
    async after() {
      await open();
      await expectIdleLab();
      await expectDoneOrAlreadyDone(
        saveCheckpoint(await open(), userCheckpoint('mine'), emit),
        'Checkpoint "mine" already exists.',
      );
      await expectIdleLab();
      expect(new Set(await readNames())).toEqual(new Set(['older', 'mine']));
      expect(memory.checkpoints.get('mine')).toEqual({
        node1: { power: 'running', executedScripts: solved },
        node2: { power: 'running', executedScripts: solved },
      });
    },
  };

  it('is recovered by the next command after a crash', { tags: 'slow' }, async () => {
    expect(await crashEverywhere(scenario)).toBeGreaterThan(30);
  });

  it('cleans up after a failure and reports that failure', async () => {
    await failEverywhere({
      ...scenario,
      async after(error) {
        expectFailureReported(error);
        await scenario.after(error);
      },
    });
  });

  it('reports the first error if the cleanup fails too, and the next command cleans up', async () => {
    await scenario.lab();
    let isSaving = false;
    memory.beforeCall = (call) => {
      isSaving ||= call.startsWith('save');
      if (isSaving) throw new HalabError(`it failed: ${call}`);
    };
    await expect(scenario.work(AbortSignal.any([]))).rejects.toThrow('it failed: save mine');
    expect(readState().pendingCheckpoint).toEqual({ operation: 'saving', name: 'mine' });
    memory.beforeCall = () => {};
    await scenario.after(undefined);
  });

  it('keeps a checkpoint that was complete when the save was interrupted', async () => {
    await scenario.lab();
    await scenario.work(AbortSignal.any([]));
    updateLab(memory.lab, { pendingCheckpoint: { operation: 'saving', name: 'mine' } });
    events = [];
    await open();
    expect(notes()).toEqual([
      'Saving checkpoint "mine" was interrupted after all VMs were saved. The checkpoint is complete.',
    ]);
    expect(await readNames()).toContain('mine');
  });
});

describe('restoring a checkpoint', () => {
  const scenario: Scenario = {
    async lab() {
      createLab(solved);
      await addCheckpoint('mine');
      for (const machine of Object.keys(memory.executedScripts))
        memory.executedScripts[machine] = [...solved, 'undone'];
      memory.power.node2 = 'off';
      const past = '2026-11-30T08:00:00.000Z';
      const fault = { kind: 'power-off', machine: 'node2', since: past, until: null, units: [] };
      const rest = { parameters: {}, timer: null, timerStarted: null, drill: null };
      updateLab(memory.lab, { activeFaults: [{ ...fault, ...rest }] });
    },
    work: async () => restoreCheckpoint(await openWithoutRecovery(), 'mine', emit),
    async after() {
      const wasTouched = Object.values(memory.executedScripts).some(
        (scripts) => !scripts.includes('undone'),
      );
      await open();
      expect(readState().pendingCheckpoint).toBeNull();
      if (wasTouched) {
        await expectIdleLab();
        expectScripts(solved);
      }
      await restoreCheckpoint(await openWithoutRecovery(), 'mine', emit);
      await expectIdleLab();
      expectScripts(solved);
      expect(readState().activeFaults).toEqual([]);
    },
  };

  it('is finished by the next command after a crash', async () => {
    expect(await crashEverywhere(scenario)).toBeGreaterThan(15);
  });

  it('can be repeated directly after a crash', { tags: 'slow' }, async () => {
    await crashEverywhere({
      ...scenario,
      async after() {
        await restoreCheckpoint(await openWithoutRecovery(), 'mine', emit);
        await expectIdleLab();
        expectScripts(solved);
        expect(readState().activeFaults).toEqual([]);
      },
    });
  });

  it('reports a failure and is finished by the next command', async () => {
    await failEverywhere({
      ...scenario,
      async after(error) {
        expectFailureReported(error);
        await scenario.after(error);
      },
    });
  });

  it('works after an interrupted save', { tags: 'slow' }, async () => {
    await crashEverywhere({
      lab: scenario.lab,
      async work() {
        updateLab(memory.lab, { activeFaults: [] });
        memory.power.node2 = 'running';
        await saveCheckpoint(await openWithoutRecovery(), userCheckpoint('other'), emit);
      },
      async after() {
        await restoreCheckpoint(await openWithoutRecovery(), 'mine', emit);
        await expectIdleLab();
        expectScripts(solved);
      },
    });
  });
});

describe('recovering an interrupted checkpoint operation', () => {
  const createInterrupted = (operation: 'saving' | 'restoring', name: string): Scenario => ({
    async lab() {
      createLab(solved);
      await addCheckpoint('mine');
      if (name === 'half')
        memory.checkpoints.set('half', { node1: { power: 'running', executedScripts: [] } });
      memory.power.node1 = 'paused';
      memory.staleClocks.add('node1');
      updateLab(memory.lab, { pendingCheckpoint: { operation, name } });
    },
    work: open,
    async after() {
      await open();
      if (operation === 'restoring') await deleteCheckpoints(await open(), ['half']);
      await expectIdleLab();
      const isOwn = (saved: string) =>
        operation === 'saving' || !saved.startsWith('before-recovery');
      expect((await readNames()).filter(isOwn)).toEqual(['mine']);
    },
  });

  it.each([
    ['saving', 'half'],
    ['saving', 'mine'],
    ['restoring', 'mine'],
    ['restoring', 'half'],
  ] as const)('finishes %s "%s" even if the recovery itself crashes', async (operation, name) => {
    expect(await crashEverywhere(createInterrupted(operation, name))).toBeGreaterThan(5);
  });
});

describe('deleting a checkpoint', () => {
  const scenario: Scenario = {
    async lab() {
      createLab(solved);
      await addCheckpoint('mine');
      await addCheckpoint('other');
    },
    work: async () => deleteCheckpoints(await open(), ['mine']),
    async after() {
      const session = await open();
      if ((await readNames()).includes('mine')) await deleteCheckpoints(session, ['mine']);
      await pruneCheckpoints(session);
      await expectIdleLab();
      expect(await readNames()).toEqual(['other']);
    },
  };

  it('leaks no snapshots after a crash', async () => {
    expect(await crashEverywhere(scenario)).toBeGreaterThan(5);
  });

  it('leaks no snapshots after a failure', async () => {
    await failEverywhere(scenario);
  });

  it('allows the name to be saved again after a crash', async () => {
    await crashEverywhere({
      ...scenario,
      async after() {
        await expectDoneOrAlreadyDone(
          saveCheckpoint(await open(), userCheckpoint('mine'), emit),
          'Checkpoint "mine" already exists.',
        );
        await expectIdleLab();
        expect(new Set(await readNames())).toEqual(new Set(['mine', 'other']));
      },
    });
  });
});

/** Enters a lesson like the CLI does: start scripts, checkpoint, then progress. */
async function enter(): Promise<void> {
  const session = await open();
  await prepareLessonOnFirstEntry({ labName: 'test', emit, deps: memory.deps }, rich);
  session.update((progress) => markLessonEntered(progress, rich.id, new Date()));
}

describe('entering a lesson', () => {
  const scenario: Scenario = {
    async lab() {
      createLab(solved);
      for (const [index, name] of ['one', 'two', 'three'].entries())
        await addCheckpoint(
          getLessonCheckpointName(name),
          name,
          new Date(Date.UTC(2026, 0, index + 1)),
        );
      await addCheckpoint('mine');
      const session = await open();
      session.update((progress) =>
        markTaskDone(progress, plain.id, 'plain-task', 'seen', new Date()),
      );
    },
    work: enter,
    async after() {
      await enter();
      await expectIdleLab();
      const session = await open();
      expect(isTaskDone(session.progress(), plain.id, 'plain-task')).toBe(true);
      expect(session.progress().lessons[rich.id]).toBeDefined();
      expect([...new Set(memory.executedScripts.node1)]).toEqual(begun);
      expect([...new Set(memory.executedScripts.node2)]).toEqual(begun);
    },
  };
  const names = ['lesson-rich', 'lesson-three', 'lesson-two', 'mine'];

  it('reaches the same state when it is repeated after a crash', { tags: 'slow' }, async () => {
    const point = await crashEverywhere({
      ...scenario,
      async after(error) {
        const wasEntered = (await open()).progress().lessons[rich.id] !== undefined;
        await scenario.after(error);
        if (!wasEntered || error === undefined) expect((await readNames()).sort()).toEqual(names);
      },
    });
    expect(point).toBeGreaterThan(40);
  });

  it('reports a checkpoint that cannot be saved and continues', async () => {
    await failEverywhere({
      ...scenario,
      async after(error) {
        expectFailureReported(error);
        // The next prune deletes what could not be deleted this time.
        await pruneCheckpoints(await open());
        await scenario.after(error);
      },
    });
  });
});

describe('an old lesson checkpoint that cannot be deleted', () => {
  it('is reported without affecting the new checkpoint', async () => {
    createLab(solved);
    for (const [index, name] of ['one', 'two', 'three'].entries())
      await addCheckpoint(
        getLessonCheckpointName(name),
        name,
        new Date(Date.UTC(2026, 0, index + 1)),
      );
    const session = await open();
    session.update((now) => markTaskDone(now, plain.id, 'plain-task', 'seen', new Date()));
    memory.beforeCall = (call) => {
      if (call === 'delete lesson-one') throw new HalabError('It is in use.');
    };
    events = [];
    await prepareLessonOnFirstEntry({ labName: 'test', emit, deps: memory.deps }, rich);
    expect(notes()).toEqual([
      'An old lesson checkpoint could not be deleted and still uses disk space. halab will try again when it saves the next lesson checkpoint. It is in use.',
    ]);
    expect(await readNames()).toContain(getLessonCheckpointName(rich.id));
  });
});

describe.each(['a checkpoint', 'new machines'])('a reset that starts from %s', (from) => {
  /** Recreates the VMs, like `destroy` followed by `up`. */
  const rebuild = async (): Promise<Session> => {
    memory.onCrashPoint('before the VMs are recreated');
    memory.recreate();
    rmSync(labFiles.checkpoints(memory.lab), { force: true });
    updateLab(memory.lab, { activeFaults: [], pendingCheckpoint: null });
    return open();
  };
  const reset = async (signal?: AbortSignal): Promise<void> => {
    const options = { emit, flavour: 'pcs', rebuild } as const;
    const given = signal === undefined ? options : { ...options, signal };
    const at = await resetToLessonStart(await openWithoutRecovery(), rich, given);
    at.update((progress) =>
      resetLessonProgress(course, progress, rich, { forget: false, at: new Date() }),
    );
  };
  const scenario: Scenario = {
    async lab() {
      createLab([]);
      if (from === 'a checkpoint') await addCheckpoint(getLessonCheckpointName(plain.id), plain.id);
      for (const machine of Object.keys(memory.executedScripts))
        memory.executedScripts[machine] = ['harm'];
      const session = await open();
      session.update((progress) =>
        markTaskDone(progress, plain.id, 'plain-task', 'seen', new Date()),
      );
      session.update((progress) =>
        markTaskDone(progress, rich.id, 'rich-task', 'seen', new Date()),
      );
    },
    work: reset,
    async after() {
      await reset();
      await expectIdleLab();
      expectScripts(begun);
      const progress = (await open()).progress();
      expect(isTaskDone(progress, plain.id, 'plain-task')).toBe(true);
      expect(isTaskDone(progress, rich.id, 'rich-task')).toBe(false);
      expect(await readNames()).toContain(getLessonCheckpointName(rich.id));
    },
  };

  it('leaves the VMs unchanged if it is interrupted before it starts', async () => {
    await scenario.lab();
    await expect(reset(AbortSignal.abort())).rejects.toMatchObject({ exitCode: 130 });
    expectScripts(['harm']);
  });

  it('leaves the lab usable after a crash, and succeeds when repeated', {
    tags: 'slow',
  }, async () => {
    const point = await crashEverywhere({
      ...scenario,
      async after(error) {
        await open();
        expect(readState().pendingCheckpoint).toBeNull();
        await scenario.after(error);
      },
    });
    expect(point).toBeGreaterThan(50);
  });

  it('reports a failure and succeeds when repeated', { tags: 'slow' }, async () => {
    await failEverywhere({
      ...scenario,
      async after(error) {
        expectFailureReported(error);
        await scenario.after(error);
      },
    });
  });

  it('either succeeds or says what to run next after Ctrl-C', { tags: 'slow' }, async () => {
    await abortEverywhere({
      ...scenario,
      async after(error) {
        if (error !== undefined)
          expect(error).toMatchObject({
            exitCode: 130,
            next: expect.stringMatching(/again: halab --lab test reset$/),
          });
        await scenario.after(error);
      },
    });
  });

  it('succeeds with a note if the checkpoint cannot be saved', async () => {
    await scenario.lab();
    memory.beforeCall = (call) => {
      if (call === `save ${getLessonCheckpointName(rich.id)}`)
        throw new HalabError('The disk is full.');
    };
    events = [];
    await reset();
    expectScripts(begun);
    expect(isTaskDone((await open()).progress(), rich.id, 'rich-task')).toBe(false);
    expect(notes()).toEqual([
      'The checkpoint for the start of this lesson could not be saved, so "halab --lab test reset" will take longer. The disk is full.',
    ]);
  });
});

describe('a solution that is interrupted before its checks pass', () => {
  it('is reported as interrupted, not as a failed solution', async () => {
    createLab([]);
    memory.fixture = () => 'bare';
    const session = await open();
    const controller = new AbortController();
    memory.beforeCall = (call) => {
      if (call.includes('\ncollect_state ')) controller.abort();
    };
    const options = { emit, flavour: 'pcs', signal: controller.signal } as const;
    await expect(solveLesson(session, plain, options)).rejects.toMatchObject({
      exitCode: 130,
      next: 'Try again: halab --lab test reset',
    });
  });
});

describe('checking a task', () => {
  const [plainTask] = plain.tasks as readonly [Task];
  const scenario: Scenario = {
    async lab() {
      createLab(solved);
      (await open()).update((now) => markTaskDone(now, rich.id, 'rich-task', 'seen', new Date()));
    },
    work: async (signal) => checkTask(await open(), plain, plainTask, { signal }),
    async after() {
      expect(isTaskDone((await open()).progress(), rich.id, 'rich-task')).toBe(true);
      expect((await checkTask(await open(), plain, plainTask)).passed).toBe(true);
      const progress = (await open()).progress();
      expect(isTaskDone(progress, plain.id, 'plain-task')).toBe(true);
      expect(isTaskDone(progress, rich.id, 'rich-task')).toBe(true);
      await expectIdleLab();
    },
  };

  it('loses no progress in a crash', async () => {
    expect(await crashEverywhere(scenario)).toBeGreaterThan(5);
  });

  it('loses no progress after a failure', async () => {
    await failEverywhere(scenario);
  });

  it('records nothing if Ctrl-C comes before the verdict', async () => {
    await abortEverywhere({
      ...scenario,
      async after(error) {
        const isDone = isTaskDone((await open()).progress(), plain.id, 'plain-task');
        if (error === undefined) expect(isDone).toBe(true);
        else {
          expect(error).toMatchObject({
            exitCode: 130,
            next: 'Run the check again: halab --lab test check',
          });
          expect(isDone).toBe(false);
        }
        await scenario.after(error);
      },
    });
  });
});

describe('a solution', () => {
  it('reports a failed script only after it has finished on every VM', async () => {
    createLab([]);
    const session = await open();
    memory.respond = (machine) => ({
      ...{ reached: true, stdout: '', stderr: 'no', durationMs: 1 },
      exitCode: machine === 'node1' ? 1 : 0,
    });
    const [first] = plain.tasks as readonly [Task];
    await expect(runSolution(session, first, 'pcs')).rejects.toMatchObject({
      message: 'The pcs solution of "plain-task" failed on node1.',
      next: expect.stringContaining('halab --lab test reset'),
    });
    expect(memory.executedScripts).toEqual({ node1: [], node2: ['do plain-task'] });
  });
});
