import type { Command } from 'commander';
import { type Bind, json } from './kit.ts';

/** What "halab watch" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('watch')
    .description('the lab as it is now, on a full screen, for a second terminal')
    .option('--once', 'print it once and end', false)
    .addOption(json())
    .action(bind(async () => (await import('../watch.ts')).watch));
}
