import { type Flavour, hasCommonSolution } from '../../course/model/flavours.ts';
import type { Drill, Lesson, Task, UndoStep } from '../../course/model/lesson.ts';
import { createSkippedResult, type SmokeResult } from './results.ts';

/** Selects the commands that solve tasks: the solutions or the last hints, for one tool. */
export interface SolveMode {
  readonly by: 'solutions' | 'hints';
  readonly flavour: Flavour;
}

/**
 * The names of the smoke's test cases. They are known in advance, so that skipped cases can be
 * reported too.
 */
export const caseNames = {
  start: 'the VMs can be prepared for the lesson',
  entry: 'the entry checks pass',
  before: ({ id }: Task) => `task ${id}: the checks fail before the solution`,
  after: (task: Task, { by, flavour }: SolveMode) => {
    const isCommon = hasCommonSolution(task);
    const solutionOrHint =
      by === 'hints'
        ? `last hint${isCommon ? '' : ` with ${flavour}`}`
        : `${isCommon ? '' : `${flavour} `}solution`;
    return `task ${task.id}: the checks pass after the ${solutionOrHint}`;
  },
  undone: ({ id }: Task, description: string) =>
    `task ${id}: the checks fail without ${description}`,
  redone: ({ id }: Task, description: string) =>
    `task ${id}: the checks pass again with ${description}`,
  drill: (id: string) => `drill ${id}`,
  challengeStart: 'the challenge can be set up',
  challengeEnd: 'the VMs can be restored after the challenge',
} as const;

/**
 * Returns the undo steps that the smoke test runs for a task. An undo step removes part of the
 * task's solution, to prove that the task's checks then fail.
 *
 * The smoke test can solve tasks with their solutions (the default) or with the commands in their
 * hints. In hint mode, this function returns [], because the default mode already tests the undo
 * steps.
 */
export const selectUndoSteps = (task: Task, { by }: SolveMode): readonly UndoStep[] =>
  by === 'hints' ? [] : task.undo;

/**
 * Returns the drills (failure tests) that the smoke test runs for a lesson.
 *
 * The smoke test can solve tasks with their solutions (the default) or with the commands in their
 * hints. In hint mode, this function returns [], because the default mode builds the same cluster
 * and already runs the drills.
 * @param task Selects the drills that follow this task, instead of those at the end of the lesson.
 */
export const selectDrills = (lesson: Lesson, { by }: SolveMode, task?: Task): readonly Drill[] =>
  by === 'hints' ? [] : lesson.drills.filter(({ follows }) => follows === task?.id);

/**
 * Lists the names of the test cases that the smoke test runs for a lesson, in order.
 *
 * One test case is omitted: `caseNames.start`, which prepares the VMs for the lesson. That case is
 * reported only if it fails, resets the VMs, or has to solve earlier lessons.
 */
export const listTestCases = (lesson: Lesson, mode: SolveMode): readonly string[] => [
  caseNames.entry,
  ...lesson.tasks.flatMap((task) => [
    ...listTaskCases(task, mode),
    ...selectDrills(lesson, mode, task).map(({ id }) => caseNames.drill(id)),
  ]),
  ...selectDrills(lesson, mode).map(({ id }) => caseNames.drill(id)),
  ...(lesson.challenge === undefined
    ? []
    : [caseNames.challengeStart, ...listTaskCases(lesson.challenge, mode), caseNames.challengeEnd]),
];

const listTaskCases = (task: Task, mode: SolveMode): string[] => [
  caseNames.before(task),
  caseNames.after(task, mode),
  ...listUndoCases(task, selectUndoSteps(task, mode)),
];

/**
 * Builds a "skipped" result for each test case of a lesson that has no result yet.
 * @param reason Completes the sentence "skipped because …".
 */
export const buildSkippedResults = (
  lesson: Lesson,
  mode: SolveMode,
  results: readonly SmokeResult[],
  reason: string,
): SmokeResult[] =>
  listTestCases(lesson, mode)
    .filter(
      (name) => !results.some((result) => result.lesson === lesson.id && result.name === name),
    )
    .map((name) => createSkippedResult(lesson.id, name, reason));

/**
 * Lists the names of the test cases for a task's undo steps, in run order. An undo step removes
 * part of the task's solution and has one test case. If the step has a `redo` script that restores
 * the removed part, the step has a second test case. Steps with a `redo` script run first.
 */
const listUndoCases = (task: Task, undos: readonly UndoStep[]): string[] => [
  ...undos
    .filter(({ redo }) => redo !== undefined)
    .flatMap(({ description }) => [
      caseNames.undone(task, description),
      caseNames.redone(task, description),
    ]),
  ...undos
    .filter(({ redo }) => redo === undefined)
    .map(({ description }) => caseNames.undone(task, description)),
];
