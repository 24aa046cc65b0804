import { type Command, InvalidArgumentError, Option } from 'commander';
import type { ReportWanted } from '../../../app/smoke/reports.ts';
import { defaultCourse } from '../../../lab/layout.ts';
import {
  type Bind,
  boxSource,
  flavour,
  machineCount,
  memory,
  provider,
  shard,
  wholeNumber,
} from './kit.ts';

const formats = ['tap', 'junit', 'json'] as const;
const usualReports: readonly ReportWanted[] = [{ format: 'tap', file: null }];

/** The reports that were asked for so far, and one more. */
export function reportsWith(
  text: string,
  before: readonly ReportWanted[],
): readonly ReportWanted[] {
  const [name, file = null] = text.split(/:(.*)/s);
  const format = formats.find((one) => one === name);
  if (format === undefined) throw new InvalidArgumentError(`Allowed: ${formats.join(', ')}.`);
  if (file === '') throw new InvalidArgumentError(`Name the file: ${format}:FILE`);
  const others = before === usualReports ? [] : before;
  if (others.some((one) => one.file === file))
    throw new InvalidArgumentError(
      file === null
        ? `One alone can go to standard output; give the other a file: ${format}:FILE`
        : `Another one goes to ${file} already.`,
    );
  return [...others, { format, file }];
}

/** What "halab smoke" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('smoke')
    .argument(
      '[lessons...]',
      'which lessons; all if none is named. What they build on is played first',
    )
    .description('play the lessons on real machines with their solutions')
    .option(
      '--course <course>',
      'whose lessons: a name of halab courses, or ./FOLDER or FILE.tar.gz',
      defaultCourse,
    )
    .addOption(
      flavour(
        'whose solutions are played; crmsh builds a start in the middle of the course',
      ).default('pcs'),
    )
    .addOption(
      new Option('--by <what>', 'what is typed: the solutions, or the last hint of each task')
        .choices(['solutions', 'hints'])
        .default('solutions'),
    )
    .addOption(
      new Option(
        '--reporter <format>',
        'format of the results; FORMAT:FILE writes them to a file. May be given several times',
      )
        .choices(formats)
        .default(usualReports, 'tap')
        .argParser(reportsWith),
    )
    .addOption(machineCount().default(3))
    .addOption(provider())
    .addOption(boxSource())
    .addOption(memory())
    .option('--keep', 'leave the machines when done', false)
    .addOption(
      new Option('--labs <count>', 'so many labs share the lessons, side by side')
        .argParser(wholeNumber)
        .default(1),
    )
    .addOption(
      new Option('--shard <i/n>', 'play only a part of the lessons, such as 1/2').argParser(shard),
    )
    .option('--times <file>', 'write a document with the measured outages')
    .action(bind(async () => (await import('../smoke.ts')).smoke));
}
