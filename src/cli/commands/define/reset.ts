import type { Command } from 'commander';
import { type Bind, flavour } from './kit.ts';

/** What "halab reset" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('reset')
    .argument(
      '[lesson]',
      'its name, or its number in halab lessons; the current one if none is named',
    )
    .description("bring all machines back to a lesson's start")
    .option('--forget-later', 'forget also what was done in lessons that build on it', false)
    .addOption(
      flavour("whose solutions build a lesson's start that has no checkpoint").default('crmsh'),
    )
    .action(bind(async () => (await import('../reset.ts')).reset));
}
