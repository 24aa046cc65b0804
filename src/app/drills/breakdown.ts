import { clusterUnits, stacks } from '../../cluster/stacks/index.ts';
import type { LoggedPhase } from '../../cluster/stacks/stack.ts';
import type { Shell } from '../../lab/state/machine.ts';
import type { OutageBreakdown } from '../../util/events.ts';
import { loadShellScript } from '../../util/shell-script.ts';

/** A line of a node's journal. `at` is in seconds since the epoch on the host's clock. */
export interface LogLine {
  readonly at: number;
  readonly text: string;
}

const isPhaseEnd = (phase: LoggedPhase, line: string): boolean =>
  stacks.some(({ logPatterns }) => logPatterns[phase]?.test(line));

/**
 * Uses the nodes' logs to divide an outage into four consecutive phases: failure detection,
 * fencing, resource promotion and resource start. Detection ends at the first log line that reports
 * the failure. Fencing ends at the last log line about fencing, and promotion ends at the last log
 * line about promotion.
 * @param outage The start and end of the outage, in seconds since the epoch.
 * @returns The length of each phase in seconds, or null if no log line marks any phase.
 */
export function computeBreakdown(
  outage: { readonly from: number; readonly until: number },
  lines: readonly LogLine[],
): OutageBreakdown | null {
  const relevant = lines.filter(
    ({ at }) => at >= outage.from - CLOCK_TOLERANCE_SECONDS && at <= outage.until,
  );
  const firstDetection = relevant
    .filter(({ text }) => isPhaseEnd('detection', text))
    .map(({ at }) => at)
    .toSorted((a, b) => a - b)[0];
  const detectedAt = Math.max(firstDetection ?? outage.from, outage.from);
  const findPhaseEnd = (phase: LoggedPhase): number | null => {
    const times = relevant.filter(({ at, text }) => at >= detectedAt && isPhaseEnd(phase, text));
    return times.length === 0 ? null : Math.max(...times.map(({ at }) => at));
  };
  const fencedAt = findPhaseEnd('fencing');
  const promotedAt = findPhaseEnd('promotion');
  if (firstDetection === undefined && fencedAt === null && promotedAt === null) return null;
  const afterFencing = fencedAt ?? detectedAt;
  const afterPromotion = Math.max(promotedAt ?? afterFencing, afterFencing);
  return {
    detection: firstDetection === undefined ? null : roundToTenths(detectedAt - outage.from),
    fencing: fencedAt === null ? null : roundToTenths(fencedAt - detectedAt),
    promotion: promotedAt === null ? null : roundToTenths(Math.max(0, promotedAt - afterFencing)),
    start: roundToTenths(outage.until - afterPromotion),
  };
}

/** The possible error when the clocks of two machines are compared. */
const CLOCK_TOLERANCE_SECONDS = 1;

const roundToTenths = (seconds: number): number => Math.round(seconds * 10) / 10;

/**
 * Reads recent systemd journal lines from the given machines, skipping unreachable machines.
 * Returns only the lines about failure detection, fencing and resource promotion. A drill uses
 * these lines to divide an outage into phases.
 */
export async function readClusterLogs(
  shell: Shell,
  machines: readonly string[],
  maxAgeSeconds: number,
): Promise<LogLine[]> {
  const script = loadShellScript('app/drills/scripts/read-cluster-log.sh', {
    units: clusterUnits.join(' '),
    pattern: stacks.flatMap(({ logKeywords }) => logKeywords).join('|'),
    max_age_seconds: Math.ceil(maxAgeSeconds),
  });
  const logs = await Promise.all(
    machines.map(async (machine) => {
      const result = await shell.runAsRoot(machine, script, { timeoutMs: 30_000 });
      return result.reached ? parseLog(result.stdout, Date.now() / 1000) : [];
    }),
  );
  return logs.flat();
}

/**
 * Parses the output of `journalctl --output=short-unix` and converts the timestamps from the VM's
 * clock to the host's clock. The text must end with a line that gives the VM's current time, such
 * as "now 1700000000". Returns [] if that line is missing.
 * @param readAt The host's time when the output arrived, in seconds since the epoch.
 */
export function parseLog(text: string, readAt: number): LogLine[] {
  const now = Number(/^now ([\d.]+)$/m.exec(text)?.[1] ?? Number.NaN);
  if (Number.isNaN(now)) return [];
  return [...text.matchAll(/^(\d+\.\d+) (.*)$/gm)].map(([, at, line = '']) => ({
    at: Number(at) + readAt - now,
    text: line,
  }));
}

/** The phases of an outage in chronological order. */
export const OUTAGE_PHASES = ['detection', 'fencing', 'promotion', 'start'] as const;

/**
 * Formats the known phases of an outage, as in "detection 11.0 s, promotion 2.1 s, start 4.0 s".
 */
export const formatBreakdown = (parts: OutageBreakdown): string =>
  OUTAGE_PHASES.filter((phase) => parts[phase] !== null)
    .map((phase) => `${phase} ${parts[phase]?.toFixed(1)} s`)
    .join(', ');
