import type { LabActions } from '../../../app/actions/lab-actions.ts';
import { incidentCommand } from '../../../app/lab/incident-lab.ts';
import { getActiveTask } from '../../../app/live/lab-view.ts';
import type { Course, Lesson } from '../../../course/model/lesson.ts';
import {
  getCurrentLesson,
  getLessonsNeedingMoreMemory,
  isLessonUnderWay,
} from '../../../course/progress/progress.ts';
import { ExitCode, usageError } from '../../../util/errors.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { Interrupted } from '../../../util/interruption.ts';
import { isInteractive } from '../../../util/tty.ts';
import { printBlock, printParagraphs } from '../print.ts';
import { confirm } from '../prompt.ts';
import { describeLabTooSmall } from '../render/course.ts';
import { renderHeading } from '../render/text.ts';
import { type LessonContext, runWithProgress, tryMenuAction } from './actions.ts';
import { type IncidentContext, runIncidentMenu } from './incidents.ts';
import { type Destination, pickLesson, runLesson } from './lesson.ts';
import { promptCourseEndMenu } from './menus.ts';
import type { GuideOptions } from './options.ts';
import { ensureLabRunning, offerCliInstall } from './setup.ts';

/**
 * Runs the guided course in the terminal: prepares the host and the VMs, then resumes the lessons
 * where the learner left off. The output stays in the terminal's scrollback. Only menus are erased,
 * after the learner has answered them.
 * @param openIncidents Called when the learner chooses to practise on incidents.
 * @returns The exit code: 0 if the learner quit from a menu, 130 after Ctrl-C.
 * @throws HalabError (exit 3) if the lab cannot run.
 */
export async function runGuide(
  actions: LabActions,
  options: GuideOptions,
  openIncidents: () => Promise<IncidentContext>,
): Promise<ExitCode> {
  return runUntilInterrupted(actions.labName, async () => {
    let isIntroductionRead = false;
    const onIntroductionRead = (): void => {
      isIntroductionRead = true;
    };
    if (!(await ensureLabRunning(actions, { ...options, onIntroductionRead }))) return;
    if (!options.yes) await offerCliInstall(actions);
    const practise = async () => runIncidentMenu(await openIncidents(), 'back');
    await runLessons({ actions, options, practise }, isIntroductionRead);
  });
}

/** Like `runGuide`, but for a lab for incidents, which has only the incident menu. */
export async function runIncidentGuide(context: IncidentContext): Promise<ExitCode> {
  const { labName } = context.incidents;
  if (!isInteractive())
    throw usageError(
      'The incident menu needs an interactive terminal.',
      `Use the individual commands instead: ${incidentCommand(labName, '--help')}`,
    );
  return runUntilInterrupted(labName, () => runIncidentMenu(context, 'quit'));
}

async function runUntilInterrupted(labName: string, run: () => Promise<void>): Promise<ExitCode> {
  try {
    await run();
    return ExitCode.success;
  } catch (error) {
    if (!(error instanceof Interrupted)) throw error;
    const resumeHint = `To continue, run: ${halabCommand(labName)}`;
    if (error.message === '') printParagraphs('', `Your progress is saved. ${resumeHint}`);
    else printParagraphs('', error.message, resumeHint);
    return ExitCode.interrupted;
  }
}

type GuideContext = Pick<LessonContext, 'actions' | 'options' | 'practise'>;

async function runLessons(guide: GuideContext, isFirstIntroductionRead: boolean): Promise<void> {
  const { actions } = guide;
  const course = actions.course();
  const first = getCurrentLesson(course, actions.readProgress());
  if (first !== null && isLessonUnderWay(course, actions.readProgress(), first.id))
    printWelcomeBack(actions, course, first);
  let destination: Destination = first ?? 'finished';
  let isIntroductionRead = isFirstIntroductionRead;
  for (;;) {
    if (destination === 'finished') destination = await showCourseEnd(guide, course);
    if (destination === 'quit') return quit(actions);
    if (destination === 'finished') continue;
    destination = await runLesson(
      { ...guide, course, lesson: destination, shownTexts: [], solutionConfirmedFor: null },
      isIntroductionRead,
    );
    isIntroductionRead = false;
  }
}

function printWelcomeBack(actions: LabActions, course: Course, lesson: Lesson): void {
  const task = getActiveTask(course, actions.readProgress());
  const number = course.lessons.indexOf(lesson) + 1;
  const position =
    task === null
      ? 'a drill is next'
      : `task ${lesson.tasks.indexOf(task) + 1} of ${lesson.tasks.length}`;
  printParagraphs(
    '',
    `Welcome back. You are in lesson ${number} of ${course.lessons.length}, "${lesson.title}": ${position}.`,
  );
}

async function showCourseEnd(guide: GuideContext, course: Course): Promise<Destination> {
  const [oversizedLesson] = getLessonsNeedingMoreMemory(course);
  if (oversizedLesson === undefined) {
    printBlock(renderHeading(`You have finished the course "${course.title}".`));
    printParagraphs('', 'You can still reopen any lesson and run its drills again.');
  } else {
    printBlock(
      renderHeading(`This lab has too little memory for the lesson "${oversizedLesson.title}".`),
    );
    printParagraphs('', describeLabTooSmall(course, oversizedLesson));
  }
  const choice = await promptCourseEndMenu();
  if (choice === 'quit') return 'quit';
  if (choice === 'list') return (await pickLesson({ ...guide, course })) ?? 'finished';
  await tryMenuAction(guide, guide.practise);
  return 'finished';
}

async function quit(actions: LabActions): Promise<void> {
  printParagraphs(
    '',
    'The machines keep running unless you shut them down. Shutting them down does not delete their data.',
  );
  if (await confirm('Shut down the machines?', false)) await runWithProgress(actions.shutDown);
  printParagraphs('', `To continue, run: ${halabCommand(actions.labName)}`);
}
