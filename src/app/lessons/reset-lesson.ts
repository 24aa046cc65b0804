import type { Flavour } from '../../course/flavours.ts';
import type { Lesson } from '../../course/lesson.ts';
import { getStartedDependents, resetLessonProgress } from '../../course/progress.ts';
import { readLab } from '../../lab/lab.ts';
import { withLock } from '../../lab/lock.ts';
import { removeMachines } from '../../lab/tear-down.ts';
import type { Emit } from '../../util/events.ts';
import { runLocally } from '../../util/local-runner.ts';
import type { ResetPlan } from '../lab-actions.ts';
import { startMachines } from '../lifecycle/up.ts';
import { getLessonCheckpointName } from '../session/checkpoint-file.ts';
import { openSession } from '../session/open.ts';
import { findResetRoute, resetToLessonStart } from '../session/reset.ts';
import type { Session } from '../session/session.ts';

/**
 * Resets the VMs and the learner's progress to the start of a lesson, while holding the lab's lock.
 * If `forget` is true, this also clears the progress in later lessons that depend on this lesson.
 */
export async function resetLesson(
  session: Session,
  lesson: Lesson,
  options: { emit: Emit; signal: AbortSignal; flavour: Flavour; forget: boolean },
): Promise<void> {
  const { emit, signal, flavour, forget } = options;
  const labName = session.lab.state.name;
  const rebuild = async (): Promise<Session> => {
    await removeMachines(session.lab, runLocally);
    await startMachines(readLab(labName), { emit, signal });
    return openSession(labName, emit, { isLocked: true });
  };
  await withLock(labName, `resetting the VMs to the start of "${lesson.title}"`, async () => {
    const restored = await resetToLessonStart(session, lesson, { emit, signal, flavour, rebuild });
    restored.update((progress) =>
      resetLessonProgress(restored.course, progress, lesson, { forget, at: new Date() }),
    );
  });
}

/**
 * Describes what a reset to the start of a lesson would do to the VMs, without changing anything.
 * Also lists the dependent lessons that the learner has already started.
 */
export async function previewReset(session: Session, lesson: Lesson): Promise<ResetPlan> {
  const { course } = session;
  const checkpointNames = (await session.checkpoints()).map(({ name }) => name);
  return {
    summary: formatResetSummary(lesson, findResetRoute(course, lesson, checkpointNames)),
    laterLessons: getStartedDependents(course, session.progress(), lesson),
  };
}

function formatResetSummary(
  lesson: Lesson,
  { checkpoint, lessonsToSolve }: ReturnType<typeof findResetRoute>,
): string {
  if (checkpoint === getLessonCheckpointName(lesson.id))
    return `All VMs will be restored to their state at the start of the lesson "${lesson.title}". This takes about ten seconds.`;
  const minutes = lessonsToSolve.length * 3 + (checkpoint === null ? 3 : 1);
  const firstStepSentence =
    checkpoint === null
      ? 'There is no checkpoint for this lesson or an earlier one, so all VMs will be recreated.'
      : `This lesson has no checkpoint yet, so all VMs will be restored to the earlier checkpoint "${checkpoint}".`;
  const lessonTitles = lessonsToSolve.map(({ title }) => `"${title}"`).join(' and ');
  const solutionsSentence =
    lessonTitles === ''
      ? ''
      : ` Then halab will solve these earlier lessons for you: ${lessonTitles}.`;
  return `${firstStepSentence}${solutionsSentence} With software emulation, the reset takes about ${minutes} minutes.`;
}
