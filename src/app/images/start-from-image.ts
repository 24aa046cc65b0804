import type { Flavour } from '../../course/model/flavours.ts';
import type { Lesson } from '../../course/model/lesson.ts';
import { chooseAccelerator } from '../../lab/lifecycle/accelerator.ts';
import { ensureBox } from '../../lab/lifecycle/box.ts';
import { getEngine } from '../../lab/lifecycle/step.ts';
import { type Lab, readLab, updateLab } from '../../lab/state/lab.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { createSession, type Session } from '../course/session.ts';
import { getLessonCheckpointName, writeCheckpointFile } from '../lab/checkpoint-file.ts';
import { readImageHealth } from '../lab/image-health.ts';
import { assertEntryChecksPass, hashLessonStart, type ImageSource } from '../tasks/reset.ts';
import { enforceImageBudget, getImageBudgetBytes } from './budget.ts';
import { ensureImage } from './build.ts';
import { assertCanClone, cloneImage } from './clone.ts';
import type { ImageContext } from './context.ts';
import { findBuildRoute, findImage, getBoxName, hasImage, type ImageTarget } from './identity.ts';

/**
 * Replaces a lab's VMs with clones of the target's image, and builds that image first if this host
 * has none. The image becomes the lab's checkpoint of the lesson.
 *
 * The lab counts as incomplete until `finish` has run, and `halab up` repeats an interrupted
 * attempt. The caller must hold the lab's lock.
 * @param finish Work that belongs to the same operation, such as updating the learner's progress.
 * @throws HalabError if the image cannot be built, or the clones fail the lesson's entry checks.
 */
export async function startFromImage(
  labName: string,
  target: ImageTarget,
  context: ImageContext,
  finish: (session: Session) => void = () => {},
): Promise<Session> {
  const { lesson } = target;
  const { emit, signal, handleDeps } = context;
  const current = readLab(labName);
  // Reject a damaged image before a working lab is marked as incomplete.
  const replacement = current.state.complete ? findImage(current, target) : null;
  if (replacement !== null) assertCanClone(current, replacement);
  // A clone may have no box. Build it while the lab still works, because that can fail offline.
  if (current.state.complete && findBuildRoute(current, target).parent === null)
    await ensureBox(current, context);
  const lab = await markPendingClone(current, lesson, context);
  let image = findImage(lab, target);
  if (image === null) {
    const text = `This host has no lab image for ${lesson === null ? 'new VMs' : `"${lesson.title}"`} yet. halab prepares one now. Later labs start from it in seconds.`;
    emit({ type: 'note', code: 'image-missing', text });
    image = await ensureImage(labName, target, context);
    enforceImageBudget([image], emit);
  }
  throwIfAborted(signal);
  const clone = await cloneImage(labName, image, context);
  const session = await createSession(clone.lab, emit, handleDeps);
  if (lesson !== null) {
    await assertEntryChecksPass(session, lesson, signal, { isIdle: true });
    const checkpoint = {
      ...readImageHealth(image),
      name: getLessonCheckpointName(lesson.id),
      lesson: lesson.id,
      lessonTitle: lesson.title,
      createdAt: new Date().toISOString(),
      builtFrom: hashLessonStart(session.course, lesson, lab.state.box),
      isImage: true,
    };
    writeCheckpointFile(lab, [checkpoint]);
  }
  finish(session);
  return createSession(
    updateLab(lab, { complete: true, pendingClone: undefined }),
    emit,
    handleDeps,
  );
}

/**
 * Records that a lab's VMs are about to be replaced, and chooses the box and the accelerator. An
 * image is identified by both.
 */
export async function markPendingClone(
  lab: Lab,
  lesson: Lesson | null,
  context: ImageContext,
): Promise<Lab> {
  // Report an invalid budget before a long build, not after it.
  getImageBudgetBytes();
  const boxedLab = updateLab(lab, { box: getBoxName(lab) });
  await chooseAccelerator(boxedLab, getEngine(boxedLab, context), context);
  // Restoring a checkpoint would leave the lab marked as incomplete, so a reset must not find one.
  writeCheckpointFile(lab, []);
  return updateLab(lab, {
    complete: false,
    pendingClone: { lesson: lesson?.id ?? null },
  });
}

/** Lets a reset use images. */
export function createImageSource(
  { lab, course }: Session,
  flavour: Flavour,
  context: ImageContext,
): ImageSource {
  return {
    hasImage: (lesson) => hasImage(lab, { course, lesson, flavour }),
    startFromImage: (lesson) =>
      startFromImage(lab.state.name, { course, lesson, flavour }, context),
  };
}
