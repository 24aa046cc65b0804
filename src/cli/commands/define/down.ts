import type { Command } from 'commander';
import type { Bind } from './shared.ts';

/**
 * Adds `halab down` to the command-line parser, with its help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  program
    .command('down')
    .description('shut down the VMs, keeping their disks and your progress')
    .action(bind(async () => (await import('../down.ts')).runDownCommand));
}
