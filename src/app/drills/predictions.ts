import type { VerdictStatus } from '../../checks/verdict.ts';
import type { Question } from '../../course/model/lesson.ts';

// The web page imports this module, so it must not depend on Node.

export interface Comparison {
  readonly question: string;
  readonly predicted: string;
  readonly observed: string;
  /** "passed" if the prediction was right. */
  readonly status: VerdictStatus;
}

/**
 * Puts the learner's choice beside the answer to a drill's question. The drill's checks are the
 * evidence for that answer, so it is unknown unless the drill has passed.
 */
export function comparePrediction(
  { text, answer }: Question,
  predicted: string,
  hasPassed: boolean,
): Comparison {
  if (!hasPassed) return { question: text, predicted, observed: 'Unknown', status: 'unknown' };
  const status = predicted === answer ? 'passed' : 'failed';
  return { question: text, predicted, observed: answer, status };
}
