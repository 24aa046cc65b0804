import type { Command } from 'commander';
import { type Bind, flavourOption } from './shared.ts';

/**
 * Adds `halab solution` to the command-line parser, with its arguments, options and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  program
    .command('solution')
    .argument('[task]', 'task whose solution is shown (default: the next task)')
    .description('show or run the solution of a task')
    .addOption(flavourOption('cluster tool that the solution uses (default: pcs)'))
    .option('--run', 'run the solution on the VMs instead of printing it', false)
    .action(bind(async () => (await import('../solution.ts')).runSolutionCommand));
}
