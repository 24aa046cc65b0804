import { readLabOrStub } from '../../lab/state/lab.ts';
import { hasStash, listStashNames } from '../../lab/state/stashes.ts';
import type { Emit } from '../../util/events.ts';
import { isSavedByLearner, readCheckpointFile } from '../session/checkpoint-file.ts';
import { readAttemptFile } from './attempt-file.ts';

/**
 * Returns the question to ask before a new incident or exam replaces a lab's VMs. Returns null if
 * the learner has no open incident, submitted exam VMs or checkpoint to lose.
 */
export function getDiscardQuestion(labName: string, emit: Emit): string | null {
  const lab = readLabOrStub(labName);
  const losses: string[] = [];
  if (readAttemptFile(lab, emit).attempt?.end === null)
    losses.push('the incident that you are working on');
  if (listStashNames(lab).some((name) => hasStash(lab, name)))
    losses.push('the VMs that you submitted in your last exam');
  const names = readCheckpointFile(lab, emit)
    .filter(isSavedByLearner)
    .map(({ name }) => `"${name}"`);
  if (names.length > 0)
    losses.push(`your ${names.length === 1 ? 'checkpoint' : 'checkpoints'} ${names.join(', ')}`);
  return losses.length === 0 ? null : `Discard ${losses.join(', and ')}?`;
}
