import type { Command } from 'commander';
import type { Bind } from './shared.ts';

/**
 * Adds `halab learn` to the command-line parser, with its arguments and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  program
    .command('learn')
    .argument(
      '[lesson]',
      'lesson name, or its number in "halab lessons" (default: the current lesson)',
    )
    .description('show a lesson and its next task')
    .action(bind(async () => (await import('../learn.ts')).runLearnCommand));
}
