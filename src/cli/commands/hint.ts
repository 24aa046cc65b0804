import { openCourseState, revealNextHint } from '../../app/session/course-state.ts';
import type { FormattedVerdict } from '../../course/checks/verdict.ts';
import type { Task } from '../../course/model/lesson.ts';
import { pickLesson, pickTask } from '../../course/progress/pick.ts';
import { labExists } from '../../lab/state/lab.ts';
import { ExitCode } from '../../util/errors.ts';
import { type GlobalOptions, getLabName, print } from '../context.ts';
import { createInterruptSignal } from '../interrupt.ts';
import { renderHint } from '../terminal/render.ts';

/**
 * Prints the next hint for a task. If the learner has already seen every hint, the last hint is
 * repeated. If the VMs are running, this function also evaluates the task's checks and prints the
 * first check that fails.
 */
export async function runHintCommand(
  global: GlobalOptions,
  taskId: string | undefined,
): Promise<ExitCode> {
  const labName = getLabName(global);
  const courseState = await openCourseState(labName);
  const progress = courseState.progress();
  const lesson = pickLesson(labName, courseState.course, progress, undefined);
  const task = pickTask(labName, lesson, progress, taskId);
  const firstFailure = labExists(labName)
    ? await findFirstFailureIfLabIsUp(labName, task)
    : undefined;
  print(renderHint(task, revealNextHint(courseState, lesson, task), firstFailure, labName));
  return ExitCode.success;
}

/**
 * Runs the task's checks against the VMs and returns the first check that does not pass. Returns
 * null if all checks pass, and undefined if the VMs are not running.
 */
async function findFirstFailureIfLabIsUp(
  labName: string,
  task: Task,
): Promise<FormattedVerdict | null | undefined> {
  // Import these lazily, so that the command starts quickly when there is no lab.
  const { canInspectTask, inspectTask } = await import('../../app/lessons/tasks.ts');
  const { withProgress } = await import('../with-progress.ts');
  if (!(await canInspectTask(labName))) return undefined;
  const signal = createInterruptSignal();
  return withProgress({ labName }, (emit) => inspectTask(labName, task, emit, signal));
}
