import { describe, expect, it } from 'vitest';
import { judge } from '../../../src/course/checks/index.ts';
import { courseFolder } from '../../../src/course/courses.ts';
import type { Lesson, Task } from '../../../src/course/lesson.ts';
import { loadCourse } from '../../../src/course/load.ts';
import { createStubLab } from '../../../src/lab/lab.ts';
import type { Machine } from '../../../src/lab/machine.ts';
import { machines, recordedNames, recordedRaw, recordedState } from '../../fixtures/load.ts';

// Recorded by `npm run record -- --undos --lesson ID`: a task done on real machines, and one thing in it
// undone. Each must be refused, in a sentence that names what is wrong.
const courses = [
  { name: 'pacemaker', versions: 'pacemaker-3.0.0', golden: 'golden/undos.txt' },
  { name: 'heartbeat', versions: 'heartbeat-3.0.6', golden: 'golden/undos-heartbeat.txt' },
] as const;
type RecordedCourse = (typeof courses)[number];
const lessonsFor = (course: string, machineCount: 2 | 3): readonly Lesson[] =>
  loadCourse(courseFolder(course), createStubLab('test', { machineCount })).lessons;

interface WrongTurn {
  readonly name: string;
  readonly task: Task;
  readonly what: string;
  readonly machines: readonly Machine[];
  readonly versions: string;
}

function wrongTurnsOf({ name: course, versions }: RecordedCourse): WrongTurn[] {
  const lessons = { 2: lessonsFor(course, 2), 3: lessonsFor(course, 3) };
  return recordedNames(versions).flatMap((name): WrongTurn[] => {
    const [, path, number] = /^(.*)-without-(\d+)$/.exec(name) ?? [];
    if (path === undefined) return [];
    const { answers } = recordedRaw(name, versions);
    const recorded = machines.filter((machine) => machine.name in answers);
    for (const lesson of lessons[recorded.length === 2 ? 2 : 3]) {
      const task = lesson.tasks.find(({ id }) => path === `${lesson.id}-${id}`);
      const undo = task?.undo[Number(number) - 1];
      if (task !== undefined && undo !== undefined) {
        return [{ name, task, what: undo.what, machines: recorded, versions }];
      }
    }
    throw new Error(`${name} is of no lesson: its undo step is gone. Delete the fixture.`);
  });
}

function refusals({ name, task, machines: recorded, versions }: WrongTurn): string[] {
  const state = recordedState(name, versions);
  return task.checks
    .map((check) => judge(check, state, recorded))
    .filter(({ passed }) => !passed)
    .map(({ evidence }) => evidence);
}

describe.each(courses)('a task of the course $name with one thing undone', (course) => {
  const wrongTurns = wrongTurnsOf(course);

  it.each(wrongTurns.map((turn) => [turn.name, turn] as const))('is refused: %s', (_, turn) => {
    expect(refusals(turn)).not.toEqual([]);
  });

  it('is told what is wrong', async () => {
    const told = wrongTurns.map((turn) =>
      [`${turn.name}: ${turn.what}`, ...refusals(turn).map((text) => `  ${text}`)].join('\n'),
    );
    await expect(`${told.join('\n')}\n`).toMatchFileSnapshot(course.golden);
  });
});

// No undo step: the kernel writes it out within half a minute, whenever it likes.
it('a print job whose document is only in memory is not on the disk', () => {
  const { tasks = [] } = lessonsFor('pacemaker', 3).find(({ id }) => id === 'print-server') ?? {};
  const task = tasks.find(({ id }) => id === 'job') as Task;
  const name = 'print-server-document-in-memory';
  expect(refusals({ name, task, what: 'sync', machines, versions: 'pacemaker-3.0.0' })).toEqual([
    expect.stringContaining('its document is only in memory'),
  ]);
});
