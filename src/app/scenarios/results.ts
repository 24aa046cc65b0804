import { isFailed, type VerdictStatus } from '../../checks/verdict.ts';
import type { OutageExplanation } from '../../cluster/outage/phases.ts';
import type { Scenario } from '../../course/scenario/load.ts';
import type { FindingKind, ScenarioTrial } from '../../course/scenario/schema.ts';
import type { ActivePeriod } from '../../trial/activity.ts';
import type { Connection } from '../../trial/client/spec.ts';
import { excuseByLoad } from '../../trial/judge.ts';
import { findLongest, getSeconds, type Period, roundToTenths } from '../../util/period.ts';

/** A period in which the client was not served on at least one of its connections. */
export interface TrialOutage extends Period {
  /** True if the service was still down when the trial ended. */
  readonly isOpen: boolean;
  /** The error of the last failed request, or "" if the requests only waited. */
  readonly error: string;
  readonly explanation: OutageExplanation | null;
}

/** What happened in a trial. Times are in seconds from its first step. */
export interface Measurements {
  readonly seconds: number;
  /** The steps of the trial, and the actions of the fence device. */
  readonly events: readonly {
    readonly at: number;
    readonly type: 'fault' | 'revert' | 'fence';
    readonly text: string;
  }[];
  readonly outages: readonly TrialOutage[];
  readonly connections: readonly { readonly name: Connection; readonly gaps: readonly Period[] }[];
  readonly activity: readonly ActivePeriod[];
  readonly acknowledged: number;
  /** Null if the client stores nothing, and "unknown" if its records could not be read. */
  readonly lostWrites: number | 'unknown' | null;
  /** Why the cluster had not recovered when the time was up, or null if it recovered. */
  readonly recoveryProblem: string | null;
  /** Why a step could not be carried out, or null. A command that has failed is "failed". */
  readonly stepError: { readonly status: VerdictStatus; readonly text: string } | null;
  /** The nodes whose state was unknown for a while, although they were running. */
  readonly stalledNodes: readonly string[];
  /** See `Evidence.loadPerCore`. */
  readonly loadPerCore: number;
}

/** One run of a trial. */
export interface TrialRun {
  readonly trial: ScenarioTrial;
  /** Counts the runs of the same trial, from 1. */
  readonly round: number;
  /** Null if the trial could not be carried out. `error` then says why. */
  readonly measurements: Measurements | null;
  readonly error: string | null;
  /** The duration of the run, including the restore of the VMs. */
  readonly seconds: number;
  /** The command that restores the VMs as the trial left them, or null if they were not kept. */
  readonly inspectCommand: string | null;
}

/** One way in which the cluster has failed a trial. */
export interface Finding {
  readonly kind: FindingKind;
  readonly message: string;
  /** The reason for which the scenario accepts the finding, or null if it does not. */
  readonly limit: string | null;
}

export const trialStatuses = ['passed', 'known limit', 'failed', 'inconclusive', 'error'] as const;

export interface TrialResult extends TrialRun {
  readonly status: (typeof trialStatuses)[number];
  readonly findings: readonly Finding[];
}

/**
 * A VRRP master that resumes from a pause keeps its address until the next advertisement, and each
 * node reports only once a second.
 */
const TOLERATED_OVERLAP_SECONDS = 3;
/** Without a fault, one slow request is noise, but anything longer is a finding. */
const CONTROL_OUTAGE_SECONDS = 5;
/** A failback, or the outage that it causes, can be delayed by this long. */
export const FAILBACK_WATCH_SECONDS = 10;
/** How much the nodes' reports can lag behind the client's log. */
const REPORT_DELAY_SECONDS = 3;

type Expectations = Scenario['expect'];

/** For each kind of finding, returns its message or null. */
const detectors: Record<
  FindingKind,
  (measured: Measurements, trial: ScenarioTrial, expect: Expectations) => string | null
> = {
  'lost-writes': ({ lostWrites, acknowledged }) =>
    typeof lostWrites === 'number' && lostWrites > 0
      ? `The service lost ${lostWrites} of ${acknowledged} acknowledged writes.`
      : null,
  'two-active': describeOverlap,
  outage: describeLongOutage,
  'no-recovery': ({ recoveryProblem }, _, { maxRecoverySeconds }) =>
    recoveryProblem &&
    `The cluster did not recover within ${maxRecoverySeconds} s after the faults ended. ${recoveryProblem}`,
  failback: describeFailback,
};

function describeOverlap({ activity }: Measurements): string | null {
  const overlap = findLongest(
    activity.flatMap((first, index) =>
      activity.slice(index + 1).map((second) => ({
        from: second.from,
        until: Math.min(first.until, second.until),
        nodes: `${first.node} and ${second.node}`,
      })),
    ),
  );
  if (overlap === undefined || getSeconds(overlap) <= TOLERATED_OVERLAP_SECONDS) return null;
  return `${overlap.nodes} were both active for ${getSeconds(overlap)} s.`;
}

/** A power-failure trial powers the standby nodes on again within this time. */
const BRIEF_FAULT_SECONDS = 3;

/** Returns whether an outage was still going on at a later step, such as a revert or a repair. */
export const outlastsFault = ({ from, until }: Period, { events }: Measurements): boolean =>
  events.some(({ type, at }) => type !== 'fence' && from + BRIEF_FAULT_SECONDS < at && at < until);

/** Returns the times of the steps that may have ended an outage, such as a repair with "run". */
export const listLaterStepTimes = ({ from }: Period, events: Measurements['events']): number[] =>
  events
    .filter(
      ({ type, at }) => type === 'revert' || (type === 'fault' && at > from + BRIEF_FAULT_SECONDS),
    )
    .map(({ at }) => at);

