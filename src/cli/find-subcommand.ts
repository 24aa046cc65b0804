import type { CommandUnknownOpts as Command } from '@commander-js/extra-typings';

/** Finds a nested command by its path, such as `['box', 'build']`. Returns undefined if unknown. */
export const findSubcommand = (program: Command, path: readonly string[]): Command | undefined =>
  path.reduce<Command | undefined>(
    (parent, name) => parent?.commands.find((child) => child.name() === name),
    program,
  );
