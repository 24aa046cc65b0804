import { isFailed, type VerdictStatus } from '../../checks/verdict.ts';
import type { OutageExplanation } from '../../cluster/outage/phases.ts';
import type { Scenario } from '../../course/scenario/load.ts';
import type { FindingKind, ScenarioTrial } from '../../course/scenario/schema.ts';
import type { ActivePeriod } from '../../trial/activity.ts';
import type { Connection } from '../../trial/client/spec.ts';
import { excuseByLoad } from '../../trial/judge.ts';
import { formatList } from '../../util/format-list.ts';
import { findLongest, getSeconds, type Period, roundToTenths } from '../../util/period.ts';

/** A period in which the client was not served on at least one of its connections. */
export interface TrialOutage extends Period {
  /** True if the service was still down when the trial ended. */
  readonly isOpen: boolean;
  readonly failedRequests: number;
  /** The error of the last failed request, or "" if the requests only waited. */
  readonly error: string;
  readonly explanation: OutageExplanation | null;
}

interface StoredRecords {
  /** The lost records, each with the time of its acknowledgement. */
  readonly lost: readonly { readonly record: number; readonly at: number }[];
  /** See `RecordComparison.inconsistencies`. */
  readonly inconsistencies: readonly string[];
}

/** Returns what halab has read back, which is nothing if it has not. */
export const getRecords = ({ records }: Measurements): StoredRecords =>
  records !== null && typeof records === 'object' ? records : { lost: [], inconsistencies: [] };

/** What happened in a trial. Times are in seconds from its first step. */
export interface Measurements {
  readonly seconds: number;
  /** The steps of the trial, and the actions of the fence device. */
  readonly events: readonly {
    readonly at: number;
    readonly type: 'fault' | 'revert' | 'fence';
    readonly text: string;
  }[];
  /** The periods in which the service may be down. */
  readonly allowedStops: readonly Period[];
  readonly outages: readonly TrialOutage[];
  readonly connections: readonly { readonly name: Connection; readonly gaps: readonly Period[] }[];
  readonly activity: readonly ActivePeriod[];
  readonly requests: number;
  readonly failedRequests: number;
  /** Includes the requests before the first step, whose records can be lost too. */
  readonly acknowledged: number;
  /** Null if the client stores nothing. A string says why its records could not be read. */
  readonly records: StoredRecords | string | null;
  /** The fencings and resets that no fault justifies, each with its time. */
  readonly unjustifiedFencings: readonly string[];
  /** The pairs of nodes that have tried to fence each other through the ideal device. */
  readonly fenceRaces: readonly string[];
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
  /** The known limits of the trial that have not occurred. A `required` one fails the trial. */
  readonly absentLimits: readonly {
    readonly kinds: readonly FindingKind[];
    readonly required: boolean;
  }[];
}

/** The reports of two nodes can overtake each other by this much. */
const MIN_OVERLAP_SECONDS = 0.5;
/** A shorter outage counts towards `maxFailedPercent`, unless it is the longest after a step. */
const BRIEF_OUTAGE_SECONDS = 3;
/** Without a fault, one slow request is noise, but anything longer is a finding. */
const CONTROL_OUTAGE_SECONDS = 5;
/** A failback, or the outage that it causes, can be delayed by this long. */
export const FAILBACK_WATCH_SECONDS = 10;
/** How much the nodes' reports can lag behind the client's log. */
export const REPORT_DELAY_SECONDS = 3;

type Expectations = Scenario['expect'] & { readonly activeCount: number };

/** For each kind of finding, returns its message or null. */
const detectors: Record<
  FindingKind,
  (measured: Measurements, trial: ScenarioTrial, expect: Expectations) => string | null
> = {
  'lost-writes': describeLostWrites,
  'inconsistent-data': (measured) => getRecords(measured).inconsistencies.join(' ') || null,
  'two-active': describeOverlap,
  'fence-race': ({ fenceRaces: [pair] }) =>
    pair === undefined
      ? null
      : `${pair} tried to fence each other. Only the lab's ideal fence device left one of them running. Give one node a head start with a fencing delay.`,
  fencing: ({ unjustifiedFencings: texts }) =>
    texts.length === 0 ? null : `The faults do not justify this fencing: ${texts.join('; ')}.`,
  outage: describeLongOutage,
  'failed-requests': describeFailedRequests,
  'no-recovery': ({ recoveryProblem }, _, { maxRecoverySeconds }) =>
    recoveryProblem &&
    `The cluster did not recover after the faults ended, with a limit of ${maxRecoverySeconds} s. ${recoveryProblem}`,
  failback: describeFailback,
};

