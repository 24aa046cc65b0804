import type { Command } from 'commander';
import type { Bind } from './kit.ts';

/** What "halab learn" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('learn')
    .argument(
      '[lesson]',
      'its name, or its number in halab lessons; the current one if none is named',
    )
    .description('show a lesson: its text, and the task that is next')
    .action(bind(async () => (await import('../learn.ts')).learn));
}
