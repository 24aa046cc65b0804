import type { Command } from 'commander';
import { type Bind, jsonOption } from './shared.ts';

/**
 * Adds `halab course` to the command-line parser, with its subcommands, options and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  const course = program.command('course').description('add, create and package courses');
  course
    .command('list')
    .description('list the available courses (same as "halab courses")')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../courses.ts')).runCoursesCommand));
  course
    .command('add')
    .argument('<source>', 'course directory, or NAME.tar.gz archive')
    .description('add a course; replaces a previously added course that has the same name')
    .action(bind(async () => (await import('../course.ts')).runCourseAddCommand));
  course
    .command('show')
    .argument('<course>', 'name of the course')
    .description('show every script that a course can run as root on the VMs, by lesson')
    .action(bind(async () => (await import('../course.ts')).runCourseShowCommand));
  course
    .command('remove')
    .argument('<course>', 'name of the course')
    .description('remove an added course')
    .action(bind(async () => (await import('../course.ts')).runCourseRemoveCommand));
  course
    .command('new')
    .argument('<directory>', 'directory to create; its base name becomes the course name')
    .description('create the skeleton of a new course')
    .action(bind(async () => (await import('../course.ts')).runCourseNewCommand));
  course
    .command('pack')
    .argument('[directory]', 'course directory (default: the current directory)')
    .description('pack a course into NAME.tar.gz in the current directory, for distribution')
    .action(bind(async () => (await import('../course.ts')).runCoursePackCommand));
}
