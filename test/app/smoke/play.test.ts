import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { Session } from '../../../src/app/session/session.ts';
import { names, planOf, type Way } from '../../../src/app/smoke/plan.ts';
import { playLessons } from '../../../src/app/smoke/play.ts';
import { isGreen, type SmokeResult } from '../../../src/app/smoke/results.ts';
import type { Course, Lesson, Task } from '../../../src/course/lesson.ts';
import { HalabError } from '../../../src/util/errors.ts';

/** What was done to the machines, in turn. */
const done: string[] = [];
/** What does not work: a task's solution by the task's id, or another step. */
let broken = '';

function step(what: string): void {
  done.push(what);
  if (what === broken) throw new HalabError('It does not work.');
}

vi.mock('../../../src/app/session/reset.ts', () => ({
  bringToStart: async (session: Session, lesson: Lesson) => {
    done.push(`bring to ${lesson.id}`);
    return session;
  },
  beginLesson: async (_: Session, lesson: Lesson) => step(`begin ${lesson.id}`),
  solveLesson: async (_: Session, lesson: Lesson) => done.push(`solve ${lesson.id}`),
  solveOnTheWay: async () => undefined,
  saveLessonStart: async (_: Session, lesson: Lesson) => step(`save ${lesson.id}`),
}));
vi.mock('../../../src/app/session/enter.ts', () => ({
  judgeEntry: async () => ({ verdicts: [], state: null }),
}));
vi.mock('../../../src/app/session/solve.ts', () => ({
  runSteps: async () => undefined,
  runSolution: async (_: Session, task: Task) => {
    done.push(`solve ${task.id}`);
    if (task.id === broken) throw new HalabError('It does not work.', { reason: 'no such file' });
  },
}));
vi.mock('../../../src/app/session/typing.ts', async (original) => ({
  ...(await original<object>()),
  typeHint: async (_: Session, task: Task, flavour: string) => {
    done.push(`type ${task.id} with ${flavour}`);
    const stdout = broken === 'syntax' ? "Deprecation Warning: Using '--group' is deprecated" : '';
    return [{ result: { stdout } }];
  },
  protocolOf: () => '',
}));
vi.mock('../../../src/app/smoke/outcomes.ts', () => ({
  passes: async () => ({ passed: true, detail: 'yes', state: null }),
  refuses: async () => ({ passed: true, detail: 'NO' }),
  sentences: () => '',
}));
vi.mock('../../../src/app/session/checkpoints.ts', () => ({
  saveCheckpoint: async () => undefined,
  restoreCheckpoint: async () => undefined,
  deleteCheckpoints: async () => undefined,
}));
vi.mock('../../../src/app/drills/run.ts', () => ({
  runDrill: async () => ({
    passed: broken !== 'drill',
    fault: 'Broken.',
    outage: null,
    verdicts: [],
    overload: broken === 'drill' ? 'Overloaded then.' : null,
  }),
}));
vi.mock('../../../src/util/pressure.ts', () => ({
  readPressure: () => ({}),
  watchPressure: () => () => ({}),
  pressureInWords: () => 'Overloaded now.',
}));

const undo = [
  { what: 'the file', on: ['node1'], run: 'rm' },
  { what: 'the unit', on: ['node1'], run: 'mv', redo: 'mv' },
];
const solution = { pcs: [{ run: 'pcs' }], crmsh: [{ run: 'crm' }] };
const task = (id: string) => ({ id, checks: [], solution, undo }) as unknown as Task;
const lesson = (id: string, requires: string[]): Lesson =>
  ({
    id,
    requires,
    tasks: [task(`${id}-1`), task(`${id}-2`)],
    drills: [{ id: 'cut' }],
  }) as unknown as Lesson;
const lessons = [lesson('one', []), lesson('two', ['one']), lesson('three', ['two'])];
const way = { by: 'solutions', flavour: 'pcs' } as const;
const session = { course: { lessons } as unknown as Course } as Session;

