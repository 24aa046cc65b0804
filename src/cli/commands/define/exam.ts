import { type Command, Option } from 'commander';
import { type Bind, jsonOption, parsePositiveInteger } from './shared.ts';

/** Adds `halab exam` to the command-line parser, with its subcommands, options and help. */
export function defineCommand(program: Command, bind: Bind): void {
  const exam = program
    .command('exam')
    .description('take a timed practice exam: build a cluster, then repair incidents');
  exam
    .command('list')
    .description('list the exams')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../exam.ts')).runExamListCommand));
  exam
    .command('start')
    .description('prepare the VMs in a separate lab, show the tasks and start the clock')
    .argument('[exam]', 'a name from "halab exam list" (default: the shortest exam)')
    .option('--seed <number>', 'select the same values and incidents again', parsePositiveInteger)
    .option('--course <course>', 'select only exams of a course from "halab courses"')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../exam.ts')).runExamStartCommand));
  exam
    .command('status')
    .description('show the current tasks and the time that is left')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../exam.ts')).runExamStatusCommand));
  exam
    .command('submit')
    .description('have the current part graded, and go on to the next one')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../exam.ts')).runExamSubmitCommand));
  exam
    .command('give-up')
    .description('end the exam without submitting the current part')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../exam.ts')).runExamGiveUpCommand));
  exam
    .command('report')
    .description('show the score of the finished exam, and the lessons to review')
    .addOption(jsonOption())
    .addOption(new Option('--html <file>', 'write a printable page to a file').conflicts('json'))
    .action(bind(async () => (await import('../exam.ts')).runExamReportCommand));
}
