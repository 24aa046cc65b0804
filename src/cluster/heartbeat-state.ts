/** Heartbeat's status and configuration files on one node. */
export interface Heartbeat {
  /**
   * The status from cl_status. Null if Heartbeat is not running or is still waiting for its peer.
   */
  readonly status: HeartbeatStatus | null;
  /** Each of the three configuration files is null if it does not exist. */
  readonly haCf: HaCf | null;
  readonly haresources: Haresources | null;
  readonly authkeys: Authkeys | null;
  /**
   * True if ha.cf changed after Heartbeat read it, so the running configuration differs from the
   * file.
   */
  readonly isOutdated: boolean;
}

export interface HeartbeatStatus {
  /** All nodes that Heartbeat knows, including the local one. */
  readonly nodes: readonly HeartbeatNode[];
  /**
   * Which resource groups the node holds. "transition" means that it is acquiring or releasing
   * some.
   */
  readonly holds: HeldResources;
}

/**
 * The output of `cl_status rscstatus`. "local" groups prefer this node, "foreign" ones the peer.
 */
export type HeldResources = 'all' | 'local' | 'foreign' | 'none' | 'transition';

export interface HeartbeatNode {
  readonly name: string;
  /** For example "active", "dead", or "up" (started but not participating yet). */
  readonly status: string;
}

/**
 * The settings in /etc/ha.d/ha.cf. Times are in seconds, and null means that a value is not set.
 */
export interface HaCf {
  readonly nodes: readonly string[];
  /** The communication links. `to` is the unicast address, or null for broadcast and multicast. */
  readonly links: readonly { readonly device: string; readonly to: string | null }[];
  readonly keepalive: number | null;
  readonly warntime: number | null;
  readonly deadtime: number | null;
  readonly initdead: number | null;
  readonly autoFailback: boolean | null;
  /**
   * True if udpport comes after a link. Heartbeat reads the file in order, so that link keeps the
   * default port.
   */
  readonly hasLatePort: boolean;
  /** The addresses that Heartbeat pings to test its network connectivity. */
  readonly pings: readonly string[];
  /** The helper programs that Heartbeat starts and restarts when they exit. */
  readonly respawns: readonly string[];
}

/** The contents of /etc/ha.d/haresources. */
export interface Haresources {
  readonly groups: readonly ResourceGroup[];
}

/** One line of haresources: resources that move together, in start order. */
export interface ResourceGroup {
  /** The node that runs the group when both nodes are up and auto_failback is on. */
  readonly preferredNode: string;
  readonly resources: readonly ResourceScript[];
}

/**
 * A resource script and its arguments, as in "IPaddr2::192.168.56.100/24/eth1". A bare address
 * means IPaddr.
 */
export interface ResourceScript {
  readonly script: string;
  readonly args: readonly string[];
}

/** A summary of /etc/ha.d/authkeys that does not include the keys. */
export interface Authkeys {
  /** The file's permissions in octal, such as "600". */
  readonly mode: string;
  /**
   * The signing method of the selected key: "sha1", "md5" or "crc" (which has no secret). Null if
   * the file does not define the selected key.
   */
  readonly method: string | null;
  /**
   * The hex SHA-256 of the selected method and key. Nodes with different hashes cannot communicate.
   */
  readonly sha256: string;
}
