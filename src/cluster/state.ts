import type { FenceEvent } from '../lab/engine/engine.ts';
import type { Heartbeat } from './heartbeat-state.ts';
import type { Cib, CorosyncConf, CorosyncState, PacemakerStatus } from './pacemaker-state.ts';

/**
 * A snapshot of all machines in a lab. It is plain, immutable data with facts only: `observe`
 * creates it and the checks evaluate it.
 */

export interface ClusterState {
  /** When the last machine responded, in milliseconds since the epoch on the host's clock. */
  readonly observedAt: number;
  readonly machines: Readonly<Record<string, MachineState>>;
  /**
   * The actions of the lab's fence device. Absent if the caller did not request them
   * (`ObserveOptions.fencing`).
   */
  readonly fenceEvents?: readonly FenceEvent[];
}

export type MachineState = UnreachableMachine | ReachableMachine;

export interface UnreachableMachine {
  readonly name: string;
  readonly reachable: false;
  /** A short reason for the user, such as "connection refused" or "no response within 5 s". */
  readonly reason: string;
  /**
   * Set if the host knows that the machine runs no service: it is off, the `hang` fault has paused
   * it, or it is rebooting after it was fenced. Otherwise the machine may only be slow.
   */
  readonly down?: 'off' | 'paused' | 'rebooting';
}

export interface ReachableMachine {
  readonly name: string;
  readonly reachable: true;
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
  readonly addresses: readonly Address[];
  /** Whether each network device has a carrier (a working link), by device name. */
  readonly carrier: Readonly<Record<string, boolean>>;
  /** The bond or bridge of each network device that belongs to one, by device name. */
  readonly masters: Readonly<Record<string, string>>;
  readonly hosts: readonly HostsEntry[];
  readonly mounts: readonly Mount[];
  readonly exports: readonly NfsExport[];
  /** The systemd units that the collector queried, by full name, such as "corosync.service". */
  readonly units: Readonly<Record<string, Unit>>;
  readonly drbd: readonly DrbdResource[];
  /** Set while Pacemaker is down because the node rejoined too early after it was fenced. */
  readonly hasRejoinedEarly?: true;
  /** The results of the extra commands in `ObserveOptions.commands`, by command line. */
  readonly commandOutputs: Readonly<Record<string, CommandOutput>>;
  /** The machine's clock minus the host's clock, in milliseconds. */
  readonly clockOffsetMs: number;
  /**
   * The parts of the state that could not be read, with reasons. The other parts are still valid.
   */
  readonly problems: readonly Problem[];
}

/** The result of a command on a guest. `output` combines standard output and standard error. */
export interface CommandOutput {
  readonly output: string;
  /** Null if the command timed out. */
  readonly exitCode: number | null;
}

export interface Problem {
  /** The affected part of the state, such as "cib" or "drbd". */
  readonly part: string;
  readonly message: string;
  /** Set if no answer arrived in time. An error message, such as "not connected", is an answer. */
  readonly isUnanswered?: true;
}

export interface Address {
  readonly device: string;
  readonly ip: string;
  readonly family: 'inet' | 'inet6';
}

export interface HostsEntry {
  readonly ip: string;
  readonly names: readonly string[];
}

export interface Mount {
  readonly source: string;
  readonly target: string;
  readonly type: string;
  readonly options: readonly string[];
}

export interface NfsExport {
  readonly path: string;
  readonly client: string;
  readonly options: readonly string[];
}

export interface Unit {
  /** systemd's LoadState, such as "loaded", "not-found" or "masked". */
  readonly load: string;
  /** systemd's ActiveState, such as "active", "inactive", "failed" or "activating". */
  readonly active: string;
  readonly sub: string;
  /** systemd's UnitFileState, such as "enabled" or "static". Empty if there is no unit file. */
  readonly enabled: string;
}

export interface DrbdResource {
  readonly name: string;
  readonly role: string;
  readonly volumes: readonly { readonly disk: string }[];
  readonly peers: readonly DrbdPeer[];
}

export interface DrbdPeer {
  readonly name: string;
  /** The connection state, such as "Connected", "Connecting", "StandAlone" or "WFConnection". */
  readonly connection: string;
  readonly role: string;
  readonly volumes: readonly {
    readonly disk: string;
    readonly replication: string;
    /** The percentage of the volume that is in sync. Present only during a resync. */
    readonly syncPercent?: number;
  }[];
}
