import { clusterUnits, stacks } from '../../cluster/stacks/index.ts';
import type { LoggedPart } from '../../cluster/stacks/stack.ts';
import type { Shell } from '../../lab/machine.ts';
import type { Breakdown } from '../../util/events.ts';

/** A line of a node's log; `at` in seconds since the epoch, on this computer's clock. */
export interface LogLine {
  readonly at: number;
  readonly text: string;
}

const ends = (part: LoggedPart, line: string): boolean =>
  stacks.some(({ log }) => log[part]?.test(line));

/**
 * Divides an outage (its ends in seconds since the epoch) by what the nodes' logs say. Each part ends with the last line of its
 * kind within the outage, and begins where the part before it ended. null when no line tells of any part.
 */
export function breakdown(
  outage: { readonly from: number; readonly until: number },
  lines: readonly LogLine[],
): Breakdown | null {
  const within = lines.filter(({ at }) => at >= outage.from - tolerance && at <= outage.until);
  const first = within
    .filter(({ text }) => ends('detection', text))
    .map(({ at }) => at)
    .toSorted((a, b) => a - b)[0];
  const known = Math.max(first ?? outage.from, outage.from);
  const last = (part: LoggedPart): number | null => {
    const times = within.filter(({ at, text }) => at >= known && ends(part, text));
    return times.length === 0 ? null : Math.max(...times.map(({ at }) => at));
  };
  const off = last('fencing');
  const up = last('promotion');
  if (first === undefined && off === null && up === null) return null;
  const afterFencing = off ?? known;
  const afterPromotion = Math.max(up ?? afterFencing, afterFencing);
  return {
    detection: first === undefined ? null : tenths(known - outage.from),
    fencing: off === null ? null : tenths(off - known),
    promotion: up === null ? null : tenths(Math.max(0, up - afterFencing)),
    start: tenths(outage.until - afterPromotion),
  };
}

/** Seconds by which two machines' clocks may be read apart. */
const tolerance = 1;

const tenths = (seconds: number): number => Math.round(seconds * 10) / 10;

/** What the cluster's programs on some machines logged in the last seconds; a machine that does not answer has no lines. */
export async function readClusterLogs(
  shell: Shell,
  machines: readonly string[],
  seconds: number,
): Promise<LogLine[]> {
  const units = clusterUnits.map((unit) => `--unit=${unit}`).join(' ');
  const words = stacks.flatMap(({ logWords }) => logWords).join('|');
  const script = `journalctl --no-pager --output=short-unix --since=-${Math.ceil(seconds)}s ${units} | grep -E '${words}'; echo "now $(date +%s.%N)"`;
  const read = await Promise.all(
    machines.map(async (machine) => {
      const result = await shell.runAsRoot(machine, script, { timeout: 30_000 });
      return result.reached ? parseLog(result.stdout, Date.now() / 1000) : [];
    }),
  );
  return read.flat();
}

/** Lines as journalctl(1) prints them with short-unix, closed by "now SECONDS" with that machine's clock; `readAt` is this computer's at that moment. */
export function parseLog(text: string, readAt: number): LogLine[] {
  const now = Number(/^now ([\d.]+)$/m.exec(text)?.[1] ?? Number.NaN);
  if (Number.isNaN(now)) return [];
  return [...text.matchAll(/^(\d+\.\d+) (.*)$/gm)].map(([, at, line = '']) => ({
    at: Number(at) + readAt - now,
    text: line,
  }));
}

/** The parts of an outage, in the order in which they happen. */
export const phases = ['detection', 'fencing', 'promotion', 'start'] as const;

/** "detection 11.0 s, promotion 2.1 s, start 4.0 s" */
export const breakdownInWords = (parts: Breakdown): string =>
  phases
    .filter((phase) => parts[phase] !== null)
    .map((phase) => `${phase} ${parts[phase]?.toFixed(1)} s`)
    .join(', ');
