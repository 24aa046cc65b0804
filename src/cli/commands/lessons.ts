import { openStudy } from '../../app/session/study.ts';
import { lessonStatus } from '../../course/progress.ts';
import { ExitCode } from '../../util/errors.ts';
import { renderLessons } from '../terminal/render.ts';
import { type GlobalOptions, labName, say, sayJson, sayWhatStands } from './context.ts';

/** Lists the lessons and where each stands. */
export async function lessons(
  global: GlobalOptions,
  options: { json: boolean },
): Promise<ExitCode> {
  const session = await openStudy(labName(global));
  const progress = session.progress();
  const { course } = session;
  if (options.json) {
    sayJson(
      course.lessons.map(({ id, title, minutes, tasks, drills }) => ({
        id,
        title,
        minutes,
        status: lessonStatus(course, progress, id),
        tasks: tasks.map((task) => task.id),
        drills: drills.map((drill) => drill.id),
      })),
    );
  } else {
    say(`${renderLessons(course, progress)}\n\nRead one that is open: halab learn NUMBER`);
    sayWhatStands(session.lab);
  }
  return ExitCode.success;
}
