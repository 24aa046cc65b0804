import type { Command } from 'commander';
import { type Bind, json } from './kit.ts';

/** What "halab lessons" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('lessons')
    .description('the course, and what is done of it')
    .addOption(json())
    .action(bind(async () => (await import('../lessons.ts')).lessons));
}
