import { join } from 'node:path';
import { readReport } from '../../src/app/scenarios/reports/files.ts';
import { formatOutage, listProblems } from '../../src/app/scenarios/reports/text.ts';
import { hasPassed, type TrialResult } from '../../src/app/scenarios/results.ts';
import type { SmokeResult } from '../../src/app/smoke/results.ts';
import { tryParseJson, tryReadText } from '../../src/util/read-file.ts';
import { getShortName, type Run, SMOKE_REPORT } from './plan.ts';
import type { Job, Outcome } from './records.ts';

/** How the commands of a run have ended. */
export interface Ending {
  /** The directory with their reports. */
  readonly dir: string;
  /** A sentence about the command that has failed, or null if all have succeeded. */
  readonly failure: string | null;
  /** True if the driver has stopped them. A job without a result then has not been attempted. */
  readonly isInterrupted: boolean;
  /** A sentence if the boots were too slow for a run at laptop speed, or else null. */
  readonly speedProblem: string | null;
}

const getFirstLine = (text: string): string => text.trim().split('\n')[0]?.slice(0, 300) ?? '';

function readSmokeOutcome({ dir, failure, isInterrupted }: Ending): Outcome | null {
  const report = tryParseJson(tryReadText(join(dir, SMOKE_REPORT)) ?? '');
  const { results = [] } = (report ?? {}) as { results?: SmokeResult[] };
  const failed = results.find(({ passed, isSkipped }) => !passed && !isSkipped);
  // The smoke test reports an interruption as a failure of its lab.
  if (isInterrupted && (failed === undefined || failed.name === 'runs to completion')) return null;
  if (failed) return { failure: getFirstLine(`${failed.name}: ${failed.detail}`) };
  if (results.length === 0) return { failure: failure ?? 'The smoke test has no results.' };
  const drills = results
    .filter(({ outageSeconds }) => outageSeconds !== undefined)
    .map(({ lesson, name, passed, detail, seconds, ...measured }) => measured);
  return { failure, ...(drills.length > 0 && { drills }) };
}

function toTrialOutcome(result: TrialResult): Outcome {
  const { status, findings, measurements } = result;
  const kinds = findings.map(({ kind }) => kind).join(', ');
  return {
    failure: hasPassed(result) ? null : getFirstLine(`${status}: ${listProblems(result)[0]}`),
    summary: status === 'passed' ? formatOutage(measurements) : `${status}${kinds && `: ${kinds}`}`,
  };
}

/** Returns the outcome of a job, or null if the run was interrupted before it had one. */
export function readOutcome({ report }: Pick<Run, 'report'>, job: Job, ending: Ending) {
  const outcome = ((): Outcome | null => {
    if (report === 'smoke') return readSmokeOutcome(ending);
    const scenario = report === 'scenario' ? readReport(ending.dir) : null;
    const result = scenario?.results.find(({ trial }) => trial.id === getShortName(job));
    if (result) return toTrialOutcome(result);
    if (ending.isInterrupted) return null;
    const missing = report === null ? null : 'The report has no result for this trial.';
    const failure = scenario?.error ?? ending.failure ?? missing;
    return { failure: failure && getFirstLine(failure) };
  })();
  // The speed explains the exit code better than the exit code does.
  const isOnlySlow = outcome && [null, ending.failure].includes(outcome.failure);
  return isOnlySlow && ending.speedProblem ? { failure: ending.speedProblem } : outcome;
}
