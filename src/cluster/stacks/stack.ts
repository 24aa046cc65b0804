import type { Heartbeat } from './heartbeat/state.ts';
import type { Cib, CorosyncConf, CorosyncState, PacemakerStatus } from './pacemaker/state.ts';

/** A machine that has answered, as far as the stacks look at it. */
export interface StackNode {
  readonly name: string;
  readonly units: Readonly<Record<string, { readonly active: string }>>;
  readonly problems: readonly { readonly part: string }[];
  /** null: Corosync does not run here, does not answer, or was not asked (ObserveOptions.ring). */
  readonly corosync: CorosyncState | null;
  /** The file /etc/corosync/corosync.conf as it stands, running or not; null: no such file. */
  readonly corosyncConf: CorosyncConf | null;
  /** crm_mon's view, of the DC where this node follows it (ObserveOptions.dc); null: Pacemaker does not run here or does not answer. */
  readonly pacemaker: PacemakerStatus | null;
  /** The CIB as this node has it, or the DC as above; null as for `pacemaker`. */
  readonly cib: Cib | null;
  /** null: there is nothing of Heartbeat's, neither a file nor the program at work. */
  readonly heartbeat: Heartbeat | null;
}

/** The programs that make machines a cluster. Of a node that has nothing of them, a stack has nothing to say. */
export interface Stack {
  /** The units that are "the cluster", in the order of their start. */
  readonly units: readonly string[];
  /** Its part of the probe (cluster/probe.ts), in the words of that script. */
  readonly probe: string;
  /** The nodes that this one takes for members of its cluster. */
  members(node: StackNode): string[];
  /** Why it is still on the move on this one of the nodes, in a sentence; null when it is at rest. */
  unrest(node: StackNode, nodes: readonly StackNode[]): string | null;
  /** What must never be so at rest and is, a sentence each. */
  audit(nodes: readonly StackNode[]): string[];
  /** The lines of its units' log that end a part of an outage. */
  readonly log: Readonly<Partial<Record<LoggedPart, RegExp>>>;
  /** Words of which each such line has one: a node sends no other lines. */
  readonly logWords: readonly string[];
}

export type LoggedPart = 'detection' | 'fencing' | 'promotion';
