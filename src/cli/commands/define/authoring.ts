import { Argument, type Command, InvalidArgumentError, Option } from '@commander-js/extra-typings';
import { fileKinds } from '../../../course/model/file-names.ts';
import { defaultCourse } from '../../../lab/state/layout.ts';
import type { ReportTarget } from '../../smoke-reports.ts';
import type { Bind } from './bind.ts';
import {
  boxOption,
  flavourOption,
  jsonOption,
  machinesOption,
  memoryOption,
  parsePositiveInteger,
  shardOption,
} from './options.ts';

const formats = ['tap', 'junit', 'json'] as const;
const defaultReporters: readonly ReportTarget[] = [{ format: 'tap', file: null }];

/** The options that apply only to tests of lessons. */
const lessonOptions = ['by', 'machines', 'box', 'memory', 'labs', 'shard'];

/** Parses one `--reporter FORMAT[:FILE]` value and appends it to the reporters given so far. */
export function parseReporter(
  text: string,
  previous: readonly ReportTarget[],
): readonly ReportTarget[] {
  const [name, file = null] = text.split(/:(.*)/s);
  const format = formats.find((entry) => entry === name);
  if (format === undefined)
    throw new InvalidArgumentError(`Allowed formats are ${formats.join(', ')}.`);
  if (file === '')
    throw new InvalidArgumentError(
      `The report file name is missing. Use --reporter ${format}:FILE`,
    );
  const others = previous === defaultReporters ? [] : previous;
  if (others.some((entry) => entry.file === file))
    throw new InvalidArgumentError(
      file === null
        ? `Only one reporter can write to standard output. Write this report to a file instead: --reporter ${format}:FILE`
        : `Another reporter already writes to ${file}. Choose a different file.`,
    );
  return [...others, { format, file }];
}

/** Adds the commands that add, write and test courses. */
export function defineAuthoringCommands(program: Command, bind: Bind): void {
  program.commandsGroup('Add, write and test courses:');
  defineCourseCommand(program, bind);
  defineLessonCommand(program, bind);
  defineSmokeCommand(program, bind);
}

function defineCourseCommand(program: Command, bind: Bind): void {
  const course = program.command('course').description('add, print, create and package courses');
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
    .command('export')
    .argument('<course>', 'name of the course')
    .argument('[lessons...]', 'lesson names or numbers (default: all)')
    .description('write a printable handout as one HTML file')
    .option('--solutions', 'include the solutions and the debriefs', false)
    .addOption(flavourOption('show only the commands of this tool (default: both)'))
    .option('--output <file>', 'file to write (default: COURSE.html or COURSE-solutions.html)')
    .action(bind(async () => (await import('../course-export.ts')).runCourseExportCommand));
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

function defineLessonCommand(program: Command, bind: Bind): void {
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

function defineSmokeCommand(program: Command, bind: Bind): void {
  program
    .command('smoke')
    .argument('[lessons...]', 'lessons to test (default: all); their prerequisites run first')
    .description('test lessons by running their solutions on VMs')
    .option(
      '--course <course>',
      'course to test: a name from "halab courses", ./DIRECTORY or FILE.tar.gz',
      defaultCourse,
    )
    .addOption(
      flavourOption(
        'cluster tool whose solutions are tested; lessons that run only as prerequisites use crmsh',
      ).default('pcs'),
    )
    .addOption(
      new Option(
        '--by <source>',
        'how to solve each task: run its solution, or run the commands in its last hint',
      )
        .choices(['solutions', 'hints'])
        .default('solutions'),
    )
    .addOption(
      new Option(
        '--reporter <format>',
        'format of the results. Use FORMAT:FILE to write them to a file. Repeat the option for several reports',
      )
        .choices(formats)
        .default(defaultReporters, 'tap')
        .argParser(parseReporter),
    )
    .addOption(machinesOption())
    .addOption(boxOption())
    .option('--sha256 <hash>', 'expected SHA-256 checksum of the box given with --box')
    .addOption(memoryOption())
    .option(
      '--keep',
      'do not delete the VMs after the test, so that the next "halab smoke --keep" can reuse them',
      false,
    )
    .option(
      '--labs <count>',
      'number of labs that run lessons in parallel',
      parsePositiveInteger,
      1,
    )
    .addOption(shardOption('lessons'))
    .addOption(
      new Option('--incidents', 'test the named incidents (default: all) instead of lessons')
        .default(false)
        .conflicts(lessonOptions),
    )
    .addOption(
      new Option('--exams', 'test the named exams (default: all) instead of lessons')
        .default(false)
        .conflicts([...lessonOptions, 'incidents']),
    )
    .option(
      '--seed <number>',
      'seed that selects the values of each incident or exam',
      parsePositiveInteger,
      1,
    )
    .action(bind(async () => (await import('../smoke.ts')).runSmokeCommand));
}
