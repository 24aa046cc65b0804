import type { OutagePhase } from '../../util/events.ts';

/** Recognises a journal line that marks a step of a failover. */
export interface LogRule {
  /**
   * The group `subject`, if any, names the resource or node. The group `peer` restricts the rule
   * to lines about an action on another node, and names that node. journalctl also uses the
   * pattern, so it must mean the same in PCRE2. Case is ignored.
   */
  readonly pattern: RegExp;
  readonly phase: Exclude<OutagePhase, 'client'>;
  /** True if the line reports that an action begins. Other lines report a result. */
  readonly begins?: true;
  /**
   * The key under which scripts/read-logs.sh prints the settings behind the wait. It may print
   * further settings under "KEY:SUBJECT".
   */
  readonly settings?: string;
  /** True if the line reports the removal of a dead peer, which can end an outage by itself. */
  readonly dropsPeer?: true;
  /** The cause of the phase if this is the first line of an outage. */
  readonly causeIfFirst?: string;
}

const detect = (pattern: RegExp, settings: string): LogRule => ({
  pattern,
  phase: 'detection',
  settings,
});

/** Returns the rules for the beginning and the result of a Pacemaker resource operation. */
const matchOperation = (actions: string, phase: LogRule['phase']): LogRule[] => [
  {
    pattern: new RegExp(
      `Requesting local execution of (${actions}) operation for (?<subject>\\S+)`,
    ),
    phase,
    begins: true,
  },
  { pattern: new RegExp(`Result of (${actions}) operation for (?<subject>\\S+) on`), phase },
];

const pacemakerRules: LogRule[] = [
  // A node that shuts down cleanly sends a leave message, and a lost node does not.
  detect(/Failed to receive the leave message/, 'corosync'),
  // The monitor result of a healthy promoted instance is "Promoted".
  detect(
    /Result of (\d+\S* )?monitor operation for (?<subject>\S+) on \S+: (?!OK|Promoted)/,
    'monitor',
  ),
  detect(/Setting pingd\[.*: [1-9]\d* -> 0/, 'ping'),
  // After a power failure, the boot of the nodes must not count as fencing.
  {
    pattern: /Quorum acquired/,
    phase: 'start',
    begins: true,
    causeIfFirst: 'includes all the time until the cluster had quorum, such as a boot',
  },
  {
    pattern: /Requesting fencing \(\w+\) (targeting|of) node (?<subject>\S+)/,
    phase: 'fencing',
    begins: true,
    settings: 'fencing',
  },
  // A fenced DC loses the end of its journal, but the peer that relays its request logs it too.
  {
    pattern: /Received forwarded fencing request .* peer (?<subject>\S+)$/,
    phase: 'fencing',
    begins: true,
  },
  {
    pattern: /Operation '(reboot|off)' targeting (?<subject>\S+) by /,
    phase: 'fencing',
    settings: 'fencing',
  },
  // Fencing can cut a node's journal short, but its peers also log its failed monitors and stops.
  detect(/Setting fail-count-(?<subject>\S+)#monitor_\d+\[(?<peer>\S+)\].* -> \d/, 'monitor'),
  {
    pattern: /Setting fail-count-(?<subject>\S+)#stop_0\[(?<peer>\S+)\].* -> INFINITY/,
    phase: 'stop',
  },
  ...matchOperation('stop|demote', 'stop'),
  ...matchOperation('promote', 'promotion'),
  ...matchOperation('start', 'start'),
];

const heartbeatRules: LogRule[] = [
  detect(/node \S+: is dead/, 'heartbeat'),
  { pattern: /wants to go standby/, phase: 'detection' },
  { pattern: /Resetting node (?<subject>\S+) with/, phase: 'fencing', begins: true },
  { pattern: /node (?<subject>\S+) now reset/, phase: 'fencing' },
  { pattern: /Running \S+\/resource\.d\/.* stop$/, phase: 'stop', begins: true },
  { pattern: /Running \S+\/drbddisk .*start$/, phase: 'promotion', begins: true },
  { pattern: /Running \S+\/resource\.d\/.* start$/, phase: 'start', begins: true },
  { pattern: /takeover complete for node|HA resource acquisition completed/, phase: 'start' },
];

const drbdRules: LogRule[] = [
  // The primary's writes wait until it gives up on the secondary.
  {
    ...detect(/peer\( Secondary -> Unknown \) conn\( \w+ -> (NetworkFailure|Timeout)/, 'drbd'),
    dropsPeer: true,
  },
];

const balancerRules: LogRule[] = [
  detect(/VRRP_Script\((?<subject>\S+)\) (failed|timed_out)/, 'script'),
  detect(/\((?<subject>\S+)\) Entering MASTER STATE/, 'vrrp'),
  { pattern: /Entering FAULT STATE/, phase: 'detection' },
  { ...detect(/(Removing|Disabling) service \S+ (from|to) VS/, 'lvs'), dropsPeer: true },
  // HAProxy may also log the same message through syslog, without the process ID in parentheses.
  detect(/\) : Server (?<subject>[^\s/]+)\/\S+ is DOWN/, 'haproxy'),
];

const patroniRules: LogRule[] = [
  detect(/promoted self to leader/, 'patroni'),
  { pattern: /received promote request/, phase: 'promotion', begins: true },
  // Do not match "ready to accept connections": it also appears when PAF demotes a crashed primary.
  { pattern: /archive recovery complete/, phase: 'promotion' },
];

const systemdRules: LogRule[] = [
  { pattern: /\.service: Main process exited, code=(killed|dumped)/, phase: 'detection' },
  { pattern: /\.service: Scheduled restart job/, phase: 'start', begins: true },
];

/** The first rule that matches a line applies. */
export const logRules: readonly LogRule[] = [
  ...pacemakerRules,
  ...heartbeatRules,
  ...drbdRules,
  ...balancerRules,
  ...patroniRules,
  ...systemdRules,
].map((rule) => ({ ...rule, pattern: new RegExp(rule.pattern, 'i') }));
