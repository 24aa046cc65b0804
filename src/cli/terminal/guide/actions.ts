import type { LabActions } from '../../../app/actions/lab-actions.ts';
import { messages } from '../../../app/live/messages.ts';
import type { Flavour } from '../../../course/model/flavours.ts';
import type { Course, Drill, Lesson, Task } from '../../../course/model/lesson.ts';
import {
  getFlavour,
  getPendingDrills,
  markSolutionShown,
} from '../../../course/progress/progress.ts';
import type { TitledText } from '../../../course/progress/reached-texts.ts';
import { HalabError } from '../../../util/errors.ts';
import type { Emit } from '../../../util/events.ts';
import { runStep } from '../../../util/step.ts';
import { confirmReset } from '../confirm-reset.ts';
import { runInterruptibly } from '../interruptible.ts';
import { promptPrediction, renderPrediction } from '../prediction.ts';
import { printBlock, printParagraphs } from '../print.ts';
import { confirm, printPaged } from '../prompt.ts';
import { renderDrill } from '../render/drill.ts';
import { renderError } from '../render/error.ts';
import { getDebrief, renderDebriefs, renderHint, renderSolution } from '../render/lesson.ts';
import { renderText } from '../render/text.ts';
import { renderCommonMistakes, renderVerdicts } from '../render/verdicts.ts';
import { detectStyle } from '../style.ts';
import { promptMachine } from './menus.ts';
import type { GuideOptions } from './options.ts';
import { offerToStartMachines } from './setup.ts';

// The actions that the learner can choose from a lesson's menus.

/** The state of the guided course while the learner is in one lesson. */
export interface LessonContext {
  readonly actions: LabActions;
  readonly options: GuideOptions;
  /** Runs the incident menu until the learner returns to the course. */
  readonly practise: () => Promise<void>;
  readonly course: Course;
  readonly lesson: Lesson;
  /** The texts that the learner has seen last. The menus offer their "More detail". */
  shownTexts: readonly TitledText[];
  /** The ID of the task whose solution the learner has already agreed to see, or null. */
  solutionConfirmedFor: string | null;
}

/** Prints text that the learner should read. With `--yes`, halab does not pause for that. */
export const show = async (
  { options }: Pick<LessonContext, 'options'>,
  text: string,
): Promise<void> => (options.yes ? printBlock(text) : printPaged(text));

export const readFlavour = ({ actions }: Pick<LessonContext, 'actions'>): Flavour =>
  getFlavour(actions.readProgress());

/** Like `runInterruptibly`, but prints an empty line above the progress display. */
export const runWithProgress: typeof runInterruptibly = (operation) => {
  printParagraphs('');
  return runInterruptibly(operation);
};

/**
 * Runs an operation that queries the VMs, and shows the progress line "Checking the machines" while
 * the operation runs. The operation can call `onWait(reason)` to show the reason for a delay on
 * that line. The `signal` passed to the operation aborts when the user presses Ctrl-C.
 */
export const runWithCheckingProgress = <T>(
  operation: (onWait: (reason: string) => void, signal: AbortSignal, emit: Emit) => Promise<T>,
): Promise<T> =>
  runWithProgress((emit, signal) =>
    runStep(emit, { step: 'poll', title: 'Checking the machines' }, (onWait) =>
      operation(onWait, signal, emit),
    ),
  );

/**
 * Returns an action's result. If the action throws a HalabError, prints it, calls `afterError` and
 * returns null.
 */
export async function tryAction<T>(
  action: () => Promise<T>,
  afterError?: () => Promise<void>,
): Promise<T | null> {
  try {
    return await action();
  } catch (error) {
    if (!(error instanceof HalabError)) throw error;
    printBlock(renderError(error, { style: detectStyle(process.stdout) }));
    await afterError?.();
    return null;
  }
}

/**
 * Runs an action that the learner chose from the course menu. If the action throws a HalabError,
 * this function prints the error, and the course continues. If the VMs are not running after the
 * error, this function also offers to start the VMs.
 * @returns The action's result, or null if the action failed.
 */
export const tryMenuAction = <T>(
  { actions, options }: Pick<LessonContext, 'actions' | 'options'>,
  action: () => Promise<T>,
): Promise<T | null> =>
  tryAction(action, async () => {
    if ((await actions.getLabStatus()).state === 'down')
      await offerToStartMachines(
        actions,
        options,
        'Some machines are not running. Start them now?',
      );
  });

/**
 * Runs a task's checks against the VMs and prints the result of each check.
 * @returns True if the task passed, and false if it failed or could not be checked.
 */
export async function checkTask(context: LessonContext, task: Task): Promise<boolean> {
  const { actions, lesson } = context;
  const result = await tryMenuAction(context, () =>
    runWithCheckingProgress((onWait, signal, emit) =>
      actions.checkTask(lesson, task, onWait, signal, emit),
    ),
  );
  if (result === null) return false;
  await show(context, renderVerdicts(result.verdicts));
  if (result.commonMistakes.length > 0)
    await show(context, renderCommonMistakes(result.commonMistakes));
  const problem = result.verdicts.some(({ status }) => status === 'failed')
    ? 'The task is not done yet. See the results above.'
    : 'Some checks (marked "?") could not be evaluated. See the reasons above.';
  await show(context, renderText(result.passed ? `Done: ${task.title}` : problem));
  return result.passed;
}

