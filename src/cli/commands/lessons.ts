import { openCourseState } from '../../app/session/course-state.ts';
import { getLessonStatus } from '../../course/progress/progress.ts';
import { ExitCode } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { type GlobalOptions, getLabName, print, printActiveFaults, printJson } from '../context.ts';
import { renderLessons } from '../terminal/render/course.ts';

/** Lists the lessons of the lab's course with the status of each. */
export async function runLessonsCommand(
  global: GlobalOptions,
  options: { json: boolean },
): Promise<ExitCode> {
  const labName = getLabName(global);
  const courseState = await openCourseState(labName);
  const progress = courseState.progress();
  const { course } = courseState;
  if (options.json) {
    printJson(
      course.lessons.map(({ id, title, minutes, tasks, drills }) => ({
        id,
        title,
        minutes,
        status: getLessonStatus(course, progress, id),
        tasks: tasks.map((task) => task.id),
        drills: drills.map((drill) => drill.id),
      })),
    );
  } else {
    print(
      `${renderLessons(course, progress)}\n\nTo read an unlocked lesson: ${halabCommand(labName, 'learn NUMBER')}`,
    );
    printActiveFaults(courseState.lab);
  }
  return ExitCode.success;
}
