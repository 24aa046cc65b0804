import type { LabActions } from '../../../app/actions/lab-actions.ts';
import { type FormattedVerdict, isPassed } from '../../../checks/verdict.ts';
import { isChallenge } from '../../../course/model/challenge.ts';
import type { Lesson, Task } from '../../../course/model/lesson.ts';
import { canStartChallenge } from '../../../course/progress/challenge.ts';
import {
  getCurrentLesson,
  getCurrentTask,
  getLessonStatus,
  getPendingDrills,
} from '../../../course/progress/progress.ts';
import { isWalkedThrough, markTaskShown } from '../../../course/progress/walk-through.ts';
import { hidesCommands } from '../../../course/text/solution-sections.ts';
import { runInterruptibly } from '../interruptible.ts';
import { printBlock, printParagraphs } from '../print.ts';
import { renderLessons } from '../render/course.ts';
import {
  renderChallengeOffer,
  renderDebriefs,
  renderDrillIntroduction,
  renderLesson,
  renderLessonEnd,
  renderTask,
} from '../render/lesson.ts';
import { renderVerdicts } from '../render/verdicts.ts';
import {
  checkTask,
  endChallenge,
  type LessonContext,
  offerReturnToWork,
  openShell,
  resetLesson,
  runDrill,
  runWithCheckingProgress,
  showHint,
  showSolution,
  startChallenge,
  tryMenuAction,
} from './actions.ts';
import {
  type CommonChoice,
  extraTaskChoices,
  promptChallengeEndMenu,
  promptDrillMenu,
  promptLesson,
  promptPrerequisitesMenu,
  promptTaskMenu,
  promptTaskPassedMenu,
} from './menus.ts';

/** Where the guide goes next: to a lesson, to the end of the course, or out of halab. */
export type Destination = Lesson | 'finished' | 'quit';

/**
 * Guides the learner through a lesson's introduction, tasks and drills.
 * @returns What the guided course should do next, such as open another lesson or quit.
 */
export async function runLesson(
  context: LessonContext,
  isIntroductionRead: boolean,
): Promise<Destination> {
  const { actions, course, lesson } = context;
  const initialStatus = getLessonStatus(course, actions.readProgress(), lesson.id);
  const isInChallenge = () => actions.readProgress().challenge?.lesson === lesson.id;
  if (initialStatus !== 'started' && !isInChallenge() && !isIntroductionRead)
    printBlock(renderLesson(course, lesson, actions.labName));
  await tryMenuAction(context, () => offerReturnToWork(context));
  const entered = await enterLesson(context);
  if (entered !== 'entered') return entered;
  let isEndShown = initialStatus === 'done';
  let hasJustRunDrill = false;
  for (;;) {
    const task = getCurrentTask(lesson, actions.readProgress());
    if (task !== null) {
      const destination = await runTask(context, task);
      if (destination !== 'done') return destination;
      continue;
    }
    if (!isEndShown && getLessonStatus(course, actions.readProgress(), lesson.id) === 'done') {
      isEndShown = true;
      printBlock(renderLessonEnd(lesson));
      if (canStartChallenge(course, actions.readProgress(), lesson))
        printBlock(renderChallengeOffer(lesson));
    }
    // Repeating the introductions after a drill would push its result off the screen.
    if (!hasJustRunDrill) printDrillIntroductions(context);
    const destination = await (isInChallenge()
      ? runChallengeEndMenu(context)
      : runDrillMenu(context));
    hasJustRunDrill = destination === 'drill-run';
    if (destination !== 'stay' && destination !== 'drill-run') return destination;
  }
}

/**
 * Starts a lesson after verifying that the VMs meet its prerequisites. If a prerequisite is not
 * met, the function asks the learner what to do.
 * @returns "entered" if the lesson has started, or else the learner's choice, such as "quit".
 */
