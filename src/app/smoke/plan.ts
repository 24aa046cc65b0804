import type { Flavour } from '../../course/flavours.ts';
import type { Drill, Lesson, Task, UndoStep } from '../../course/lesson.ts';
import { hasOneWay } from '../../course/one-way.ts';
import type { SmokeResult } from './results.ts';

/** By what the tasks are done, and with which tool: the solutions, or what the last hints say. */
export interface Way {
  readonly by: 'solutions' | 'hints';
  readonly flavour: Flavour;
}

/** The names of what the smoke tries, of which the plan is made before anything is played. */
export const names = {
  start: 'its start is reached',
  entry: 'what it stands on holds at its start',
  before: ({ id }: Task) => `task ${id}: the checks fail before the solution`,
  after: (task: Task, { by, flavour }: Way) => {
    const isOne = hasOneWay(task);
    const what =
      by === 'hints'
        ? `last hint${isOne ? '' : ` with ${flavour}`}`
        : `${isOne ? '' : `${flavour} `}solution`;
    return `task ${task.id}: the checks pass after the ${what}`;
  },
  undone: ({ id }: Task, what: string) => `task ${id}: the checks fail without ${what}`,
  redone: ({ id }: Task, what: string) => `task ${id}: the checks pass again with ${what}`,
  drill: (id: string) => `drill ${id}`,
} as const;

/** What of a task is undone: nothing by hints, since what the checks are worth is proven with the solutions. */
export const undosOf = (task: Task, { by }: Way): readonly UndoStep[] =>
  by === 'hints' ? [] : task.undo;

/** The drills that are played: none by hints, which lead to where the solutions lead. */
export const drillsOf = (lesson: Lesson, { by }: Way): readonly Drill[] =>
  by === 'hints' ? [] : lesson.drills;

/** All that is tried in a lesson, by name, in turn. Its start need be reached only where no lesson was played just before. */
export const planOf = (lesson: Lesson, way: Way): readonly string[] => [
  names.entry,
  ...lesson.tasks.flatMap((task) => [
    names.before(task),
    names.after(task, way),
    ...namesOfUndos(task, undosOf(task, way)),
  ]),
  ...drillsOf(lesson, way).map(({ id }) => names.drill(id)),
];

/** A result for all of a lesson's plan that has none yet; `why` follows the word "since". */
export const notPlayed = (
  lesson: Lesson,
  way: Way,
  results: readonly SmokeResult[],
  why: string,
): SmokeResult[] =>
  planOf(lesson, way)
    .filter((name) => !results.some((one) => one.lesson === lesson.id && one.name === name))
    .map((name) => ({
      lesson: lesson.id,
      name,
      passed: false,
      isSkipped: true,
      seconds: 0,
      detail: `not played, since ${why}`,
    }));

/** Those that are put back by hand come first, as they are played. */
const namesOfUndos = (task: Task, undos: readonly UndoStep[]): string[] => [
  ...undos
    .filter(({ redo }) => redo !== undefined)
    .flatMap(({ what }) => [names.undone(task, what), names.redone(task, what)]),
  ...undos.filter(({ redo }) => redo === undefined).map(({ what }) => names.undone(task, what)),
];
