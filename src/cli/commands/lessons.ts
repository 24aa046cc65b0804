import { openCourseState } from '../../app/course/course-state.ts';
import { countSolved, getChallengeResult } from '../../course/progress/help.ts';
import { findPart } from '../../course/progress/parts.ts';
import { getLessonStatus } from '../../course/progress/progress.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { type GlobalOptions, getLabName, print, printActiveFaults, printJson } from '../context.ts';
import { renderLessons } from '../terminal/render/course.ts';

/** Lists the lessons of the lab's course with the status of each. */
export async function runLessonsCommand(
  global: GlobalOptions,
  options: { json: boolean },
): Promise<void> {
  const labName = getLabName(global);
  const courseState = await openCourseState(labName);
  const progress = courseState.progress();
  const { course } = courseState;
  if (options.json) {
    printJson(
      course.lessons.map((lesson) => ({
        id: lesson.id,
        title: lesson.title,
        part: findPart(course, lesson)?.title || null,
        minutes: lesson.minutes,
        status: getLessonStatus(course, progress, lesson.id),
        tasks: lesson.tasks.map((task) => task.id),
        drills: lesson.drills.map((drill) => drill.id),
        solved: countSolved(progress, [lesson]),
        challenge: getChallengeResult(progress, lesson) ?? null,
      })),
    );
  } else {
    print(
      `${renderLessons(course, progress)}\n\nTo read an unlocked lesson: ${halabCommand(labName, 'learn NUMBER')}`,
    );
    printActiveFaults(courseState.lab);
  }
}
