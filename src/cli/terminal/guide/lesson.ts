import type { LabActions } from '../../../app/actions/lab-actions.ts';
import { type FormattedVerdict, isPassed } from '../../../checks/verdict.ts';
import { isChallenge } from '../../../course/model/challenge.ts';
import type { Drill, Lesson, Task } from '../../../course/model/lesson.ts';
import { canStartChallenge } from '../../../course/progress/challenge.ts';
import { findPart } from '../../../course/progress/parts.ts';
import {
  findNextDrill,
  getCurrentLesson,
  getCurrentTask,
  getFlavour,
  getLessonStatus,
  getPendingDrills,
  isLessonUnderWay,
  postponeDueDrill,
} from '../../../course/progress/progress.ts';
import { getText, listReachedTexts, usesTool } from '../../../course/progress/reached-texts.ts';
import { isWalkedThrough, markTaskShown } from '../../../course/progress/walk-through.ts';
import { hidesCommands } from '../../../course/text/solution-sections.ts';
import { runInterruptibly } from '../interruptible.ts';
import { printBlock } from '../print.ts';
import { renderLessons } from '../render/course.ts';
import {
  getDebrief,
  renderChallengeOffer,
  renderDebriefs,
  renderDetails,
  renderDrillIntroduction,
  renderGoalReminder,
  renderLesson,
  renderLessonEnd,
  renderTask,
} from '../render/lesson.ts';
import { renderText } from '../render/text.ts';
import { renderVerdicts } from '../render/verdicts.ts';
import {
  checkTask,
  endChallenge,
  type LessonContext,
  offerReturnToWork,
  openShell,
  readFlavour,
  resetLesson,
  runDrill,
  runWithCheckingProgress,
  show,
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
  promptFlavour,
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
  const isInChallenge = actions.readProgress().challenge?.lesson === lesson.id;
  const isUnderWay = isLessonUnderWay(course, actions.readProgress(), lesson.id);
  if (!isUnderWay && !isInChallenge && !isIntroductionRead) await showIntroduction(context);
  await tryMenuAction(context, () => offerReturnToWork(context));
  const entered = await enterLesson(context);
  if (entered !== 'entered') return entered;
  let isEndShown = initialStatus === 'done';
  for (;;) {
    let destination: Destination | 'done' = 'quit';
    try {
      destination = await runNextStep(context);
    } finally {
      // The next start opens the next lesson, so even a learner who leaves now must see the end.
      if (!isEndShown && getLessonStatus(course, actions.readProgress(), lesson.id) === 'done') {
        isEndShown = true;
        if (destination === 'done') await showLessonEnd(context);
        else printBlock(renderLessonEnd(course, actions.readProgress(), lesson));
      }
    }
    if (destination !== 'done') return destination;
  }
}

/** Runs the next task or drill, or else the menu of the finished lesson. */
function runNextStep(context: LessonContext): Promise<'done' | Destination> {
  const { actions, lesson } = context;
  const progress = actions.readProgress();
  const task = getCurrentTask(lesson, progress);
  const drill = findNextDrill(lesson, progress);
  if (drill !== undefined) return offerDrill(context, drill, task);
  if (task !== null) return runTask(context, task);
  return progress.challenge?.lesson === lesson.id
    ? runChallengeEndMenu(context)
    : runEndMenu(context);
}

async function showIntroduction(context: LessonContext): Promise<void> {
  const { actions, course, lesson } = context;
  await show(context, renderLesson(course, lesson, actions.labName, readFlavour(context)));
}

async function showLessonEnd(context: LessonContext): Promise<void> {
  const { actions, course, lesson } = context;
  const progress = actions.readProgress();
  await show(context, renderLessonEnd(course, progress, lesson));
  if (canStartChallenge(course, progress, lesson))
    await show(context, renderChallengeOffer(lesson));
  context.shownTexts = [{ title: lesson.title, markdown: lesson.text.summary }];
}

const renderShownDetails = (context: LessonContext): string =>
  renderDetails(context.shownTexts, readFlavour(context));

const hasDetail = (context: LessonContext): boolean => renderShownDetails(context) !== '';

/**
 * Starts a lesson after verifying that the VMs meet its prerequisites. If a prerequisite is not
 * met, the function asks the learner what to do.
 * @returns "entered" if the lesson has started, or else the learner's choice, such as "quit".
 */
