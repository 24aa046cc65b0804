import { shellQuote } from '../util/quote.ts';
import { flavours } from './flavours.ts';
import type { Lesson, SolutionStep } from './lesson.ts';
import { hasOneWay } from './one-way.ts';
import { commandsIn } from './printed.ts';

/** A bash script of a lesson's, which runs on the lab's machines: as root, or as a user who may become root. */
export interface Script {
  /** What it is for. */
  readonly what: string;
  readonly on: string;
  readonly run: string;
}

/** All scripts of a lesson: whoever has read them knows what it can do to the machines. */
export function scriptsOf({ start, entry, tasks, drills }: Lesson): Script[] {
  const answers = [
    ...entry,
    ...tasks.flatMap(({ checks }) => checks),
    ...drills.flatMap(({ then, never = [], after }) => [...then, ...never, ...after]),
  ].flatMap(({ answer }) => (answer === undefined ? [] : [answer]));
  return [
    ...scripts('start', start?.steps ?? []),
    ...tasks.flatMap(({ id, solution, hints, undo }) => [
      ...(hasOneWay({ solution })
        ? scripts(`${id}, solution`, solution.pcs)
        : flavours.flatMap((flavour) => scripts(`${id}, ${flavour}`, solution[flavour]))),
      // `halab smoke --by hints` types it.
      ...commandsIn(hints.at(-1) ?? '').map(({ on, command, input }) => ({
        what: `${id}, last hint`,
        on,
        run: input === null ? command : `printf %s ${shellQuote(input)} | ${command}`,
      })),
      ...undo.flatMap(({ what, on, run, redo }) => [
        ...scripts(`${id}, undo ${what}`, [{ on, run }]),
        ...(redo === undefined ? [] : scripts(`${id}, redo ${what}`, [{ on, run: redo }])),
      ]),
    ]),
    ...answers.map(({ what, on, run }) => ({ what, on: [on].flat().join(' and '), run })),
    ...drills.flatMap(({ id, fault, outage, mend }) => [
      ...scripts(`${id}, mend`, mend ?? []),
      ...(['run', 'undo'] as const).flatMap((name) => {
        const run = fault.parameters[name];
        return run === undefined ? [] : scripts(`${id}, ${name}`, [{ on: [fault.machine], run }]);
      }),
      ...(outage?.ask === undefined
        ? []
        : scripts(`${id}, ask`, [{ on: [outage.from], run: outage.ask }])),
    ]),
  ];
}

const scripts = (what: string, steps: readonly SolutionStep[]): Script[] =>
  steps.map(({ on, run }) => ({ what, on: on.join(' and '), run }));
