import type { CheckSpec } from '../../checks/index.ts';
import { type FormattedVerdict, isPassed } from '../../checks/verdict.ts';
import { formatList } from '../../util/format-list.ts';
import { formatOutageDuration } from './format-outage.ts';
import type { Outage } from './outage.ts';
import type { MeasuredAnswers } from './predictions.ts';

// Pure functions that answer the questions of a prediction from what a drill has observed.

/** Compares the active node before a fault with the active nodes during it. Null means unknown. */
export function answerPlacement(
  before: string | null,
  during: readonly string[] | null,
): MeasuredAnswers['placement'] {
  if (before === null || during === null) return undefined;
  const [node] = during;
  if (node === undefined) return { choice: 'nowhere', evidence: `it ran on ${before} before` };
  if (during.length > 1) return { choice: 'several', evidence: formatList(during) };
  return node === before
    ? { choice: 'same', evidence: node }
    : { choice: 'other', evidence: `from ${before} to ${node}` };
}

export function answerOutage(
  outage: Pick<Outage, 'seconds' | 'longestSeconds' | 'recovered'> | null,
): MeasuredAnswers['outage'] {
  if (outage === null) return undefined;
  const evidence = formatOutageDuration(outage);
  if (!outage.recovered) return { choice: 'unending', evidence: `still down after ${evidence}` };
  if (outage.seconds < 3) return { choice: 'brief', evidence };
  if (outage.seconds <= 15) return { choice: 'short', evidence };
  return { choice: outage.seconds <= 60 ? 'medium' : 'long', evidence };
}

/**
 * Reads the answer from the checks that have the key `proves`. A failed check does not prove the
 * opposite, because the service may simply be down.
 * @param verdicts The verdicts of the checks that have run, in the same order.
 */
export function answerData(
  checks: readonly Pick<CheckSpec, 'proves'>[],
  verdicts: readonly FormattedVerdict[],
): MeasuredAnswers['data'] {
  const proofs = verdicts.filter((_, index) => checks[index]?.proves !== undefined);
  const loss = verdicts.find((_, index) => checks[index]?.proves === 'data-lost');
  const proof = loss ?? proofs[0];
  const isIncomplete = checks.slice(verdicts.length).some(({ proves }) => proves !== undefined);
  if (proof === undefined || isIncomplete || !proofs.every(isPassed)) return undefined;
  return { choice: loss === undefined ? 'kept' : 'lost', evidence: proof.expectation };
}
