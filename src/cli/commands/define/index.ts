import type { Command } from 'commander';
import type { Bind } from './kit.ts';

/** A command's own file: what it takes, and its help. What it does is imported when it is called. */
export interface Definition {
  define(program: Command, bind: Bind): void;
}

/** All commands in the groups, and in the order, of the help. A new one has a file of its own and a line here. */
const groups = {
  'The lab:': {
    up: () => import('./up.ts'),
    down: () => import('./down.ts'),
    destroy: () => import('./destroy.ts'),
    status: () => import('./status.ts'),
    shell: () => import('./shell.ts'),
    watch: () => import('./watch.ts'),
    desk: () => import('./desk.ts'),
  },
  'The course:': {
    lessons: () => import('./lessons.ts'),
    learn: () => import('./learn.ts'),
    check: () => import('./check.ts'),
    hint: () => import('./hint.ts'),
    solution: () => import('./solution.ts'),
    words: () => import('./words.ts'),
    courses: () => import('./courses.ts'),
  },
  'To break things, and to go back:': {
    drill: () => import('./drill.ts'),
    fault: () => import('./fault.ts'),
    reset: () => import('./reset.ts'),
    checkpoint: () => import('./checkpoint.ts'),
  },
  'This computer:': {
    doctor: () => import('./doctor.ts'),
    report: () => import('./report.ts'),
    box: () => import('./box.ts'),
    command: () => import('./command.ts'),
    completion: () => import('./completion.ts'),
    help: () => import('./help.ts'),
  },
  'Other courses, and your own:': {
    course: () => import('./course.ts'),
    lesson: () => import('./lesson.ts'),
    smoke: () => import('./smoke.ts'),
  },
} satisfies Readonly<Record<string, Readonly<Record<string, () => Promise<Definition>>>>>;

const definitions: Readonly<Record<string, () => Promise<Definition>>> = Object.assign(
  {},
  ...Object.values(groups),
);

export const commandNames: readonly string[] = Object.keys(definitions);

/** The heading below which the help has a command. */
export const groupOf = (command: string): string =>
  Object.entries(groups).find(([, those]) => Object.hasOwn(those, command))?.[0] ?? 'Others:';

/**
 * The definitions that a command line needs: the one of the command that it names, or all of them when it names none that there is,
 * or asks for help on others.
 * @param words without the program's own.
 */
export async function definitionsFor(words: readonly string[]): Promise<Definition[]> {
  const at = words.findIndex(
    (word, index) => !word.startsWith('-') && words[index - 1] !== '--lab',
  );
  const name = words[at];
  const named =
    name !== undefined && Object.hasOwn(definitions, name) ? definitions[name] : undefined;
  return named === undefined || name === 'help' ? allDefinitions() : [await named()];
}

export const allDefinitions = (): Promise<Definition[]> =>
  Promise.all(Object.values(definitions).map((load) => load()));
