/** A resource's parameters, by their names. */
export type Parameters = Readonly<Record<string, string>>;

/** What halab knows of one resource agent. */
export interface Agent {
  /** Its full name, such as "ocf:heartbeat:IPaddr2". */
  readonly name: string;
  /** Parameters that it finds out by itself when they are not set, so that they need not be, and do not tell one resource from another. */
  readonly ownChoice?: readonly string[];
  /** Whether it puts the address in its parameter `ip` on a node. */
  readonly putsAddress?: true;
  /** Units that start by themselves what a resource of it starts; the first is the service itself. */
  readonly units?: (parameters: Parameters) => readonly string[];
  /** Whether such a unit that is active runs beside the resource: the agent starts none, or the cluster is known by its unit. */
  readonly unitIsRival?: true;
  /** A script, run as root, that takes a running resource away behind the cluster's back, by what its own monitor looks at. */
  readonly takeAway?: (parameters: Parameters) => string;
}
