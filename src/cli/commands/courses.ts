import { courseOf } from '../../app/session/kept-course.ts';
import { courseNames } from '../../course/courses.ts';
import { createStubLab, labExists, readLab } from '../../lab/lab.ts';
import { ExitCode, HalabError } from '../../util/errors.ts';
import { renderCourses } from '../terminal/render.ts';
import { type GlobalOptions, labName, say, sayAside, sayJson } from './context.ts';

interface CourseTold {
  readonly name: string;
  readonly title: string;
  readonly lessons: number;
  readonly minutes: number;
}

/** All courses, for a lab of that name. One that was added and that this halab cannot read is told of, and left out. */
export async function coursesFor(lab: string): Promise<CourseTold[]> {
  const all = await Promise.all(
    courseNames().map(async (course) => {
      try {
        const { title, lessons } = await courseOf(createStubLab(lab, { course }));
        const minutes = lessons.reduce((sum, lesson) => sum + lesson.minutes, 0);
        return [{ name: course, title, lessons: lessons.length, minutes }];
      } catch (error) {
        if (!(error instanceof HalabError)) throw error;
        sayAside(`${error.message} ${error.next ?? ''}`);
        return [];
      }
    }),
  );
  return all.flat();
}

/** Lists the courses, and which one the lab is for. */
export async function courses(
  global: GlobalOptions,
  options: { json: boolean },
): Promise<ExitCode> {
  const name = labName(global);
  const own = labExists(name) ? readLab(name).record.course : null;
  const all = await coursesFor(name);
  if (options.json)
    sayJson(all.map((course) => ({ ...course, lab: course.name === own ? name : null })));
  else
    say(
      renderCourses(
        all.map((course) => ({ ...course, isOwn: course.name === own })),
        name,
      ),
    );
  return ExitCode.success;
}
