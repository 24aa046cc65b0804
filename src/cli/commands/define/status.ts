import type { Command } from 'commander';
import { type Bind, json } from './kit.ts';

/** What "halab status" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('status')
    .description('the machines, the lesson and the disk space')
    .addOption(json())
    .action(bind(async () => (await import('../status.ts')).status));
}
