import type { Command } from 'commander';
import type { Bind } from './kit.ts';

/** What "halab command" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('command')
    .description('put the command `halab` where your shell finds it')
    .option('--remove', 'take it away again', false)
    .action(bind(async () => (await import('../own-command.ts')).ownCommand));
}
