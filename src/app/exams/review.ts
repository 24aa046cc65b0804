import type { Exam } from '../../course/model/exam.ts';
import type { Flavour } from '../../course/model/flavours.ts';
import { readLab } from '../../lab/state/lab.ts';
import { hasStash } from '../../lab/state/stashes.ts';
import { usageError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { withLock } from '../../util/lock.ts';
import { assertNoOpenExam } from '../attempts/attempt-file.ts';
import { createImageContext } from '../images/context.ts';
import { restoreStash } from '../images/stash.ts';
import type { PrepareOptions } from '../incidents/prepare.ts';
import { formatDebrief, formatSteps } from '../incidents/views.ts';
import { examCommand } from '../lab/incident-lab.ts';
import { loadPartContent, readExamAttempt } from './exams.ts';
import { getPartStash } from './submitted-work.ts';

// What a learner does after an exam: read the model answers, and inspect the submitted VMs. Parts
// count from 1.

/** @throws HalabError (exit 2) unless the exam is over and the learner has seen the part. */
function readReachedPart(labName: string, partNumber: number, emit: Emit) {
  assertNoOpenExam(labName, emit);
  const attempt = readExamAttempt(labName, emit);
  const part = attempt.parts[partNumber - 1];
  if (part?.startedAt != null) return { attempt, part };
  throw usageError(
    part === undefined
      ? `The exam has no part ${partNumber}.`
      : `You did not reach part ${partNumber}, so its incident stays hidden for your next attempt.`,
    `List the parts that you can review: ${examCommand(labName, 'report')}`,
  );
}

/**
 * Returns the model answer of a part in Markdown, with the values of the exam's seed.
 * @throws HalabError (exit 2) unless the exam is over and the learner has seen the part.
 */
export async function loadModelAnswer(
  labName: string,
  { part: partNumber, flavour }: { readonly part: number; readonly flavour: Flavour },
  emit: Emit,
): Promise<string> {
  const { attempt, part } = readReachedPart(labName, partNumber, emit);
  const content = await loadPartContent(labName, attempt, part);
  return 'ticket' in content ? formatDebrief(content, [flavour]) : formatSolution(content, flavour);
}

const formatSolution = ({ objectives, solution }: Exam, flavour: Flavour): string =>
  [
    '### The tasks',
    ...objectives.map(({ title, text }, index) => `**${index + 1}. ${title}.** ${text}`),
    ...formatSteps('One way to solve them', solution, [flavour]),
    'These commands begin with the VMs as you found them. Any other configuration that meets the requirements earns the same points.',
  ].join('\n\n');

/** @throws HalabError (exit 2) unless the exam is over and halab has the part's submitted VMs. */
export function assertCanInspect(labName: string, partNumber: number, emit: Emit): void {
  const { part } = readReachedPart(labName, partNumber, emit);
  if (hasStash(readLab(labName), getPartStash(partNumber).name)) return;
  throw usageError(
    part.results === null
      ? `Part ${partNumber} was not graded, and halab has no saved VMs for it.`
      : `halab no longer has the VMs of part ${partNumber}. It deletes them when another exam or incident starts, or after the grading if the disk is nearly full.`,
    `Read the model answer: ${examCommand(labName, `answer ${partNumber}`)}`,
  );
}

/**
 * Replaces the lab's VMs and checkpoints with the VMs of a part, as the learner submitted them.
 * @throws HalabError as `assertCanInspect` does, or if the lab is busy or the VMs do not start.
 */
export const inspectPart = (
  labName: string,
  partNumber: number,
  options: PrepareOptions,
): Promise<void> =>
  withLock(labName, 'restoring the VMs of an exam', async () => {
    assertCanInspect(labName, partNumber, options.emit);
    await restoreStash(readLab(labName), getPartStash(partNumber), createImageContext(options));
  });
