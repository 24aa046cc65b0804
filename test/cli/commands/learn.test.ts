import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { type CourseState, openCourseState } from '../../../src/app/course/course-state.ts';
import { defaultHandleDeps } from '../../../src/app/lab/handle.ts';
import { checkSchema } from '../../../src/checks/index.ts';
import { runCheckCommand } from '../../../src/cli/commands/check.ts';
import { runDrillCommand } from '../../../src/cli/commands/drill.ts';
import { runLearnCommand } from '../../../src/cli/commands/learn.ts';
import { runSolutionCommand } from '../../../src/cli/commands/solution.ts';
import type { Course, Lesson } from '../../../src/course/model/lesson.ts';
import { assertLessonStarted } from '../../../src/course/progress/pick.ts';
import { markTaskDone } from '../../../src/course/progress/progress.ts';
import { createInMemoryLab, type InMemoryLab } from '../../support/in-memory-lab.ts';

const mocks = vi.hoisted(() => ({ course: null as unknown }));
vi.mock('../../../src/app/course/course-cache.ts', () => ({
  loadLabCourse: async () => mocks.course,
}));
vi.mock('../../../src/app/drills/run.ts', () => ({
  runDrill: async () => ({
    passed: true,
    status: 'passed',
    title: '',
    fault: '',
    outage: null,
    overload: null,
    verdicts: [],
  }),
}));

const createHostsCheck = (name: string, ip: string) =>
  checkSchema.parse({ hosts: { name, ip, on: 'nodes' } });
const lesson: Lesson = {
  ...{ id: 'late', title: 'Late', minutes: 1, machines: 2, requires: [], tasks: [], takeaways: [] },
  ...{
    manPages: [],
    text: { intro: '', tasks: {}, drills: {}, taskDebriefs: {}, drillDebriefs: {}, summary: '' },
  },
  entry: [createHostsCheck('node2', '192.168.56.12')],
  start: { description: 'Clearing away', steps: [{ on: ['node1', 'node2'], run: 'clear away' }] },
  tasks: [
    {
      ...{
        id: 'task',
        title: 'A task',
        timeoutSeconds: 1,
        exercise: false,
        hints: [],
        undo: [],
        expensiveChecks: [],
      },
      checks: [createHostsCheck('node1', '192.168.56.11')],
      solution: { pcs: [], crmsh: [] },
    },
  ],
  drills: [],
};
const course: Course = {
  name: 'test',
  track: 'test',
  title: '',
  machineCount: 2,
  lessons: [lesson],
};

let lab: InMemoryLab;
let courseState: CourseState;
let output: string;
beforeEach(async () => {
  lab = createInMemoryLab();
  lab.fixture = () => 'hosts-right';
  mocks.course = course;
  for (const name of Object.keys(lab.deps) as (keyof typeof lab.deps)[])
    vi.spyOn(defaultHandleDeps, name).mockImplementation(lab.deps[name]);
  courseState = await openCourseState('test');
  output = '';
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
    output += text;
    return true;
  });
});
afterEach(() => {
  vi.restoreAllMocks();
  lab.remove();
});

const global = { lab: 'test', isLabExplicit: true, yes: false, verbose: false };
const runLearn = () => runLearnCommand(global, lesson.id);
const assertStarted = (): void =>
  assertLessonStarted('default', course, courseState.progress(), lesson);
const startScripts = { node1: ['clear away'], node2: ['clear away'] };

describe('a lesson with start commands', () => {
  it('begins exactly once, on the next "halab learn", if a node was off the first time', async () => {
    lab.power.node2 = 'off';
    await runLearn();
    expect(output).toContain('The cluster does not meet the prerequisites of this lesson');
    expect(lab.executedScripts).toEqual({ node1: [], node2: [] });
    expect(courseState.progress().chosen).toBe('late');
    expect(assertStarted).toThrow('You have not started the lesson');

    lab.power.node2 = 'running';
    await runLearn();
    expect(lab.executedScripts).toEqual(startScripts);
    expect(assertStarted).not.toThrow();
    await runLearn();
    expect(lab.executedScripts).toEqual(startScripts);
  });

  it('only prints a skipped lesson, and says how to take it', async () => {
    const at = new Date().toISOString();
    const skipped = { enteredAt: null, skippedAt: at, tasks: {}, drills: {}, hints: {} };
    courseState.update((progress) => ({ ...progress, lessons: { late: skipped } }));
    await runLearn();
    expect(output).toContain('halab --lab test reset late');
    expect(output).not.toContain('Check your work');
    expect(courseState.progress().chosen).toBeNull();
    expect(lab.calls).toEqual([]);
  });

  it('refuses to run a solution before the lesson has begun', async () => {
    await expect(runSolutionCommand(global, undefined, { run: true })).rejects.toThrow(
      'You have not started the lesson',
    );
    await runLearn();
    await runSolutionCommand(global, undefined, { run: true });
  });

  it('retries the start commands on the next "halab learn" if they failed', async () => {
    const { respond: defaultRespond } = lab;
    lab.respond = (machine, script) => ({
      ...defaultRespond(machine, script),
      ...(script.includes('clear away') ? { exitCode: 1, stderr: 'no room' } : {}),
    });
    await expect(runLearn()).rejects.toMatchObject({ reason: expect.stringContaining('no room') });
    expect(courseState.progress().chosen).toBe('late');
    expect(assertStarted).toThrow('You have not started the lesson');

    lab.respond = defaultRespond;
    await runLearn();
    expect(lab.executedScripts).toEqual(startScripts);
    expect(assertStarted).not.toThrow();
  });
});

it('prints the end of a lesson once, after the check that finishes it', async () => {
  await runLearn();
  const check = () => runCheckCommand(global, 'task', { lesson: 'late', now: true, json: false });
  await check();
  await check();
  expect(output.match(/Lesson done|The task is done/g)).toEqual([
    'Lesson done',
    'The task is done',
  ]);
});

it('prints the summary of a lesson once, after its last drill', async () => {
  const drills = ['first', 'last'].map((id) => ({ id, title: id, after: [] }));
  mocks.course = { ...course, lessons: [{ ...lesson, drills, takeaways: ['Names matter.'] }] };
  await runLearn();
  await runCheckCommand(global, undefined, { now: true, json: false });
  const runDrill = async (id: string) => {
    output = '';
    await runDrillCommand(global, id, { lesson: lesson.id, json: false });
    return output;
  };
  expect(await runDrill('first')).toContain('To see the next step');
  expect(await runDrill('last')).toContain('Names matter.');
  expect(await runDrill('last')).not.toContain('Names matter.');
});

it('omits the introduction after the first task, unless the lesson is named', async () => {
  const tasks = lesson.tasks.flatMap((task) => [task, { ...task, id: 'second' }]);
  mocks.course = {
    ...course,
    lessons: [{ ...lesson, tasks, text: { ...lesson.text, intro: 'INTRO' } }],
  };
  const readOutput = async (name?: string) => {
    output = '';
    await runLearnCommand(global, name);
    return output;
  };
  expect(await readOutput()).toContain('INTRO');
  courseState.update((progress) => markTaskDone(progress, 'late', 'task', '', new Date()));
  expect(await readOutput()).not.toContain('INTRO');
  expect(output).toContain('learn late');
  expect(await readOutput('late')).toContain('INTRO');
});
