import type { Command } from 'commander';
import type { Bind } from './kit.ts';

/** What "halab shell" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('shell')
    .argument('<machine>', 'node1, node2 or storage')
    .argument(
      '[command...]',
      'a command to run there in place of a shell (after --); one in quotes is a line for its shell',
    )
    .description('a shell on a machine')
    .action(bind(async () => (await import('../shell.ts')).shell));
}
