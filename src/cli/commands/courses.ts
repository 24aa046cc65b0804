import { summarizeCourses } from '../../app/lessons/summarize-courses.ts';
import { labExists, readLab } from '../../lab/state/lab.ts';
import { type GlobalOptions, getLabName, print, printJson, printNotice } from '../context.ts';
import { renderCourses } from '../terminal/render/course.ts';

/** Lists the available courses and marks the one that the lab uses. */
export async function runCoursesCommand(
  global: GlobalOptions,
  options: { json: boolean },
): Promise<void> {
  const labName = getLabName(global);
  const labCourse = labExists(labName) ? readLab(labName).state.course : null;
  const summaries = await summarizeCourses(labName, (event) => {
    if (event.type === 'note') printNotice(event.text);
  });
  const courses = summaries.map((course) => ({
    ...course,
    lab: course.name === labCourse ? labName : null,
  }));
  if (options.json) printJson(courses);
  else print(renderCourses(courses, labName));
}
