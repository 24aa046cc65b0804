import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { createCourseStubLab } from '../../course/load/course-topology.ts';
import { loadExams } from '../../course/load/exams.ts';
import { loadIncidents } from '../../course/load/incidents.ts';
import type { SeededSource } from '../../course/load/seeded-file.ts';
import { getCourseDir, listCourses } from '../../course/model/courses.ts';
import type { Exam } from '../../course/model/exam.ts';
import { EXAMS_DIR, INCIDENTS_DIR } from '../../course/model/file-names.ts';
import type { Incident } from '../../course/model/incident.ts';
import type { Course } from '../../course/model/lesson.ts';
import { getReusableBox, type Lab } from '../../lab/state/lab.ts';
import { loadLabCourse } from '../course/course-cache.ts';

/** Returns a lab as it would be with all machines of a course, without changing anything. */
export function planLabFor(lab: Lab, course: string): Lab {
  const { machineCount: _, ...settings } = lab.state;
  const planned = createCourseStubLab(settings.name, course, settings);
  return {
    ...planned,
    state: { ...planned.state, box: getReusableBox(lab, planned.state.topology) },
  };
}

/** Loads a course with a lab's settings, whichever course the lab has at the moment. */
export const loadCourseFor = (lab: Lab, course: string): Promise<Course> =>
  loadLabCourse(planLabFor(lab, course));

/** Selects one course or all courses, and the values of their variables. */
interface CatalogRequest {
  readonly course?: string | undefined;
  readonly seed: number;
}

/**
 * Loads the incidents of one course or of all courses.
 * @throws HalabError (exit 2) if the course does not exist or is invalid.
 */
export const loadCatalog = async (
  lab: Lab,
  { course, seed }: CatalogRequest,
): Promise<Incident[]> =>
  (await listSources(lab, course, INCIDENTS_DIR)).flatMap((source) => loadIncidents(source, seed));

/**
 * Loads the exams of one course or of all courses.
 * @throws HalabError (exit 2) if the course does not exist or is invalid.
 */
export const loadExamCatalog = async (
  lab: Lab,
  { course, seed }: CatalogRequest,
): Promise<Exam[]> =>
  (await listSources(lab, course, EXAMS_DIR)).flatMap((source) => loadExams(source, seed));

/** Lists the selected courses that have the given directory. */
async function listSources(
  lab: Lab,
  course: string | undefined,
  dir: string,
): Promise<SeededSource[]> {
  const sources: SeededSource[] = [];
  for (const name of course === undefined ? listCourses() : [course]) {
    const courseDir = getCourseDir(name);
    if (!existsSync(join(courseDir, dir))) continue;
    const planned = planLabFor(lab, name);
    const lessonIds = (await loadLabCourse(planned)).lessons.map(({ id }) => id);
    sources.push({
      courseDir,
      lessonIds,
      topology: planned.state.topology,
      variables: planned.variables,
    });
  }
  return sources;
}
