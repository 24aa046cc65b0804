/** What a node says of Corosync and Pacemaker. Plain, immutable data, a part of `ClusterState`. */

export interface CorosyncState {
  readonly nodeId: number;
  readonly quorate: boolean;
  readonly expectedVotes: number;
  readonly totalVotes: number;
  /** corosync-quorumtool's flags: "2Node", "Quorate", "WaitForAll", "Qdevice" ... */
  readonly flags: readonly string[];
  readonly members: readonly CorosyncMember[];
}

export interface CorosyncMember {
  readonly nodeId: number;
  readonly votes: number;
  /** The name as corosync-quorumtool prints it (a host name or an address). */
  readonly name: string;
}

export interface CorosyncConf {
  readonly clusterName: string;
  readonly twoNode: boolean;
  /** null: none is configured. */
  readonly device: QuorumDevice | null;
  /** Why no cluster comes up with the file although it can be parsed, to go on after its name; null: nothing in it is known to be in the way. */
  readonly flaw: string | null;
  readonly nodes: readonly {
    readonly name: string;
    readonly nodeId: number;
    readonly addresses: readonly string[];
  }[];
  /** SHA-256 of the file, hex: equal files on all nodes have equal sums. */
  readonly sha256: string;
}

/** What votes beside the nodes: corosync-qdevice, which asks a witness. */
export interface QuorumDevice {
  /** How it asks: "net" is the only way that there is. */
  readonly model: string;
  /** Where the witness is, a name or an address; "" when it is not said. */
  readonly host: string;
  /** Seconds that Corosync waits for its word after the members have changed. */
  readonly syncTimeout: number;
}

export interface PacemakerStatus {
  readonly version: string;
  /** The designated controller's node name; null while none is elected. */
  readonly dc: string | null;
  /** The DC's state as crmadmin(8) --status tells it: "S_IDLE", "S_TRANSITION_ENGINE", "S_POLICY_ENGINE" ...; null when not known. */
  readonly dcState: string | null;
  readonly quorate: boolean;
  /** Cluster properties in force that crm_mon tells, defaults too: "stonith-enabled", "maintenance-mode" ... */
  readonly options: Readonly<Record<string, string>>;
  readonly nodes: readonly PacemakerNode[];
  readonly resources: readonly RunningResource[];
  readonly bans: readonly Ban[];
  readonly failures: readonly Failure[];
  /** Fail counts that Pacemaker still remembers. */
  readonly failCounts: readonly FailCount[];
  /**
   * What the nodes that run remember of fencing, in no order; null: nobody asked (ObserveOptions.fencing), or it was not told.
   * It is gone when Pacemaker has been stopped on all nodes at once.
   */
  readonly fencings: readonly Fencing[] | null;
}

export interface Fencing {
  /** The node that was to be fenced. */
  readonly target: string;
  /** "reboot", "off", or "on" for the way back. */
  readonly action: string;
  readonly status: 'success' | 'failed' | 'pending';
  /** The node that did it, or "a human", who has confirmed it (stonith_admin(8), --confirm); null: nobody yet. */
  readonly by: string | null;
  /** When it had ended, by the cluster's clock, in milliseconds since the epoch; null: it has not, or was not told. */
  readonly at: number | null;
  /** Why it failed, in the fencer's words; "" when it does not say. */
  readonly reason: string;
}

export interface PacemakerNode {
  readonly name: string;
  readonly id: string;
  readonly online: boolean;
  readonly standby: boolean;
  readonly maintenance: boolean;
  readonly pending: boolean;
  readonly unclean: boolean;
  readonly isDc: boolean;
}

/** One instance of a resource as crm_mon shows it (a clone has several). */
export interface RunningResource {
  readonly id: string;
  /** Full agent: "ocf:heartbeat:IPaddr2", "systemd:cups", "stonith:fence_sbd". */
  readonly agent: string;
  /** "Started", "Stopped", "Promoted", "Unpromoted", "Starting" ... always today's names, whatever the version prints. */
  readonly role: string;
  readonly targetRole: string | null;
  readonly active: boolean;
  /** The action under way: "Starting", "Stopping", "Monitoring" ...; null when none. */
  readonly pending: string | null;
  readonly managed: boolean;
  readonly maintenance: boolean;
  readonly failed: boolean;
  readonly blocked: boolean;
  readonly orphaned: boolean;
  /** Names of the nodes on which this instance is active. */
  readonly nodes: readonly string[];
  /** From the inside out: the group, then the clone around it. */
  readonly parents: readonly { readonly id: string; readonly kind: 'group' | 'clone' | 'bundle' }[];
}

export interface Ban {
  readonly id: string;
  readonly resource: string;
  readonly node: string;
  readonly weight: number;
  readonly promotedOnly: boolean;
}

export interface Failure {
  readonly resource: string;
  readonly operation: string;
  readonly node: string;
  readonly exitStatus: string;
  readonly exitReason: string;
  /** When the failure was recorded, as the node wrote it; "" when unknown. */
  readonly when: string;
}

export interface FailCount {
  readonly resource: string;
  readonly node: string;
  /** Infinity for INFINITY. */
  readonly count: number;
}

export interface Cib {
  /** admin_epoch.epoch.num_updates */
  readonly version: string;
  /** Cluster properties (crm_config) by name as they were set; defaults are not filled in. */
  readonly properties: Readonly<Record<string, string>>;
  readonly resourceDefaults: Readonly<Record<string, string>>;
  readonly operationDefaults: Readonly<Record<string, string>>;
  readonly resources: readonly CibResource[];
  readonly constraints: readonly CibConstraint[];
  /** Resources by the tags that they have. */
  readonly tags?: Readonly<Record<string, readonly string[]>>;
  /** Permanent and until-reboot node attributes by node name, e.g. standby=on. */
  readonly nodeAttributes: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

export interface CibResource {
  readonly id: string;
  readonly kind: 'primitive' | 'group' | 'clone' | 'bundle';
  /** Full agent for a primitive, "" otherwise. */
  readonly agent: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly meta: Readonly<Record<string, string>>;
  readonly operations: readonly CibOperation[];
  /** The template that it is made from. */
  readonly template?: string;
  /** The enclosing group or clone; null at the top. */
  readonly parent: string | null;
}

export interface CibOperation {
  readonly name: string;
  /** Seconds. */
  readonly interval: number;
  /** Seconds; null when not set. */
  readonly timeout: number | null;
  readonly onFail: string | null;
  readonly role: string | null;
  readonly enabled: boolean;
}

export interface CibConstraint {
  readonly id: string;
  readonly kind: 'location' | 'colocation' | 'order' | 'ticket';
  /** Every attribute of the element as it stands (rsc, node, score, with-rsc, first, then, kind ...). */
  readonly attributes: Readonly<Record<string, string>>;
  /** Members of resource sets, in order, when the constraint has any. */
  readonly sets: readonly {
    readonly attributes: Readonly<Record<string, string>>;
    readonly resources: readonly string[];
  }[];
  /** Whether the constraint holds rules (their meaning is not modelled). */
  readonly hasRules: boolean;
}
