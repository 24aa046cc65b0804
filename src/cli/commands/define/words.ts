import type { Command } from 'commander';
import { type Bind, json } from './kit.ts';

/** What "halab words" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('words')
    .argument('[word...]', 'one of them; all if none is named')
    .description('what the words of the course mean')
    .addOption(json())
    .action(bind(async () => (await import('../words.ts')).words));
}
