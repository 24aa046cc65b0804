import { loadExamCatalog, loadCatalog as loadIncidents } from '../../app/attempts/catalog.ts';
import { loadLabCourse } from '../../app/course/course-cache.ts';
import { listExamTargets } from '../../app/exams/images.ts';
import { defaultFlavour, findImage, type ImageTarget } from '../../app/images/identity.ts';
import { buildImageTarget, describeStart } from '../../app/incidents/prepare.ts';
import { formatDebrief } from '../../app/incidents/views.ts';
import { createCourseStubLab } from '../../course/load/course-topology.ts';
import { flavours } from '../../course/model/flavours.ts';
import type { Course } from '../../course/model/lesson.ts';
import { findPart } from '../../course/progress/parts.ts';
import { listImages } from '../../lab/image/store.ts';
import { usageError } from '../../util/errors.ts';
import { DEFAULT_INCIDENT_LAB_NAME, DEFAULT_LAB_NAME } from '../../util/halab-command.ts';
import type { Catalog, Named } from '../protocol.ts';
import type { Work } from '../seat/protocol.ts';

/**
 * Loads a course for the lab of a seat.
 * @throws HalabError (exit 2) if the course does not exist or is invalid.
 */
export const loadSeatCourse = (course: string): Promise<Course> =>
  loadLabCourse(createCourseStubLab(DEFAULT_LAB_NAME, course));

/** Loads the lessons, drills, incidents and exams of a course, and looks for their lab images. */
export async function loadCatalog(name: string): Promise<Catalog> {
  const lab = createCourseStubLab(DEFAULT_INCIDENT_LAB_NAME, name);
  const course = await loadLabCourse(lab);
  const images = listImages();
  const hasImage = (target: ImageTarget): boolean => findImage(lab, target, images) !== null;
  const request = { course: name, seed: 1 };
  const exams = (await loadExamCatalog(lab, request)).toSorted((a, b) => a.minutes - b.minutes);
  return {
    courseTitle: course.title,
    lessons: course.lessons.map((lesson) => ({
      ...pickName(lesson),
      part: findPart(course, lesson)?.title ?? '',
      drills: lesson.drills.map(pickName),
      hasImages: hasImage({ course, lesson, flavour: defaultFlavour }),
    })),
    incidents: (await loadIncidents(lab, request)).map((incident) => ({
      ...pickName(incident),
      ticket: pickName(incident.ticket),
      level: incident.level,
      hasImages: hasImage(buildImageTarget(course, describeStart(lab, incident))),
    })),
    exams: await Promise.all(
      exams.map(async (exam) => ({
        ...pickName(exam),
        hasImages: (await listExamTargets(lab, exam)).every(hasImage),
      })),
    ),
  };
}

const pickName = ({ id, title }: Named): Named => ({ id, title });

/** Returns the cause and the repair of an incident in Markdown, with the values of its seed. */
export async function loadAnswer(
  course: string,
  { incident, seed }: Extract<Work, { kind: 'incident' }>,
): Promise<string> {
  const lab = createCourseStubLab(DEFAULT_INCIDENT_LAB_NAME, course);
  return formatDebrief(
    findNamed(await loadIncidents(lab, { course, seed }), 'incident', incident),
    flavours,
  );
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
