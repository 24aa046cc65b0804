import { formatBreakdown } from '../../../cluster/outage/phases.ts';
import { describeOverload } from '../../../util/host-speed.ts';
import { findLongest, getSeconds } from '../../../util/period.ts';
import { stripControlChars } from '../../../util/sanitize.ts';
import {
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

function formatLostWrites({ measurements }: TrialResult): string {
  const lost = measurements?.lostWrites ?? '-';
  return typeof lost === 'number' ? `${lost} of ${measurements?.acknowledged}` : lost;
}

export const tableHead = ['Trial', 'Result', 'Outage', 'Lost writes'];

export const formatRow = (result: TrialResult): string[] => [
  formatRunName(result),
  result.status,
  formatOutage(result.measurements),
  formatLostWrites(result),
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
export function formatTotals({ results, pending }: Report): string {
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
export function listProblems({ status, findings, error, measurements }: TrialResult): string[] {
  const paragraphs = [
    error ?? measurements?.stepError?.text,
    ...(measurements?.stalledNodes ?? []).map(
      (node) =>
        `For a while, ${node} did not report whether it was active. The node or the test under "active" was too slow.`,
    ),
    ...findings.map(({ kind, message }) => `${kind}: ${message}`),
    ...new Set(findings.map(({ limit }) => limit && `Known limit: ${limit}`)),
    measurements?.lostWrites === 'unknown' &&
      'The client could not read its records back, so writes may have been lost.',
    status === 'inconclusive' && describeOverload(measurements?.loadPerCore ?? 0),
  ];
  return paragraphs.flatMap((text) => (text ? stripControlChars(text) : []));
}

/** Lists the commands that help with a failed trial, each as a label and a command line. */
export function listCommands(
  { command }: Report,
  { trial, status, inspectCommand }: TrialResult,
): string[][] {
  if (status === 'passed' || status === 'known limit') return [];
  return [
    ...(inspectCommand === null ? [] : [['Inspect', inspectCommand]]),
    ['Repeat', `${command} --trial ${trial.id}`],
  ];
}