function describeLostWrites(measured: Measurements): string | null {
  const { lost } = getRecords(measured);
  const [first, last] = [lost[0], lost.at(-1)];
  if (first === undefined || last === undefined) return null;
  const which =
    first === last
      ? `the record ${first.record}, acknowledged at ${first.at} s`
      : `records from ${first.record} to ${last.record}, acknowledged between ${first.at} s and ${last.at} s`;
  return `The service lost ${lost.length} of ${measured.acknowledged} acknowledged writes: ${which}.`;
}

/** Adds up the periods in which too many nodes were active. */
function describeOverlap(
  { activity }: Measurements,
  { mayOverlap }: ScenarioTrial,
  { activeCount, maxOverlapSeconds }: Expectations,
): string | null {
  const times = [...new Set(activity.flatMap(({ from, until }) => [from, until]))].sort(
    (a, b) => a - b,
  );
  const overlaps = times.slice(1).flatMap((until, index) => {
    const from = times[index] ?? until;
    const nodes = activity.filter((period) => period.from <= from && until <= period.until);
    return nodes.length > activeCount ? { from, until, nodes: nodes.map(({ node }) => node) } : [];
  });
  const totalSeconds = sumSeconds(
    overlaps.filter((period) => getSeconds(period) >= MIN_OVERLAP_SECONDS),
  );
  if (mayOverlap || totalSeconds <= maxOverlapSeconds) return null;
  const nodes = formatList([...new Set(overlaps.flatMap((overlap) => overlap.nodes))].sort());
  return `${nodes} were active at once for ${totalSeconds} s, but maxOverlapSeconds is ${maxOverlapSeconds}.`;
}

const sumSeconds = (periods: readonly Period[]): number =>
  roundToTenths(periods.reduce((sum, period) => sum + getSeconds(period), 0));

/** Returns the outages without their parts in which the service may be down. */
const listJudgedOutages = ({ outages, allowedStops }: Measurements): TrialOutage[] =>
  outages.flatMap((outage) => {
    const stop = allowedStops.find(({ from, until }) => from < outage.until && outage.from < until);
    if (stop === undefined) return outage;
    return outage.from < stop.from ? { ...outage, until: stop.from } : [];
  });

/** Groups the judged outages by the step after which they began. */
function groupOutages(measured: Measurements): TrialOutage[][] {
  // The first request to fail may have been sent just before the step.
  const countSteps = ({ from }: Period): number =>
    measured.events.filter(({ type, at }) => type !== 'fence' && at <= from + 1).length;
  const outages = listJudgedOutages(measured);
  return [...new Set(outages.map(countSteps))].map((step) =>
    outages.filter((outage) => countSteps(outage) === step),
  );
}

/** Single failures between the outages would add up to little time, however many there are. */
function describeFailedRequests(measured: Measurements, _: ScenarioTrial, expect: Expectations) {
  const brief = groupOutages(measured)
    .flatMap((outages) => outages.filter((outage) => outage !== findLongest(outages)))
    .filter((outage) => getSeconds(outage) < BRIEF_OUTAGE_SECONDS);
  const count = brief.reduce((sum, { failedRequests }) => sum + failedRequests, 0);
  const percent = roundToTenths((100 * count) / measured.requests);
  if (brief.length < 2 || percent <= expect.maxFailedPercent) return null;
  return `${count} of ${measured.requests} requests (${percent}%) failed in brief interruptions, but maxFailedPercent is ${expect.maxFailedPercent}. The last error was: ${brief.findLast(({ error }) => error)?.error ?? 'unknown'}`;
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
  const outage = findLongest(listJudgedOutages(measured));
  if (outage === undefined) return null;
  if (getSeconds(outage) <= limitSeconds) return describeFlapping(measured, limitSeconds);
  const [only, ...others] = measured.connections.filter(({ gaps }) =>
    gaps.some((gap) => getSeconds(gap) > limitSeconds),
  );
  const scope =
    only && others.length === 0 && measured.connections.length > 1
      ? ` on ${only.name} connections`
      : '';
  const activeNodes = [...new Set(measured.activity.map(({ node }) => node))];
  return [
    `Requests${scope} failed or waited for ${getSeconds(outage)} s, but the limit is ${limitSeconds} s.`,
    outlastsFault(outage, measured) && 'They still failed when halab ended the step.',
    activeNodes.length === 1 && `Only ${activeNodes[0]} was ever active.`,
    outage.error && `The last error was: ${outage.error}`,
  ]
    .filter(Boolean)
    .join(' ');
}

