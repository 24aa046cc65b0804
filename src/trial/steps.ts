import type { ActiveCriterion } from '../checks/active-node.ts';
import type { CheckSpec } from '../checks/index.ts';
import type { ClusterState } from '../cluster/state.ts';
import type { FenceEvent } from '../lab/engine/engine.ts';
import type { ActiveFault } from '../lab/state/lab.ts';
import type { Step } from '../util/step.ts';
import type { ActivePeriod, ActiveTest } from './activity.ts';
import type { ClientSpec } from './client/spec.ts';
import type { ClientView } from './client/view.ts';
import type { DrillRecord } from './faults/inject.ts';
import type { FaultParameters } from './faults/kind.ts';
import type { FaultName } from './faults/kinds/index.ts';
import type { HealthCondition } from './health.ts';

/** What a drill, a cold start, an incident, an exam or a scenario does to a cluster. */
export interface Trial {
  /** The steps run in order, until one of them does not succeed. */
  readonly steps: readonly TrialStep[];
  /** A client that sends requests from the start of the trial. */
  readonly client?: TrialClient | undefined;
  /** A fault that the learner has injected. It must hold, but the trial does not revert it. */
  readonly givenFault?: ActiveFault;
  /** Conditions that must not hold in two consecutive polls. */
  readonly never?: readonly CheckSpec[] | undefined;
  /** The nodes that must neither reboot nor lose power. */
  readonly mustStayUp?: readonly string[];
  /** Returns the steps that make the records readable after a step has failed. They are not judged. */
  listCleanupSteps?(failed: TrialStep): readonly TrialStep[];
  /** Reads the problems in the journals if the trial does not pass. */
  readonly readsJournals?: boolean;
}

export interface TrialClient {
  readonly machine: string;
  readonly spec: ClientSpec;
  /** The time after which the client stops by itself, in case halab is killed. */
  readonly runtimeSeconds: number | 'infinity';
  /** Makes the nodes report continuously whether they are active. */
  readonly active?: ActiveTest;
  /** Reads the client's records back at the end, if it stores any. */
  readonly readsRecords?: boolean;
}

export type TrialStep =
  | Stage
  | FaultStep
  | RevertStep
  | RestartStep
  | RunStep
  | Expectation
  | CheckStep
  | ClientWait
  | StopClientStep
  /** Starts every VM that is off, and waits until it runs commands. */
  | { readonly type: 'power-on' }
  /** Reverts a drill's fault, starts the cluster's services, and runs the drill's repair. */
  | { readonly type: 'repair' }
  /** Waits until Pacemaker has forgotten the failures that ban a resource from a node. */
  | { readonly type: 'wait-for-bans' };

/** A machine's name, or a role such as "active". `resolveTarget` lists the roles. */
export type Target = string;

/** Steps that the user sees as one line of progress. */
export interface Stage extends Pick<Step<unknown>, 'step' | 'title' | 'estimateSeconds'> {
  readonly type: 'stage';
  readonly steps: readonly TrialStep[];
}

export interface FaultStep {
  readonly type: 'fault';
  readonly kind: FaultName;
  readonly on: Target;
  readonly parameters?: FaultParameters;
  /** Set if no checkpoint undoes the trial. halab then reverts the fault even after a kill. */
  readonly drill?: DrillRecord;
  /** Leaves the root file systems unflushed, because the service may keep its data there. */
  readonly skipsFlush?: boolean;
}

/** Ends faults, and waits until their machines run commands. It repairs nothing. */
export interface RevertStep {
  readonly type: 'revert';
  /** The default is every machine that has a fault. */
  readonly on?: Target | undefined;
  /** How long the machines may take, on any host. */
  readonly limitSeconds?: number;
}

/** Shuts all of the machines down, and boots them from their disks. */
export interface RestartStep {
  readonly type: 'restart';
  readonly machines: readonly string[];
}

