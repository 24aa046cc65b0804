import type { Command } from 'commander';
import type { Bind } from './kit.ts';

/** What "halab destroy" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('destroy')
    .description('remove the lab with its machines, disks and progress')
    .option('--all', 'every lab', false)
    .action(bind(async () => (await import('../destroy.ts')).destroyCommand));
}
