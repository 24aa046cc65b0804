import type { Command } from 'commander';
import type { Bind } from './kit.ts';

/** What "halab lesson" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  const lesson = program
    .command('lesson')
    .description('begin a lesson of your own, and find its mistakes');
  lesson
    .command('new')
    .argument('<id>', 'its name: small letters, digits and hyphens')
    .argument('[folder]', 'its course; the one in this folder if none is named')
    .description('begin a lesson, for you to fill in')
    .action(bind(async () => (await import('../lesson.ts')).lessonNew));
  lesson
    .command('lint')
    .argument(
      '[folder]',
      'a course; if none is named the one in this folder, or else all that halab comes with',
    )
    .description('find what is wrong in lessons, with line and column')
    .action(bind(async () => (await import('../lesson.ts')).lessonLint));
  lesson
    .command('schema')
    .description('the JSON Schema of lesson.yaml')
    .action(bind(async () => (await import('../lesson.ts')).lessonSchema));
}
