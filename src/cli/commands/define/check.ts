import type { Command } from 'commander';
import { type Bind, jsonOption } from './shared.ts';

/**
 * Adds `halab check` to the command-line parser, with its arguments, options and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  program
    .command('check')
    .argument('[task]', 'task to check (default: the next task of the lesson)')
    .description('check the cluster to see whether you have completed a task')
    .option('--lesson <lesson>', 'lesson that contains the task (default: the current lesson)')
    .option('--now', 'check immediately instead of waiting for the cluster to settle', false)
    .addOption(jsonOption())
    .action(bind(async () => (await import('../check.ts')).runCheckCommand));
}
