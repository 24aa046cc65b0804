import type { Flavour } from '../../course/model/flavours.ts';
import type { Lesson } from '../../course/model/lesson.ts';
import { getStartedDependents, resetLessonProgress } from '../../course/progress/progress.ts';
import { ensureBox } from '../../lab/lifecycle/box.ts';
import { removeMachines } from '../../lab/lifecycle/tear-down.ts';
import { updateLab } from '../../lab/state/lab.ts';
import type { Emit } from '../../util/events.ts';
import { runLocally } from '../../util/local-runner.ts';
import { withLock } from '../../util/lock.ts';
import { announcePlan, describeTotal, type Plan } from '../../util/plan.ts';
import { deleteCheckpoints } from '../checkpoints/checkpoints.ts';
import type { Session } from '../course/session.ts';
import { createImageContext } from '../images/context.ts';
import { defaultFlavour, hasImage } from '../images/identity.ts';
import { listStartStages } from '../images/stages.ts';
import { createImageSource } from '../images/start-from-image.ts';
import { getLessonCheckpointName, isInternalName } from '../lab/checkpoint-file.ts';
import { bringUpMachines } from '../lifecycle/up.ts';
import { openSession } from '../saved-work/open.ts';
import { resetToLessonStart } from '../tasks/reset.ts';
import { findResetRoute, type ResetRoute, shouldCloneImage } from '../tasks/reset-route.ts';
import {
  createPlan,
  describeRestoreStage,
  listCreationStages,
  listReplayStages,
} from '../tasks/stages.ts';

/** Preview of a lesson reset, which the learner confirms before anything changes. */
export interface ResetPlan {
  /** One or two sentences that say what happens to the machines and how long it takes. */
  readonly summary: string;
  /** Lessons that depend on the lesson being reset and in which the learner has made progress. */
  readonly laterLessons: readonly Lesson[];
}

/**
 * Resets the VMs and the learner's progress to the start of a lesson, while holding the lab's lock.
 * If `forget` is true, this also clears the progress in later lessons that depend on this lesson.
 */
export async function resetLesson(
  session: Session,
  lesson: Lesson,
  options: { emit: Emit; signal: AbortSignal; flavour: Flavour; forget: boolean },
): Promise<void> {
  const { signal, flavour, forget } = options;
  const labName = session.lab.state.name;
  await withLock(labName, `resetting the VMs to the start of "${lesson.title}"`, async () => {
    const { emit } = announcePlan((await planReset(session, lesson, flavour)).plan, options);
    const imageContext = createImageContext({ emit, signal });
    const rebuild = async (): Promise<Session> => {
      // A clone may have no box. Build it while the lab still works, because that can fail offline.
      await ensureBox(session.lab, imageContext);
      await removeMachines(session.lab, runLocally);
      await bringUpMachines(updateLab(session.lab, { pendingClone: undefined }), { emit, signal });
      return openSession(labName, emit, { isLocked: true });
    };
    const images = createImageSource(session, flavour, imageContext);
    const resetOptions = { emit, signal, flavour, rebuild, images };
    const restored = await resetToLessonStart(session, lesson, resetOptions);
    updateLab(restored.lab, { savedWork: [] });
    restored.update((progress) =>
      resetLessonProgress(restored.course, progress, lesson, { forget, at: new Date() }),
    );
    const names = restored.registeredCheckpoints().map(({ name }) => name);
    await deleteCheckpoints(restored, names.filter(isInternalName));
  });
}

/**
 * Describes what a reset to the start of a lesson would do to the VMs, without changing anything.
 * Also lists the dependent lessons that the learner has already started.
 */
export async function previewReset(
  session: Session,
  lesson: Lesson,
  flavour = defaultFlavour,
): Promise<ResetPlan> {
  const { summary, plan } = await planReset(session, lesson, flavour);
  return {
    summary: `${summary} This takes ${describeTotal(plan)}.`,
    laterLessons: getStartedDependents(session.course, session.progress(), lesson),
  };
}

async function planReset(
  session: Session,
  lesson: Lesson,
  flavour: Flavour,
): Promise<{ summary: string; plan: Plan }> {
  const { lab, course } = session;
  const checkpoints = await session.checkpoints();
  const route = findResetRoute(
    course,
    lesson,
    checkpoints.map(({ name }) => name),
  );
  const isImageBuilt = hasImage(lab, { course, lesson, flavour });
  const isCloned = shouldCloneImage(lesson, route, checkpoints, isImageBuilt);
  const deleted = isCloned || route.checkpoint === null ? checkpoints.map(({ name }) => name) : [];
  const warning =
    deleted.length === 0 ? '' : ` These checkpoints will be deleted: ${deleted.join(', ')}.`;
  if (isCloned)
    return {
      summary: formatCloneSummary(lesson, isImageBuilt) + warning,
      plan: createPlan(lab, listStartStages(lab, [{ course, lesson, flavour }])),
    };
  const stages = route.checkpoint === null ? listCreationStages(lab) : [describeRestoreStage()];
  if (route.checkpoint !== getLessonCheckpointName(lesson.id))
    stages.push(...listReplayStages(route.lessonsToSolve, lesson, flavour));
  return { summary: formatResetSummary(lesson, route) + warning, plan: createPlan(lab, stages) };
}

function formatCloneSummary(lesson: Lesson, isImageBuilt: boolean): string {
  return [
    `All VMs will be replaced with clones of the lab image for the lesson "${lesson.title}".`,
    ...(isImageBuilt ? [] : ['halab first builds that image by solving the earlier lessons.']),
  ].join(' ');
}

function formatResetSummary(lesson: Lesson, { checkpoint, lessonsToSolve }: ResetRoute): string {
  if (checkpoint === getLessonCheckpointName(lesson.id))
    return `All VMs will be restored to their state at the start of the lesson "${lesson.title}".`;
  const firstStepSentence =
    checkpoint === null
      ? 'There is no checkpoint for this lesson or an earlier one, so all VMs will be recreated.'
      : `This lesson has no checkpoint yet, so all VMs will be restored to the earlier checkpoint "${checkpoint}".`;
  const lessonTitles = lessonsToSolve.map(({ title }) => `"${title}"`).join(' and ');
  const solutionsSentence =
    lessonTitles === ''
      ? ''
      : ` Then halab will solve these earlier lessons for you: ${lessonTitles}.`;
  return `${firstStepSentence}${solutionsSentence}`;
}
