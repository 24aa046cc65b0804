import type { ClusterState } from '../../cluster/state.ts';
import type { Engine } from '../../lab/engine/engine.ts';
import type { Lab } from '../../lab/state/lab.ts';
import type { Shell } from '../../lab/state/machine.ts';

/** A fault's parameter values by name, such as a unit name, an agent name or a script. */
export type FaultParameters = Readonly<Record<string, string>>;

/**
 * An effect that a fault is expected to have:
 * - `failover`: another node takes over the machine's resources.
 * - `peer-fenced`: the machine has another node fenced and keeps running.
 * - `rejoined`: the machine is a cluster member again, and all resources run.
 * - `restarted`: a monitor detects the stopped service, and the cluster starts it again.
 * - `unaffected`: no node or resource is lost for a while.
 * - `diskless`: DRBD continues without its local disk, and all resources run.
 */
export type ExpectedOutcome =
  'failover' | 'peer-fenced' | 'rejoined' | 'restarted' | 'unaffected' | 'diskless';

/** The data and operations that a fault kind gets when it injects or reverts a fault. */
export interface FaultContext {
  readonly labName: string;
  readonly machine: string;
  /** All machines of the lab. */
  readonly machines: Lab['machines'];
  readonly parameters: FaultParameters;
  /** The time after which the fault expires, or null if it stays active until it is reverted. */
  readonly durationSeconds: number | null;
  /** The cluster units that were running on the machine before the fault. */
  readonly units: readonly string[];
  /** The interfaces in the guest on which a network fault acts. */
  readonly devices: readonly string[];
  /** The hypervisor operations that a fault may use. */
  readonly engine: Pick<
    Engine,
    'prepare' | 'start' | 'powerOff' | 'pause' | 'setLink' | 'failDisk' | 'countDiskErrors'
  >;
  readonly shell: Shell;
  observe(): Promise<ClusterState>;
  /**
   * Waits until the machine is reachable, runs the optional script on it and starts the units.
   * @throws HalabError if the machine does not recover. See `waitForRecovery`.
   */
  waitForRecovery(units: readonly string[], revertScript?: string): Promise<void>;
}

/**
 * The definition of a kind of fault. Each kind has a file in `kinds/` and an entry in its index.
 */
export interface FaultKind {
  /** The name that the user types and that the lab state stores. */
  readonly name: string;
  /** One sentence that tells the user what the fault does. */
  readonly description: string;
  /** Tells the user how the cluster should react and where to look. */
  readonly expectation: string;
  /** The parameters that the kind accepts, by name. */
  readonly parameters?: Readonly<Record<string, ParameterSpec>>;
  /** Marks a kind that only a lesson's drill can use, because a learner would do it by hand. */
  readonly drillsOnly?: true;
  /** Set if the fault replaces an interface's root qdisc (tc(8)). Two such faults conflict. */
  readonly occupies?: 'root-qdisc';
  /**
   * The default time after which the fault expires, even if halab has exited by then. Null if it
   * stays active until it is reverted.
   */
  readonly durationSeconds: number | null;
  /** True if a timer in the guest ends the fault when it expires. Otherwise a host process does. */
  readonly expiresInGuest?: true;
  /** Returns the texts that a drill shows while it injects the fault and afterwards. */
  readonly describe?: (
    machine: string,
    parameters: FaultParameters,
  ) => { inProgress: string; completed: string };
  /**
   * Checks that the fault applies to the machine and completes its parameters.
   * @returns The parameters to store in the lab state.
   * @throws HalabError (exit code 2) if the fault would have no effect.
   */
  readonly prepare?: (
    target: Pick<FaultContext, 'labName' | 'machine' | 'shell' | 'observe'>,
    parameters: FaultParameters,
  ) => Promise<FaultParameters>;
  /**
   * Injects the fault, which is already saved in the lab state.
   * @throws HalabError on failure.
   */
  readonly inject: (fault: FaultContext) => Promise<void>;
  /**
   * Reverts the fault. Must be harmless if the fault is no longer active.
   * @throws HalabError on failure.
   */
  readonly revert: (fault: FaultContext) => Promise<void>;
  /**
   * Says why the active fault has had no effect on its running machine, or returns null. A kind
   * needs this if its injection can succeed without disturbing anything.
   */
  readonly findMissingEffect?: (fault: FaultContext) => Promise<string | null>;
  /**
   * The possible effects of the fault, most likely first. Empty if it has no immediately visible
   * effect.
   */
  readonly expectedOutcomes: readonly ExpectedOutcome[];
}

export interface ParameterSpec {
  /** A short description for lesson authors and users. */
  readonly description: string;
  readonly optional?: true;
}
