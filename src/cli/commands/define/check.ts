import type { Command } from 'commander';
import { type Bind, json } from './kit.ts';

/** What "halab check" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('check')
    .argument('[task]', 'which task of the lesson; the next one if none is named')
    .description("judge the cluster's real state against the task")
    .option('--lesson <lesson>', 'which lesson; the current one if none is named')
    .option('--now', 'do not wait for the cluster to settle', false)
    .addOption(json())
    .action(bind(async () => (await import('../check.ts')).check));
}
