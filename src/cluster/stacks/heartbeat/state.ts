/** What one node says of Heartbeat, and the files that it goes by. */
export interface Heartbeat {
  /** What cl_status tells; null: it does not run, or has not heard of the other node yet and has not given it up. */
  readonly status: HeartbeatStatus | null;
  /** null: no such file, and so for the other two. */
  readonly haCf: HaCf | null;
  readonly haresources: Haresources | null;
  readonly authkeys: Authkeys | null;
  /** ha.cf was changed after Heartbeat had read it: what it does is not what the file says. */
  readonly isOutdated: boolean;
}

export interface HeartbeatStatus {
  /** Every node that it knows of, itself too. */
  readonly nodes: readonly HeartbeatNode[];
  /** Whose resources it holds; "transition": it is just giving or taking some. */
  readonly holds: Holds;
}

/** `local`: those whose home this node is; `foreign`: those of the other one. */
export type Holds = 'all' | 'local' | 'foreign' | 'none' | 'transition';

export interface HeartbeatNode {
  readonly name: string;
  /** "active", "dead", "up" (it has started, and does not take part yet) ... */
  readonly status: string;
  /** The devices over which it is heard, or not. */
  readonly links: readonly { readonly device: string; readonly isUp: boolean }[];
}

/** /etc/ha.d/ha.cf. Times are in seconds; null: it does not say. */
export interface HaCf {
  readonly nodes: readonly string[];
  /** The devices by which it talks to other nodes, each with the address that it sends to; null: to all that are there. */
  readonly links: readonly { readonly device: string; readonly to: string | null }[];
  readonly keepalive: number | null;
  readonly warntime: number | null;
  readonly deadtime: number | null;
  readonly initdead: number | null;
  readonly autoFailback: boolean | null;
  /** It names a port after a link, which keeps the usual one: the file is read from top to bottom. */
  readonly hasLatePort: boolean;
  /** The addresses that it pings, to know whether it still sees the network. */
  readonly pings: readonly string[];
  /** The programs that it starts, and starts again when they end. */
  readonly respawns: readonly string[];
}

/** /etc/ha.d/haresources. */
export interface Haresources {
  readonly groups: readonly ResourceGroup[];
}

/** A line of haresources: what moves together, in the order in which it starts. */
export interface ResourceGroup {
  /** The node that has it when both are well, if resources go home. */
  readonly home: string;
  readonly resources: readonly ResourceScript[];
}

/** "IPaddr2::192.168.56.100/24/eth1": the script, and what it is given. A bare address means IPaddr. */
export interface ResourceScript {
  readonly script: string;
  readonly args: readonly string[];
}

/** /etc/ha.d/authkeys, without the keys. */
export interface Authkeys {
  /** Permissions as stat(1) prints them: "600". */
  readonly mode: string;
  /** How the key in use signs: "sha1", "md5", or "crc", which is no key; null: the file has not the key that it wants used. */
  readonly method: string | null;
  /** SHA-256 of the method and the key in use, hex: nodes whose sums differ do not hear each other. */
  readonly sum: string;
}
