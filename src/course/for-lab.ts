import type { Machine } from '../lab/machine.ts';
import type { CheckSpec } from './checks/index.ts';
import { namesOf } from './checks/select.ts';
import { activeNode } from './fill.ts';
import type { Drill, Fault, Lesson, LessonFile, OutageSpec, SolutionStep, Task } from './lesson.ts';

/**
 * The lesson for this lab: machine names resolved, checks and scripts for larger labs left out. What is missing has no key: a course
 * is kept as JSON, and must be the same when it comes from there.
 */
export function lessonFrom(
  file: LessonFile,
  machines: readonly Machine[],
  earlier: readonly Lesson[],
): Omit<Lesson, 'text'> {
  const fitting = (checks: readonly CheckSpec[]): CheckSpec[] =>
    checks.filter((check) => (check.machines ?? 2) <= machines.length);
  const have = machines.map(({ name }) => name);
  const steps = <Step extends { on: string | string[]; run: string }>(
    all: readonly Step[],
  ): (Omit<Step, 'on'> & SolutionStep)[] =>
    all
      .map((step) => ({
        ...step,
        on: namesOf(step.on, machines).filter((name) => have.includes(name)),
      }))
      .filter(({ on }) => on.length > 0);
  return {
    ...file,
    entry: fitting(file.entry),
    start:
      file.start === undefined
        ? null
        : {
            what: file.start.what,
            steps: [...stepsOf(file.start.as, earlier), ...steps(file.start.steps)],
          },
    tasks: file.tasks.map(
      ({ solution: { both, pcs, crmsh }, ...task }): Task => ({
        ...task,
        checks: fitting(task.checks),
        hints: task.hints.map((hint) => forMachines(hint, machines.length)),
        solution: { pcs: steps(both ?? pcs ?? []), crmsh: steps(both ?? crmsh ?? []) },
        undo: steps(task.undo),
      }),
    ),
    drills: file.drills.map(
      ({ active, outage, hold = null, mend, never, ...drill }): Drill => ({
        ...drill,
        hold,
        ...(active === undefined ? {} : { active }),
        ...(outage === undefined || machines.length < (outage.machines ?? 2)
          ? {}
          : { outage: outageFrom(outage) }),
        ...(mend === undefined ? {} : { mend: steps(mend) }),
        fault: faultFrom(drill.fault),
        // biome-ignore lint/suspicious/noThenProperty: the lessons' own word; a list is no promise
        then: fitting(drill.then),
        ...(never === undefined ? {} : { never: fitting(never) }),
        after: fitting(drill.after),
      }),
    ),
  };
}

/** What an earlier lesson begins with; [] when there is no such lesson, or it begins with nothing. */
const stepsOf = (id: string | undefined, earlier: readonly Lesson[]): readonly SolutionStep[] =>
  earlier.find((lesson) => lesson.id === id)?.start?.steps ?? [];

/** Without the sections for labs of another size; see divideText. */
export const forMachines = (text: string, count: number): string =>
  text.replace(
    /^<!-- machines: ([23]) -->\n([\s\S]*?)^<!-- end -->\n?/gm,
    (_, wanted: string, section: string) => (Number(wanted) === count ? section : ''),
  );

type OutageFile = NonNullable<LessonFile['drills'][number]['outage']>;

const outageFrom = ({ ping, ask, from, below, above }: OutageFile): OutageSpec => ({
  ...(ping === undefined ? {} : { ping }),
  ...(ask === undefined ? {} : { ask }),
  from,
  below: below ?? null,
  above: above ?? null,
});

/** A drill's fault in one form, whichever way it is written. */
function faultFrom(fault: LessonFile['drills'][number]['fault']): Fault {
  const { 'power-off': victim, 'stop-resource': stopped, kind, on, ...parameters } = fault;
  if (stopped !== undefined) {
    const { agent, with: given } = stopped;
    return {
      kind: 'stop-resource',
      machine: activeNode,
      parameters: { agent, with: JSON.stringify(given) },
    };
  }
  const machine = on ?? victim ?? activeNode;
  const told = Object.fromEntries(
    Object.entries(parameters).filter((entry): entry is [string, string] => entry[1] !== undefined),
  );
  return {
    kind: kind ?? (victim === undefined ? 'script' : 'power-off'),
    machine,
    parameters: told,
  };
}
