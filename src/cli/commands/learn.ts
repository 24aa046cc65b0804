import { type CourseState, openCourseState } from '../../app/course/course-state.ts';
import { describeActiveFaults } from '../../app/lab/active-faults.ts';
import { isChallenge } from '../../course/model/challenge.ts';
import type { Lesson } from '../../course/model/lesson.ts';
import { canStartChallenge } from '../../course/progress/challenge.ts';
import { pickLesson } from '../../course/progress/pick.ts';
import {
  findNextDrill,
  getCurrentLesson,
  getCurrentTask,
  getFlavour,
  getLessonStatus,
  isTaskDone,
  type Progress,
} from '../../course/progress/progress.ts';
import { getText } from '../../course/progress/reached-texts.ts';
import { isWalkedThrough, markTaskShown } from '../../course/progress/walk-through.ts';
import { dependsOnFlavour, splitDetail } from '../../course/text/layers.ts';
import { formatLoginCommand, labExists, readLab, readLabOrStub } from '../../lab/state/lab.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { type GlobalOptions, getLabName, print, printText } from '../context.ts';
import {
  renderChallengeOffer,
  renderDebriefs,
  renderDrillIntroduction,
  renderGoalReminder,
  renderLesson,
  renderLessonEnd,
  renderTask,
} from '../terminal/render/lesson.ts';
import { renderVerdicts } from '../terminal/render/verdicts.ts';

/**
 * Prints a lesson's introduction. If the lab exists, the command also prepares the VMs for the
 * lesson and prints the lesson's next task. A skipped lesson is only printed. Once the learner has
 * solved a task of the lesson, the introduction appears only if `lessonArg` names the lesson.
 */
export async function runLearnCommand(
  global: GlobalOptions,
  lessonArg: string | undefined,
): Promise<void> {
  const labName = getLabName(global);
  const courseState = await openCourseState(labName);
  if (lessonArg === undefined) await endFinishedChallenge(labName, courseState.progress());
  const lesson = pickLesson(labName, courseState.course, courseState.progress(), lessonArg);
  const progress = courseState.progress();
  if (
    lessonArg === undefined &&
    lesson.tasks.some(({ id }) => isTaskDone(progress, lesson.id, id))
  ) {
    printText(`You are in the lesson "${lesson.title}".`);
    printText(`Read its introduction: ${halabCommand(labName, `learn ${lesson.id}`)}`);
  } else print(renderLesson(courseState.course, lesson, labName, getFlavour(progress)));
  print('');
  if (getLessonStatus(courseState.course, progress, lesson.id) === 'skipped') {
    printText('You skipped this lesson, and the VMs already have its solution.');
    printText(`To take it now: ${halabCommand(labName, `reset ${lesson.id}`)}`);
  } else if (labExists(labName)) await beginAndPrintNextStep(labName, courseState, lesson);
  else
    printText(
      `There are no VMs to practise on yet. To create them: ${halabCommand(labName, 'up')}`,
    );
}

/** Ends a challenge that is solved or was interrupted, so that the next lesson becomes current. */
async function endFinishedChallenge(labName: string, { challenge }: Progress): Promise<void> {
  if (challenge === undefined || challenge.phase === 'open') return;
  const { endChallenge } = await import('../../app/saved-work/challenge.ts');
  const { withProgress } = await import('../with-progress.ts');
  await withProgress({ labName }, (emit) => endChallenge({ labName, emit }));
}

/**
 * Prepares the VMs for a lesson and prints the lesson's next task. If the lesson cannot begin,
 * prints the reason instead.
 */
