import type { Command } from 'commander';
import { type Bind, jsonOption } from './shared.ts';

/**
 * Adds `halab courses` to the command-line parser, with its options and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  program
    .command('courses')
    .description('list the available courses; each lab uses one course')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../courses.ts')).runCoursesCommand));
}