async function play(
  how: Way = way,
): Promise<{ results: SmokeResult[]; told: SmokeResult[]; failures: number }> {
  const told: SmokeResult[] = [];
  let failures = 0;
  const results = await playLessons(session, lessons, {
    ...how,
    emit: () => {},
    keepStarts: true,
    rebuild: async () => session,
    onResult: (result) => void told.push(result),
    onFailure: async () => void failures++,
  });
  return { results, told, failures };
}

const of = (results: readonly SmokeResult[], id: string): SmokeResult[] =>
  results.filter((result) => result.lesson === id);

beforeEach(() => {
  done.length = 0;
  broken = '';
});

describe('playing lessons', () => {
  it('tries what the plan says, in its order', async () => {
    const { results, told, failures } = await play();
    expect(of(results, 'one').map(({ name }) => name)).toEqual([
      names.start,
      ...planOf(lessons[0] as Lesson, way),
    ]);
    // Its start is where the first has ended.
    expect(of(results, 'two').map(({ name }) => name)).toEqual(planOf(lessons[1] as Lesson, way));
    expect([isGreen(results), told, failures]).toEqual([true, results, 0]);
  });

  it('does each task by its last hint when asked to, and proves the checks and drills another time', async () => {
    const byHints = { by: 'hints', flavour: 'crmsh' } as const;
    const { results } = await play(byHints);
    expect(of(results, 'two').map(({ name }) => name)).toEqual([
      names.entry,
      ...['two-1', 'two-2'].flatMap((id) => [
        names.before(task(id)),
        `task ${id}: the checks pass after the last hint with crmsh`,
      ]),
    ]);
    expect(done.filter((what) => what.startsWith('type two'))).toEqual([
      'type two-1 with crmsh',
      'type two-2 with crmsh',
    ]);
  });

  it('builds no lesson on what a failed drill has left', async () => {
    broken = 'drill';
    const { results } = await play();
    expect(done).toContain('bring to two');
    expect(of(results, 'one').map(({ name }) => name)).toEqual([
      names.start,
      ...planOf(lessons[0] as Lesson, way),
    ]);
  });

  it('tells after a red what was not played, and why, and begins the next lesson on machines of its own', async () => {
    broken = 'one-1';
    const { results, told, failures } = await play();
    const skipped = results.filter(({ isSkipped }) => isSkipped === true);
    expect(
      of(results, 'one')
        .map(({ name }) => name)
        .toSorted(),
    ).toEqual([names.start, ...planOf(lessons[0] as Lesson, way)].toSorted());
    expect(skipped).toHaveLength(planOf(lessons[0] as Lesson, way).length - 3);
    expect(skipped[0]).toMatchObject({
      lesson: 'one',
      passed: false,
      detail: `not played, since this failed: ${names.after(task('one-1'), way)}`,
    });
    expect(of(results, 'two').map(({ name, passed }) => [name, passed])).toEqual(
      [names.start, ...planOf(lessons[1] as Lesson, way)].map((name) => [name, true]),
    );
    expect(done.filter((what) => what.startsWith('bring'))).toEqual([
      'bring to one',
      'bring to two',
    ]);
    expect([isGreen(results), told, failures]).toEqual([false, results, 1]);
  });
});

it('a hint that works, but with a warning that its form is deprecated, is a red', async () => {
  broken = 'syntax';
  const { results } = await play({ ...way, by: 'hints' });
  expect(results.find(({ passed }) => !passed)?.detail).toContain('deprecated');
});

it("tells once of the computer's pressure in a failed drill, as the drill found it", async () => {
  broken = 'drill';
  const { results } = await play();
  expect(results.at(-1)?.detail.match(/Overloaded \w+/g)).toEqual(['Overloaded then']);
});

it.each(['begin two', 'save two'])(
  'a start that fails at "%s" is a red, and the next lesson goes on',
  async (what) => {
    broken = what;
    const { results, failures } = await play();
    const [start, ...rest] = of(results, 'two');
    expect(start).toMatchObject({ name: names.start, passed: false });
    expect(rest).toMatchObject(
      planOf(lessons[1] as Lesson, way).map((name) => ({ name, isSkipped: true })),
    );
    expect(done).toContain('bring to three');
    expect([isGreen(of(results, 'three')), failures]).toEqual([true, 1]);
  },
);
