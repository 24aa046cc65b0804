import type { Command } from 'commander';
import type { Bind } from './kit.ts';

/** What "halab hint" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('hint')
    .argument('[task]', 'which task; the next one if none is named')
    .description('the next hint for the task')
    .action(bind(async () => (await import('../hint.ts')).hint));
}
