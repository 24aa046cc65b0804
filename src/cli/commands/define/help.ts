import type { Command } from 'commander';
import { helpTopics } from '../../help-topics.ts';
import type { Bind } from './shared.ts';

/**
 * Adds `halab help` to the command-line parser, with its arguments and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  program
    .command('help')
    .argument('[topic...]', `a command, or one of these topics: ${helpTopics.join(', ')}`)
    .description('show help for a command or a topic')
    .action(bind(async () => (await import('../help.ts')).createHelpAction(program)));
  program.addHelpText('after', `\nHelp topics: halab help ${helpTopics.join(' | ')}`);
}
