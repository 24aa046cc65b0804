import type { StackNode } from '../state.ts';

/** How long a script on a guest waits for one answer from a cluster daemon. */
export const QUERY_TIMEOUT_SECONDS = 2;

/**
 * A cluster stack, such as Pacemaker with Corosync. Its methods return empty results for a node
 * that does not use the stack.
 */
export interface Stack {
  /** The systemd units that run the cluster, in start order. */
  readonly units: readonly string[];
  /** The stack's part of the collector: a script (relative to `src/`) and its entry function. */
  readonly collector: { readonly scriptPath: string; readonly functionName: string };
  /** Returns the names of the nodes that `node` considers members of its cluster. */
  getMembers(node: StackNode): string[];
  /** Returns a sentence that explains why the stack is busy on `node`, or null if it is idle. */
  getBusyReason(node: StackNode, nodes: readonly StackNode[]): string | null;
}
