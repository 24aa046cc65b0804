import { formatMessage, type Message } from './messages.ts';

/**
 * `unknown` means that the check could not be evaluated: a machine that it needs is unreachable, a
 * command timed out, or output could not be parsed. It counts as neither a pass nor a failure.
 */
export type VerdictStatus = 'passed' | 'failed' | 'unknown';

/** What a check observed: a status, with the code and data of the evidence. */
export type CheckResult = Message & {
  readonly status: VerdictStatus;
  /** True if the configuration causes the failure, so waiting cannot fix it. */
  readonly permanent: boolean;
};

/** The result of one check. It is JSON-serialisable; `formatVerdict` adds the English. */
export type Verdict = CheckResult & {
  /** What the check requires. */
  readonly expected: Message;
};

/** A verdict with its English text, as shown to users and written to JSON output. */
export type FormattedVerdict = Verdict & {
  /** What the check requires, without a full stop: "Exactly one node has 192.168.56.100". */
  readonly expectation: string;
  /** What the check observed, in complete sentences, whatever the status. */
  readonly evidence: string;
};

const createCheckResult =
  (status: VerdictStatus, permanent = false) =>
  ({ code, data }: Message): CheckResult => ({ status, code, data, permanent });

/** Reports that the check's requirement is met. */
export const passed = createCheckResult('passed');

/** Reports a failure in the current state of the cluster, which may go away without any action. */
export const failed = createCheckResult('failed');

/** Reports a permanent failure: the configuration is wrong, so waiting cannot fix it. */
export const misconfigured = createCheckResult('failed', true);

/** Reports that the state that the check needs could not be read. */
export const unknown = createCheckResult('unknown');

/** Reports that the check cannot be evaluated, and that another poll would not change that. */
export const undecidable = createCheckResult('unknown', true);

/** Returns true if a check result has the status "failed". Returns false for "unknown". */
export const isFailed = ({ status }: Pick<CheckResult, 'status'>): boolean => status === 'failed';

/** Returns true if a check result has the status "unknown". */
export const isUnknown = ({ status }: Pick<CheckResult, 'status'>): boolean => status === 'unknown';

/** Returns true if at least one result is unknown, and none has failed. */
export const isUndecided = (results: readonly Pick<CheckResult, 'status'>[]): boolean =>
  findWorst(results)?.status === 'unknown';

/**
 * Returns true if a check result has the status "passed". Returns false for "failed" and "unknown".
 */
export const isPassed = ({ status }: Pick<CheckResult, 'status'>): boolean => status === 'passed';

/**
 * Returns the first failed result, or else the first unknown one. A failure takes precedence, because
 * it rests on evidence, so the unknown results cannot change the outcome.
 */
export const findWorst = <T extends Pick<CheckResult, 'status'>>(
  results: readonly T[],
): T | undefined => results.find(isFailed) ?? results.find(isUnknown);

/**
 * Returns true if the value is a check result. Lookups such as `getClusterView` return
 * either the requested value or a result that explains why it is unavailable.
 */
export const isCheckResult = (value: object): value is CheckResult => 'code' in value;

/**
 * Returns a copy of a verdict with two English texts added: `expectation` (what the check requires)
 * and `evidence` (what it observed).
 * @param labName The lab to name in any halab command that the texts suggest.
 */
export function formatVerdict(verdict: Verdict, labName: string): FormattedVerdict {
  return {
    ...verdict,
    expectation: formatMessage(verdict.expected, labName),
    evidence: formatMessage(verdict, labName),
  };
}
