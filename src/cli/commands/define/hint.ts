import type { Command } from 'commander';
import type { Bind } from './shared.ts';

/**
 * Adds `halab hint` to the command-line parser, with its arguments and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  program
    .command('hint')
    .argument('[task]', 'task to get a hint for (default: the next task)')
    .description('show the next hint for a task')
    .action(bind(async () => (await import('../hint.ts')).runHintCommand));
}