/** Adds up the outages that begin between two steps. */
function describeFlapping(measured: Measurements, limitSeconds: number): string | null {
  const outages = groupOutages(measured).find((group) => sumSeconds(group) > limitSeconds);
  if (outages === undefined) return null;
  return `${outages.length} outages in a row added up to ${sumSeconds(outages)} s, but the limit is ${limitSeconds} s.`;
}

/**
 * A failback is a return of the service to the node that it has just left, with no new fault in
 * between. Every move breaks the open connections, so only new connections count.
 */
function describeFailback(
  { activity, events, connections, allowedStops }: Measurements,
  _: ScenarioTrial,
  { maxFailbackSeconds, activeCount }: Expectations,
) {
  if (allowedStops.length > 0 || activeCount > 1) return null;
  const moves = activity.filter(({ node }, index) => node !== activity[index - 1]?.node);
  for (const [index, back] of moves.entries()) {
    const away = moves[index - 1];
    const before = moves[index - 2];
    if (away === undefined || before?.node !== back.node) continue;
    // After a split brain, the service restarts on a node that it has never left.
    if (before.until - away.from > REPORT_DELAY_SECONDS) continue;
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
  { expect, active, limits: allLimits }: Pick<Scenario, 'expect' | 'active' | 'limits'>,
): TrialResult {
  const { trial, measurements } = run;
  if (measurements === null) return { ...run, status: 'error', findings: [], absentLimits: [] };
  const limits = allLimits.filter(({ trials }) => trials.includes(trial.id));
  const findings = (Object.keys(detectors) as FindingKind[]).flatMap((kind) => {
    const message = detectors[kind](measurements, trial, {
      ...expect,
      activeCount: active.count ?? 1,
    });
    const limit = limits.find(
      ({ findings: kinds, maxLostWrites = Number.POSITIVE_INFINITY }) =>
        kinds.includes(kind) &&
        (kind !== 'lost-writes' || getRecords(measurements).lost.length <= maxLostWrites),
    );
    return message === null ? [] : { kind, message, limit: limit?.reason ?? null };
  });
  const status = getStatus(findings, measurements);
  // Any other run may have ended too early to show a limit, or may lack the records.
  const absentLimits = (hasPassed({ status }) ? limits : [])
    .filter((limit) => findings.every(({ kind }) => !limit.findings.includes(kind)))
    .map(({ findings: kinds, required = false }) => ({ kinds, required }));
  const lacksLimit = absentLimits.some(({ required }) => required);
  return { ...run, findings, absentLimits, status: lacksLimit ? 'failed' : status };
}

export const hasPassed = ({ status }: Pick<TrialResult, 'status'>): boolean =>
  status === 'passed' || status === 'known limit';

/** A slow host can delay a cluster, but a safe cluster stays safe at any speed. */
const SAFETY_KINDS: readonly FindingKind[] = ['lost-writes', 'two-active'];

function getStatus(
  findings: readonly Finding[],
  { loadPerCore, records, stepError, stalledNodes }: Measurements,
): TrialResult['status'] {
  const failures = findings
    .filter(({ limit }) => limit === null)
    .map(({ kind }) => ({ status: 'failed' as const, permanent: SAFETY_KINDS.includes(kind) }));
  if (stepError?.status === 'failed') failures.push({ status: 'failed', permanent: false });
  if (failures.some((failure) => isFailed(excuseByLoad(failure, loadPerCore)))) return 'failed';
  if (failures.length > 0) return 'inconclusive';
  if (stepError !== null || typeof records === 'string') return 'error';
  if (stalledNodes.length > 0) return 'inconclusive';
  return findings.length > 0 ? 'known limit' : 'passed';
}
