import type { Command } from 'commander';
import type { Bind } from './shared.ts';

/**
 * A module that declares a command's arguments, options and help. The command's implementation is
 * imported only when the command runs.
 */
export interface Definition {
  defineCommand(program: Command, bind: Bind): void;
}

/**
 * All commands, grouped and ordered as in the help. A new command needs a module and a line here.
 */
const groups = {
  'Manage the lab:': {
    up: () => import('./up.ts'),
    down: () => import('./down.ts'),
    destroy: () => import('./destroy.ts'),
    status: () => import('./status.ts'),
    shell: () => import('./shell.ts'),
    watch: () => import('./watch.ts'),
    desk: () => import('./desk.ts'),
  },
  'Take the course:': {
    lessons: () => import('./lessons.ts'),
    learn: () => import('./learn.ts'),
    check: () => import('./check.ts'),
    hint: () => import('./hint.ts'),
    solution: () => import('./solution.ts'),
    glossary: () => import('./glossary.ts'),
    courses: () => import('./courses.ts'),
  },
  'Test your skills:': {
    incident: () => import('./incident.ts'),
    exam: () => import('./exam.ts'),
  },
  'Teach a class:': {
    classroom: () => import('./classroom.ts'),
  },
  'Inject faults and recover:': {
    drill: () => import('./drill.ts'),
    fault: () => import('./fault.ts'),
    reset: () => import('./reset.ts'),
    checkpoint: () => import('./checkpoint.ts'),
  },
  'Set up and troubleshoot the host:': {
    doctor: () => import('./doctor.ts'),
    report: () => import('./report.ts'),
    box: () => import('./box.ts'),
    image: () => import('./image.ts'),
    'install-cli': () => import('./install-cli.ts'),
    completion: () => import('./completion.ts'),
    help: () => import('./help.ts'),
  },
  'Add, write and test courses:': {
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

/** Returns the heading under which `halab --help` lists a command, such as "Manage the lab:". */
export const getHelpGroup = (command: string): string =>
  Object.entries(groups).find(([, commands]) => Object.hasOwn(commands, command))?.[0] ??
  'Other commands:';

/**
 * Imports the definition of the subcommand that `args` names. Importing only one definition keeps
 * startup fast. If the subcommand is `help`, is unknown or is missing, all definitions are
 * imported.
 * @param args The command-line arguments, without the program name.
 */
export async function loadDefinitions(args: readonly string[]): Promise<Definition[]> {
  const commandIndex = args.findIndex(
    (arg, index) => !arg.startsWith('-') && args[index - 1] !== '--lab',
  );
  const name = args[commandIndex];
  const loadDefinition =
    name !== undefined && Object.hasOwn(definitions, name) ? definitions[name] : undefined;
  return loadDefinition === undefined || name === 'help'
    ? loadAllDefinitions()
    : [await loadDefinition()];
}

export const loadAllDefinitions = (): Promise<Definition[]> =>
  Promise.all(Object.values(definitions).map((load) => load()));
