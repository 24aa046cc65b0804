import { nextHint, openStudy } from '../../app/session/study.ts';
import { pickLesson, pickTask } from '../../course/pick.ts';
import { labExists } from '../../lab/lab.ts';
import { ExitCode } from '../../util/errors.ts';
import { renderHint } from '../terminal/render.ts';
import { type GlobalOptions, labName, say } from './context.ts';

/**
 * Shows what the task lacks first, when the machines are up, and its next hint; after the last hint,
 * that one again.
 */
export async function hint(global: GlobalOptions, taskId: string | undefined): Promise<ExitCode> {
  const name = labName(global);
  const study = await openStudy(name);
  const progress = study.progress();
  const lesson = pickLesson(study.course, progress, undefined);
  const task = pickTask(lesson, progress, taskId);
  const missing = labExists(name)
    ? await (await import('./look-at-task.ts')).lookAtTask(name, task)
    : undefined;
  say(renderHint(task, nextHint(study, lesson, task), missing));
  return ExitCode.success;
}
