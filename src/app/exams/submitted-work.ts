import { rmSync } from 'node:fs';
import { isUnknown } from '../../checks/verdict.ts';
import type { Lab } from '../../lab/state/lab.ts';
import { getUngradedMarker, hasStash } from '../../lab/state/stashes.ts';
import type { Emit } from '../../util/events.ts';
import type { ExamAttempt } from '../attempts/exam-attempt.ts';
import type { Session } from '../course/session.ts';
import { stashCheckpoint } from '../images/stash.ts';
import { internalCheckpoints } from '../lab/checkpoint-file.ts';

/** Names the stash that holds the submitted VMs of a part. Parts count from 1. */
export const getPartStash = (partNumber: number) => ({
  name: `part-${partNumber}`,
  checkpoint: internalCheckpoints.submitted,
});

/** Keeps the submitted VMs of a part. After a file system error, it emits a note and returns false. */
export function keepSubmittedWork(session: Session, partNumber: number, emit: Emit): boolean {
  try {
    stashCheckpoint(session, getPartStash(partNumber));
    return true;
  } catch (error) {
    if (!(error instanceof Error && 'syscall' in error)) throw error;
    const text = `halab cannot keep the VMs of part ${partNumber}, so you cannot inspect them after the exam. ${error.message}`;
    emit({ type: 'note', code: 'stash-failed', text });
    return false;
  }
}

/** Allows halab to delete the stash of each part whose criteria have all been checked. */
export function releaseGradedWork(lab: Lab, { parts }: ExamAttempt): void {
  for (const [index, { results }] of parts.entries())
    if (results !== null && !Object.values(results).some(isUnknown))
      rmSync(getUngradedMarker(lab, getPartStash(index + 1).name), { force: true });
}

/** A part of a finished exam whose tasks the learner has seen. */
export interface ReachedPart {
  /** The number of the part, from 1. */
  readonly part: number;
  readonly title: string;
  /** Whether halab still has the VMs that the learner submitted. */
  readonly canInspect: boolean;
}

export const listReachedParts = (lab: Lab, { parts }: ExamAttempt): ReachedPart[] =>
  parts
    .map(({ incident, objectives }, index) => ({
      part: index + 1,
      title: incident === null ? 'Build the cluster' : objectives.map(({ title }) => title).join(),
      canInspect: hasStash(lab, getPartStash(index + 1).name),
    }))
    .filter((_, index) => parts[index]?.startedAt !== null);
