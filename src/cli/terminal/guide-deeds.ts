import type { Flavour } from '../../course/flavours.ts';
import type { Course, Drill, Lesson, Task } from '../../course/lesson.ts';
import { hasOneWay } from '../../course/one-way.ts';
import { HalabError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { inStep } from '../../util/step.ts';
import type { GuideActions, GuideOptions } from './guide-actions.ts';
import { askFlavour, askMachine } from './guide-menus.ts';
import { offerToBringUp } from './guide-set-up.ts';
import { interruptible } from './interruptible.ts';
import { agree } from './prompt.ts';
import {
  renderDrill,
  renderError,
  renderHint,
  renderNoticed,
  renderSolution,
  renderVerdicts,
} from './render.ts';
import { askToReset } from './reset-question.ts';
import { say, show } from './saying.ts';
import { styleOf } from './style.ts';

// What is done in a lesson at the learner's word.

/** What the learner does all through a lesson. */
export interface Visit {
  readonly actions: GuideActions;
  readonly options: GuideOptions;
  readonly course: Course;
  readonly lesson: Lesson;
  flavour: Flavour;
  /** The task whose solution the learner has agreed to see. */
  agreed: string | null;
}

/** Shows that the machines are looked at, and what is waited for. */
export const looking = <T>(
  look: (onWait: (reason: string) => void, signal: AbortSignal, emit: Emit) => Promise<T>,
): Promise<T> =>
  interruptible((emit, signal) => {
    say('');
    return inStep(emit, { step: 'look', title: 'Looking at the machines' }, (tell) =>
      look(tell, signal, emit),
    );
  });

/**
 * Does something that needs the machines. When that fails, the error is shown, and machines that are
 * not all up can be brought up, so that the learner stays in the lesson.
 * @returns null when it failed.
 */
export async function mending<T>(
  { actions, options }: Visit,
  action: () => Promise<T>,
): Promise<T | null> {
  try {
    return await action();
  } catch (error) {
    if (!(error instanceof HalabError)) throw error;
    show(renderError(error, { style: styleOf(process.stdout) }));
    if ((await actions.lab()).state === 'down')
      await offerToBringUp(actions, options, 'The machines are not all up. Bring them up now?');
    return null;
  }
}

/** Judges the task, and shows what was seen. @returns whether it passed. */
export async function check(visit: Visit, task: Task): Promise<boolean> {
  const { actions, lesson } = visit;
  const result = await mending(visit, () =>
    looking((onWait, signal, emit) => actions.check(lesson, task, onWait, signal, emit)),
  );
  if (result === null) return false;
  show(renderVerdicts(result.verdicts));
  if (result.noticed.length > 0) show(renderNoticed(result.noticed));
  say(
    '',
    result.passed ? `Done: ${task.title}` : 'Not yet. Above is what was seen on the machines.',
  );
  return result.passed;
}

/** Shows the next hint, or the last one again, and what the task lacks first. */
export async function showHint(visit: Visit, task: Task): Promise<void> {
  const { actions, lesson } = visit;
  const look = await mending(visit, async () => ({
    missing: await looking((_onWait, signal, emit) => actions.missing(task, signal, emit)),
  }));
  show(renderHint(task, actions.nextHint(lesson, task), look?.missing));
}

/** Shows the task's solution, when the learner wants it all the same. */
export async function showSolution(visit: Visit, task: Task): Promise<void> {
  if (visit.agreed !== task.id) {
    say('', 'You learn more by finding it yourself, and the last hint is nearly the answer.');
    if (!(await agree('Show the solution all the same?', false))) return;
    visit.agreed = task.id;
  }
  if (!hasOneWay(task)) {
    visit.flavour = await askFlavour(visit.flavour);
  }
  show(renderSolution(task, visit.flavour));
}

/** Gives the terminal to a shell on a machine that the learner chooses. */
export async function openShell(visit: Visit): Promise<void> {
  const lab = await visit.actions.lab();
  if (lab.state === 'none') return;
  const machine = await askMachine(lab.machines);
  say('', `A shell on ${machine}. You come back here with: exit`, '');
  await mending(visit, () => visit.actions.openShell(machine));
}

/** Brings the machines back to the lesson's start, when the learner agrees. @returns whether they are there. */
export async function reset(visit: Visit): Promise<boolean> {
  const { actions, lesson } = visit;
  const answer = await mending(visit, async () => askToReset(await actions.resetPlan(lesson)));
  if (answer === null) return false;
  say('');
  const done = await mending(visit, async () => {
    await interruptible((emit, signal) => actions.reset(lesson, answer.forget, emit, signal));
    return true;
  });
  return done === true;
}

/** Runs the drill, and shows what became of it. */
export async function runDrill(visit: Visit, drill: Drill): Promise<void> {
  say('');
  const result = await mending(visit, () =>
    interruptible((emit, signal) => visit.actions.drill(visit.lesson, drill, emit, signal)),
  );
  if (result !== null) show(renderDrill(result));
}
