import * as z from 'zod';
import type { Machine, Shell } from '../lab/state/machine.ts';
import { loadShellScript } from '../util/shell-script.ts';

/**
 * The minimum data needed to tell whether a restored VM carried on where it was saved. A full
 * observation takes seconds with cold caches, while reading this data starts at most one process.
 */
export const livenessSchema = z.object({
  /**
   * How many times Corosync has formed a membership (stats.srp.operational_entered in
   * cmap_keys(8)). An unchanged count means that no member was lost. Null if Corosync is not
   * running.
   */
  membershipsFormed: z.number().nullable(),
  /** The time since Corosync last received the token (stats.srp.time_since_token_last_received). */
  tokenAgeMs: z.number().nullable(),
  /** The minor number and connection state of each DRBD device, such as "0 Connected". */
  connections: z.array(z.string()),
});

export type Liveness = z.infer<typeof livenessSchema>;

/**
 * Reads a few Corosync counters and the DRBD connection states from all machines in parallel. These
 * values show whether a VM resumed cleanly from a snapshot. A machine's entry in the result is null
 * if the machine is unreachable, if its output is incomplete, or if it runs Heartbeat.
 */
export async function readLiveness(
  shell: Shell,
  machines: readonly Machine[],
  options: { setClocks?: boolean } = {},
): Promise<Readonly<Record<string, Liveness | null>>> {
  const entries = machines.map(async ({ name }) => {
    const clockTime = options.setClocks === true ? (Date.now() / 1000).toFixed(3) : '';
    const script = loadShellScript('cluster/scripts/liveness.sh', { clock_time: clockTime });
    const result = await shell.runAsRoot(name, script);
    return [name, result.reached ? parseLiveness(result.stdout) : null] as const;
  });
  return Object.fromEntries(await Promise.all(entries));
}

/**
 * Parses the output of `scripts/liveness.sh`. Returns null if the final "alive" line is missing.
 */
export function parseLiveness(text: string): Liveness | null {
  if (!/^alive$/m.test(text)) return null;
  const readStatistic = (name: string): number | null => {
    const value = new RegExp(`^stats\\.srp\\.${name} \\(u\\d+\\) = (\\d+)$`, 'm').exec(text)?.[1];
    return value === undefined ? null : Number(value);
  };
  return {
    membershipsFormed: readStatistic('operational_entered'),
    tokenAgeMs: readStatistic('time_since_token_last_received'),
    connections: [...text.matchAll(/^drbd (\d+ \S+)$/gm)].map(([, connection = '']) => connection),
  };
}

/**
 * Returns true if a VM was restored from a snapshot without disrupting the cluster. All of the
 * following must be true:
 * - The Corosync membership is unchanged.
 * - Corosync has received the totem token since the VM resumed.
 * - The DRBD connections are unchanged.
 * @param saved The values that were read when the snapshot was taken.
 * @param current The values that were read after the VM resumed.
 * @param runningMs The time between resuming the VM and requesting the current values.
 */
export function hasResumedCleanly(
  saved: Liveness,
  current: Liveness | null,
  runningMs: number,
): boolean {
  if (current === null || current.membershipsFormed !== saved.membershipsFormed) return false;
  if (current.connections.join() !== saved.connections.join()) return false;
  return (
    saved.membershipsFormed === null ||
    (current.tokenAgeMs !== null && current.tokenAgeMs < runningMs)
  );
}
