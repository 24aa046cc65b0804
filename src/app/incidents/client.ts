import type { CheckSpec } from '../../checks/index.ts';
import type { IncidentCluster } from '../../course/model/incident.ts';
import type { SolutionStep } from '../../course/model/lesson.ts';
import type { Shell } from '../../lab/state/machine.ts';
import { buildInstallScript } from '../../trial/client/client.ts';
import { findGaps, mergeGaps, parseSamples, type Sample } from '../../trial/client/samples.ts';
import type { ClientSpec } from '../../trial/client/spec.ts';
import { loadShellScript } from '../../util/shell-script.ts';
import type { Attempt } from '../attempts/attempt-file.ts';

// A client outside the cluster writes a record to the service every two seconds. Its log shows whether
// the service works, how long it was down, and which records it must still have.

export const CLIENT_LOG = '/var/log/client.log';

const CLIENT_DIR = '/usr/local/lib/client';

/** The client shares the CPU with the learner, so it sends few requests and allows slow ones. */
const timing = { pauseSeconds: 2, lateSeconds: 8 };

/** Returns the step that installs the client of a cluster. */
export function buildClientSetup({ client, clientMachine }: IncidentCluster): SolutionStep {
  const { write: target, read } = client;
  const spec: ClientSpec = { kind: 'write', target, read, connections: ['new'], ...timing };
  const enable = loadShellScript('app/incidents/scripts/enable-client.sh', {
    log_file: CLIENT_LOG,
  });
  return { on: [clientMachine], run: buildInstallScript(spec, CLIENT_DIR) + enable };
}

const buildClientCheck = (
  machine: string,
  description: string,
  run: string,
  matches?: string,
): CheckSpec => ({
  command: { description, on: machine, run, exit: 0, matches },
});

/** Returns the script that prints "lost COUNT" for an installed client. */
export const loadCountScript = (dir = CLIENT_DIR, logFile = CLIENT_LOG): string =>
  loadShellScript('app/incidents/scripts/count-lost-records.sh', { dir, log_file: logFile });

const IS_RUNNING_SCRIPT = 'systemctl is-active client';

export const isClientRunning = async (shell: Shell, machine: string): Promise<boolean> =>
  (await shell.runAsRoot(machine, IS_RUNNING_SCRIPT)).exitCode === 0;

/** Returns true only if systemd answers that the client is inactive (3) or has no unit (4). */
export async function isClientStopped(shell: Shell, machine: string): Promise<boolean> {
  const { exitCode } = await shell.runAsRoot(machine, IS_RUNNING_SCRIPT);
  return exitCode === 3 || exitCode === 4;
}

export const buildRunningCheck = (machine: string): CheckSpec =>
  buildClientCheck(machine, 'The client is running', IS_RUNNING_SCRIPT);

export const buildServedCheck = (machine: string): CheckSpec =>
  buildClientCheck(
    machine,
    'The service acknowledges the records of the client',
    loadShellScript('app/incidents/scripts/check-served.sh'),
  );

export const buildRecordsCheck = (machine: string): CheckSpec => ({
  ...buildClientCheck(
    machine,
    'The service has every acknowledged record',
    loadCountScript(),
    '^lost 0$',
  ),
  proves: 'data-kept',
});

/** A period in which the client was not served. `from` and `until` are ISO 8601 timestamps. */
export interface ClientOutage {
  readonly from: string;
  readonly until: string;
  /** Excludes any time that the VMs spent in a snapshot. */
  readonly seconds: number;
}

/** What the client has experienced. A field is null if it could not be read. */
export interface ClientReport {
  readonly outages: readonly ClientOutage[] | null;
  readonly lostRecords: number | null;
}

/** The time for which the learner is responsible. All values are ISO 8601 timestamps. */
type RepairTime = Pick<Attempt, 'startedAt' | 'gradingPeriods'> & { readonly endedAt: string };

/** Reads the client's outages during a repair, and counts its lost records. */
export async function readClientReport(
  shell: Shell,
  machine: string,
  repairTime: RepairTime,
): Promise<ClientReport> {
  const [log, count] = await Promise.all([
    shell.runAsRoot(machine, `cat ${CLIENT_LOG}`),
    shell.runAsRoot(machine, loadCountScript()),
  ]);
  const lost = /^lost (\d+)$/m.exec(count.stdout)?.[1];
  return {
    outages: log.exitCode === 0 ? parseOutages(log.stdout, repairTime) : null,
    lostRecords: lost === undefined ? null : Number(lost),
  };
}

/**
 * Merges the failed and slow requests in the client's log into outages. Time that halab spent on
 * grading is left out, because its checks can slow the service down.
 */
export function parseOutages(log: string, repairTime: RepairTime): ClientOutage[] {
  const samples = parseSamples(log);
  const gaps = findGaps(samples, timing, samples.at(-1)?.at ?? 0);
  return mergeGaps(gaps, 2 * timing.pauseSeconds).flatMap(({ lost }) => {
    const parts = lost
      .map((sample) => clipSample(sample, repairTime))
      .filter(({ durationMs }) => durationMs > 0);
    const [first, last] = [parts[0], parts.at(-1)];
    if (first === undefined || last === undefined) return [];
    return {
      from: new Date(first.untilMs - first.durationMs).toISOString(),
      until: new Date(last.untilMs).toISOString(),
      seconds: Math.round(parts.reduce((sum, { durationMs }) => sum + durationMs, 0) / 1000),
    };
  });
}

/** Returns the part of a request for which the learner is responsible. */
function clipSample({ at, seconds }: Sample, { startedAt, endedAt, gradingPeriods }: RepairTime) {
  const fromMs = Math.max((at - seconds) * 1000, Date.parse(startedAt));
  const untilMs = Math.min(at * 1000, Date.parse(endedAt));
  const gradingMs = gradingPeriods
    .map(
      ({ from, until }) =>
        Math.min(untilMs, Date.parse(until)) - Math.max(fromMs, Date.parse(from)),
    )
    .reduce((sum, overlapMs) => sum + Math.max(0, overlapMs), 0);
  return { untilMs, durationMs: untilMs - fromMs - gradingMs };
}
