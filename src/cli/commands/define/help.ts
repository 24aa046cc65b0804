import type { Command } from 'commander';
import { topics } from '../topics.ts';
import type { Bind } from './kit.ts';

/** What "halab help" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('help')
    .argument('[topic...]', `a command, or one of ${topics.join(', ')}`)
    .description('what a command does, or how halab works')
    .action(bind(async () => (await import('../help.ts')).helpOn(program)));
  program.addHelpText('after', `\nHow it works: halab help ${topics.join(' | ')}`);
}
