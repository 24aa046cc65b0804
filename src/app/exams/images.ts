import type { Exam } from '../../course/model/exam.ts';
import { reserveImage } from '../../lab/image/store.ts';
import { type Lab, readLab } from '../../lab/state/lab.ts';
import { loadCourseFor } from '../attempts/catalog.ts';
import { enforceImageBudget } from '../images/budget.ts';
import { ensureImage } from '../images/build.ts';
import { createImageContext } from '../images/context.ts';
import { findBuildRoute, findImage, type ImageTarget } from '../images/identity.ts';
import { markPendingClone } from '../images/start-from-image.ts';
import {
  buildImageTarget,
  describeExamStart,
  describeStart,
  type PrepareOptions,
  switchCourse,
} from '../incidents/prepare.ts';
import { ensureHostReady } from '../lab/preflight.ts';

/** Lists the lab images from which the parts of an exam start. Parts may share an image. */
export async function listExamTargets(lab: Lab, exam: Exam): Promise<ImageTarget[]> {
  const course = await loadCourseFor(lab, exam.course);
  return [
    describeExamStart(lab, exam),
    ...exam.incidents.map(({ incident }) => describeStart(lab, incident)),
  ].map((start) => buildImageTarget(course, start));
}

/**
 * Reserves the images of the targets for a lab. Missing images are built on the lab's VMs, which
 * are removed afterwards. The caller must hold the lab's lock.
 * @param planned The lab as it will be with the exam's course.
 * @throws HalabError if the host cannot run the lab, or a build fails or is interrupted.
 */
export async function buildAndReserveImages(
  planned: Lab,
  targets: readonly ImageTarget[],
  options: PrepareOptions,
): Promise<void> {
  const { name, course } = planned.state;
  const missing: ImageTarget[] = [];
  for (const target of targets) {
    const image = findImage(planned, target);
    if (image === null) missing.push(target);
    else reserveImage(planned, image);
  }
  if (missing.length === 0) return;
  const needsBox = missing.some((target) => findBuildRoute(planned, target).parent === null);
  await ensureHostReady(planned, { ...options, needsBox });
  const context = createImageContext(options);
  await markPendingClone(await switchCourse(readLab(name), course, context), null, context);
  for (const target of missing) reserveImage(planned, await ensureImage(name, target, context));
  enforceImageBudget([], options.emit);
}
