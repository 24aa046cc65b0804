/** A resource's parameter values by name. */
export type ResourceParameters = Readonly<Record<string, string>>;

/** What checks and faults need to know about a resource agent. */
export interface Agent {
  /** The full agent name, such as "ocf:heartbeat:IPaddr2". */
  readonly name: string;
  /** Parameters that the agent detects when they are unset. They do not identify a resource. */
  readonly autoDetectedParameters?: readonly string[];
  /** Set if the agent assigns the address in its `ip` parameter to a node. */
  readonly assignsAddress?: true;
  /** Returns the systemd units that can start the same service. The first is the main unit. */
  readonly getUnits?: (parameters: ResourceParameters) => readonly string[];
  /**
   * Set if a running systemd unit counts as a second instance of the service, unless a cluster
   * resource started that unit. This applies to agents that start the service without systemd, and
   * to systemd resources.
   */
  readonly conflictsWithUnit?: true;
  /**
   * Returns a shell script that simulates a crash of the resource, for example by killing its
   * process. The script runs as root and bypasses the cluster, whose monitor must detect the
   * failure.
   */
  readonly buildKillScript?: (parameters: ResourceParameters) => string;
}
