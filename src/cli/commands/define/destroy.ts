import type { Command } from 'commander';
import type { Bind } from './shared.ts';

/**
 * Adds `halab destroy` to the command-line parser, with its options and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  program
    .command('destroy')
    .description('delete the lab, including its VMs, disks and progress')
    .option('--all', 'delete all labs', false)
    .action(bind(async () => (await import('../destroy.ts')).runDestroyCommand));
}
