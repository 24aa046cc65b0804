import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { getCourseDir, listCourses } from '../../course/courses.ts';
import type { Incident } from '../../course/incidents/incident.ts';
import { loadIncidents } from '../../course/incidents/load.ts';
import { INCIDENTS_DIR } from '../../course/incidents/names.ts';
import type { Course } from '../../course/lesson.ts';
import { createStubLab, type Lab } from '../../lab/lab.ts';
import { loadLabCourse } from '../session/course-cache.ts';

/** Loads a course for a lab's VMs, whichever course the lab has at the moment. */
export const loadCourseFor = ({ state }: Lab, course: string): Promise<Course> =>
  loadLabCourse(createStubLab(state.name, { ...state, course }));

/**
 * Loads the incidents of one course or of all courses, with the variables of a seed.
 * @throws HalabError (exit 2) if the course does not exist or is invalid.
 */
export async function loadCatalog(
  lab: Lab,
  { course, seed }: { readonly course?: string | undefined; readonly seed: number },
): Promise<Incident[]> {
  const incidents: Incident[] = [];
  for (const name of course === undefined ? listCourses() : [course]) {
    const courseDir = getCourseDir(name);
    if (!existsSync(join(courseDir, INCIDENTS_DIR))) continue;
    const lessonIds = (await loadCourseFor(lab, name)).lessons.map(({ id }) => id);
    incidents.push(...loadIncidents({ courseDir, lessonIds, variables: lab.variables }, seed));
  }
  return incidents;
}
