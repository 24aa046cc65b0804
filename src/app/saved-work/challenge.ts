import type { Challenge, Lesson } from '../../course/model/lesson.ts';
import { pickChallenge } from '../../course/progress/challenge.ts';
import { abortOn } from '../../trial/cluster-handle.ts';
import { runStep } from '../../util/step.ts';
import type { Session } from '../course/session.ts';
import { runSteps } from '../tasks/solve.ts';
import { type LabContext, withLab, withSession } from './open.ts';
import { returnToWork, saveWork, setPhase } from './saved-work.ts';

/**
 * Starts a lesson's challenge.
 * @throws HalabError if the challenge cannot start now (exit 2), or the VMs fail (exit 3).
 */
export const startChallenge = (context: LabContext, lesson: Lesson): Promise<void> =>
  withSession(context, 'replace-saved-work', 'starting a challenge', (session) => {
    const { challenge } = pickChallenge(context.labName, session.course, session.progress(), [
      lesson,
    ]);
    return setUpChallenge(session, lesson, challenge, context);
  });

/** Restores the VMs to their state before the challenge, if a challenge occupies them. */
export const endChallenge = (context: LabContext): Promise<void> =>
  withLab(context, 'manage', 'ending a challenge', (handle) =>
    returnToWork(handle, 'challenge', context.emit),
  );

/**
 * Saves the VMs and runs a challenge's setup. The caller must hold the lab lock.
 * @throws HalabError if the save or a script fails, or the signal aborts. The VMs are restored.
 */
export async function setUpChallenge(
  session: Session,
  lesson: Lesson,
  { setup }: Challenge,
  { emit, signal }: Pick<LabContext, 'emit' | 'signal'>,
): Promise<void> {
  session.update((progress) => ({ ...progress, isChallengeSolved: false }));
  await saveWork(session, { reason: 'challenge', lesson: lesson.id }, emit);
  const title = 'Setting up the challenge';
  try {
    if (setup.length > 0)
      await runStep(emit, { step: 'challenge', title }, () =>
        runSteps(abortOn(session, signal), setup, title),
      );
  } catch (error) {
    await returnToWork(session, 'challenge', emit);
    throw error;
  }
  setPhase(session, 'challenge', 'open');
}
