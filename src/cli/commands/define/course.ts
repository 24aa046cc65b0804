import type { Command } from 'commander';
import { type Bind, json } from './kit.ts';

/** What "halab course" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  const course = program.command('course').description('add a course from elsewhere, or begin one');
  course
    .command('list')
    .description('the same as halab courses')
    .addOption(json())
    .action(bind(async () => (await import('../courses.ts')).courses));
  course
    .command('add')
    .argument('<source>', 'its folder, or its file NAME.tar.gz')
    .description('add a course from elsewhere; one of that name that was added before is replaced')
    .action(bind(async () => (await import('../course.ts')).courseAdd));
  course
    .command('show')
    .argument('<course>', 'which course')
    .description('all scripts that it can run on the machines, as root, by lesson')
    .action(bind(async () => (await import('../course.ts')).courseShow));
  course
    .command('remove')
    .argument('<course>', 'which course')
    .description('remove a course that was added')
    .action(bind(async () => (await import('../course.ts')).courseRemove));
  course
    .command('new')
    .argument('<folder>', 'where; the last part of it is the name of the course')
    .description('begin a course, for you to fill in')
    .action(bind(async () => (await import('../course.ts')).courseNew));
  course
    .command('pack')
    .argument('[folder]', 'a course; the one in this folder if none is named')
    .description('make one file of a course, NAME.tar.gz here, to hand it out')
    .action(bind(async () => (await import('../course.ts')).coursePack));
}
