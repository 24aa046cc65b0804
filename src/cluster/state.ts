import type { Switching } from '../lab/providers/provider.ts';
import type { StackNode } from './stacks/stack.ts';

/**
 * What was seen on the machines of a lab at one moment. Plain, immutable data: `observe` makes it,
 * checks judge it, fixtures store it. Nothing in it is an opinion.
 */

export interface ClusterState {
  /** Host clock, milliseconds since the epoch, when the last machine had answered. */
  readonly observedAt: number;
  readonly machines: Readonly<Record<string, MachineState>>;
  /** What the nodes' power switch has done; null: there is none, or nobody asked (ObserveOptions.fencing). */
  readonly switchings?: readonly Switching[] | null;
}

export type MachineState = UnreachableMachine | ReachableMachine;

export interface UnreachableMachine {
  readonly name: string;
  readonly reachable: false;
  /** Why, in a few words for a person: "connection refused", "no answer within 5 s". */
  readonly reason: string;
}

export interface ReachableMachine extends StackNode {
  readonly reachable: true;
  /** What the kernel calls the machine (hostname(1)). */
  readonly hostname: string;
  readonly addresses: readonly Address[];
  /** By device: whether its cable is in, and something is at the other end. */
  readonly cables: Readonly<Record<string, boolean>>;
  readonly hosts: readonly HostsEntry[];
  readonly mounts: readonly Mount[];
  readonly exports: readonly NfsExport[];
  /** Keyed by full unit name: "corosync.service". Only the units that `observe` asks about. */
  readonly units: Readonly<Record<string, Unit>>;
  readonly drbd: readonly DrbdResource[];
  /** What commands printed that the observation was asked to run, by the command. */
  readonly answers: Readonly<Record<string, Answer>>;
  /** Machine's clock minus host's clock, in milliseconds. */
  readonly clockOffsetMs: number;
  /** Parts that could not be read, each with the reason; the rest of the state still holds. */
  readonly problems: readonly Problem[];
}

/** What a command printed, its standard error among it. */
export interface Answer {
  readonly output: string;
  /** null: it was ended, because it took too long. */
  readonly exitCode: number | null;
}

export interface Problem {
  /** The part of the state, e.g. "cib", "drbd". */
  readonly part: string;
  readonly message: string;
}

export interface Address {
  readonly device: string;
  readonly ip: string;
  readonly prefix: number;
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
  /** systemd's LoadState: "loaded", "not-found", "masked" ... */
  readonly load: string;
  /** systemd's ActiveState: "active", "inactive", "failed", "activating" ... */
  readonly active: string;
  readonly sub: string;
  /** systemd's UnitFileState: "enabled", "disabled", "static" ... ("" when there is no file). */
  readonly enabled: string;
}

export interface DrbdResource {
  readonly name: string;
  /** 8.4 or 9 */
  readonly generation: '8.4' | '9';
  readonly role: string;
  readonly volumes: readonly { readonly number: number; readonly disk: string }[];
  readonly peers: readonly DrbdPeer[];
}

export interface DrbdPeer {
  readonly name: string;
  /** "Connected", "Connecting", "StandAlone", "WFConnection" ... */
  readonly connection: string;
  readonly role: string;
  readonly volumes: readonly {
    readonly number: number;
    readonly disk: string;
    readonly replication: string;
    /** How much of the volume both have alike, in percent; only while it is copied. */
    readonly done?: number;
  }[];
}
