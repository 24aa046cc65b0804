import { Argument, type Command } from 'commander';
import { fileKinds } from '../../../course/model/file-names.ts';
import type { Bind } from './shared.ts';

/**
 * Adds `halab lesson` to the command-line parser, with its subcommands and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  const lesson = program.command('lesson').description('create and lint lessons');
  lesson
    .command('new')
    .argument('<id>', 'name of the lesson: lowercase letters, digits and hyphens')
    .argument('[directory]', 'course directory (default: the current directory)')
    .description('create the skeleton of a new lesson')
    .action(bind(async () => (await import('../lesson.ts')).runLessonNewCommand));
  lesson
    .command('lint')
    .argument(
      '[directory]',
      'course directory (default: the course in the current directory, or else all built-in courses)',
    )
    .description('report errors in lessons, with line and column numbers')
    .action(bind(async () => (await import('../lesson.ts')).runLessonLintCommand));
  lesson
    .command('schema')
    .addArgument(new Argument('[kind]', 'kind of file').choices(fileKinds).default('lesson'))
    .description('print the JSON Schema of a lesson, incident or exam file')
    .action(bind(async () => (await import('../lesson.ts')).runLessonSchemaCommand));
}
