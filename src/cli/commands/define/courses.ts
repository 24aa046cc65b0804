import type { Command } from 'commander';
import { type Bind, json } from './kit.ts';

/** What "halab courses" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('courses')
    .description('the courses that there are; a lab belongs to one')
    .addOption(json())
    .action(bind(async () => (await import('../courses.ts')).courses));
}
