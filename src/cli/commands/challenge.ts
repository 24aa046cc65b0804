import { openCourseState } from '../../app/course/course-state.ts';
import { assertCourseLab } from '../../app/lab/incident-lab.ts';
import { messages } from '../../app/live/messages.ts';
import { endChallenge, startChallenge } from '../../app/saved-work/challenge.ts';
import { pickChallenge } from '../../course/progress/challenge.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { type GlobalOptions, getLabName, print } from '../context.ts';
import { createInterruptSignal } from '../interrupt.ts';
import { requireConsent } from '../require-consent.ts';
import { withProgress } from '../with-progress.ts';
import { printNextStep } from './learn.ts';

/** Starts the challenge of the lesson that the learner has just finished, and prints its text. */
export async function runChallengeStartCommand(global: GlobalOptions): Promise<void> {
  const labName = getLabName(global);
  assertCourseLab(labName);
  const courseState = await openCourseState(labName);
  const { lesson } = pickChallenge(labName, courseState.course, courseState.progress());
  const signal = createInterruptSignal();
  await withProgress({ labName }, (emit) => startChallenge({ labName, emit, signal }, lesson));
  printNextStep(labName, courseState, lesson);
}

/** Restores the VMs to their state before the challenge. An unsolved challenge needs consent. */
export async function runChallengeEndCommand(global: GlobalOptions): Promise<void> {
  const labName = getLabName(global);
  assertCourseLab(labName);
  const { challenge } = (await openCourseState(labName)).progress();
  if (challenge === undefined) {
    print('No challenge is in progress.');
    return;
  }
  if (challenge.phase === 'open')
    await requireConsent(
      global,
      messages.challenge.confirmEnd,
      halabCommand(labName, 'challenge end --yes'),
    );
  await withProgress({ labName }, (emit) => endChallenge({ labName, emit }));
  print(`The challenge has ended. To continue: ${halabCommand(labName, 'learn')}`);
}
