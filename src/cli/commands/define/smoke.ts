import { type Command, InvalidArgumentError, Option } from 'commander';
import { defaultCourse } from '../../../lab/state/layout.ts';
import type { ReportTarget } from '../../smoke-reports.ts';
import {
  type Bind,
  boxOption,
  flavourOption,
  machinesOption,
  memoryOption,
  parsePositiveInteger,
  parseShard,
  providerOption,
} from './shared.ts';

const formats = ['tap', 'junit', 'json'] as const;
const defaultReporters: readonly ReportTarget[] = [{ format: 'tap', file: null }];

/** The options that apply only to tests of lessons. */
const lessonOptions = ['by', 'machines', 'provider', 'box', 'memory', 'labs', 'shard', 'times'];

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

/**
 * Adds `halab smoke` to the command-line parser, with its arguments, options and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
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
    .addOption(providerOption())
    .addOption(boxOption())
    .addOption(memoryOption())
    .option(
      '--keep',
      'do not delete the VMs after the test, so that the next "halab smoke --keep" can reuse them',
      false,
    )
    .addOption(
      new Option('--labs <count>', 'number of labs that run lessons in parallel')
        .argParser(parsePositiveInteger)
        .default(1),
    )
    .addOption(
      new Option(
        '--shard <i/n>',
        'run only one part of the lessons; for example, 1/2 runs the first of two parts',
      ).argParser(parseShard),
    )
    .option('--times <file>', 'write the measured outage times to a Markdown file')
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
    .addOption(
      new Option('--seed <number>', 'seed that selects the values of each incident or exam')
        .argParser(parsePositiveInteger)
        .default(1),
    )
    .action(bind(async () => (await import('../smoke.ts')).runSmokeCommand));
}
