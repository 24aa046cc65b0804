/** The Corosync and Pacemaker parts of `ClusterState`. All of it is plain, immutable data. */

export interface CorosyncState {
  readonly nodeId: number;
  readonly quorate: boolean;
  readonly expectedVotes: number;
  readonly totalVotes: number;
  /** The flags from corosync-quorumtool, such as "2Node", "Quorate", "WaitForAll" and "Qdevice". */
  readonly flags: readonly string[];
  readonly members: readonly CorosyncMember[];
}

export interface CorosyncMember {
  readonly nodeId: number;
  readonly votes: number;
  /** The host name or address that corosync-quorumtool prints. */
  readonly name: string;
}

export interface CorosyncConf {
  readonly clusterName: string;
  readonly twoNode: boolean;
  /** Null if no quorum device is configured. */
  readonly device: QuorumDevice | null;
  /**
   * A mistake in the quorum section, or null if none is known. The text starts with "corosync.conf"
   * and has no final full stop.
   */
  readonly defect: string | null;
  /** Why `corosync -t` rejects the file, in the same form as `defect`. Null if it does not. */
  readonly rejection: string | null;
  readonly nodes: readonly { readonly name: string; readonly addresses: readonly string[] }[];
  /** The hex SHA-256 of the file, for comparing it between nodes. */
  readonly sha256: string;
}

/** The settings of corosync-qdevice, which gets an extra vote from a corosync-qnetd server. */
export interface QuorumDevice {
  /** The device model. "net" is the only one that exists. */
  readonly model: string;
  /** The name or address of the qnetd server, or "" if it is not set. */
  readonly host: string;
  /** How long Corosync waits for the device's vote after a membership change. */
  readonly syncTimeoutSeconds: number;
}

export interface PacemakerStatus {
  readonly version: string;
  /** The node name of the designated controller, or null while none is elected. */
  readonly dc: string | null;
  /**
   * The DC's state from `crmadmin --status`, such as "S_IDLE" or "S_TRANSITION_ENGINE". Null if
   * unknown.
   */
  readonly dcState: string | null;
  readonly quorate: boolean;
  /**
   * The effective cluster properties that crm_mon reports, including defaults, such as
   * "stonith-enabled".
   */
  readonly options: Readonly<Record<string, string>>;
  readonly nodes: readonly PacemakerNode[];
  readonly resources: readonly RunningResource[];
  readonly bans: readonly Ban[];
  readonly failures: readonly Failure[];
  /** The fail counts that have not expired or been cleared. */
  readonly failCounts: readonly FailCount[];
  /**
   * The fencing history, unordered. Null if it was not requested (`ObserveOptions.fencing`) or
   * could not be read. Pacemaker loses the history when it stops on all nodes at once.
   */
  readonly fencings: readonly Fencing[] | null;
}

export interface Fencing {
  /** The node to be fenced. */
  readonly target: string;
  /** One of "reboot", "off" and "on". */
  readonly action: string;
  readonly status: 'success' | 'failed' | 'pending';
  /**
   * The node that executed the action, or "a human" after `stonith_admin --confirm`. Null if no
   * node has executed it yet.
   */
  readonly by: string | null;
  /**
   * When the action finished, in milliseconds since the epoch on the cluster's clock. Null if it is
   * pending or the time is unknown.
   */
  readonly at: number | null;
  /** The fencer's reason for a failure, or "" if it gave none. */
  readonly reason: string;
}

export interface PacemakerNode {
  readonly name: string;
  readonly online: boolean;
  readonly standby: boolean;
  readonly maintenance: boolean;
  readonly pending: boolean;
  readonly unclean: boolean;
}

/** One resource instance in crm_mon's output. A clone has several instances. */
export interface RunningResource {
  readonly id: string;
  /**
   * The full agent name, such as "ocf:heartbeat:IPaddr2", "systemd:cups" or "stonith:fence_sbd".
   */
  readonly agent: string;
  /**
   * For example "Started", "Stopped" or "Promoted". The old names Master and Slave are translated.
   */
  readonly role: string;
  readonly targetRole: string | null;
  readonly active: boolean;
  /** The action in progress, such as "Starting" or "Monitoring". Null if there is none. */
  readonly pending: string | null;
  readonly managed: boolean;
  readonly maintenance: boolean;
  readonly failed: boolean;
  readonly blocked: boolean;
  readonly orphaned: boolean;
  /** The names of the nodes on which this instance is active. */
  readonly nodes: readonly string[];
  /** The enclosing resources, innermost first: a group comes before the clone that contains it. */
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
  /** True if Pacemaker killed the agent because the operation exceeded its timeout. */
  readonly timedOut: boolean;
}

export interface FailCount {
  readonly resource: string;
  readonly node: string;
  /** Pacemaker's INFINITY is represented as `Infinity`. */
  readonly count: number;
}

export interface Cib {
  /** The version in the form admin_epoch.epoch.num_updates. */
  readonly version: string;
  /** The cluster properties (crm_config) that are set explicitly, without defaults. */
  readonly properties: Readonly<Record<string, string>>;
  readonly resourceDefaults: Readonly<Record<string, string>>;
  readonly operationDefaults: Readonly<Record<string, string>>;
  readonly resources: readonly CibResource[];
  readonly constraints: readonly CibConstraint[];
  /** The resource IDs in each tag, by tag ID. */
  readonly tags?: Readonly<Record<string, readonly string[]>>;
  /** The permanent and transient node attributes, such as standby=on, by node name. */
  readonly nodeAttributes: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** The node attributes in the configuration, which survive a restart, by node name. */
  readonly permanentNodeAttributes: Cib['nodeAttributes'];
}

export interface CibResource {
  readonly id: string;
  readonly kind: 'primitive' | 'group' | 'clone' | 'bundle';
  /** The full agent name of a primitive, or "" for other kinds. */
  readonly agent: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly meta: Readonly<Record<string, string>>;
  readonly operations: readonly CibOperation[];
  /** True if a rule decides about one of the resource's own parameter sets, or its template's. */
  readonly hasParameterRules?: boolean;
  /** The ID of the resource template that this resource uses. */
  readonly template?: string | undefined;
  /** The ID of the enclosing group or clone, or null for a top-level resource. */
  readonly parent: string | null;
}

export interface CibOperation {
  readonly name: string;
  /** Zero for an operation that does not recur. */
  readonly intervalSeconds: number;
  /** Null if no timeout is set. */
  readonly timeoutSeconds: number | null;
  readonly onFail: string | null;
  readonly role: string | null;
  readonly enabled: boolean;
  /** The value of OCF_CHECK_LEVEL, which selects how thorough a monitor is, if it is set. */
  readonly checkLevel?: string | undefined;
}

export interface CibConstraint {
  readonly id: string;
  readonly kind: 'location' | 'colocation' | 'order' | 'ticket';
  /**
   * All XML attributes of the constraint, unparsed (rsc, node, score, with-rsc, first, then, ...).
   */
  readonly attributes: Readonly<Record<string, string>>;
  /** The constraint's resource sets in order. Empty if it has none. */
  readonly sets: readonly {
    readonly attributes: Readonly<Record<string, string>>;
    readonly resources: readonly string[];
  }[];
  /** True if the constraint contains rules. halab does not evaluate them. */
  readonly hasRules: boolean;
}

/**
 * Returns the configuration part of the CIB version, such as "0.12" for "0.12.5". The last number
 * is dropped because it changes with every status update.
 */
export const getConfigVersion = ({ version }: Cib): string =>
  version.split('.').slice(0, 2).join('.');
