import type { Command } from 'commander';
import { type Bind, flavourOption } from './shared.ts';

/**
 * Adds `halab reset` to the command-line parser, with its arguments, options and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  program
    .command('reset')
    .argument(
      '[lesson]',
      'lesson name, or its number in "halab lessons" (default: the current lesson)',
    )
    .description('reset all VMs to the start of a lesson')
    .option(
      '--forget-later',
      'also clear your progress in later lessons that depend on this lesson',
      false,
    )
    .addOption(
      flavourOption(
        'cluster tool to use if halab has to solve earlier lessons to set up this one',
      ).default('crmsh'),
    )
    .action(bind(async () => (await import('../reset.ts')).runResetCommand));
}
