import type { CommandUnknownOpts as Command } from '@commander-js/extra-typings';

/** The help of one command, as the manual page and the command reference show it. */
export interface CommandHelp {
  /** The full name, such as `halab box build`. */
  readonly name: string;
  /** The name followed by the options and arguments. */
  readonly usage: string;
  readonly description: string;
  /** The arguments, followed by the options. */
  readonly parameters: readonly { readonly term: string; readonly description: string }[];
}

/** Describes a command. --help is listed only for the root command, since every command has it. */
export function describeCommand(command: Command): CommandHelp {
  const help = command.createHelp();
  const options = help
    .visibleOptions(command)
    .filter(({ long }) => long !== '--help' || command.parent === null);
  const name = getFullName(command);
  const usage = options.length > 0 ? command.usage() : command.usage().replace('[options]', '');
  return {
    name,
    usage: `${name} ${usage.trim()}`.trim(),
    description: toSentence(command.description()),
    parameters: [
      ...help.visibleArguments(command).map((argument) => ({
        term: help.argumentTerm(argument),
        description: toSentence(help.argumentDescription(argument)),
      })),
      ...options.map((option) => ({
        term: help.optionTerm(option),
        description: toSentence(help.optionDescription(option)),
      })),
    ],
  };
}

/** Describes every command below `parent` that has no subcommands, in the order of `--help`. */
export const describeSubcommands = (parent: Command): CommandHelp[] =>
  parent
    .createHelp()
    .visibleCommands(parent)
    // Every command group has an implicit `help` subcommand, which needs no entry.
    .filter((child) => child.name() !== 'help' || parent.parent === null)
    .flatMap((child) =>
      child.commands.length > 0 ? describeSubcommands(child) : [describeCommand(child)],
    );

const getFullName = (command: Command): string =>
  command.parent === null ? command.name() : `${getFullName(command.parent)} ${command.name()}`;

const toSentence = (text: string): string =>
  `${text.charAt(0).toUpperCase()}${text.slice(1)}${/[.:]$/.test(text) ? '' : '.'}`;
