import type { Course, Lesson } from '../../course/lesson.ts';
import { currentLesson, currentTask, lessonStatus, shortOfMemory } from '../../course/progress.ts';
import { ExitCode, usageError } from '../../util/errors.ts';
import type { GuideActions, GuideOptions } from './guide-actions.ts';
import { type Onward, pickLesson, visitLesson } from './guide-lesson.ts';
import { askAtEnd } from './guide-menus.ts';
import { offerCommand, setUp } from './guide-set-up.ts';
import { interruptible } from './interruptible.ts';
import { agree, Interrupted } from './prompt.ts';
import { renderHeading, tooSmall } from './render.ts';
import { say, show } from './saying.ts';

/**
 * The guided course: sees to the computer and the machines, and leads through the lessons from where
 * the learner was. Writes to standard output, line after line; nothing on the screen is ever cleared
 * but halab's own question.
 * @returns the exit code: 0 when the learner left by the menu, 130 after Ctrl-C.
 * @throws HalabError (exit 2) without a terminal, and whatever keeps the lab from running (exit 3).
 */
export async function runGuide(actions: GuideActions, options: GuideOptions): Promise<ExitCode> {
  if (process.stdin.isTTY !== true || process.stdout.isTTY !== true) {
    throw usageError(
      'The guided course needs a terminal to ask its questions in.',
      'Without one: halab up --yes, then halab learn, halab check and halab drill',
    );
  }
  try {
    const ready = await setUp(actions, options);
    if (ready) {
      if (!options.yes) await offerCommand(actions);
      await lead(actions, options);
    }
    return ExitCode.success;
  } catch (error) {
    if (!(error instanceof Interrupted)) throw error;
    const onward = `Carry on with: ${options.command}`;
    if (error.message === '') say('', `Nothing is lost. ${onward}`);
    else say('', error.message, onward);
    return ExitCode.interrupted;
  }
}

async function lead(actions: GuideActions, options: GuideOptions): Promise<void> {
  const course = actions.course();
  const first = currentLesson(course, actions.progress());
  if (first !== null && lessonStatus(course, actions.progress(), first.id) === 'started')
    welcomeBack(actions, course, first);
  let onward: Onward = first ?? 'finished';
  for (;;) {
    if (onward === 'finished') onward = await courseEnd(actions, course);
    if (onward === 'quit') return quit(actions, options);
    if (onward === 'finished') continue;
    onward = await visitLesson({
      actions,
      options,
      course,
      lesson: onward,
      flavour: 'pcs',
      agreed: null,
    });
  }
}

function welcomeBack(actions: GuideActions, course: Course, lesson: Lesson): void {
  const task = currentTask(lesson, actions.progress());
  const number = course.lessons.indexOf(lesson) + 1;
  const where =
    task === null
      ? 'all tasks done'
      : `task ${lesson.tasks.indexOf(task) + 1} of ${lesson.tasks.length}`;
  say(
    '',
    `Welcome back. You are in lesson ${number} of ${course.lessons.length}, "${lesson.title}": ${where}.`,
  );
}

async function courseEnd(actions: GuideActions, course: Course): Promise<Onward> {
  const [left] = shortOfMemory(course);
  if (left === undefined) {
    show(renderHeading(`You have finished the course "${course.title}".`));
    say('', 'Every lesson stays open: go back to any of them, or run its drills again.');
  } else {
    show(renderHeading(`This lab is too small for "${left.title}".`));
    say('', tooSmall(course, left));
  }
  if ((await askAtEnd()) === 'quit') return 'quit';
  return (await pickLesson({ actions, course })) ?? 'finished';
}

async function quit(actions: GuideActions, options: GuideOptions): Promise<void> {
  say(
    '',
    'The machines stay up unless you power them off. Either way they keep all that is on them.',
  );
  if (await agree('Power them off?', false)) {
    say('');
    await interruptible((emit, signal) => actions.shutDown(emit, signal));
  }
  say('', `Carry on with: ${options.command}`);
}
