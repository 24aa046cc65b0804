import type { Command } from 'commander';
import { type Bind, port } from './kit.ts';

/** What "halab desk" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('desk')
    .description('the lab in a browser: lessons, terminals and what the cluster does')
    .option('--port <number>', 'serve it there (default: a port that is free)', port)
    .option(
      '--listen <address>',
      'let other computers in by this address of yours, or ADDRESS:PORT, over HTTPS (default: none)',
    )
    .option('--no-open', 'only print the address, and open no browser')
    .action(bind(async () => (await import('../desk.ts')).desk));
}
