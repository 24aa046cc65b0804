import { earlyRejoinMessage } from '../checks/early-rejoin.ts';
import { getReachableMachines } from '../checks/machines.ts';
import { type Message, withRelated } from '../checks/messages.ts';
import { reportUnreadable } from '../checks/unknown.ts';
import {
  type CheckResult,
  type FormattedVerdict,
  failed,
  findWorst,
  formatVerdict,
  isFailed,
  isPassed,
  isUnknown,
  passed,
  type Verdict,
  type VerdictStatus,
} from '../checks/verdict.ts';
import { isSettled } from '../cluster/idle.ts';
import { describeOverload } from '../util/host-speed.ts';
import type { Evidence, StepEvidence } from './evidence.ts';
import { message } from './messages.ts';

export interface Judgement {
  readonly status: VerdictStatus;
  /** The verdicts of the trial itself. A known cause comes before its consequences. */
  readonly verdicts: readonly FormattedVerdict[];
  /** The verdicts of `measured`, after the overload rule. */
  readonly measured: readonly FormattedVerdict[];
  /** The verdicts of each step, in the order of `Evidence.steps`. */
  readonly steps: readonly StepVerdicts[];
  /** Says that the host's load has made a failure unknown. It is null otherwise. */
  readonly overload: string | null;
}

export interface StepVerdicts {
  /** The verdict on the step itself, if it has found anything apart from its checks. */
  readonly own: FormattedVerdict | null;
  /** See `StepOutcome.explainsChecks`. */
  readonly explainsChecks: boolean;
  readonly checks: readonly FormattedVerdict[];
}

/**
 * The overload rule. Load can delay a cluster, so it makes a failure unknown. A permanent failure,
 * such as a wrong configuration or lost data, counts at any load.
 */
export const excuseByLoad = <T extends Pick<CheckResult, 'status' | 'permanent'>>(
  result: T,
  loadPerCore: number,
): T =>
  isFailed(result) && !result.permanent && describeOverload(loadPerCore) !== null
    ? { ...result, status: 'unknown' }
    : result;

/**
 * Turns the evidence of a trial into verdicts. This function is pure.
 * @param measured Compare the client's measurements with the limits of a drill or a scenario.
 */
export function judgeTrial(
  evidence: Evidence,
  labName: string,
  measured: readonly Verdict[] = [],
): Judgement {
  let isExcused = false;
  const conclude = (verdict: Verdict, phase?: string): FormattedVerdict => {
    const final = formatVerdict(excuseByLoad(verdict, evidence.loadPerCore), labName);
    isExcused ||= final.status !== verdict.status;
    // A drill can expect opposite states in its two phases.
    return phase ? { ...final, expectation: `${phase}: ${final.expectation}` } : final;
  };
  const steps = evidence.steps.map((entry): StepVerdicts => {
    const phase = 'phase' in entry.step ? entry.step.phase : undefined;
    const own = judgeStep(entry, evidence);
    return {
      own: own && conclude(own, phase),
      explainsChecks: entry.explainsChecks === true,
      checks: judgeChecks(entry).map((verdict) => conclude(verdict, phase)),
    };
  });
  const verdicts = [
    ...judgeRejoins(evidence).map((verdict) => conclude(verdict)),
    ...steps.flatMap(({ own, checks }) => [...(own ? [own] : []), ...checks]),
    ...evidence.never.flatMap(judgeNever).map((verdict) => conclude(verdict)),
  ];
  const limits = measured.map((verdict) => conclude(verdict));
  const status = findWorst([...verdicts, ...limits])?.status ?? 'passed';
  const overload = isExcused ? describeOverload(evidence.loadPerCore) : null;
  return { status, verdicts, measured: limits, steps, overload };
}

function judgeStep(entry: StepEvidence, { journals }: Evidence): Verdict | null {
  const { result } = entry;
  if (result === undefined) return null;
  const { subject, node } = result.data;
  const line = journals
    .find(({ machine }) => machine === node)
    ?.text.split('\n')
    .find((text) => typeof subject === 'string' && text.includes(subject));
  const logLine = line === undefined ? null : message('trial.log-line', { line });
  return { ...withRelated(result, logLine), expected: describeGoal(entry) };
}

function describeGoal({ step, result, node }: StepEvidence): Message {
  if (result && isUnknown(result)) return message('trial.expected-completion');
  if (step.type !== 'expect') return message('trial.expected-step');
  const nodes = node ? [node] : (step.service?.candidates ?? (step.request && [step.request.from]));
  return nodes ? message('trial.expected-service', { nodes }) : message('trial.expected-settled');
}

/** Marks the failures that a slow host cannot explain as permanent. */
function judgeChecks(entry: StepEvidence): readonly Verdict[] {
  const { verdicts = [] } = entry;
  if (!isUndisturbed(entry) && !lacksOnlyData(entry)) return verdicts;
  return verdicts.map((verdict) => (isFailed(verdict) ? { ...verdict, permanent: true } : verdict));
}

/** Timing cannot affect an idle cluster that no step has touched, and in which nothing timed out. */
const isUndisturbed = ({ step, state }: StepEvidence): boolean =>
  step.type === 'check' &&
  state !== undefined &&
  isSettled(state) &&
  !getReachableMachines(state).some(({ pacemaker }) =>
    pacemaker?.failures.some(({ timedOut }) => timedOut),
  );

/** Missing data is a certain loss if everything else works. Otherwise the service may be down. */
function lacksOnlyData({ step, result, verdicts = [] }: StepEvidence): boolean {
  const checks = 'checks' in step ? (step.checks ?? []) : [];
  const others = verdicts.filter((_, index) => checks[index]?.proves !== 'data-kept');
  return result === undefined && others.length > 0 && others.every(isPassed);
}

/** The checks cannot show an early rejoin after a drill, because its repair starts Pacemaker. */
const judgeRejoins = ({ earlyRejoins }: Evidence): Verdict[] =>
  Object.entries(earlyRejoins).flatMap(([node, hasRejoinedEarly]) => {
    if (hasRejoinedEarly === false) return [];
    const result = hasRejoinedEarly
      ? failed(earlyRejoinMessage('rejoin.failed', { node }))
      : reportUnreadable({ machine: node, part: 'journal', reason: 'journalctl failed' });
    return { ...result, expected: earlyRejoinMessage('rejoin.expected', { node }) };
  });

/**
 * Judges a forbidden state by its verdict in each poll. One poll that shows the state is not
 * enough, because the nodes respond seconds apart, and a service that moves can appear on both.
 * An unknown poll neither proves nor disproves the state. Returns no verdict without a poll.
 */
export function judgeNever(polls: readonly Verdict[]): Verdict[] {
  const last = polls.at(-1);
  if (last === undefined) return [];
  const expected = message('trial.expected-never', { condition: last.expected });
  const decided = polls.filter((verdict) => !isUnknown(verdict));
  const seen = decided.find(
    (verdict, index) => isPassed(verdict) && decided[index - 1]?.status === 'passed',
  );
  if (seen !== undefined) return [{ ...failed(seen), permanent: true, expected }];
  const isOpen = isUnknown(last) && decided.at(-1)?.status !== 'failed';
  const avoided = passed(message('trial.never-seen', { polls: decided.length }));
  return [{ ...(isOpen ? last : avoided), expected }];
}
