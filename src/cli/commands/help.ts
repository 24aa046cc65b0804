import { Command, type CommandUnknownOpts } from '@commander-js/extra-typings';
import { usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { type GlobalOptions, print } from '../context.ts';
import { findSubcommand } from '../find-subcommand.ts';
import { helpTopics, readHelpFile } from '../help-topics.ts';
import { renderMarkdown } from '../terminal/markdown.ts';
import { detectStyle } from '../terminal/style.ts';

/**
 * Creates the handler for `halab help`. The handler prints a help topic, the usage of a command, or
 * the list of all commands.
 */
export const createHelpAction =
  (program: CommandUnknownOpts) =>
  async (_global: GlobalOptions, args: readonly string[]): Promise<void> => {
    if (args.join() === 'all') {
      const usage = Command.prototype.helpInformation.call(program);
      print(`${usage}\nHelp topics: ${helpTopics.join(', ')}`);
      return;
    }
    const topic =
      args.length === 1 ? helpTopics.find((candidate) => candidate === args[0]) : undefined;
    if (topic !== undefined) {
      print(renderMarkdown(readHelpFile(`${topic}.md`).trim(), detectStyle(process.stdout)));
      return;
    }
    const command = findSubcommand(program, args);
    if (command === undefined)
      throw usageError(
        `There is no command or help topic named "${args.join(' ')}".`,
        halabCommand(null, 'help all'),
      );
    command.outputHelp();
  };
