import { shellQuote } from '../util/quote.ts';
import { loadShellScript } from '../util/shell-script.ts';
import { scaleTimeout } from '../util/timeouts.ts';
import { clusterUnits } from './stacks/index.ts';
import { QUERY_TIMEOUT_SECONDS } from './stacks/pacemaker/wait-idle.ts';

/**
 * The cluster's systemd units, which every observation includes. A course adds the units of its
 * services with `ObserveOptions.units`.
 */
export const STANDARD_UNITS: readonly string[] = [
  ...clusterUnits,
  'pcsd.service',
  'sbd.service',
  'corosync-qdevice.service',
  'corosync-qnetd.service',
  'drbd.service',
  'keepalived.service',
  'nfs-server.service',
  'rpcbind.service',
];

/** Time limits for the commands that the collector runs on a guest. */
export interface CollectorLimits {
  readonly commandSeconds: number;
  readonly totalSeconds: number;
}

/** What the collector gathers on one machine. The flags correspond to `ObserveOptions`. */
export interface CollectorRequest {
  /** Full names of the systemd units to query. */
  readonly units: readonly string[];
  /** Extra commands to run. An empty string is skipped but keeps its index. */
  readonly commands: readonly string[];
  readonly membership: boolean;
  /** If true, the Pacemaker queries are skipped when the node's controller follows a DC. */
  readonly follower: boolean;
  readonly fencing: boolean;
  readonly commandsOnly?: boolean;
}

/**
 * Builds the bash script that collects one machine's state. Run the script with `Shell.runAsRoot`.
 * @param token A random string. The script's output consists of named sections, and the script
 * prints this string in the line that ends each section.
 * @param clock If given, the script first sets the machine's clock to this time.
 * @throws If a requested systemd unit is not a valid full name such as "corosync.service"
 * (systemd.unit(5)).
 */
export function buildCollectorScript(
  token: string,
  { units, commands, membership, follower, fencing, commandsOnly = false }: CollectorRequest,
  { commandSeconds, totalSeconds }: CollectorLimits,
  clock: Date | null = null,
): string {
  const invalid = units.find((unit) => !/^[A-Za-z0-9:_.\\@-]+\.[a-z]+$/.test(unit));
  if (invalid !== undefined)
    throw new Error(
      `Cannot query "${invalid}", because it is not the full name of a systemd unit, such as "corosync.service".`,
    );
  const clockTime = clock === null ? '' : (clock.getTime() / 1000).toFixed(3);
  const flags = Object.entries({ membership, follower, fencing, commandsOnly }).map(
    ([name, isOn]) => (isOn ? name : ''),
  );
  const args = [token, commandSeconds, totalSeconds, clockTime, ...flags, units.length]
    .concat(units, commands)
    .map((arg) => shellQuote(String(arg)));
  return [
    loadShellScript('cluster/stacks/pacemaker/scripts/collect.sh'),
    loadShellScript('cluster/stacks/heartbeat/scripts/collect.sh'),
    loadShellScript('cluster/scripts/collect.sh', {
      stack_collectors: 'collect_pacemaker collect_heartbeat',
      query_timeout_seconds: scaleTimeout(QUERY_TIMEOUT_SECONDS),
    }),
    // The redirection keeps the commands from reading the script's standard input.
    `collect_state ${args.join(' ')} </dev/null\n`,
  ].join('\n');
}

/** One named part of the collector's output, with the exit code of the command that produced it. */
export interface Section {
  readonly text: string;
  readonly exitCode: number;
}

/**
 * Splits the output of the state collection script into its sections, such as "hosts" and "mounts".
 * Returns a map from section name to section. If the output was cut off, the text after the last
 * complete section is dropped.
 */
export function parseSections(output: string, token: string): ReadonlyMap<string, Section> {
  const sections = new Map<string, Section>();
  const end = new RegExp(`\\n@@halab-${token} (\\S+) (\\d+)(?:\\n|$)`, 'g');
  let from = 0;
  for (const match of output.matchAll(end)) {
    sections.set(match[1] as string, {
      text: output.slice(from, match.index),
      exitCode: Number(match[2]),
    });
    from = match.index + match[0].length;
  }
  return sections;
}
