import type { Shell } from '../lab/state/machine.ts';
import { formatList } from '../util/format-list.ts';
import type { Period } from '../util/period.ts';
import { loadShellScript } from '../util/shell-script.ts';
import { sleepUnlessAborted } from '../util/wait.ts';

/** A node is active while it has the address, or while the command succeeds on it. */
export interface ActiveTest {
  readonly address?: string | undefined;
  readonly command?: string | undefined;
}

/** A period in which a node kept reporting that it was active. */
export interface ActivePeriod extends Period {
  readonly node: string;
}

/** Follows which nodes are active. Times are in seconds since the epoch. */
export interface ActivityWatcher {
  readonly nodes: readonly string[];
  /** The periods so far, in the order in which they began. */
  readonly periods: readonly ActivePeriod[];
  /** Lists the nodes that have recently reported the given state. */
  listNodes(state: 'active' | 'standby'): string[];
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
  { address = '', command = '' }: ActiveTest,
): ActivityWatcher {
  const script = loadShellScript('trial/scripts/watch-active.sh', { address, command });
  const stopping = new AbortController();
  const periods: { node: string; from: number; until: number }[] = [];
  const reports = new Map<string, { at: number; state: string }>();
  const stalledNodes = new Set<string>();
  const getState = (node: string): string | undefined => {
    const report = reports.get(node);
    return report && Date.now() / 1000 - report.at < MAX_SILENCE_SECONDS ? report.state : undefined;
  };
  const record = (node: string, isActive: boolean): void => {
    const at = Date.now() / 1000;
    if (reports.has(node) && getState(node) === undefined) stalledNodes.add(node);
    const current =
      reports.get(node)?.state === 'active' && periods.findLast((period) => period.node === node);
    if (isActive && current) current.until = at;
    else if (isActive) periods.push({ node, from: at, until: at });
    reports.set(node, { at, state: isActive ? 'active' : 'standby' });
  };
  const streams = nodes.map(async (node) => {
    const { signal } = stopping;
    while (!signal.aborted) {
      await shell.runAsRoot(node, script, {
        onLine: (line) => record(node, line === 'yes'),
        signal,
      });
      reports.delete(node);
      await sleepUnlessAborted(1000, signal);
    }
  });
  return {
    nodes,
    periods,
    stalledNodes,
    skipPause: (node) => reports.delete(node),
    listNodes: (state) => nodes.filter((node) => getState(node) === state),
    async stop() {
      stopping.abort();
      await Promise.all(streams);
    },
  };
}

/** Returns null if exactly one node is active, or else a sentence about the problem. */
export function findActivityProblem(activity: ActivityWatcher): string | null {
  const active = activity.listNodes('active');
  const silent = activity.nodes.find(
    (node) => ![...active, ...activity.listNodes('standby')].includes(node),
  );
  if (silent !== undefined) return `${silent} does not report whether it is active.`;
  if (active.length === 1) return null;
  return active.length === 0 ? 'No node is active.' : `${formatList(active)} are active at once.`;
}
