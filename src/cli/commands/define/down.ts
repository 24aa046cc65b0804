import type { Command } from 'commander';
import type { Bind } from './kit.ts';

/** What "halab down" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('down')
    .description('shut the machines down; nothing is lost')
    .action(bind(async () => (await import('../down.ts')).down));
}
