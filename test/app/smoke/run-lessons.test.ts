import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { Session } from '../../../src/app/course/session.ts';
import { caseNames, listTestCases, type SolveMode } from '../../../src/app/smoke/plan.ts';
import { haveAllPassed, type SmokeResult } from '../../../src/app/smoke/results.ts';
import { runLessons } from '../../../src/app/smoke/run-lessons.ts';
import type { Course, Lesson, Task } from '../../../src/course/model/lesson.ts';
import { HalabError } from '../../../src/util/errors.ts';

/** The operations performed on the VMs, in order. */
const done: string[] = [];
/** The task id or step that fails. */
let broken = '';

function step(operation: string): void {
  done.push(operation);
  if (operation === broken) throw new HalabError('It does not work.');
}

vi.mock('../../../src/app/tasks/reset.ts', () => ({
  resetToLessonStart: async (session: Session, lesson: Lesson) => {
    done.push(`bring to ${lesson.id}`);
    return session;
  },
  runLessonStart: async (_: Session, lesson: Lesson) => step(`begin ${lesson.id}`),
  abortSetupOn: (session: Session) => session,
  solveLessons: async () => undefined,
  saveLessonStart: async (_: Session, lesson: Lesson) => step(`save ${lesson.id}`),
}));
vi.mock('../../../src/app/tasks/entry-checks.ts', () => ({
  evaluateEntryChecks: async () => ({ verdicts: [], state: null }),
}));
vi.mock('../../../src/app/tasks/solve.ts', () => ({
  runSteps: async () => undefined,
  runSolution: async (_: Session, task: Task) => {
    done.push(`solve ${task.id}`);
    if (task.id === broken) throw new HalabError('It does not work.', { reason: 'no such file' });
  },
}));
vi.mock('../../../src/app/tasks/run-lesson-commands.ts', async (original) => ({
  ...(await original<object>()),
  runLastHint: async (_: Session, task: Task, flavour: string) => {
    done.push(`type ${task.id} with ${flavour}`);
    const stdout = broken === 'syntax' ? "Deprecation Warning: Using '--group' is deprecated" : '';
    return [{ result: { stdout } }];
  },
  formatTranscript: () => '',
}));
vi.mock('../../../src/app/smoke/expectations.ts', () => ({
  waitUntilTaskSolved: async () => ({ passed: true, detail: 'yes', state: null }),
  verifyTaskUnsolved: async () => ({ passed: true, detail: 'NO' }),
  formatVerdictLines: () => '',
}));
vi.mock('../../../src/app/checkpoints/checkpoints.ts', () => ({
  saveCheckpoint: async () => undefined,
  restoreCheckpoint: async () => undefined,
  deleteCheckpoints: async () => undefined,
}));
vi.mock('../../../src/app/saved-work/challenge.ts', () => ({
  setUpChallenge: async () => step('set up'),
}));
vi.mock('../../../src/app/saved-work/saved-work.ts', () => ({
  returnToWork: async () => step('tear down'),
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
vi.mock('../../../src/util/host-speed.ts', async (original) => ({
  ...(await original<object>()),
  describeOverload: () => 'Overloaded now.',
}));

const undo = [
  { description: 'the file', on: ['node1'], run: 'rm' },
  { description: 'the unit', on: ['node1'], run: 'mv', redo: 'mv' },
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
const mode = { by: 'solutions', flavour: 'pcs' } as const;
const session = { course: { lessons } as unknown as Course } as Session;

async function run(
  solveMode: SolveMode = mode,
  selected = lessons,
): Promise<{ results: SmokeResult[]; reported: SmokeResult[]; failures: number }> {
  const reported: SmokeResult[] = [];
  let failures = 0;
  const results = await runLessons(session, selected, {
    ...solveMode,
    emit: () => {},
    keepStarts: true,
    rebuild: async () => session,
    onResult: (result) => void reported.push(result),
    onFailure: async () => void failures++,
  });
  return { results, reported, failures };
}

const filterByLesson = (results: readonly SmokeResult[], id: string): SmokeResult[] =>
  results.filter((result) => result.lesson === id);

beforeEach(() => {
  done.length = 0;
  broken = '';
});

describe('runLessons', () => {
  it('tests a challenge like a task, and restores the VMs before the next lesson', async () => {
    const first = { ...lesson('one', []), challenge: { ...task('challenge'), setup: [] } };
    const { results } = await run(mode, [first, lesson('two', ['one'])]);
    expect(filterByLesson(results, 'one').map(({ name }) => name)).toEqual([
      caseNames.start,
      ...listTestCases(first, mode),
    ]);
    expect(done.join()).toContain('set up,solve challenge,tear down,begin two');
  });

  it('runs the planned test cases in order', async () => {
    const { results, reported, failures } = await run();
    expect(filterByLesson(results, 'one').map(({ name }) => name)).toEqual([
      caseNames.start,
      ...listTestCases(lessons[0] as Lesson, mode),
    ]);
    // The second lesson continues from the first, so its start is not reported.
    expect(filterByLesson(results, 'two').map(({ name }) => name)).toEqual(
      listTestCases(lessons[1] as Lesson, mode),
    );
    expect([haveAllPassed(results), reported, failures]).toEqual([true, results, 0]);
  });

  it('solves tasks by their last hint on request, without undo steps or drills', async () => {
    const byHints = { by: 'hints', flavour: 'crmsh' } as const;
    const { results } = await run(byHints);
    expect(filterByLesson(results, 'two').map(({ name }) => name)).toEqual([
      caseNames.entry,
      ...['two-1', 'two-2'].flatMap((id) => [
        caseNames.before(task(id)),
        `task ${id}: the checks pass after the last hint with crmsh`,
      ]),
    ]);
    expect(done.filter((operation) => operation.startsWith('type two'))).toEqual([
      'type two-1 with crmsh',
      'type two-2 with crmsh',
    ]);
  });

  it('does not continue from the state that a failed drill left', async () => {
    broken = 'drill';
    const { results } = await run();
    expect(done).toContain('bring to two');
    expect(filterByLesson(results, 'one').map(({ name }) => name)).toEqual([
      caseNames.start,
      ...listTestCases(lessons[0] as Lesson, mode),
    ]);
  });

  it('reports skipped cases after a failure, and resets the VMs for the next lesson', async () => {
    broken = 'one-1';
    const { results, reported, failures } = await run();
    const skipped = results.filter(({ isSkipped }) => isSkipped === true);
    expect(
      filterByLesson(results, 'one')
        .map(({ name }) => name)
        .toSorted(),
    ).toEqual([caseNames.start, ...listTestCases(lessons[0] as Lesson, mode)].toSorted());
    expect(skipped).toHaveLength(listTestCases(lessons[0] as Lesson, mode).length - 3);
    expect(skipped[0]).toMatchObject({
      lesson: 'one',
      passed: false,
      detail: `skipped because "${caseNames.after(task('one-1'), mode)}" failed`,
    });
    expect(filterByLesson(results, 'two').map(({ name, passed }) => [name, passed])).toEqual(
      [caseNames.start, ...listTestCases(lessons[1] as Lesson, mode)].map((name) => [name, true]),
    );
    expect(done.filter((operation) => operation.startsWith('bring'))).toEqual([
      'bring to one',
      'bring to two',
    ]);
    expect([haveAllPassed(results), reported, failures]).toEqual([false, results, 1]);
  });
});

it('fails a hint that works but causes a deprecation warning', async () => {
  broken = 'syntax';
  const { results } = await run({ ...mode, by: 'hints' });
  expect(results.find(({ passed }) => !passed)?.detail).toContain('deprecated');
});

it('reports host overload once for a failed drill, as the drill measured it', async () => {
  broken = 'drill';
  const { results } = await run();
  expect(results.at(-1)?.detail.match(/Overloaded \w+/g)).toEqual(['Overloaded then']);
});

it.each(['begin two', 'save two'])(
  'fails a lesson whose start fails at "%s", and continues with the next',
  async (operation) => {
    broken = operation;
    const { results, failures } = await run();
    const [start, ...rest] = filterByLesson(results, 'two');
    expect(start).toMatchObject({ name: caseNames.start, passed: false });
    expect(rest).toMatchObject(
      listTestCases(lessons[1] as Lesson, mode).map((name) => ({ name, isSkipped: true })),
    );
    expect(done).toContain('bring to three');
    expect([haveAllPassed(filterByLesson(results, 'three')), failures]).toEqual([true, 1]);
  },
);