export interface RunStep {
  readonly type: 'run';
  readonly on: readonly Target[];
  readonly script: string;
  /** The subject of the message if the script fails, such as "The switchover". */
  readonly description: string;
  /** Names the script among the trial's events. */
  readonly event?: string;
}

/** How long an expectation is awaited. */
export interface Patience {
  readonly timeoutSeconds: number;
  /** Ends the wait if the cluster has had nothing to do for this long. */
  readonly idleSeconds?: number;
  /** Counts `timeoutSeconds` from the start of the last action, and does not scale it. */
  readonly isFixedDeadline?: boolean;
}

/** Waits until the cluster has noticed the faults, has settled, and meets all given conditions. */
export interface Expectation {
  readonly type: 'expect';
  /** Says when the checks run, such as "After the boot". */
  readonly phase?: string;
  readonly checks?: readonly CheckSpec[];
  readonly needsAllMachines?: boolean;
  /** An earlier state, whose members and DRBD connections must be back. */
  readonly before?: ClusterState;
  readonly health?: HealthCondition;
  /** The client must have been served for this long, and the right number of nodes be active. */
  readonly servedSeconds?: number;
  readonly service?: ServiceCondition;
  /** A pure function that says what a state lacks, or returns null. It gets the fencing history. */
  findProblem?(state: ClusterState): string | null;
  /** A script that must succeed. It runs only when all other conditions hold. */
  readonly request?: { readonly from: Target; readonly script: string };
  /** The conditions must hold for this long. If they stop holding, the time starts again. */
  readonly stableSeconds?: number;
  /** The checks must keep passing for this long. If one stops passing, the expectation fails. */
  readonly holdSeconds?: number | null;
  /** Returns true if the client's outage has already failed the trial. The wait then ends. */
  isTooLate?(view: ClientView): boolean;
  /** The default suits a start, a takeover or a recovery of any length. */
  readonly patience?: Patience;
}

/** One of the candidates must run the service. That node then has the role "active". */
export interface ServiceCondition {
  /** Identifies the active node. By default, the cluster's resources do. */
  readonly active?: ActiveCriterion | undefined;
  readonly candidates: readonly string[];
  /** Excludes the nodes that have run the service earlier in the trial. */
  readonly isNew?: boolean;
}

/** Evaluates checks on an undisturbed cluster as a task does, including the expensive ones. */
export interface CheckStep {
  readonly type: 'check';
  readonly checks: readonly CheckSpec[];
}

/** What the nodes have done so far. Times are in seconds since the epoch. */
export interface NodeView {
  /** When the last action began. */
  readonly actionAt: number;
  readonly periods: readonly ActivePeriod[];
  readonly activeNodes: readonly string[];
  /** See `ActivityWatcher.upSince`. */
  readonly upSince: ReadonlyMap<string, number>;
  /** The actions of the fence device since `actionAt`. */
  readonly fenceEvents: readonly FenceEvent[];
}

/** Reads the log of the trial's client repeatedly. The functions must be pure. */
export interface ClientWait {
  readonly type: 'wait-for-client';
  readonly progressText?: string;
  /** @param seconds The time since the last action, or since the start of the trial. */
  isOver(view: ClientView, seconds: number, nodes: NodeView): boolean;
  /**
   * Returns why the last action has tested nothing, or null. The result of the trial is then
   * unknown. With this function, each active fault must also have had an effect on its machine.
   */
  findMissingEffect?(view: ClientView, nodes: NodeView): string | null;
  /** Returns why the trial cannot go on after the wait, or null. */
  findProblem?(view: ClientView): string | null;
  /** Also ends the wait if the cluster has reacted to a fault that the client has not noticed. */
  readonly reaction?: {
    isUnnoticed(view: ClientView): boolean;
    isShown(state: ClusterState): boolean;
  };
}

/** Ends the measurement. The runner also does this at the end of a trial. */
export interface StopClientStep {
  readonly type: 'stop-client';
  /** Returns the time from which the nodes' logs must be read to explain an outage, or null. */
  findOutageStart(view: ClientView): number | null;
}
