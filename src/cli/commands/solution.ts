import { openCourseState } from '../../app/course/course-state.ts';
import type { Flavour } from '../../course/model/flavours.ts';
import { assertLessonStarted, pickLesson, pickTask } from '../../course/progress/pick.ts';
import { getFlavour, markSolutionShown } from '../../course/progress/progress.ts';
import { labExists } from '../../lab/state/lab.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { type GlobalOptions, getLabName, print, printText } from '../context.ts';
import { renderSolution } from '../terminal/render/lesson.ts';

/** Prints the solution of a task. With `--run`, runs the solution on the VMs instead. */
export async function runSolutionCommand(
  global: GlobalOptions,
  taskId: string | undefined,
  options: { flavour?: Flavour; run: boolean },
): Promise<void> {
  const labName = getLabName(global);
  const courseState = await openCourseState(labName);
  const progress = courseState.progress();
  const flavour = options.flavour ?? getFlavour(progress);
  const lesson = pickLesson(labName, courseState.course, progress, undefined);
  const task = pickTask(labName, lesson, progress, taskId);
  if (options.run) assertLessonStarted(labName, courseState.course, progress, lesson);
  // The progress must not exist without a lab.
  if (labExists(labName))
    courseState.update((latest) => markSolutionShown(latest, lesson.id, task.id));
  if (!options.run) {
    print(renderSolution(task, flavour));
    return;
  }
  // Import these lazily, so that printing a solution is quick.
  const { solveTask } = await import('../../app/lessons/tasks.ts');
  const { withProgress } = await import('../with-progress.ts');
  await withProgress({ labName }, (emit) => solveTask(labName, task, flavour, emit));
  printText(`The solution has run. To check the result: ${halabCommand(labName, 'check')}`);
}
