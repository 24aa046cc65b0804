import { isChallenge } from '../../course/model/challenge.ts';
import type { Lesson, Task } from '../../course/model/lesson.ts';
import { markTaskDone } from '../../course/progress/progress.ts';
import { logEvent } from '../../lab/state/event-log.ts';
import { findPendingRestore, readLab } from '../../lab/state/lab.ts';
import { abortOn } from '../../trial/cluster-handle.ts';
import { evaluateTask, type SettleOptions, type SettleResult } from '../../trial/settle.ts';
import { ExitCode, HalabError, usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import type { Session } from '../course/session.ts';
import { assertAllowed } from '../lab/allowed-actions.ts';

interface CheckOptions extends Pick<SettleOptions, 'onWait' | 'signal'> {
  /**
   * Ignores the task's timeout and stops after two polls, or after one if an idle cluster fails.
   */
  readonly noWait?: boolean;
}

/** An interrupted check must not be reported as failed, because it might have passed later. */
const createInterruptedError = ({ lab }: Session): HalabError =>
  new HalabError('The check was interrupted before it had a result. Your progress is unchanged.', {
    next: `Run the check again: ${halabCommand(lab.state.name, 'check')}`,
    exitCode: ExitCode.interrupted,
  });

/** @throws HalabError (exit 2) if the VMs hold something other than the work on this task. */
function assertCanCheck(session: Session, lesson: Lesson, task: Task): void {
  const labName = session.lab.state.name;
  const { challenge } = session.progress();
  assertAllowed(labName, challenge?.lesson === lesson.id ? 'work-on-challenge' : 'work-on-course');
  if (isChallenge(task) && (challenge === undefined || challenge.phase === 'changing'))
    throw usageError(
      'The challenge has ended, so halab cannot check it.',
      `Start it again: ${halabCommand(labName, 'challenge start')}`,
    );
  if (findPendingRestore(readLab(labName).state) !== null)
    throw usageError(
      'The check has no result, because another command is testing or restoring the VMs.',
      `Wait for that command, then run: ${halabCommand(labName, 'check')}`,
    );
}

/**
 * Evaluates a task, logs each verdict as a lab event, and marks the task as done if it passes.
 * @throws HalabError if the VMs are in use for something else (exit 2), or the signal aborts before
 * there is a result (exit 130).
 */
export async function checkTask(
  session: Session,
  lesson: Lesson,
  task: Task,
  options: CheckOptions = {},
): Promise<SettleResult> {
  assertCanCheck(session, lesson, task);
  const createError = () => createInterruptedError(session);
  const result = await evaluateTask(
    abortOn(session, options.signal, createError),
    options.noWait ? { ...task, timeoutSeconds: 0 } : task,
    options,
  );
  if (!result.passed) throwIfAborted(options.signal, createError);
  // A check takes no lock, so another command may have replaced the VMs meanwhile.
  assertCanCheck(session, lesson, task);
  for (const { expectation, status, code, data, evidence } of result.verdicts) {
    const of = { lesson: lesson.id, task: task.id };
    logEvent(session.lab.state.name, {
      type: 'evaluated',
      of,
      expectation,
      status,
      code,
      data,
      evidence,
    });
  }
  if (result.passed) {
    const evidence = result.verdicts.map((verdict) => verdict.evidence).join(' ');
    session.update((progress) => {
      const updated = markTaskDone(progress, lesson.id, task.id, evidence, new Date());
      return isChallenge(task) ? { ...updated, isChallengeSolved: true } : updated;
    });
  }
  return result;
}
