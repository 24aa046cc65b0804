import type { ReachableMachine } from '../../cluster/state.ts';
import { summarizeOutput } from '../../util/excerpt.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { CheckResult } from '../verdict.ts';

/** A shell command, and the VM that runs it as root. */
export interface Query {
  readonly machine: string;
  readonly run: string;
}

/** The result of a query that finished in time. `output` includes standard error. */
export interface QueryResult {
  readonly output: string;
  readonly exitCode: number;
}

/** One condition that a failover depends on, with the commands that are needed to verify it. */
export interface Condition {
  readonly queries: readonly Query[];
  /**
   * Returns the problem, or null if the condition holds. Receives one result per query, in order.
   * @throws If a result cannot be parsed. The check then reports "unknown".
   */
  readonly evaluate: (...results: QueryResult[]) => CheckResult | null;
}

/** The cluster that the conditions are about. All of its nodes are reachable. */
export interface Cluster {
  readonly nodes: readonly ReachableMachine[];
  /** A reachable VM outside the cluster, which can act as a client. */
  readonly client: string | undefined;
  /** Each VM's own address on the cluster network, by name. */
  readonly addresses: Readonly<Record<string, string>>;
}

export interface PacemakerCluster extends Cluster {
  readonly view: ClusterView;
}

/** Creates a condition that needs no command, because the cluster state already decides it. */
export const createStateCondition = (result: CheckResult | null): Condition => ({
  queries: [],
  evaluate: () => result,
});

/** Lists each way to lose one node: the node that fails, and a node that survives. */
export const listNodeFailures = ({ nodes }: Cluster) =>
  nodes.flatMap((failed) =>
    nodes.filter((node) => node !== failed).map((survivor) => ({ failed, survivor })),
  );

/**
 * Lists the DRBD resources that replicate between the nodes. A resource that is up on only one node
 * is stacked and replicates to a remote site, so no failover depends on it.
 */
export const listSharedDrbdResources = ({ nodes }: Cluster) =>
  nodes.flatMap(({ name: node, drbd }) =>
    drbd
      .filter(({ name }) =>
        nodes.some((other) => other.name !== node && other.drbd.some((peer) => peer.name === name)),
      )
      .map((resource) => ({ node, resource })),
  );

export const splitLines = (output: string): string[] =>
  output
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');

/** Shortens a command's output to one line that a message can quote. */
export const summarizeResult = ({ output, exitCode }: QueryResult): string =>
  summarizeOutput(output).replace(/\.$/, '') || `exit code ${exitCode}`;
