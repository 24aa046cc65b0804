import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { Scenario } from '../../../course/scenario/load.ts';
import type { ScenarioTrial } from '../../../course/scenario/schema.ts';
import { ExitCode } from '../../../util/errors.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { evaluateTrial, hasPassed, type TrialResult, type TrialRun } from '../results.ts';

export type PendingRun = Pick<TrialRun, 'trial' | 'round'>;

/** The content of report.json, from which all other reports derive. */
export interface Report {
  readonly format: 1;
  readonly name: string;
  readonly title: string;
  /** A sentence about the fence device and the boots that the trials assume. */
  readonly hardware: string;
  /** When the cluster's image was built, and the packages of its first node. Null until known. */
  readonly image: { readonly createdAt: string; readonly packages: readonly string[] } | null;
  /** The command that runs the scenario in a spare lab. */
  readonly command: string;
  /** Whether the latest command asked to repeat the set-up. */
  readonly rebuild: boolean;
  /** When the latest run began, in ISO 8601. */
  readonly startedAt: string;
  /** A hash of the cluster, the client and the expectations. */
  readonly conditions: string;
  /** The ids of all trials of the scenario, in their order. */
  readonly plan: readonly string[];
  /** The trial id of each run that the latest command asked for. */
  readonly requested: readonly string[];
  /** The requested runs that have not finished. */
  readonly pending: readonly PendingRun[];
  /** Includes the results of earlier commands under the same conditions. */
  readonly results: readonly TrialResult[];
  /** Why the latest command could not run its trials, or null. */
  readonly error: string | null;
}

interface Request extends Pick<Report, 'conditions' | 'command' | 'rebuild'> {
  readonly trials: readonly ScenarioTrial[];
  readonly repeat: number;
  readonly labName: string;
}

/** Returns a trial as a report stores it: with the SHA-256 of each command, which may be secret. */
export const hideCommands = (trial: ScenarioTrial): ScenarioTrial => ({
  ...trial,
  steps: trial.steps.map((step) =>
    step.run ? { ...step, run: createHash('sha256').update(step.run).digest('hex') } : step,
  ),
});

/** Returns the command that restores the VMs which a trial has left in a lab. */
export const formatInspectCommand = (labName: string, { id }: ScenarioTrial): string =>
  halabCommand(labName, `checkpoint restore trial-${id}`);

/** Returns whether a lab holds the VMs that a run has left. */
export const isKeptIn = (labName: string, { trial, inspectCommand }: TrialRun): boolean =>
  inspectCommand === formatInspectCommand(labName, trial);

/** Returns a sentence about the fence device and the boots of a scenario's nodes. */
export function describeHardware({ fenceDevice, minBootSeconds }: Scenario): string {
  const { type, delaySeconds, sharesPower } = fenceDevice;
  const device =
    type === 'ideal'
      ? 'one ideal fence device, which never fails or lets two nodes fence each other,'
      : `a BMC for each node, which ${sharesPower ? 'can lose power with it' : 'has its own power supply'},`;
  const boots = minBootSeconds ? ` A boot takes at least ${minBootSeconds} s.` : '';
  return `The trials assume ${device} with a delay of ${delaySeconds} s.${boots}`;
}

/**
 * Returns the report at the start of a command. It keeps the previous results that are still valid,
 * so a repeat adds a run. It replaces only a run that has shown nothing. If the same request was
 * interrupted, the report continues it.
 */
export function startReport(
  scenario: Scenario,
  { trials, repeat, conditions, command, rebuild, labName }: Request,
  previous: Report | null,
): Report {
  const requested = trials.flatMap(({ id }) => Array<string>(repeat).fill(id));
  const isCurrent = ({ trial }: PendingRun): boolean =>
    scenario.trials.some((current) => isDeepStrictEqual(hideCommands(current), trial));
  const valid = previous?.conditions === conditions ? previous : null;
  const isResumed =
    isDeepStrictEqual(valid?.requested, requested) &&
    valid?.pending.length !== 0 &&
    valid?.pending.every(isCurrent) === true &&
    (valid.rebuild || !rebuild);
  const kept = rebuild && !isResumed ? null : valid;
  const earlier = (kept?.results ?? []).filter(isCurrent).map((result) => {
    // The new run replaces its lab, with the checkpoints.
    const inspectCommand = isKeptIn(labName, result) ? null : result.inspectCommand;
    // The known limits may have changed.
    return evaluateTrial({ ...result, inspectCommand }, scenario);
  });
  const isRedone = ({ trial, status, findings, measurements }: TrialResult): boolean =>
    requested.includes(trial.id) &&
    findings.length === 0 &&
    typeof measurements?.records !== 'string' &&
    (status === 'error' || (status === 'inconclusive' && !isResumed));
  const results = earlier.filter((result) => !isRedone(result));
  const listNewRuns = (trial: ScenarioTrial): PendingRun[] => {
    const rounds = results.flatMap((result) => (result.trial.id === trial.id ? result.round : []));
    const last = Math.max(0, ...rounds);
    return Array.from({ length: repeat }, (_, index) => ({ trial, round: last + index + 1 }));
  };
  const pending = isResumed
    ? [...earlier.filter(isRedone).map(({ trial, round }) => ({ trial, round })), ...valid.pending]
    : trials.map(hideCommands).flatMap(listNewRuns);
  return {
    format: 1,
    name: scenario.name,
    title: scenario.title,
    hardware: describeHardware(scenario),
    image: kept?.image ?? null,
    command,
    rebuild,
    startedAt: new Date().toISOString(),
    conditions,
    plan: scenario.trials.map(({ id }) => id),
    requested,
    pending,
    results,
    error: null,
  };
}

const isSameRun = (a: PendingRun, b: PendingRun): boolean =>
  a.trial.id === b.trial.id && a.round === b.round;

export const addResult = (report: Report, result: TrialResult): Report => ({
  ...report,
  pending: report.pending.filter((run) => !isSameRun(run, result)),
  results: [...report.results, result].sort(
    (a, b) =>
      report.plan.indexOf(a.trial.id) - report.plan.indexOf(b.trial.id) || a.round - b.round,
  ),
});

/** Leaves out the results of trials that the latest command did not ask for. */
export const selectRequested = (report: Report): Report => ({
  ...report,
  results: report.results.filter(({ trial }) => report.requested.includes(trial.id)),
});

/** Returns 1 if a trial failed. Otherwise returns 3 if a trial has no verdict, or else 0. */
export function getExitCode({ results }: Report): ExitCode {
  if (results.some(({ status }) => status === 'failed')) return ExitCode.failed;
  return results.every(hasPassed) ? ExitCode.success : ExitCode.error;
}
