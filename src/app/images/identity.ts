import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Flavour } from '../../course/model/flavours.ts';
import type { Course, Lesson } from '../../course/model/lesson.ts';
import { getPrerequisites } from '../../course/progress/progress.ts';
import { getCourseBox } from '../../lab/box/box.ts';
import { IMAGE_FORMAT } from '../../lab/image/manifest.ts';
import { findBestImage, type Image, listImages } from '../../lab/image/store.ts';
import { findCpuMismatch } from '../../lab/state/accelerator.ts';
import type { Lab } from '../../lab/state/lab.ts';
import { vagrantDir } from '../../util/paths.ts';
import { getLessonCheckpointName } from '../lab/checkpoint-file.ts';
import { findResetRoute } from '../tasks/reset-route.ts';

/** The tool that solves earlier lessons by default. pcs takes at least twice as long. */
export const defaultFlavour: Flavour = 'crmsh';

/** The start of a lesson. */
export interface LessonImageTarget {
  readonly course: Course;
  readonly lesson: Lesson;
  /** The tool whose solutions solve the lesson's prerequisites. */
  readonly flavour: Flavour;
}

/** Newly provisioned VMs, which are the same for all courses and scenarios with one topology. */
export const newMachines = { lesson: null } as const;

/** The state of the VMs that an image holds. */
export type ImageTarget = LessonImageTarget | typeof newMachines;

/** An image holds the start of a lesson, so a lesson without tasks stands for any other state. */
export const createEmptyLesson = (id: string, requires: readonly string[] = []): Lesson => ({
  ...{ id, title: id, requires, minutes: 1, machines: 2, start: null },
  ...{ entry: [], tasks: [], drills: [], takeaways: [], manPages: [] },
  text: { intro: '', tasks: {}, drills: {}, taskDebriefs: {}, drillDebriefs: {}, summary: '' },
});

/** Returns the name of a lab's box, even if the lab has not been started yet. */
export const getBoxName = ({ state }: Lab): string => state.box || getCourseBox(state).name;

/**
 * Returns a SHA-256 of everything that determines the contents of an image: the box, the topology,
 * and the scripts that run on the VMs. Names are not included, so courses that have their first
 * lessons in common share the images of those lessons.
 */
export function hashImageInputs(lab: Lab, target: ImageTarget): string {
  const inputs = [
    IMAGE_FORMAT,
    getBoxName(lab),
    readFileSync(join(vagrantDir, 'provision', 'machine.sh'), 'utf8'),
    [lab.machines, lab.state.cpus],
    target.lesson === null ? [] : listSolutions(target),
    target.lesson?.start?.steps ?? null,
  ];
  return createHash('sha256').update(JSON.stringify(inputs)).digest('hex');
}

const listSolutions = ({ course, lesson, flavour }: LessonImageTarget) =>
  getPrerequisites(course, lesson).map(({ start, tasks }) => [
    flavour,
    start?.steps,
    tasks.filter(({ exercise }) => !exercise).map(({ solution }) => solution),
  ]);

/** Returns whether an image was saved under a lab's accelerator, and on this CPU vendor. */
export const fitsAccelerator = (lab: Lab, { manifest }: Image): boolean =>
  findCpuMismatch(manifest.hardware, lab.state.accelerator) === null;

/** Returns the best image that holds the target state for a lab, or null if this host has none. */
export function findImage(lab: Lab, target: ImageTarget, images = listImages()): Image | null {
  return findBestImage(images, hashImageInputs(lab, target), lab.state.accelerator);
}

/** Returns whether a lab can be cloned without a build. */
export const hasImage = (lab: Lab, target: ImageTarget): boolean => findImage(lab, target) !== null;

/** An existing image, and the work that leads from it to another image. */
export interface BuildRoute {
  /** Null if Vagrant has to create the VMs first. */
  readonly parent: Image | null;
  readonly lessonsToSolve: readonly Lesson[];
}

/** Finds the image on this host from which the fewest lessons lead to the target. */
export function findBuildRoute(lab: Lab, target: ImageTarget, images = listImages()): BuildRoute {
  const base = findImage(lab, newMachines, images);
  if (target.lesson === null) return { parent: base, lessonsToSolve: [] };
  const { course, lesson } = target;
  // The image of a lesson holds the same state as its checkpoint, so a reset's rules apply.
  const imagesByCheckpoint = new Map(
    course.lessons.flatMap((candidate) => {
      const image = findImage(lab, { ...target, lesson: candidate }, images);
      return image === null ? [] : [[getLessonCheckpointName(candidate.id), image] as const];
    }),
  );
  const route = findResetRoute(course, lesson, [...imagesByCheckpoint.keys()]);
  const parent = imagesByCheckpoint.get(route.checkpoint ?? '') ?? base;
  return { parent, lessonsToSolve: omitRedundantLessons(route.lessonsToSolve, lesson) };
}

/** Omits each lesson that has only exercises, if the next lesson repeats its setup scripts. */
export const omitRedundantLessons = (lessons: readonly Lesson[], target: Lesson): Lesson[] =>
  lessons.filter(({ start, tasks }, index) => {
    const nextSteps = (lessons[index + 1] ?? target).start?.steps ?? [];
    const steps = start?.steps ?? [];
    const isRepeated = isDeepStrictEqual(steps, nextSteps.slice(0, steps.length));
    return !isRepeated || tasks.some(({ exercise }) => !exercise);
  });
