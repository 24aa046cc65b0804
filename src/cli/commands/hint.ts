import { openCourseState, revealNextHint } from '../../app/course/course-state.ts';
import { pickLesson, pickTask } from '../../course/progress/pick.ts';
import { getFlavour } from '../../course/progress/progress.ts';
import { readLab } from '../../lab/state/lab.ts';
import { type GlobalOptions, getLabName, print } from '../context.ts';
import { renderHint } from '../terminal/render/lesson.ts';

/**
 * Prints the next hint for a task. If the learner has already seen every hint, the last hint is
 * repeated. This contacts no VM.
 */
export async function runHintCommand(
  global: GlobalOptions,
  taskId: string | undefined,
): Promise<void> {
  const labName = getLabName(global);
  // A hint is recorded in the progress, which must not exist without a lab.
  readLab(labName);
  const courseState = await openCourseState(labName);
  const progress = courseState.progress();
  const lesson = pickLesson(labName, courseState.course, progress, undefined);
  const task = pickTask(labName, lesson, progress, taskId);
  print(renderHint(task, revealNextHint(courseState, lesson, task), getFlavour(progress)));
}
