import { describe, expect, it } from 'vitest';
import { evaluateCheck } from '../../../src/course/checks/index.ts';
import { formatVerdict } from '../../../src/course/checks/verdict.ts';
import { loadCourse } from '../../../src/course/load/load.ts';
import { getCourseDir } from '../../../src/course/model/courses.ts';
import type { Lesson, Task } from '../../../src/course/model/lesson.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';
import type { Machine } from '../../../src/lab/state/machine.ts';
import { machines, recordedNames, recordedRaw, recordedState } from '../../fixtures/load.ts';

// Recorded by `scripts/record-state.ts --undos --lesson ID`: a task solved on VMs, with one step
// undone. Each state must fail the task, with evidence that says what is wrong.
const courses = [
  { name: 'pacemaker', versions: 'pacemaker-3.0.0', golden: 'golden/undos.txt' },
  { name: 'heartbeat', versions: 'heartbeat-3.0.6', golden: 'golden/undos-heartbeat.txt' },
] as const;
type RecordedCourse = (typeof courses)[number];
const loadLessons = (course: string, machineCount: 2 | 3): readonly Lesson[] =>
  loadCourse(getCourseDir(course), createStubLab('test', { machineCount })).lessons;

interface UndoneTask {
  readonly name: string;
  readonly task: Task;
  readonly description: string;
  readonly machines: readonly Machine[];
  readonly versions: string;
}

function loadUndoneTasks({ name: course, versions }: RecordedCourse): UndoneTask[] {
  const lessons = { 2: loadLessons(course, 2), 3: loadLessons(course, 3) };
  return recordedNames(versions).flatMap((name): UndoneTask[] => {
    const [, path, number] = /^(.*)-without-(\d+)$/.exec(name) ?? [];
    if (path === undefined) return [];
    const { responses } = recordedRaw(name, versions);
    const recorded = machines.filter((machine) => machine.name in responses);
    for (const lesson of lessons[recorded.length === 2 ? 2 : 3]) {
      const task = lesson.tasks.find(({ id }) => path === `${lesson.id}-${id}`);
      const undo = task?.undo[Number(number) - 1];
      if (task !== undefined && undo !== undefined) {
        return [{ name, task, description: undo.description, machines: recorded, versions }];
      }
    }
    throw new Error(`${name} matches no undo step of any lesson. Delete the fixture.`);
  });
}

function formatFailures({ name, task, machines: recorded, versions }: UndoneTask): string[] {
  const state = recordedState(name, versions);
  return task.checks
    .map((check) => evaluateCheck(check, state, recorded))
    .filter(({ status }) => status !== 'passed')
    .map((verdict) => formatVerdict(verdict, 'default').evidence);
}

describe.each(courses)('a task of the course $name with one step undone', (course) => {
  const undoneTasks = loadUndoneTasks(course);

  it.each(undoneTasks.map((undone) => [undone.name, undone] as const))(
    'fails in %s',
    (_, { name, task, machines: recorded, versions }) => {
      const state = recordedState(name, versions);
      expect(task.checks.map((check) => evaluateCheck(check, state, recorded).status)).toContain(
        'failed',
      );
    },
  );

  it('reports what is wrong', async () => {
    const reports = undoneTasks.map((undone) =>
      [
        `${undone.name}: ${undone.description}`,
        ...formatFailures(undone).map((text) => `  ${text}`),
      ].join('\n'),
    );
    await expect(`${reports.join('\n')}\n`).toMatchFileSnapshot(course.golden);
  });
});

// This cannot be an undo step, because the kernel may flush the file at any time within 30 s.
it('fails a print job whose document has not been flushed to disk', () => {
  const { tasks = [] } = loadLessons('pacemaker', 3).find(({ id }) => id === 'print-server') ?? {};
  const task = tasks.find(({ id }) => id === 'job') as Task;
  const name = 'print-server-document-in-memory';
  expect(
    formatFailures({ name, task, description: 'sync', machines, versions: 'pacemaker-3.0.0' }),
  ).toEqual([expect.stringContaining('its document is only in memory')]);
});
