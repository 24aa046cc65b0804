import { readLabOrStub } from '../../lab/state/lab.ts';
import { hasStash, listGradedStashes, listStashNames } from '../../lab/state/stashes.ts';
import type { Emit } from '../../util/events.ts';
import { isSavedByLearner, readCheckpointFile } from '../lab/checkpoint-file.ts';
import { readAttemptFile } from './attempt-file.ts';

/**
 * Returns the question to ask before a new incident or exam replaces a lab's VMs. Returns null if
 * the learner has no open incident, submitted exam VMs or checkpoint to lose.
 */
export function getDiscardQuestion(labName: string, emit: Emit): string | null {
  const lab = readLabOrStub(labName);
  const losses: string[] = [];
  const { attempt, exam } = readAttemptFile(lab, emit);
  if (attempt?.end === null) losses.push('the incident that you are working on');
  // After a learner has given up an exam, the VMs hold the current part until they are replaced.
  if (
    attempt === null &&
    exam?.parts.some((part) => part.startedAt !== null && part.results === null)
  )
    losses.push('your ungraded work in the last exam');
  const stashes = listStashNames(lab).filter((name) => hasStash(lab, name));
  const isGraded = stashes.every((name) => listGradedStashes(lab).includes(name));
  const ungraded = isGraded ? '' : ', including work that halab has not graded';
  if (stashes.length > 0) losses.push(`the VMs that you submitted in your last exam${ungraded}`);
  const names = readCheckpointFile(lab, emit)
    .filter(isSavedByLearner)
    .map(({ name }) => `"${name}"`);
  if (names.length > 0)
    losses.push(`your ${names.length === 1 ? 'checkpoint' : 'checkpoints'} ${names.join(', ')}`);
  return losses.length === 0 ? null : `Discard ${losses.join(', and ')}?`;
}
