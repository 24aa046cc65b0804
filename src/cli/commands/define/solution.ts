import type { Command } from 'commander';
import { type Bind, flavour } from './kit.ts';

/** What "halab solution" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('solution')
    .argument('[task]', 'which task; the next one if none is named')
    .description('the solution of the task')
    .addOption(flavour('which way to do it'))
    .option('--run', 'run it on the machines', false)
    .action(bind(async () => (await import('../solution.ts')).solution));
}
