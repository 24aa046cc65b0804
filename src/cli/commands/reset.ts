import { openCourseState } from '../../app/course/course-state.ts';
import { previewReset, resetLesson } from '../../app/lessons/reset-lesson.ts';
import { openSessionWithoutRecovery } from '../../app/saved-work/open.ts';
import type { Flavour } from '../../course/model/flavours.ts';
import { assertLessonFitsLab, getLessonOrCurrent } from '../../course/progress/pick.ts';
import { readLab } from '../../lab/state/lab.ts';
import { usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { isInteractive } from '../../util/tty.ts';
import { type GlobalOptions, getLabName, printText } from '../context.ts';
import { createInterruptSignal } from '../interrupt.ts';
import { confirmReset } from '../terminal/confirm-reset.ts';
import { withProgress } from '../with-progress.ts';

/**
 * Resets the VMs and the learner's progress to the start of a lesson. Asks for confirmation unless
 * `--yes` is given.
 */
export async function runResetCommand(
  global: GlobalOptions,
  lessonArg: string | undefined,
  options: { forgetLater: boolean; flavour: Flavour },
): Promise<void> {
  const signal = createInterruptSignal();
  const labName = getLabName(global);
  // Report a missing lab before any problem with the lesson.
  readLab(labName);
  const { course, progress } = await openCourseState(labName);
  const lesson = getLessonOrCurrent(labName, course, progress(), lessonArg);
  assertLessonFitsLab(course, lesson);
  if (!global.yes && !isInteractive())
    throw usageError(
      'A reset discards the current state of the VMs and needs confirmation, but there is no terminal to prompt in.',
      halabCommand(labName, lessonArg === undefined ? '--yes reset' : `--yes reset ${lesson.id}`),
    );
  const session = await withProgress({ labName }, (emit) =>
    openSessionWithoutRecovery(labName, emit),
  );
  let forget = options.forgetLater;
  if (!global.yes) {
    const choice = await confirmReset(await previewReset(session, lesson, options.flavour));
    if (choice === null) throw usageError('Nothing was changed.');
    forget ||= choice.forget;
  }
  await withProgress({ labName }, (emit) =>
    resetLesson(session, lesson, { emit, signal, flavour: options.flavour, forget }),
  );
  printText(
    `The VMs have been reset to the start of the lesson "${lesson.title}".\nTo continue: ${halabCommand(labName, 'learn')}`,
  );
}