/** Prints the next hint for a task, or repeats the last one. This contacts no VM. */
export function showHint(context: LessonContext, task: Task): Promise<void> {
  const index = context.actions.revealNextHint(context.lesson, task);
  return show(context, renderHint(task, index, readFlavour(context)));
}

/**
 * Prints the task's solution. The first time that the learner requests this solution, halab asks
 * for confirmation.
 */
export async function showSolution(context: LessonContext, task: Task): Promise<void> {
  if (context.solutionConfirmedFor !== task.id) {
    printParagraphs(
      '',
      'You learn more if you solve the task yourself. The last hint gives you most of the solution.',
    );
    if (!(await confirm('Show the solution anyway?', false))) return;
    context.solutionConfirmedFor = task.id;
  }
  context.actions.updateProgress((progress) =>
    markSolutionShown(progress, context.lesson.id, task.id),
  );
  await show(context, renderSolution(task, readFlavour(context)));
}

/**
 * Asks the learner to choose a VM, and opens an interactive shell on that VM. Returns when the
 * shell exits.
 */
export async function openShell(context: LessonContext): Promise<void> {
  const lab = await context.actions.getLabStatus();
  if (lab.state === 'none') return;
  const machine = await promptMachine(lab.machines);
  printParagraphs('', `Opening a shell on ${machine}. To return to the course, type: exit`, '');
  await tryMenuAction(context, () => context.actions.openShell(machine));
}

/**
 * Resets the machines to the start of the lesson, after confirmation.
 * @returns True if the reset was confirmed and succeeded.
 */
export async function resetLesson(context: LessonContext): Promise<boolean> {
  const { actions, lesson } = context;
  const answer = await tryMenuAction(context, async () =>
    confirmReset(await actions.planReset(lesson)),
  );
  if (answer === null) return false;
  const done = await tryMenuAction(context, async () => {
    await runWithProgress((emit, signal) =>
      actions.resetLesson(lesson, answer.forget, emit, signal),
    );
    return true;
  });
  return done === true;
}

/**
 * Runs a drill (a fault injection test of the cluster) with a progress display, and prints the
 * result or the error.
 */
export async function runDrill(context: LessonContext, drill: Drill): Promise<void> {
  const { actions, lesson, options } = context;
  const isPending = getPendingDrills(lesson, actions.readProgress()).includes(drill);
  const prediction = isPending && !options.yes ? await promptPrediction(drill) : null;
  const result = await tryMenuAction(context, () =>
    runWithProgress((emit, signal) => actions.runDrill(lesson, drill, emit, signal)),
  );
  if (result === null) return;
  await show(
    context,
    [renderDrill(result), ...renderPrediction(drill, prediction, result)].join('\n\n'),
  );
  if (result.passed) context.shownTexts = [getDebrief(lesson, drill)];
  for (const debrief of renderDebriefs(lesson, result.passed ? [drill] : [], readFlavour(context)))
    await show(context, debrief);
  if (result.failure?.canInspect) await tryMenuAction(context, () => offerInspection(context));
}

/** Offers shells on the machines as they were when a cold start failed. */
async function offerInspection(context: LessonContext): Promise<void> {
  const setInspecting = (isInspecting: boolean) =>
    runInterruptibly((emit) => context.actions.setInspecting(isInspecting, emit));
  printParagraphs('', 'The machines are back as you left them.');
  if (!(await confirm('Inspect them as they were at the failure?', false))) return;
  try {
    await setInspecting(true);
    printParagraphs('', 'Changes that you make during the inspection will be discarded.');
    do await openShell(context);
    while (!(await confirm('Return to your work?', true)));
  } finally {
    await setInspecting(false);
  }
}

/** Offers to end an inspection that another command, or a run that was killed, has left open. */
export async function offerReturnToWork({ actions }: LessonContext): Promise<void> {
  if (!actions.isInspecting()) return;
  printParagraphs('', messages.coldStart.inspecting);
  if (await confirm('Return to your work?', true))
    await runInterruptibly((emit) => actions.setInspecting(false, emit));
}

export async function startChallenge(context: LessonContext): Promise<void> {
  await tryMenuAction(context, () =>
    runWithProgress((emit, signal) => context.actions.startChallenge(context.lesson, emit, signal)),
  );
}

/** Ends the challenge, after confirmation if it is unsolved. Returns whether it has ended. */
export async function endChallenge(context: LessonContext): Promise<boolean> {
  const { actions } = context;
  const isUnsolved = actions.readProgress().challenge?.phase === 'open';
  if (isUnsolved && !(await confirm(messages.challenge.confirmEnd, false))) return false;
  await tryMenuAction(context, () => runWithProgress(actions.endChallenge));
  return actions.readProgress().challenge?.phase !== 'open';
}
