import { shellQuote } from '../util/quote.ts';
import { extractCommands } from './extract-commands.ts';
import { flavours, hasCommonSolution } from './flavours.ts';
import type { Lesson, SolutionStep } from './lesson.ts';

/** A bash script from a lesson. It runs on the VMs as root, or as a user with sudo rights. */
export interface Script {
  /** Identifies where in the lesson the script is used. */
  readonly label: string;
  readonly on: string;
  readonly run: string;
}

/**
 * Lists every shell script that a lesson can run on the VMs, so that a user can review the scripts.
 */
export function listScripts({ start, entry, tasks, drills }: Lesson): Script[] {
  const commandChecks = [
    ...entry,
    ...tasks.flatMap(({ checks }) => checks),
    ...drills.flatMap(({ then, never = [], after }) => [...then, ...never, ...after]),
  ].flatMap(({ command }) => (command === undefined ? [] : [command]));
  return [
    ...labelSteps('start', start?.steps ?? []),
    ...tasks.flatMap(({ id, solution, hints, undo }) => [
      ...(hasCommonSolution({ solution })
        ? labelSteps(`${id}, solution`, solution.pcs)
        : flavours.flatMap((flavour) => labelSteps(`${id}, ${flavour}`, solution[flavour]))),
      // `halab smoke --by hints` runs the commands of the last hint.
      ...extractCommands(hints.at(-1) ?? '').map(({ on, command, input }) => ({
        label: `${id}, last hint`,
        on,
        run: input === null ? command : `printf %s ${shellQuote(input)} | ${command}`,
      })),
      ...undo.flatMap(({ description, on, run, redo }) => [
        ...labelSteps(`${id}, undo ${description}`, [{ on, run }]),
        ...(redo === undefined
          ? []
          : labelSteps(`${id}, redo ${description}`, [{ on, run: redo }])),
      ]),
    ]),
    ...commandChecks.map(({ description, on, run }) => ({
      label: description,
      on: [on].flat().join(' and '),
      run,
    })),
    ...drills.flatMap(({ id, fault, outage, repair }) => [
      ...labelSteps(`${id}, repair`, repair ?? []),
      ...(['run', 'undo'] as const).flatMap((name) => {
        const run = fault.parameters[name];
        return run === undefined
          ? []
          : labelSteps(`${id}, ${name}`, [{ on: [fault.machine], run }]);
      }),
      ...(outage?.command === undefined
        ? []
        : labelSteps(`${id}, outage command`, [{ on: [outage.from], run: outage.command }])),
    ]),
  ];
}

const labelSteps = (label: string, steps: readonly SolutionStep[]): Script[] =>
  steps.map(({ on, run }) => ({ label, on: on.join(' and '), run }));
