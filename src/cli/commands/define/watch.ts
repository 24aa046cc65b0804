import type { Command } from 'commander';
import { type Bind, jsonOption } from './shared.ts';

/**
 * Adds `halab watch` to the command-line parser, with its options and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  program
    .command('watch')
    .description('show a live, full-screen view of the lab')
    .option('--once', 'print the current state once and exit', false)
    .addOption(jsonOption())
    .action(bind(async () => (await import('../watch.ts')).runWatchCommand));
}