async function enterLesson(context: LessonContext): Promise<'entered' | Destination> {
  const { actions, lesson } = context;
  for (;;) {
    const verdicts = await tryMenuAction(context, () => checkPrerequisites(actions, lesson));
    const failures = verdicts?.filter((verdict) => !isPassed(verdict)) ?? null;
    if (failures?.length === 0) {
      if ((await tryMenuAction(context, () => beginLesson(context, true))) !== null)
        return 'entered';
    } else if (failures !== null) {
      printBlock(
        failures.some(({ status }) => status === 'failed')
          ? 'Some of the setup that this lesson needs is missing:'
          : 'Some of the setup that this lesson needs could not be checked:',
      );
      printBlock(renderVerdicts(failures));
      printParagraphs(
        '',
        'Open a shell on the machines and complete the missing setup, as the previous lesson describes. Then choose "check again". Alternatively, choose "reset this lesson" to reset the lab to the start of this lesson.',
      );
    }
    // A lesson's start commands cannot be skipped, because its checks assume that they have run.
    const selected = await promptPrerequisitesMenu(lesson.start === null);
    if (selected === 'continue') return beginLesson(context, false);
    const destination = await handleCommonChoice(context, selected === 'retry' ? 'stay' : selected);
    if (destination !== 'stay') return destination;
  }
}

async function beginLesson({ actions, lesson }: LessonContext, start: boolean): Promise<'entered'> {
  await runInterruptibly((emit, signal) => actions.beginLesson(lesson, start, emit, signal));
  return 'entered';
}

/**
 * Tests whether the VMs meet a lesson's prerequisites, and returns one result per prerequisite. The
 * progress line "Checking the machines" appears only if the lesson has prerequisites.
 */
const checkPrerequisites = (
  actions: LabActions,
  lesson: Lesson,
): Promise<readonly FormattedVerdict[]> =>
  lesson.entry.length === 0
    ? runInterruptibly((emit, signal) => actions.checkPrerequisites(lesson, signal, emit))
    : runWithCheckingProgress((_onWait, signal, emit) =>
        actions.checkPrerequisites(lesson, signal, emit),
      );

/**
 * Performs one of the choices that every lesson menu offers: open a shell, reset the lesson, list
 * the lessons, practise on incidents, or quit.
 * @returns "stay" if the caller should show the same menu again. Any other value tells the guided
 * course to leave the lesson, for example to quit.
 */
async function handleCommonChoice(
  context: LessonContext,
  choice: CommonChoice | 'stay',
): Promise<Destination | 'stay'> {
  if (choice === 'quit') return 'quit';
  if (choice === 'shell') await openShell(context);
  if (choice === 'incidents') await tryMenuAction(context, context.practise);
  if (choice === 'reset' && (await resetLesson(context))) return context.lesson;
  if (choice === 'list') return (await pickLesson(context)) ?? 'stay';
  return 'stay';
}

/** The rows that the task menu takes below a task, including an empty line and the question. */
const TASK_MENU_ROWS = 12;

/**
 * Prints the instructions for one task of a lesson. If they do not fit above the menu, the
 * function also tells the learner to scroll up.
 */
function showTask({ actions, lesson }: LessonContext, task: Task): void {
  const progress = actions.updateProgress((latest) => markTaskShown(latest, lesson, task));
  const text = renderTask(lesson, task, isWalkedThrough(progress, lesson, task));
  printBlock(text);
  if (text.split('\n').length + TASK_MENU_ROWS > process.stdout.rows)
    printParagraphs(
      '',
      `The task description is longer than the screen. To read it from the start, scroll up to the heading "${task.title}".`,
    );
}

/**
 * Shows one task of a lesson, then repeats the task's menu until the learner has solved the task or
 * leaves the lesson.
 */
async function runTask(context: LessonContext, task: Task): Promise<'done' | Destination> {
  const { actions, lesson } = context;
  showTask(context, task);
  for (;;) {
    const hintsLeft = task.hints.length - actions.countHintsShown(lesson, task);
    const selected = await promptTaskMenu(hintsLeft, listExtraChoices(context, task));
    if (selected === 'check') {
      if (await checkTask(context, task)) return runTaskPassedMenu(context, task);
    } else if (selected === 'hint') {
      showHint(context, task);
    } else if (selected === 'solution') {
      await showSolution(context, task);
    } else if (selected === 'end') {
      if (await endChallenge(context)) return 'done';
    } else if (selected === 'walk-through') {
      actions.updateProgress((progress) => ({
        ...progress,
        isWalkThrough: !progress.isWalkThrough,
      }));
      showTask(context, task);
    } else if (selected === 'read') {
      printBlock(renderLesson(context.course, lesson, actions.labName));
      showTask(context, task);
    } else {
      const destination = await handleCommonChoice(context, selected);
      if (destination !== 'stay') return destination;
    }
  }
}

