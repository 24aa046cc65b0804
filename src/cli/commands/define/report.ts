import type { Command } from 'commander';
import type { Bind } from './kit.ts';

/** What "halab report" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('report')
    .argument('[file]', 'the archive to write')
    .description('collect logs and states of the lab into one archive, without secrets')
    .action(bind(async () => (await import('../report.ts')).report));
}