async function enterLesson(context: LessonContext): Promise<'entered' | Destination> {
  const { actions, course, lesson } = context;
  const isOptional = findPart(course, lesson)?.optional === true;
  for (;;) {
    const verdicts = await tryMenuAction(context, () => checkPrerequisites(actions, lesson));
    const failures = verdicts?.filter((verdict) => !isPassed(verdict)) ?? null;
    if (failures?.length === 0) {
      if ((await tryMenuAction(context, () => beginLesson(context, true))) !== null)
        return 'entered';
    } else if (failures !== null) {
      await show(
        context,
        failures.some(({ status }) => status === 'failed')
          ? 'The cluster is not in the state that this lesson starts from:'
          : 'Some of the setup that this lesson needs could not be checked:',
      );
      await show(context, renderVerdicts(failures));
      const repair = ' To keep your own cluster, repair it in a shell, and choose "check again".';
      const advice = 'Choose "reset this lesson", and halab sets up the machines for it.';
      await show(context, renderText(isOptional ? advice : advice + repair));
    }
    // A lesson's start commands cannot be skipped, because its checks assume that they have run.
    const selected = await promptPrerequisitesMenu(
      lesson.start === null,
      isOptional ? 'reset' : 'retry',
    );
    if (selected === 'continue') return beginLesson(context, false);
    const destination = await handleCommonChoice(context, selected);
    if (destination !== 'done') return destination;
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
 * Performs one of the choices that every lesson menu offers: show more detail, open a shell, reset
 * the lesson, list the lessons, practise on incidents, or quit.
 * @returns "done" if the learner stays in the lesson. Any other value tells the guided course to
 * leave the lesson, for example to quit.
 */
async function handleCommonChoice(
  context: LessonContext,
  choice: CommonChoice | 'retry',
): Promise<Destination | 'done'> {
  if (choice === 'quit') return 'quit';
  if (choice === 'detail') await show(context, renderShownDetails(context));
  if (choice === 'shell') await openShell(context);
  if (choice === 'incidents') await tryMenuAction(context, context.practise);
  if (choice === 'reset' && (await resetLesson(context))) return context.lesson;
  if (choice === 'list') return (await pickLesson(context)) ?? 'done';
  return 'done';
}

/** The most rows that the task menu takes, including an empty line and the question. */
const TASK_MENU_ROWS = 14;

/** Prints a task, so that its goal is on the screen together with the menu. */
async function showTask(context: LessonContext, task: Task): Promise<void> {
  const { actions, lesson } = context;
  const progress = actions.updateProgress((latest) => markTaskShown(latest, lesson, task));
  const flavour = getFlavour(progress);
  const text = renderTask(lesson, task, isWalkedThrough(progress, lesson, task), flavour);
  await show(context, text);
  const reminder = renderGoalReminder(lesson, task, flavour, text, TASK_MENU_ROWS);
  if (reminder !== '') await show(context, reminder);
  context.shownTexts = [
    ...(task === lesson.tasks[0] ? [{ title: lesson.title, markdown: lesson.text.intro }] : []),
    { title: task.title, markdown: getText(lesson.text.tasks, task.id) },
  ];
}

/**
 * Shows one task of a lesson, then repeats the task's menu until the learner has solved the task or
 * leaves the lesson.
 */
async function runTask(context: LessonContext, task: Task): Promise<'done' | Destination> {
  const { actions, lesson, options } = context;
  if (actions.readProgress().flavour === undefined && usesTool(lesson, task) && !options.yes) {
    const flavour = await promptFlavour();
    actions.updateProgress((progress) => ({ ...progress, flavour }));
  }
  await showTask(context, task);
  for (;;) {
    const hintsLeft = task.hints.length - actions.countHintsShown(lesson, task);
    const selected = await promptTaskMenu(
      hintsLeft,
      listExtraChoices(context, task),
      hasDetail(context),
    );
    if (selected === 'check') {
      if (await checkTask(context, task)) return runTaskPassedMenu(context, task);
    } else if (selected === 'hint') {
      await showHint(context, task);
    } else if (selected === 'solution') {
      await showSolution(context, task);
    } else if (selected === 'end') {
      if (await endChallenge(context)) return 'done';
    } else if (selected === 'walk-through') {
      actions.updateProgress((progress) => ({
        ...progress,
        isWalkThrough: !progress.isWalkThrough,
      }));
      await showTask(context, task);
    } else if (selected === 'flavour') {
      const flavour = readFlavour(context) === 'pcs' ? 'crmsh' : 'pcs';
      actions.updateProgress((progress) => ({ ...progress, flavour }));
      await showTask(context, task);
    } else if (selected === 'read') {
      await showIntroduction(context);
      await showTask(context, task);
    } else {
      const destination = await handleCommonChoice(context, selected);
      if (destination !== 'done') return destination;
    }
  }
}

function listExtraChoices({ actions, lesson }: LessonContext, task: Task) {
  const { endChallenge, hideCommands, showCommands } = extraTaskChoices;
  const choices = usesTool(lesson, task) ? [extraTaskChoices[readFlavour({ actions })]] : [];
  if (isChallenge(task)) return [endChallenge, ...choices];
  if (actions.readProgress().isWalkThrough) return [hideCommands, ...choices];
  return hidesCommands(getText(lesson.text.tasks, task.id)) ? [showCommands, ...choices] : choices;
}

/** Shows the menu that follows a solved challenge, and performs the learner's choice. */
async function runChallengeEndMenu(context: LessonContext): Promise<'done' | Destination> {
  const selected = await promptChallengeEndMenu(hasDetail(context));
  const { challenge } = context.lesson;
  if (selected === 'end') await endChallenge(context);
  else if (selected !== 'read') return handleCommonChoice(context, selected);
  else if (challenge !== undefined) await showTask(context, challenge);
  return 'done';
}

/**
 * Prints the debrief of a task that has passed, and asks the learner what to do.
 * @returns "done" if the learner continues, or else the chosen destination.
 */
async function runTaskPassedMenu(
  context: LessonContext,
  task: Task,
): Promise<'done' | Destination> {
  const { actions, lesson } = context;
  const [debrief] = renderDebriefs(lesson, [task], readFlavour(context));
  const showDebrief = async (): Promise<void> => {
    if (debrief !== undefined) await show(context, debrief);
    context.shownTexts = [...context.shownTexts.slice(-1), getDebrief(lesson, task)];
  };
  await showDebrief();
  const progress = actions.readProgress();
  const nextTask = getCurrentTask(lesson, progress);
  if (isChallenge(task) || (nextTask === null && debrief === undefined)) return 'done';
  const next = findNextDrill(lesson, progress) ?? nextTask;
  const label = next ? `continue: ${next.title}` : 'continue to the end of the lesson';
  return waitForContinue(context, label, async () => {
    await showTask(context, task);
    await showDebrief();
  });
}

/** Repeats a menu until the learner continues or leaves, so that the text above stays in view. */
async function waitForContinue(
  context: LessonContext,
  label: string,
  showAgain: () => Promise<void>,
): Promise<'done' | Destination> {
  for (;;) {
    const selected = await promptTaskPassedMenu(label, hasDetail(context));
    if (selected === 'continue') return 'done';
    if (selected === 'read') await showAgain();
    const destination = selected === 'read' ? 'done' : await handleCommonChoice(context, selected);
    if (destination !== 'done') return destination;
  }
}

/**
 * Introduces a pending drill, and repeats its menu until the drill has passed.
 * @param nextTask The task with which the learner may continue before the drill has passed.
 */
async function offerDrill(
  context: LessonContext,
  drill: Drill,
  nextTask: Task | null,
): Promise<'done' | Destination> {
  const { actions, lesson } = context;
  const listPending = () => getPendingDrills(lesson, actions.readProgress());
  const showDrill = async (shown: Drill): Promise<void> => {
    await show(context, renderDrillIntroduction(lesson, shown, readFlavour(context)));
    context.shownTexts = [{ title: shown.title, markdown: getText(lesson.text.drills, shown.id) }];
  };
  await showDrill(drill);
  while (listPending().includes(drill)) {
    const selected = await promptDrillMenu(
      nextTask ? [drill] : lesson.drills,
      listPending(),
      nextTask && `run it later, and continue: ${nextTask.title}`,
      undefined,
      hasDetail(context),
    );
    if (selected === 'continue' || selected === 'challenge') {
      actions.updateProgress((progress) => postponeDueDrill(progress, lesson));
      return 'done';
    }
    if (selected === 'read') await showDrill(drill);
    else if (typeof selected === 'object') {
      if (selected !== drill) await showDrill(selected);
      await runDrill(context, selected);
    } else {
      const destination = await handleCommonChoice(context, selected);
      if (destination !== 'done') return destination;
    }
  }
  const next = nextTask ?? listPending()[0];
  const label = next ? `continue: ${next.title}` : 'continue to the end of the lesson';
  return waitForContinue(context, label, async () => {
    await showDrill(drill);
    for (const text of renderDebriefs(lesson, [drill], readFlavour(context)))
      await show(context, text);
    context.shownTexts = [...context.shownTexts, getDebrief(lesson, drill)];
  });
}

/** Shows the menu of a finished lesson, and performs the learner's choice. */
async function runEndMenu(context: LessonContext): Promise<'done' | Destination> {
  const { actions, course, lesson } = context;
  const progress = actions.readProgress();
  const upcoming = getCurrentLesson(course, progress);
  const selected = await promptDrillMenu(
    lesson.drills,
    [],
    upcoming === null ? 'continue to the end of the course' : `continue: ${upcoming.title}`,
    canStartChallenge(course, progress, lesson) ? lesson.challenge : undefined,
    hasDetail(context),
  );
  if (selected === 'continue') return upcoming ?? 'finished';
  if (selected === 'challenge') await startChallenge(context);
  else if (typeof selected === 'object') await runDrill(context, selected);
  else if (selected !== 'read') return handleCommonChoice(context, selected);
  else {
    await showIntroduction(context);
    const steps = [...lesson.tasks, ...lesson.drills];
    for (const debrief of renderDebriefs(lesson, steps, readFlavour(context)))
      await show(context, debrief);
    await showLessonEnd(context);
    context.shownTexts = listReachedTexts(lesson, progress);
  }
  return 'done';
}

/**
 * Prints the list of lessons and asks the learner to choose a lesson. Returns null if the learner
 * returns to the previous menu instead.
 */
export async function pickLesson(
  context: Pick<LessonContext, 'actions' | 'course' | 'options'>,
): Promise<Lesson | null> {
  const { actions, course } = context;
  const progress = actions.readProgress();
  await show(context, renderLessons(course, progress));
  return promptLesson(course, progress);
}