function listExtraChoices({ actions, lesson }: LessonContext, task: Task) {
  if (isChallenge(task)) return [extraTaskChoices.endChallenge];
  if (actions.readProgress().isWalkThrough) return [extraTaskChoices.hideCommands];
  return hidesCommands(lesson.text.tasks[task.id] ?? '') ? [extraTaskChoices.showCommands] : [];
}

/** Shows the menu that follows a solved challenge, and performs the learner's choice. */
async function runChallengeEndMenu(context: LessonContext): Promise<'stay' | Destination> {
  const selected = await promptChallengeEndMenu();
  const { challenge } = context.lesson;
  if (selected === 'end') await endChallenge(context);
  else if (selected !== 'read') return handleCommonChoice(context, selected);
  else if (challenge !== undefined) showTask(context, challenge);
  return 'stay';
}

/**
 * Asks the learner what to do after solving a task.
 * @returns "done" if the learner chooses to continue, or if this was the last task. If the learner
 * leaves the lesson instead, returns the chosen destination.
 */
async function runTaskPassedMenu(
  context: LessonContext,
  task: Task,
): Promise<'done' | Destination> {
  const { actions, lesson } = context;
  const upcoming = getCurrentTask(lesson, actions.readProgress());
  // After the last task, `runDrillMenu` takes over.
  if (upcoming === null) return 'done';
  for (;;) {
    const selected = await promptTaskPassedMenu(upcoming);
    if (selected === 'continue') return 'done';
    if (selected === 'read') showTask(context, task);
    const destination = await handleCommonChoice(context, selected === 'read' ? 'stay' : selected);
    if (destination !== 'stay') return destination;
  }
}

function printDrillIntroductions({ actions, lesson }: LessonContext): void {
  for (const drill of getPendingDrills(lesson, actions.readProgress()))
    printBlock(renderDrillIntroduction(lesson, drill));
}

/**
 * Shows the menu that follows a lesson's last task, and performs the learner's choice. The menu
 * offers the lesson's drills. Once all drills have passed, the menu also offers the next lesson.
 * @returns "stay" or "drill-run" if the caller should show the menu again. Any other value tells the
 * guided course to leave the lesson, for example to quit.
 */
async function runDrillMenu(context: LessonContext): Promise<'stay' | 'drill-run' | Destination> {
  const { actions, course, lesson } = context;
  const progress = actions.readProgress();
  const pendingDrills = getPendingDrills(lesson, progress);
  const isDone = getLessonStatus(course, progress, lesson.id) === 'done';
  const upcoming = getCurrentLesson(course, progress);
  const continueLabel =
    upcoming === null
      ? 'continue to the end of the course'
      : `continue: ${upcoming.title} (${upcoming.minutes} minutes)`;
  const selected = await promptDrillMenu(
    lesson,
    pendingDrills,
    isDone ? continueLabel : null,
    canStartChallenge(course, progress, lesson) ? lesson.challenge : undefined,
  );
  if (selected === 'challenge') {
    await startChallenge(context);
    return 'stay';
  }
  if (selected === 'continue') return upcoming ?? 'finished';
  if (selected === 'read') {
    printBlock(renderLesson(course, lesson, actions.labName));
    const passedDrills = lesson.drills.filter((drill) => !pendingDrills.includes(drill));
    for (const debrief of renderDebriefs(lesson, passedDrills)) printBlock(debrief);
    return 'stay';
  }
  if (typeof selected === 'object') {
    await runDrill(context, selected);
    return 'drill-run';
  }
  return handleCommonChoice(context, selected);
}

/**
 * Prints the list of lessons and asks the learner to choose a lesson. Returns null if the learner
 * returns to the previous menu instead.
 */
export async function pickLesson({
  actions,
  course,
}: Pick<LessonContext, 'actions' | 'course'>): Promise<Lesson | null> {
  const progress = actions.readProgress();
  printBlock(renderLessons(course, progress));
  return promptLesson(course, progress);
}
