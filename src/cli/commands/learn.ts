import { openStudy } from '../../app/session/study.ts';
import { pickLesson } from '../../course/pick.ts';
import { labExists } from '../../lab/lab.ts';
import { ExitCode } from '../../util/errors.ts';
import { renderLesson, renderText } from '../terminal/render.ts';
import { type GlobalOptions, labName, say } from './context.ts';

/** Shows a lesson and the task that is next in it, and makes it the current one. */
export async function learn(global: GlobalOptions, named: string | undefined): Promise<ExitCode> {
  const name = labName(global);
  const study = await openStudy(name);
  const lesson = pickLesson(study.course, study.progress(), named);
  say(renderLesson(study.course, lesson));
  say('');
  if (!labExists(name)) {
    say(renderText('There are no machines yet to try it on. Bring them up: halab up'));
    return ExitCode.success;
  }
  const { beginLesson } = await import('./begin-lesson.ts');
  await beginLesson(name, study, lesson);
  return ExitCode.success;
}
