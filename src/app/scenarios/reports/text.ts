import { formatBreakdown } from '../../../cluster/outage/phases.ts';
import { describeOverload } from '../../../util/host-speed.ts';
import { findLongest, getSeconds } from '../../../util/period.ts';
import { stripControlChars } from '../../../util/sanitize.ts';
import {
  hasPassed,
  type Measurements,
  outlastsFault,
  type TrialOutage,
  type TrialResult,
  trialStatuses,
} from '../results.ts';
import type { PendingRun, Report } from './report.ts';

// The texts that all report formats share.

export const formatRunName = ({ trial, round }: PendingRun): string =>
  round === 1 ? trial.id : `${trial.id} (run ${round})`;

/**
 * Formats the longest outage. An outage that lasted as long as the fault is "stopped", because its
 * length only shows how long halab waited.
 */
export function formatOutage(measurements: Measurements | null): string {
  if (measurements === null) return '-';
  const outage = findLongest(measurements.outages);
  if (outage === undefined) return 'none';
  return outage.isOpen || outlastsFault(outage, measurements)
    ? 'stopped'
    : `${getSeconds(outage).toFixed(1)} s`;
}

/** Returns a heading such as "Outage at 0.3 s, for 4.6 s". */
export const formatOutageTitle = (outage: TrialOutage): string =>
  `Outage at ${outage.from} s, ${outage.isOpen ? 'until the end of the trial' : `for ${getSeconds(outage)} s`}`;

function formatLostWrites(measurements: Measurements | null): string {
  if (measurements === null || measurements.records === null) return '-';
  if (typeof measurements.records === 'string') return 'unknown';
  return `${measurements.records.lost.length} of ${measurements.acknowledged}`;
}

const formatFailedShare = (measurements: Measurements | null): string =>
  measurements?.requests
    ? `${((100 * measurements.failedRequests) / measurements.requests).toFixed(1)}%`
    : '-';

/** The worst run of a trial. Its `verdict` covers all runs, as in "failed in 1 of 3". */
export interface TrialSummary extends TrialResult {
  readonly verdict: string;
}

const WORST_FIRST = ['failed', 'error', 'inconclusive', 'known limit', 'passed'];

export const summarizeTrials = ({ results }: Pick<Report, 'results'>): TrialSummary[] =>
  [...new Set(results.map(({ trial }) => trial.id))].flatMap((id) => {
    const runs = results.filter(({ trial }) => trial.id === id);
    const getRank = ({ status }: TrialResult): number => WORST_FIRST.indexOf(status);
    const [worst] = runs.toSorted((a, b) => getRank(a) - getRank(b));
    const count = runs.filter(({ status }) => status === worst?.status).length;
    const share = runs.length === 1 ? '' : ` in ${count} of ${runs.length}`;
    return worst ? { ...worst, verdict: `${worst.status}${share}` } : [];
  });

export const tableHead = ['Trial', 'Result', 'Outage', 'Failed', 'Lost writes'];

export const formatRow = ({ trial, verdict, measurements }: TrialSummary): string[] => [
  trial.id,
  verdict,
  formatOutage(measurements),
  formatFailedShare(measurements),
  formatLostWrites(measurements),
];

/** Formats the phases of a trial's longest outage, or returns "" if they are unknown. */
export function formatPhases({ measurements }: TrialResult): string {
  const parts = findLongest(measurements?.outages ?? [])?.explanation?.parts;
  return parts === undefined || formatOutage(measurements) === 'stopped'
    ? ''
    : formatBreakdown(parts);
}

/** Returns a phrase such as "passed, outage: 3.4 s" or "failed (lost-writes)". */
export function summarizeResult({ status, findings, measurements, error }: TrialResult): string {
  if (error !== null) return stripControlChars(error);
  if (findings.length > 0) return `${status} (${findings.map(({ kind }) => kind).join(', ')})`;
  return `${status}, outage: ${formatOutage(measurements)}`;
}

/** Returns a line such as "14 passed, 1 known limit, 0 failed". */
export function formatTotals(report: Report): string {
  const [results, { pending }] = [summarizeTrials(report), report];
  const totals = trialStatuses.flatMap((status) => {
    const count = results.filter((result) => result.status === status).length;
    const plural = count > 1 && (status === 'known limit' || status === 'error') ? 's' : '';
    return count > 0 || status === 'passed' || status === 'failed'
      ? `${count} ${status}${plural}`
      : [];
  });
  return [...totals, ...(pending.length === 0 ? [] : [`${pending.length} not run`])].join(', ');
}

/** Lists the paragraphs that say why a trial has not simply passed. */
export function listProblems(result: TrialResult): string[] {
  const { status, findings, absentLimits, error, measurements } = result;
  const paragraphs = [
    error ?? measurements?.stepError?.text,
    ...(measurements?.stalledNodes ?? []).map(
      (node) =>
        `For a while, ${node} did not report whether it was active. The node or the test under "active" was too slow.`,
    ),
    ...findings.map(({ kind, message }) => `${kind}: ${message}`),
    ...new Set(findings.map(({ limit }) => limit && `Known limit: ${limit}`)),
    ...absentLimits.map(({ kinds }) => `The known limit (${kinds.join(', ')}) did not occur.`),
    typeof measurements?.records === 'string' &&
      `Writes may have been lost. ${measurements.records}${measurements.recoveryProblem ? ' If the cluster needs help to return, give the commands under "repair".' : ''}`,
    status === 'inconclusive' && describeOverload(measurements?.loadPerCore ?? 0),
  ];
  return paragraphs.flatMap((text) => (text ? stripControlChars(text) : []));
}

/** Returns whether a run has anything to explain. */
export const needsExplanation = ({ status, absentLimits }: TrialResult): boolean =>
  status !== 'passed' || absentLimits.length > 0;

/** Lists the commands that help with a failed trial, each as a label and a command line. */
export function listCommands(
  { command }: Report,
  { trial, status, inspectCommand }: TrialResult,
): string[][] {
  if (hasPassed({ status })) return [];
  return [
    ...(inspectCommand === null ? [] : [['Inspect', inspectCommand]]),
    ['Repeat', `${command} --trial ${trial.id}`],
  ];
}
