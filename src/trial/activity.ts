import type { Shell } from '../lab/state/machine.ts';
import { formatList } from '../util/format-list.ts';
import type { Period } from '../util/period.ts';
import { loadShellScript } from '../util/shell-script.ts';
import { sleepUnlessAborted } from '../util/wait.ts';

/** A node is active while it has the address, or while the command succeeds on it. */
export interface ActiveTest {
  readonly address?: string | undefined;
  readonly command?: string | undefined;
  /** How many nodes are active in a healthy cluster. The default is 1. */
  readonly count?: number | undefined;
}

/** A period in which a node kept reporting that it was active. */
export interface ActivePeriod extends Period {
  readonly node: string;
}

/** The first report of a node after it has booted again. */
export type Boot = { readonly node: string; readonly at: number };

/** Follows which nodes are active. Times are in seconds since the epoch. */
export interface ActivityWatcher {
  readonly nodes: readonly string[];
  /** See `ActiveTest.count`. */
  readonly count: number;
  /** The periods so far, in the order in which they began. */
  readonly periods: readonly ActivePeriod[];
  /** Lists the nodes that have recently reported the given state. */
  listNodes(state: 'active' | 'standby'): string[];
  /** When each node began to report after its latest boot. A node that is down has no entry. */
  readonly upSince: ReadonlyMap<string, number>;
  readonly boots: readonly Boot[];
  /** The nodes that have been running for a long time without a report. */
  readonly stalledNodes: ReadonlySet<string>;
  /** Must be called before a paused node resumes. It was not active while it was paused. */
  skipPause(node: string): void;
  stop(): Promise<void>;
}

/** After this time without a report, a node's state is unknown. */
const MAX_SILENCE_SECONDS = 15;

/**
 * Makes each node report continuously whether it is active. The reports travel over the management
 * network, so they also arrive from an isolated node. They resume after a reboot.
 */
export function watchActivity(
  shell: Shell,
  nodes: readonly string[],
  { address = '', command = 'true', count = 1 }: ActiveTest,
): ActivityWatcher {
  const script = loadShellScript('trial/scripts/watch-active.sh', { address, command });
  const stopping = new AbortController();
  const periods: { node: string; from: number; until: number }[] = [];
  const reports = new Map<string, { at: number; state: string }>();
  const stalledNodes = new Set<string>();
  const upSince = new Map<string, number>();
  const boots: Boot[] = [];
  const bootIds = new Map<string, string | undefined>();
  const getState = (node: string): string | undefined => {
    const report = reports.get(node);
    return report && Date.now() / 1000 - report.at < MAX_SILENCE_SECONDS ? report.state : undefined;
  };
  const record = (node: string, [answer, bootId]: readonly string[]): void => {
    const [at, isActive] = [Date.now() / 1000, answer === 'yes'];
    if ((bootIds.get(node) ?? bootId) !== bootId) boots.push({ node, at });
    bootIds.set(node, bootId);
    if (reports.has(node) && getState(node) === undefined) stalledNodes.add(node);
    if (!upSince.has(node)) upSince.set(node, at);
    const current =
      getState(node) === 'active' && periods.findLast((period) => period.node === node);
    if (isActive && current) current.until = at;
    else if (isActive) periods.push({ node, from: at, until: at });
    reports.set(node, { at, state: isActive ? 'active' : 'standby' });
  };
  const streams = nodes.map(async (node) => {
    const { signal } = stopping;
    while (!signal.aborted) {
      await shell.runAsRoot(node, script, {
        onLine: (line) => record(node, line.split(' ')),
        signal,
      });
      reports.delete(node);
      upSince.delete(node);
      await sleepUnlessAborted(1000, signal);
    }
  });
  return {
    nodes,
    count,
    periods,
    upSince,
    boots,
    stalledNodes,
    skipPause: (node) => reports.delete(node),
    listNodes: (state) => nodes.filter((node) => getState(node) === state),
    async stop() {
      stopping.abort();
      await Promise.all(streams);
    },
  };
}

/** Returns null if the right number of nodes is active, or else a sentence about the problem. */
export function findActivityProblem(activity: ActivityWatcher): string | null {
  const active = activity.listNodes('active');
  const silent = activity.nodes.find(
    (node) => ![...active, ...activity.listNodes('standby')].includes(node),
  );
  if (silent !== undefined) return `${silent} does not report whether it is active.`;
  if (active.length === activity.count) return null;
  if (active.length > activity.count) return `${formatList(active)} are active at once.`;
  return active.length === 0
    ? 'No node is active.'
    : `Only ${active.length} of ${activity.count} nodes are active.`;
}
