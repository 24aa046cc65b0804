import { listExams } from '../../app/exams/views.ts';
import { listTickets } from '../../app/incidents/views.ts';
import { loadLabCourse } from '../../app/session/course-cache.ts';
import { createCourseStubLab } from '../../course/load/course-topology.ts';
import type { Course } from '../../course/model/lesson.ts';
import { usageError } from '../../util/errors.ts';
import { DEFAULT_INCIDENT_LAB_NAME, DEFAULT_LAB_NAME } from '../../util/halab-command.ts';
import type { Catalog } from '../protocol.ts';
import type { Work } from '../seat/protocol.ts';

/**
 * Loads a course for the lab of a seat.
 * @throws HalabError (exit 2) if the course does not exist or is invalid.
 */
export const loadSeatCourse = (course: string): Promise<Course> =>
  loadLabCourse(createCourseStubLab(DEFAULT_LAB_NAME, course));

/** Loads the lessons, drills, tickets and exams of a course. */
export async function loadCatalog(name: string): Promise<Catalog> {
  const { title: courseTitle, lessons } = await loadSeatCourse(name);
  const select = (items: readonly { course: string; name: string; title: string }[]) =>
    items.filter(({ course }) => course === name).map(({ name: id, title }) => ({ id, title }));
  return {
    courseTitle,
    lessons: lessons.map(({ id, title, drills }) => ({
      id,
      title,
      drills: drills.map((drill) => ({ id: drill.id, title: drill.title })),
    })),
    tickets: select(await listTickets(DEFAULT_INCIDENT_LAB_NAME, () => {})),
    exams: select(await listExams(DEFAULT_INCIDENT_LAB_NAME)),
  };
}

/**
 * Checks that the course has the lesson, drill, ticket or exam that some work names.
 * @throws HalabError (exit 2) if it does not.
 */
export function assertWorkExists(catalog: Catalog, work: Work): void {
  if (work.kind === 'exam') findNamed(catalog.exams, 'exam', work.exam);
  if (work.kind === 'incident' && work.ticket !== undefined)
    findNamed(catalog.tickets, 'ticket', work.ticket);
  if (!('lesson' in work)) return;
  const { drills } = findNamed(catalog.lessons, 'lesson', work.lesson);
  if (work.kind === 'drill') findNamed(drills, 'drill', work.drill);
}

/** @throws HalabError (exit 2) if no item has the id. */
export function findNamed<Item extends { readonly id: string }>(
  items: readonly Item[],
  noun: string,
  id: string,
): Item {
  const item = items.find((candidate) => candidate.id === id);
  if (item === undefined) throw usageError(`There is no ${noun} "${id}".`, 'Reload the page.');
  return item;
}
