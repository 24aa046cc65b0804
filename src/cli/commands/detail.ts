import { openCourseState } from '../../app/course/course-state.ts';
import { pickLesson } from '../../course/progress/pick.ts';
import { getFlavour } from '../../course/progress/progress.ts';
import { listReachedTexts } from '../../course/progress/reached-texts.ts';
import { type GlobalOptions, getLabName, print } from '../context.ts';
import { renderDetails } from '../terminal/render/lesson.ts';

/** Prints the text under "More detail" of a lesson, as far as the learner has come in it. */
export async function runDetailCommand(
  global: GlobalOptions,
  lessonArg: string | undefined,
): Promise<void> {
  const labName = getLabName(global);
  const courseState = await openCourseState(labName);
  const progress = courseState.progress();
  const lesson = pickLesson(labName, courseState.course, progress, lessonArg);
  const details = renderDetails(listReachedTexts(lesson, progress), getFlavour(progress));
  print(details || `The lesson "${lesson.title}" has no further detail so far.`);
}
