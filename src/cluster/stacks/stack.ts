import type { Heartbeat } from './heartbeat/state.ts';
import type { Cib, CorosyncConf, CorosyncState, PacemakerStatus } from './pacemaker/state.ts';

/** The part of a reachable machine's state that the cluster stacks use. */
export interface StackNode {
  readonly name: string;
  readonly units: Readonly<Record<string, { readonly active: string }>>;
  readonly problems: readonly { readonly part: string }[];
  /**
   * Null if Corosync is not running, did not respond or was not queried
   * (`ObserveOptions.membership`).
   */
  readonly corosync: CorosyncState | null;
  /**
   * The parsed /etc/corosync/corosync.conf, whether or not Corosync runs. Null if the file is
   * missing or cannot be parsed.
   */
  readonly corosyncConf: CorosyncConf | null;
  /**
   * The status from crm_mon. A follower node has the DC's status (`ObserveOptions.dc`). Null if
   * Pacemaker is not running or did not respond.
   */
  readonly pacemaker: PacemakerStatus | null;
  /** The CIB. It comes from the same node as `pacemaker` and is null in the same cases. */
  readonly cib: Cib | null;
  /** Null if Heartbeat is not running and has no configuration files on this machine. */
  readonly heartbeat: Heartbeat | null;
}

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
  /** Returns one sentence for each violated invariant of an idle cluster. */
  audit(nodes: readonly StackNode[]): string[];
  /** Patterns for the journal lines that mark the end of each phase of an outage. */
  readonly logPatterns: Readonly<Partial<Record<LoggedPhase, RegExp>>>;
  /**
   * Every line that `logPatterns` matches contains one of these strings. Nodes send only such
   * lines.
   */
  readonly logKeywords: readonly string[];
}

export type LoggedPhase = 'detection' | 'fencing' | 'promotion';
