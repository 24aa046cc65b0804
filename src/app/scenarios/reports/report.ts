import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { Scenario } from '../../../course/scenario/load.ts';
import type { ScenarioTrial } from '../../../course/scenario/schema.ts';
import { ExitCode } from '../../../util/errors.ts';
import { evaluateTrial, type TrialResult, type TrialRun } from '../results.ts';

export type PendingRun = Pick<TrialRun, 'trial' | 'round'>;

/** The content of report.json, from which all other reports derive. */
export interface Report {
  readonly format: 1;
  readonly name: string;
  readonly title: string;
  /** The command that runs the scenario. */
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
  /** Includes the results of earlier commands that ran other trials under the same conditions. */
  readonly results: readonly TrialResult[];
  /** Why the latest command could not run its trials, or null. */
  readonly error: string | null;
}

interface Request extends Pick<Report, 'conditions' | 'command' | 'rebuild'> {
  readonly trials: readonly ScenarioTrial[];
  readonly repeat: number;
}

/** Returns a trial as a report stores it: with the SHA-256 of each command, which may be secret. */
export const hideCommands = (trial: ScenarioTrial): ScenarioTrial => ({
  ...trial,
  steps: trial.steps.map((step) =>
    step.run ? { ...step, run: createHash('sha256').update(step.run).digest('hex') } : step,
  ),
});

/**
 * Returns the report at the start of a command. It keeps the previous results that are still valid,
 * except those of the requested trials. Those are kept only if the same request was interrupted.
 */
export function startReport(
  scenario: Scenario,
  { trials, repeat, conditions, command, rebuild }: Request,
  previous: Report | null,
): Report {
  const runs = trials
    .map(hideCommands)
    .flatMap((trial) =>
      Array.from({ length: repeat }, (_, index) => ({ trial, round: index + 1 })),
    );
  const requested = runs.map(({ trial }) => trial.id);
  const isResumed =
    isDeepStrictEqual(previous?.requested, requested) && previous?.pending.length !== 0;
  const isSameCluster = !rebuild || (isResumed && previous?.rebuild);
  const results = (isSameCluster && previous?.conditions === conditions ? previous.results : [])
    .filter(({ trial }) =>
      scenario.trials.some((current) => isDeepStrictEqual(hideCommands(current), trial)),
    )
    .filter(
      ({ trial, status }) => !requested.includes(trial.id) || (isResumed && status !== 'error'),
    )
    // The known limits may have changed, and the new run replaces the lab with its checkpoints.
    .map((result) => evaluateTrial({ ...result, inspectCommand: null }, scenario));
  return {
    format: 1,
    name: scenario.name,
    title: scenario.title,
    command,
    rebuild,
    startedAt: new Date().toISOString(),
    conditions,
    plan: scenario.trials.map(({ id }) => id),
    requested,
    pending: runs.filter((run) => !results.some((result) => isSameRun(result, run))),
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
  const statuses = results.map(({ status }) => status);
  if (statuses.includes('failed')) return ExitCode.failed;
  return statuses.includes('error') || statuses.includes('inconclusive')
    ? ExitCode.error
    : ExitCode.success;
}
