import { rmSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { checkTask } from '../../../src/app/session/check.ts';
import {
  type Checkpoint,
  lessonCheckpoint,
  readCheckpoints,
  writeCheckpoints,
} from '../../../src/app/session/checkpoint-file.ts';
import {
  deleteCheckpoints,
  pruneCheckpoints,
  restoreCheckpoint,
  saveCheckpoint,
} from '../../../src/app/session/checkpoints.ts';
import { openAsItIs, openSession } from '../../../src/app/session/open.ts';
import { bringToStart, keepStart, solveLesson } from '../../../src/app/session/reset.ts';
import type { Session } from '../../../src/app/session/session.ts';
import { runSolution } from '../../../src/app/session/solve.ts';
import type { RawObservation } from '../../../src/cluster/collect.ts';
import type { ClusterState } from '../../../src/cluster/state.ts';
import { wholenessOf } from '../../../src/cluster/whole.ts';
import { checkSchema } from '../../../src/course/checks/index.ts';
import type { Course, Lesson, Task } from '../../../src/course/lesson.ts';
import { isTaskDone, lessonEntered, lessonReset, taskDone } from '../../../src/course/progress.ts';
import { changeLab, getLabFiles, readLab } from '../../../src/lab/lab.ts';
import { HalabError } from '../../../src/util/errors.ts';
import type { Emit } from '../../../src/util/events.ts';
import { type LabInMemory, makeLabInMemory } from '../../support/in-memory-lab.ts';

// What a command does to a lab's checkpoints and its progress, with a death, a failure and a Ctrl-C at every moment of it.
// Time does not pass while it sleeps, and a lock is taken at once: what a death leaves of a lock is another test's.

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
vi.mock('../../../src/app/session/kept-course.ts', () => ({ courseOf: async () => world.course }));
vi.mock('../../../src/lab/lock.ts', async (original) => ({
  ...(await original<object>()),
  withLock: (_lab: string, _purpose: string, work: () => Promise<unknown>) => work(),
}));
// A recorded state is read once: thousands of looks show the same, each under a token of its own.
vi.mock('../../../src/cluster/read.ts', async (original) => {
  const read = await original<typeof import('../../../src/cluster/read.ts')>();
  const known = new Map<string, ClusterState>();
  const readObservation = (raw: RawObservation): ClusterState => {
    const seen = Object.entries(raw.answers).map(([machine, answer]) =>
      answer.reached ? `${machine}: ${answer.output}` : `${machine} is silent`,
    );
    const key = seen.join('\n').replaceAll(raw.token, '');
    const state = known.get(key) ?? read.readObservation(raw);
    known.set(key, state);
    return state;
  };
  return { ...read, readObservation };
});
vi.mock('write-file-atomic', () => ({
  default: {
    sync: (file: string, text: string) => {
      world.write(`before ${basename(file)} is written`);
      // Into a file of its own: file systems flush one that was emptied, and there are thousands.
      rmSync(file, { force: true });
      writeFileSync(file, text);
      world.write(`after ${basename(file)} was written`);
    },
  },
}));

type HalabEvent = Parameters<Emit>[0];

const realNow = performance.now.bind(performance);
let memory: LabInMemory;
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
  ...{ id, title: id, within: 10, exercise, hints: [], undo: [] },
  checks: [address],
  solution: { pcs: onBoth(`do ${id}`), crmsh: [] },
});
const lesson = (id: string, requires: string[], rest: Partial<Lesson>): Lesson => ({
  ...{ id, title: id, minutes: 1, machines: 2, requires, entry: [], start: null },
  ...{ drills: [], knows: [], pages: [], text: { intro: '', tasks: {}, drills: {} } },
  tasks: [task(`${id}-task`, false)],
  ...rest,
});
const plain = lesson('plain', [], {});
const rich = lesson('rich', ['plain'], {
  entry: [address],
  start: { what: 'Clearing away', steps: onBoth('clear away') },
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

/** A lab at rest: its machines have run these scripts, and a look at them shows whether the address is there. */
function labWith(deeds: readonly string[]): void {
  memory = makeLabInMemory();
  memory.recorded = () => (isSolved() ? 'vip-started' : 'bare');
  for (const machine of Object.keys(memory.deeds)) memory.deeds[machine] = deeds;
}
const isSolved = (): boolean =>
  Object.values(memory.deeds).every((deeds) => deeds.includes('do plain-task'));

const record = () => readLab('test').record;
const open = (): Promise<Session> => openSession('test', emit, { tools: memory.tools });
const openRaw = (): Promise<Session> => openAsItIs('test', emit, { tools: memory.tools });
const own = (name: string) => ({ name, lesson: null, builtFrom: null });
const readNames = async (): Promise<string[]> =>
  (await readCheckpoints(memory.lab, memory.tools.providerOf(memory.lab), () => {})).map(
    ({ name }) => name,
  );

/** Puts a checkpoint of the machines as they are into a lab, for the beginning of a test. */
async function saved(name: string, from: string | null = null, at = new Date()): Promise<void> {
  const session = await open();
  const contents = Object.entries(memory.deeds).map(([machine, deeds]) => [
    machine,
    { power: 'running', deeds } as const,
  ]);
  memory.checkpoints.set(name, Object.fromEntries(contents));
  const pulse = { ringsFormed: null, tokenAge: null, connections: [] };
  const made: Checkpoint = {
    ...{ ...own(name), lesson: from, madeAt: at.toISOString() },
    whole: wholenessOf(await session.observe()),
    pulses: memory.hasAgent ? { node1: pulse, node2: pulse } : null,
  };
  writeCheckpoints(memory.lab, [...session.checkpointsOnRecord(), made]);
}

/** What holds in every lab at rest. */
async function expectRest(): Promise<void> {
  expect(memory.power).toEqual({ node1: 'running', node2: 'running' });
  expect(record().checkpointing).toBeNull();
  expect([...memory.behind], 'clocks').toEqual([]);
  expect(new Set(await readNames()), 'on record and saved').toEqual(
    new Set(memory.checkpoints.keys()),
  );
}
const expectDeeds = (deeds: readonly string[]): void => {
  expect(memory.deeds).toEqual({ node1: deeds, node2: deeds });
};

class Death extends Error {}

interface Moments {
  /** How a lab comes to be in which the work is to be done. */
  readonly lab: () => Promise<void>;
  readonly work: (signal: AbortSignal) => Promise<unknown>;
  /** Looks at what became of it; `error`: with what it ended, undefined when it did not. */
  readonly after: (error: unknown) => Promise<void>;
}

/**
 * Does the work in labs of its own, each time with something else at one moment later, until there is no such moment.
 * @returns how many there were.
 */
async function atEveryMoment(
  { lab, work, after }: Moments,
  act: (moment: string, isIt: boolean, signal: AbortController) => void,
): Promise<number> {
  for (let number = 1; ; number++) {
    if (number > 1) memory.remove();
    events = [];
    await lab();
    events = [];
    const controller = new AbortController();
    let seen = 0;
    let where = '';
    const at = (moment: string): void => {
      seen += 1;
      if (seen === number) where = moment;
      if (seen >= number) act(moment, seen === number, controller);
    };
    memory.at = at;
    world.write = at;
    let error: unknown;
    try {
      await work(controller.signal);
    } catch (caught) {
      error = caught;
    }
    // What was begun beside the work that has ended.
    for (let turn = 0; turn < 20; turn++) await null;
    memory.at = () => {};
    world.write = () => {};
    const title = `moment ${number} (${where.split('\n')[0]})`;
    if (seen < number) {
      if (error !== undefined) throw new Error('without any harm', { cause: error });
      await after(undefined);
      return number - 1;
    }
    await after(error).catch((cause: unknown) => {
      throw new Error(`${title}: ${(cause as Error).message}`, { cause });
    });
  }
}

/** From its moment on nothing happens any more, as after a kill -9: no clean-up either. */
const deathEverywhere = (moments: Moments): Promise<number> =>
  atEveryMoment(moments, (moment) => {
    throw new Death(moment);
  });

/** One thing fails, and what comes after it works. */
const failureEverywhere = (moments: Moments): Promise<number> =>
  atEveryMoment(moments, (moment, isIt) => {
    if (isIt) throw new HalabError(`it failed: ${moment}`);
  });

const abortEverywhere = (moments: Moments): Promise<number> =>
  atEveryMoment(moments, (_moment, isIt, controller) => {
    if (isIt) controller.abort();
  });

/** A failure is told as what it was, and every step that was begun has its end. */
function expectTold(error: unknown): void {
  if (error !== undefined)
    expect(`${error} ${(error as HalabError).reason}`).toContain('it failed');
  const stepsOf = (type: HalabEvent['type']) =>
    events.filter((event) => event.type === type).length;
  expect(stepsOf('step-done') + stepsOf('step-failed'), 'steps that ended').toBe(
    stepsOf('step-started'),
  );
}

/** That a command failed because there is nothing left to do for it. */
async function unlessDone(work: Promise<unknown>, sentence: string): Promise<void> {
  const error = await work.then(
    () => null,
    (caught: unknown) => caught,
  );
  if (error !== null) expect(String(error)).toContain(sentence);
}

describe('saving a checkpoint', () => {
  const moments: Moments = {
    async lab() {
      labWith(solved);
      await saved('older');
    },
    work: async () => saveCheckpoint(await open(), own('mine'), emit),
    async after() {
      await open();
      await expectRest();
      await unlessDone(
        saveCheckpoint(await open(), own('mine'), emit),
        'There is a checkpoint "mine" already.',
      );
      await expectRest();
      expect(new Set(await readNames())).toEqual(new Set(['older', 'mine']));
      expect(memory.checkpoints.get('mine')).toEqual({
        node1: { power: 'running', deeds: solved },
        node2: { power: 'running', deeds: solved },
      });
    },
  };

  it('leaves after a death what the next command puts in order', async () => {
    expect(await deathEverywhere(moments)).toBeGreaterThan(30);
  });

  it('cleans up after a failure, and tells it and no other', async () => {
    await failureEverywhere({
      ...moments,
      async after(error) {
        expectTold(error);
        await moments.after(error);
      },
    });
  });

  it('tells what failed first when its clean-up fails too, which the next command does', async () => {
    await moments.lab();
    let isSaving = false;
    memory.before = (question) => {
      isSaving ||= question.startsWith('save');
      if (isSaving) throw new HalabError(`it failed: ${question}`);
    };
    await expect(moments.work(AbortSignal.any([]))).rejects.toThrow('it failed: save mine');
    expect(record().checkpointing).toEqual({ doing: 'saving', name: 'mine' });
    memory.before = () => {};
    await moments.after(undefined);
  });

  it('tells the truth of one that was whole when it was cut short', async () => {
    await moments.lab();
    await moments.work(AbortSignal.any([]));
    changeLab(memory.lab, { checkpointing: { doing: 'saving', name: 'mine' } });
    events = [];
    await open();
    expect(notes()).toEqual([
      'Saving the machines as "mine" was cut short when all was saved: the checkpoint is whole.',
    ]);
    expect(await readNames()).toContain('mine');
  });
});

describe.each([false, true])('restoring a checkpoint, with an agent: %s', (hasAgent) => {
  const moments: Moments = {
    async lab() {
      labWith(solved);
      memory.hasAgent = hasAgent;
      await saved('mine');
      for (const machine of Object.keys(memory.deeds))
        memory.deeds[machine] = [...solved, 'undone'];
      memory.power.node2 = 'off';
      const past = '2026-11-30T08:00:00.000Z';
      const fault = { kind: 'power-off', machine: 'node2', since: past, until: null, units: [] };
      const rest = { parameters: {}, timer: null, timerStarted: null, drill: null };
      changeLab(memory.lab, { standing: [{ ...fault, ...rest }] });
    },
    work: async () => restoreCheckpoint(await openRaw(), 'mine', emit),
    async after() {
      const wasTouched = Object.values(memory.deeds).some((deeds) => !deeds.includes('undone'));
      await open();
      expect(record().checkpointing).toBeNull();
      if (wasTouched) {
        await expectRest();
        expectDeeds(solved);
      }
      await restoreCheckpoint(await openRaw(), 'mine', emit);
      await expectRest();
      expectDeeds(solved);
      expect(record().standing).toEqual([]);
    },
  };

  it('is finished after a death by the next command', async () => {
    expect(await deathEverywhere(moments)).toBeGreaterThan(15);
  });

  it('is done again after a death by the same command, without another between', async () => {
    await deathEverywhere({
      ...moments,
      async after() {
        await restoreCheckpoint(await openRaw(), 'mine', emit);
        await expectRest();
        expectDeeds(solved);
        expect(record().standing).toEqual([]);
      },
    });
  });

  it('is finished after a failure, which is told', async () => {
    await failureEverywhere({
      ...moments,
      async after(error) {
        expectTold(error);
        await moments.after(error);
      },
    });
  });

  it('can take the place of a save that was cut short', async () => {
    await deathEverywhere({
      lab: moments.lab,
      async work() {
        changeLab(memory.lab, { standing: [] });
        memory.power.node2 = 'running';
        await saveCheckpoint(await openRaw(), own('other'), emit);
      },
      async after() {
        await restoreCheckpoint(await openRaw(), 'mine', emit);
        await expectRest();
        expectDeeds(solved);
      },
    });
  });
});

describe('finishing what was cut short', () => {
  const cutShort = (doing: 'saving' | 'restoring', name: string): Moments => ({
    async lab() {
      labWith(solved);
      await saved('mine');
      if (name === 'half')
        memory.checkpoints.set('half', { node1: { power: 'running', deeds: [] } });
      memory.power.node1 = 'paused';
      memory.behind.add('node1');
      changeLab(memory.lab, { checkpointing: { doing, name } });
    },
    work: open,
    async after() {
      await open();
      if (doing === 'restoring') await deleteCheckpoints(await open(), ['half']);
      await expectRest();
      expect(await readNames()).toEqual(['mine']);
    },
  });

  it.each([
    ['saving', 'half'],
    ['saving', 'mine'],
    ['restoring', 'mine'],
    ['restoring', 'half'],
  ] as const)('%s "%s" is finished wherever that dies', async (doing, name) => {
    expect(await deathEverywhere(cutShort(doing, name))).toBeGreaterThan(5);
  });
});

describe('deleting a checkpoint', () => {
  const moments: Moments = {
    async lab() {
      labWith(solved);
      await saved('mine');
      await saved('other');
    },
    work: async () => deleteCheckpoints(await open(), ['mine']),
    async after() {
      const session = await open();
      if ((await readNames()).includes('mine')) await deleteCheckpoints(session, ['mine']);
      await pruneCheckpoints(session);
      await expectRest();
      expect(await readNames()).toEqual(['other']);
    },
  };

  it('leaves after a death nothing that stays for ever', async () => {
    expect(await deathEverywhere(moments)).toBeGreaterThan(5);
  });

  it('leaves after a failure nothing that stays for ever', async () => {
    await failureEverywhere(moments);
  });

  it('leaves after a death what can be saved again', async () => {
    await deathEverywhere({
      ...moments,
      async after() {
        await unlessDone(
          saveCheckpoint(await open(), own('mine'), emit),
          'There is a checkpoint "mine" already.',
        );
        await expectRest();
        expect(new Set(await readNames())).toEqual(new Set(['mine', 'other']));
      },
    });
  });
});

/** As a lesson is entered: by its start, with a checkpoint, and then in the progress. */
async function enter(): Promise<void> {
  const session = await open();
  await keepStart(session, rich, emit);
  session.update((progress) => lessonEntered(progress, rich.id, new Date()));
}

describe('entering a lesson', () => {
  const moments: Moments = {
    async lab() {
      labWith(solved);
      for (const [index, name] of ['one', 'two', 'three'].entries())
        await saved(lessonCheckpoint(name), name, new Date(Date.UTC(2026, 0, index + 1)));
      await saved('mine');
      const session = await open();
      session.update((progress) => taskDone(progress, plain.id, 'plain-task', 'seen', new Date()));
    },
    work: enter,
    async after() {
      await enter();
      await expectRest();
      const session = await open();
      expect(isTaskDone(session.progress(), plain.id, 'plain-task')).toBe(true);
      expect(session.progress().lessons[rich.id]).toBeDefined();
      expect([...new Set(memory.deeds.node1)]).toEqual(begun);
      expect([...new Set(memory.deeds.node2)]).toEqual(begun);
    },
  };
  const names = ['lesson-rich', 'lesson-three', 'lesson-two', 'mine'];

  it('ends after a death as if it had been done once', async () => {
    const moment = await deathEverywhere({
      ...moments,
      async after(error) {
        const wasEntered = (await open()).progress().lessons[rich.id] !== undefined;
        await moments.after(error);
        if (!wasEntered || error === undefined) expect((await readNames()).sort()).toEqual(names);
      },
    });
    expect(moment).toBeGreaterThan(40);
  });

  it('is told of a start that could not be saved, and goes on', async () => {
    await failureEverywhere({
      ...moments,
      async after(error) {
        expectTold(error);
        // What could not be deleted now goes with the next.
        await pruneCheckpoints(await open());
        await moments.after(error);
      },
    });
  });
});

describe("an older lesson's start that cannot be deleted", () => {
  it('is told as such: the start of this one was saved', async () => {
    labWith(solved);
    for (const [index, name] of ['one', 'two', 'three'].entries())
      await saved(lessonCheckpoint(name), name, new Date(Date.UTC(2026, 0, index + 1)));
    const session = await open();
    session.update((now) => taskDone(now, plain.id, 'plain-task', 'seen', new Date()));
    memory.before = (question) => {
      if (question === 'delete lesson-one') throw new HalabError('It is in use.');
    };
    events = [];
    await keepStart(session, rich, emit);
    expect(notes()).toEqual([
      "An older lesson's start still takes up room, since it was not deleted; the next start that is saved takes it along. It is in use.",
    ]);
    expect(await readNames()).toContain(lessonCheckpoint(rich.id));
  });
});

describe.each(['a checkpoint', 'new machines'])('a reset that begins at %s', (from) => {
  /** Makes the machines anew, as a bring-up does after a removal. */
  const rebuild = async (): Promise<Session> => {
    memory.at('before the machines are made anew');
    memory.renew();
    rmSync(getLabFiles.checkpoints(memory.lab), { force: true });
    changeLab(memory.lab, { standing: [], checkpointing: null });
    return open();
  };
  const reset = async (signal?: AbortSignal): Promise<void> => {
    const options = { emit, flavour: 'pcs', rebuild } as const;
    const given = signal === undefined ? options : { ...options, signal };
    const at = await bringToStart(await openRaw(), rich, given);
    at.update((progress) => lessonReset(course, progress, rich, { forget: false, at: new Date() }));
  };
  const moments: Moments = {
    async lab() {
      labWith([]);
      if (from === 'a checkpoint') await saved(lessonCheckpoint(plain.id), plain.id);
      for (const machine of Object.keys(memory.deeds)) memory.deeds[machine] = ['harm'];
      const session = await open();
      session.update((progress) => taskDone(progress, plain.id, 'plain-task', 'seen', new Date()));
      session.update((progress) => taskDone(progress, rich.id, 'rich-task', 'seen', new Date()));
    },
    work: reset,
    async after() {
      await reset();
      await expectRest();
      expectDeeds(begun);
      const progress = (await open()).progress();
      expect(isTaskDone(progress, plain.id, 'plain-task')).toBe(true);
      expect(isTaskDone(progress, rich.id, 'rich-task')).toBe(false);
      expect(await readNames()).toContain(lessonCheckpoint(rich.id));
    },
  };

  it('leaves the machines alone after a Ctrl-C that came before', async () => {
    await moments.lab();
    await expect(reset(AbortSignal.abort())).rejects.toMatchObject({ exitCode: 130 });
    expectDeeds(['harm']);
  });

  it('gets there after a death, and leaves a lab in order to any other command', async () => {
    const moment = await deathEverywhere({
      ...moments,
      async after(error) {
        await open();
        expect(record().checkpointing).toBeNull();
        await moments.after(error);
      },
    });
    expect(moment).toBeGreaterThan(50);
  });

  it('tells its failure, and gets there the next time', async () => {
    await failureEverywhere({
      ...moments,
      async after(error) {
        expectTold(error);
        await moments.after(error);
      },
    });
  });

  it('ends by Ctrl-C with what to type, or gets there', async () => {
    await abortEverywhere({
      ...moments,
      async after(error) {
        if (error !== undefined)
          expect(error).toMatchObject({ exitCode: 130, next: 'Begin it again: halab reset' });
        await moments.after(error);
      },
    });
  });

  it('gets there also when its start cannot be saved, which is told', async () => {
    await moments.lab();
    memory.before = (question) => {
      if (question === `save ${lessonCheckpoint(rich.id)}`)
        throw new HalabError('The disk is full.');
    };
    events = [];
    await reset();
    expectDeeds(begun);
    expect(isTaskDone((await open()).progress(), rich.id, 'rich-task')).toBe(false);
    expect(notes()).toEqual([
      'halab reset will take longer, since the start of this lesson was not saved. The disk is full.',
    ]);
  });
});

describe('a solution on the way that is interrupted before it is seen to have worked', () => {
  it('is told as interrupted, and not as one that does not work', async () => {
    labWith([]);
    memory.recorded = () => 'bare';
    const session = await open();
    const controller = new AbortController();
    memory.before = (question) => {
      if (question.includes('\nobserve ')) controller.abort();
    };
    const options = { emit, flavour: 'pcs', signal: controller.signal } as const;
    await expect(solveLesson(session, plain, options)).rejects.toMatchObject({
      exitCode: 130,
      next: 'Begin it again: halab reset',
    });
  });
});

describe('checking a task', () => {
  const [wanted] = plain.tasks as readonly [Task];
  const moments: Moments = {
    async lab() {
      labWith(solved);
      (await open()).update((now) => taskDone(now, rich.id, 'rich-task', 'seen', new Date()));
    },
    work: async (signal) => checkTask(await open(), plain, wanted, { signal }),
    async after() {
      expect(isTaskDone((await open()).progress(), rich.id, 'rich-task')).toBe(true);
      expect((await checkTask(await open(), plain, wanted)).passed).toBe(true);
      const progress = (await open()).progress();
      expect(isTaskDone(progress, plain.id, 'plain-task')).toBe(true);
      expect(isTaskDone(progress, rich.id, 'rich-task')).toBe(true);
      await expectRest();
    },
  };

  it('loses no progress by a death', async () => {
    expect(await deathEverywhere(moments)).toBeGreaterThan(5);
  });

  it('loses no progress by a failure', async () => {
    await failureEverywhere(moments);
  });

  it('records nothing of what a Ctrl-C left undecided', async () => {
    await abortEverywhere({
      ...moments,
      async after(error) {
        const isDone = isTaskDone((await open()).progress(), plain.id, 'plain-task');
        if (error === undefined) expect(isDone).toBe(true);
        else {
          expect(error).toMatchObject({ exitCode: 130, next: 'Look again: halab check' });
          expect(isDone).toBe(false);
        }
        await moments.after(error);
      },
    });
  });
});

describe('a solution', () => {
  it('tells a script that failed only when it has ended on every machine', async () => {
    labWith([]);
    const session = await open();
    memory.answer = (machine) => ({
      ...{ reached: true, stdout: '', stderr: 'no', milliseconds: 1 },
      exitCode: machine === 'node1' ? 1 : 0,
    });
    const [first] = plain.tasks as readonly [Task];
    await expect(runSolution(session, first, 'pcs')).rejects.toMatchObject({
      message: 'The pcs solution of "plain-task" failed on node1.',
      next: 'halab status',
    });
    expect(memory.deeds).toEqual({ node1: [], node2: ['do plain-task'] });
  });
});
