import { Argument, type Command, Option } from '@commander-js/extra-typings';
import { flavours } from '../../../course/model/flavours.ts';
import { levels } from '../../../course/model/levels.ts';
import type { Bind } from './bind.ts';
import { flavourOption, jsonOption, parsePositiveInteger } from './options.ts';

/** Adds the commands that show and check lessons. */
export function defineStudyCommands(program: Command, bind: Bind): void {
  program.commandsGroup('Take the course:');
  program
    .command('lessons')
    .description('list the lessons and your progress')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../lessons.ts')).runLessonsCommand));
  program
    .command('learn')
    .argument(
      '[lesson]',
      'lesson name, or its number in "halab lessons" (default: the current lesson)',
    )
    .description('show a lesson and its next task')
    .action(bind(async () => (await import('../learn.ts')).runLearnCommand));
  program
    .command('check')
    .argument('[task]', 'task to check (default: the next task of the lesson)')
    .description('check the cluster to see whether you have completed a task')
    .option('--lesson <lesson>', 'lesson that contains the task (default: the current lesson)')
    .option('--now', 'check immediately instead of waiting for the cluster to settle', false)
    .addOption(jsonOption())
    .action(bind(async () => (await import('../check.ts')).runCheckCommand));
  program
    .command('hint')
    .argument('[task]', 'task to get a hint for (default: the next task)')
    .description('show the next hint for a task')
    .action(bind(async () => (await import('../hint.ts')).runHintCommand));
  program
    .command('solution')
    .argument('[task]', 'task whose solution is shown (default: the next task)')
    .description('show or run the solution of a task')
    .addOption(flavourOption('cluster tool that the solution uses (default: your choice, or pcs)'))
    .option('--run', 'run the solution on the VMs instead of printing it', false)
    .action(bind(async () => (await import('../solution.ts')).runSolutionCommand));
  const challenge = program
    .command('challenge')
    .description('take the optional challenge that follows a lesson');
  challenge
    .command('start')
    .description('save the VMs, and start the challenge of the lesson that you have just finished')
    .action(bind(async () => (await import('../challenge.ts')).runChallengeStartCommand));
  challenge
    .command('end')
    .description('restore the VMs to their state before the challenge')
    .action(bind(async () => (await import('../challenge.ts')).runChallengeEndCommand));
  program
    .command('detail')
    .argument('[lesson]', 'lesson name or number (default: the current lesson)')
    .description('show the caveats and production notes of a lesson')
    .action(bind(async () => (await import('../detail.ts')).runDetailCommand));
  program
    .command('flavour')
    .addArgument(
      new Argument('[tool]', 'the new tool (default: show the current one)').choices(flavours),
    )
    .description('choose whether the lessons show pcs or crmsh')
    .action(bind(async () => (await import('../flavour.ts')).runFlavourCommand));
  program
    .command('walk-through')
    .addArgument(
      new Argument('[setting]', 'the new setting (default: show the current one)').choices([
        'on',
        'off',
      ] as const),
    )
    .description('show all commands, even in tasks that state only a goal')
    .action(bind(async () => (await import('../walk-through.ts')).runWalkThroughCommand));
  program
    .command('glossary')
    .argument('[term...]', 'term to look up (default: all terms)')
    .description('explain the terms of the course and of halab')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../glossary.ts')).runGlossaryCommand));
  program
    .command('courses')
    .description('list the available courses; each lab uses one course')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../courses.ts')).runCoursesCommand));
}

/** Adds the commands that run incidents and exams. */
export function defineSkillCommands(program: Command, bind: Bind): void {
  program.commandsGroup('Test your skills:');
  defineIncidentCommand(program, bind);
  defineExamCommand(program, bind);
}

function defineIncidentCommand(program: Command, bind: Bind): void {
  const incident = program
    .command('incident')
    .description('find and repair the hidden fault of a broken cluster');
  incident
    .command('list')
    .description('list the tickets, and how many of their causes you have found')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../incident.ts')).runIncidentListCommand));
  incident
    .command('start')
    .description('break a cluster in a separate lab, and show the ticket')
    .argument('[name]', 'a name from "halab incident list" (default: any unsolved incident)')
    .addOption(new Option('--level <level>', 'select only incidents of a level').choices(levels))
    .option('--seed <number>', 'select the same cause, node and values again', parsePositiveInteger)
    .option('--course <course>', 'select only incidents of a course from "halab courses"')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../incident.ts')).runIncidentStartCommand));
  incident
    .command('show')
    .description('show the ticket again, or the debrief of a finished incident')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../incident.ts')).runIncidentShowCommand));
  incident
    .command('hint')
    .description('show the next of three hints')
    .action(bind(async () => (await import('../incident.ts')).runIncidentHintCommand));
  incident
    .command('check')
    .description('grade your repair, which includes failover tests')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../incident.ts')).runIncidentCheckCommand));
  incident
    .command('give-up')
    .description('end the incident and show its cause')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../incident.ts')).runIncidentGiveUpCommand));
}

function defineExamCommand(program: Command, bind: Bind): void {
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
  exam
    .command('inspect')
    .description('restore the VMs that you submitted in the finished exam')
    .argument('[part]', 'number of the part', parsePositiveInteger, 1)
    .action(bind(async () => (await import('../exam.ts')).runExamInspectCommand));
  exam
    .command('answer')
    .description('show a model answer for the finished exam')
    .argument('[part]', 'number of the part', parsePositiveInteger, 1)
    .addOption(flavourOption('cluster tool that the answer uses (default: pcs)'))
    .action(bind(async () => (await import('../exam.ts')).runExamAnswerCommand));
}
