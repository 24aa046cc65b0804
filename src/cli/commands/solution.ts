import { openStudy } from '../../app/session/study.ts';
import type { Flavour } from '../../course/flavours.ts';
import { assertBegun, pickLesson, pickTask } from '../../course/pick.ts';
import { ExitCode } from '../../util/errors.ts';
import { renderSolution } from '../terminal/render.ts';
import { type GlobalOptions, labName, say } from './context.ts';

/** Shows a task's solution, or runs it on the machines. */
export async function solution(
  global: GlobalOptions,
  taskId: string | undefined,
  options: { flavour?: Flavour; run: boolean },
): Promise<ExitCode> {
  const flavour = options.flavour ?? 'pcs';
  const study = await openStudy(labName(global));
  const progress = study.progress();
  const lesson = pickLesson(study.course, progress, undefined);
  const task = pickTask(lesson, progress, taskId);
  if (!options.run) {
    say(renderSolution(task, flavour));
    return ExitCode.success;
  }
  assertBegun(study.course, progress, lesson);
  const { solveTask } = await import('./solve-task.ts');
  await solveTask(labName(global), task, flavour);
  say('Run. See what it did: halab check');
  return ExitCode.success;
}