async function beginAndPrintNextStep(
  labName: string,
  courseState: CourseState,
  lesson: Lesson,
): Promise<void> {
  // Import these lazily, so that the command starts quickly when there is no lab.
  const { beginLesson } = await import('../../app/lessons/begin-lesson.ts');
  const { withProgress } = await import('../with-progress.ts');
  for (const faultNotice of describeActiveFaults(readLab(labName).state, new Date()))
    printText(faultNotice);
  const result = await withProgress({ labName }, (emit) =>
    beginLesson({ labName, emit }, courseState, lesson),
  );
  if (result.status === 'prerequisites-unmet') {
    const command = halabCommand(labName, `reset ${lesson.id}`);
    printText('The cluster does not meet the prerequisites of this lesson:');
    print(renderVerdicts(result.verdicts));
    printText(`To reset the VMs to the start of the lesson: ${command}\n`);
  }
  printNextStep(labName, courseState, lesson);
}

/**
 * Prints the lesson's next unfinished task. If all tasks are done, prints the next drill. If all
 * drills are done too, prints the end of the lesson.
 */
export function printNextStep(labName: string, courseState: CourseState, lesson: Lesson): void {
  const progress = courseState.progress();
  const flavour = getFlavour(progress);
  const task = getCurrentTask(lesson, progress);
  const drill = findNextDrill(lesson, progress);
  if (task !== null && drill === undefined) {
    const shown = courseState.update((latest) => markTaskShown(latest, lesson, task));
    const text = renderTask(lesson, task, isWalkedThrough(shown, lesson, task), flavour);
    const reminder = renderGoalReminder(lesson, task, flavour, text, COMMAND_ROWS);
    print(reminder === '' ? `${text}\n` : `${text}\n\n${reminder}\n`);
    printText(`Log in to a VM: ${formatLoginCommand(readLabOrStub(labName))}`);
    printText(`Check your work: ${halabCommand(labName, 'check')}`);
    printText(`Get a hint: ${halabCommand(labName, 'hint')}`);
    const markdown = getText(lesson.text.tasks, task.id);
    printDetailCommand(labName, lesson, markdown);
    if (progress.flavour === undefined && dependsOnFlavour(markdown))
      printText(`Use crmsh instead of pcs: ${halabCommand(labName, 'flavour crmsh')}`);
    if (isChallenge(task)) print(`End the challenge: ${halabCommand(labName, 'challenge end')}`);
  } else if (drill !== undefined) {
    print(`${renderDrillIntroduction(lesson, drill, flavour)}\n`);
    printText(`Run the drill: ${halabCommand(labName, 'drill')}`);
    if (task !== null)
      printText(`Or see the next task first: ${halabCommand(labName, 'drill --later')}`);
  } else {
    for (const debrief of renderDebriefs(lesson, lesson.drills, flavour)) print(`${debrief}\n`);
    printLessonEnd(labName, courseState, lesson);
  }
}

/** The most rows that follow a task: an empty line, the suggested commands and the prompt. */
const COMMAND_ROWS = 7;

/** Prints the command that shows a text's "More detail", if the text has one. */
export function printDetailCommand(labName: string, lesson: Lesson, markdown: string): void {
  if (splitDetail(markdown).detail !== '')
    printText(`More detail: ${halabCommand(labName, `detail ${lesson.id}`)}`);
}

/** Prints a finished lesson's summary, and the commands for its challenge and the next lesson. */
export function printLessonEnd(labName: string, courseState: CourseState, lesson: Lesson): void {
  const { course } = courseState;
  const progress = courseState.progress();
  print(renderLessonEnd(course, progress, lesson));
  printDetailCommand(labName, lesson, lesson.text.summary);
  if (progress.challenge !== undefined) return;
  const hasChallenge = canStartChallenge(course, progress, lesson);
  if (hasChallenge) {
    print(`\n${renderChallengeOffer(lesson)}`);
    printText(`To take it before the next lesson: ${halabCommand(labName, 'challenge start')}`);
  }
  if (getCurrentLesson(course, progress) === null) return;
  const lead = hasChallenge ? 'To skip it and continue the course' : '\nTo continue the course';
  printText(`${lead}: ${halabCommand(labName, 'learn')}`);
}