function describeLongOutage(
  measured: Measurements,
  trial: ScenarioTrial,
  { maxOutageSeconds }: Expectations,
) {
  const limitSeconds =
    trial.steps.length === 0
      ? Math.min(CONTROL_OUTAGE_SECONDS, maxOutageSeconds)
      : maxOutageSeconds;
  const outage = findLongest(measured.outages);
  if (trial.mayStop || outage === undefined) return null;
  if (getSeconds(outage) <= limitSeconds) return describeFlapping(measured, limitSeconds);
  const [only, ...others] = measured.connections.filter(({ gaps }) =>
    gaps.some((gap) => getSeconds(gap) > limitSeconds),
  );
  const scope =
    only && others.length === 0 && measured.connections.length > 1
      ? ` on ${only.name} connections`
      : '';
  return [
    `Requests${scope} failed or waited for ${getSeconds(outage)} s, but the limit is ${limitSeconds} s.`,
    outlastsFault(outage, measured) &&
      'They had not recovered when halab continued with the next step.',
    outage.error && `The last error was: ${outage.error}`,
  ]
    .filter(Boolean)
    .join(' ');
}

/** Adds up the outages that begin between two steps. */
function describeFlapping({ outages, events }: Measurements, limitSeconds: number): string | null {
  // The first request to fail may have been sent just before the step.
  const countSteps = ({ from }: Period): number =>
    events.filter(({ type, at }) => type !== 'fence' && at <= from + 1).length;
  for (const step of new Set(outages.map(countSteps))) {
    const lengths = outages.filter((outage) => countSteps(outage) === step).map(getSeconds);
    const totalSeconds = roundToTenths(lengths.reduce((sum, seconds) => sum + seconds));
    if (totalSeconds > limitSeconds)
      return `${lengths.length} outages in a row added up to ${totalSeconds} s, but the limit is ${limitSeconds} s.`;
  }
  return null;
}

/**
 * A failback is a return of the service to the node that it has just left, with no new fault in
 * between. Every move breaks the open connections, so only new connections count.
 */
function describeFailback(
  { activity, events, connections }: Measurements,
  trial: ScenarioTrial,
  { maxFailbackSeconds }: Expectations,
) {
  if (trial.mayStop) return null;
  const moves = activity.filter(({ node }, index) => node !== activity[index - 1]?.node);
  for (const [index, back] of moves.entries()) {
    const away = moves[index - 1];
    const before = moves[index - 2];
    if (away === undefined || before?.node !== back.node) continue;
    // After a split brain, the service restarts on a node that it has never left.
    if (before.until - away.from > TOLERATED_OVERLAP_SECONDS) continue;
    // A node that resumes from a pause reports itself as active, although nothing has moved.
    if (away.until > back.until) continue;
    if (events.some(({ type, at }) => type === 'fault' && away.from < at && at < back.from))
      continue;
    // A node that is still booting takes the service over long before it can report that.
    const movedAt = Math.min(away.until, back.from);
    const gap = findLongest(
      (connections[0]?.gaps ?? []).filter(
        ({ from, until }) =>
          from > away.from &&
          from < back.from + FAILBACK_WATCH_SECONDS &&
          until > movedAt - REPORT_DELAY_SECONDS,
      ),
    );
    if (gap !== undefined && getSeconds(gap) > maxFailbackSeconds)
      return `The service moved back to ${back.node}, which caused a second outage of ${getSeconds(gap)} s. The limit is ${maxFailbackSeconds} s.`;
  }
  return null;
}

/** Compares a trial's measurements with the scenario's expectations and known limits. */
export function evaluateTrial(
  run: TrialRun,
  { expect, limits }: Pick<Scenario, 'expect' | 'limits'>,
): TrialResult {
  const { trial, measurements } = run;
  if (measurements === null) return { ...run, status: 'error', findings: [] };
  const findings = (Object.keys(detectors) as FindingKind[]).flatMap((kind) => {
    const message = detectors[kind](measurements, trial, expect);
    const limit = limits.find(
      ({ trials, findings: kinds, maxLostWrites = Number.POSITIVE_INFINITY }) =>
        trials.includes(trial.id) &&
        kinds.includes(kind) &&
        (kind !== 'lost-writes' || Number(measurements.lostWrites) <= maxLostWrites),
    );
    return message === null ? [] : { kind, message, limit: limit?.reason ?? null };
  });
  return { ...run, findings, status: getStatus(findings, measurements) };
}

/** A slow host can delay a cluster, but a safe cluster stays safe at any speed. */
const SAFETY_KINDS: readonly FindingKind[] = ['lost-writes', 'two-active'];

function getStatus(
  findings: readonly Finding[],
  { loadPerCore, lostWrites, outages, stepError, stalledNodes }: Measurements,
) {
  const failures = findings
    .filter(({ limit }) => limit === null)
    .map(({ kind }) => ({ status: 'failed' as const, permanent: SAFETY_KINDS.includes(kind) }));
  if (stepError?.status === 'failed') failures.push({ status: 'failed', permanent: false });
  if (failures.some((failure) => isFailed(excuseByLoad(failure, loadPerCore)))) return 'failed';
  if (failures.length > 0) return 'inconclusive';
  if (stepError !== null || (lostWrites === 'unknown' && !outages.at(-1)?.isOpen)) return 'error';
  if (stalledNodes.length > 0) return 'inconclusive';
  return findings.length > 0 ? 'known limit' : 'passed';
}
