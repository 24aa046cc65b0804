import type { Command } from 'commander';
import { type Bind, jsonOption } from './shared.ts';

/**
 * Adds `halab glossary` to the command-line parser, with its arguments, options and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  program
    .command('glossary')
    .argument('[term...]', 'term to look up (default: all terms)')
    .description('explain the terms that the course uses')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../glossary.ts')).runGlossaryCommand));
}
