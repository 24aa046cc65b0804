import { type NodeLog, readNodeLog } from '../cluster/outage/logs.ts';
import { explainOutage, type OutageExplanation } from '../cluster/outage/phases.ts';
import type { Shell } from '../lab/state/machine.ts';
import { getSeconds, type Period } from '../util/period.ts';

/**
 * Gathers the logs that explain the outages of a trial. It reads a node's log as soon as it can,
 * because the next power cut loses the end of the journal. Times are in seconds since the epoch.
 */
export interface Explainer {
  /** Reads what is still missing in the background, because a node may be about to go down. */
  startReading(nodes: readonly string[], endedOutages: readonly Period[]): void;
  /** Records a period in which a node's clock stood still. */
  addPause(node: string, pause: Period): void;
  waitForReads(): Promise<void>;
  explain(outage: Period, stepTimes: readonly number[]): OutageExplanation | null;
}

/** A shorter outage is within the error of the nodes' clocks, so it has no phases. */
const MIN_EXPLAINED_SECONDS = 2;

export function createExplainer(shell: Shell, signal: AbortSignal | undefined): Explainer {
  const reads: { node: string; until: number; log: NodeLog }[] = [];
  const running = new Map<string, Promise<void>>();
  const pauses: (Period & { node: string })[] = [];
  // A log's times assume a constant offset from the host's clock. A line within a pause shows that
  // this assumption is wrong, as it is after a reboot has corrected the node's clock.
  const hasWrongTimes = (node: string, { lines }: NodeLog): boolean =>
    pauses.some(
      (pause) => pause.node === node && lines.some(({ at }) => pause.from < at && at < pause.until),
    );
  const findLog = (node: string, outage: Period): NodeLog | undefined =>
    reads.find((read) => read.node === node && read.until >= outage.until)?.log;
  const read = async (node: string, from: number): Promise<void> => {
    const until = Date.now() / 1000;
    const log = await readNodeLog(shell, node, from, signal);
    if (log !== null)
      reads.push({ node, until, log: hasWrongTimes(node, log) ? { ...log, lines: [] } : log });
    running.delete(node);
  };
  return {
    startReading(nodes, outages) {
      for (const node of nodes.filter((name) => !running.has(name))) {
        const unread = outages.find(
          (outage) => getSeconds(outage) >= MIN_EXPLAINED_SECONDS && !findLog(node, outage),
        );
        if (unread !== undefined) running.set(node, read(node, unread.from));
      }
    },
    addPause: (node, pause) => pauses.push({ node, ...pause }),
    async waitForReads() {
      await Promise.all(running.values());
    },
    explain(outage, stepTimes) {
      if (getSeconds(outage) < MIN_EXPLAINED_SECONDS) return null;
      const nodes = new Set(reads.map(({ node }) => node));
      return explainOutage(
        outage,
        [...nodes].flatMap((node) => findLog(node, outage) ?? []),
        stepTimes,
      );
    },
  };
}
