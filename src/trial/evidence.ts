import type { CheckResult, Verdict } from '../checks/verdict.ts';
import type { NodeLog } from '../cluster/outage/logs.ts';
import type { ClusterState } from '../cluster/state.ts';
import type { FenceEvent } from '../lab/engine/engine.ts';
import type { ActivePeriod, Boot } from './activity.ts';
import type { RecordComparison } from './client/records.ts';
import type { ClientView } from './client/view.ts';
import type { Explainer } from './explainer.ts';
import type { TrialStep } from './steps.ts';

/** What the runner has seen in a trial. Times are in seconds since the epoch. */
export interface Evidence {
  /** The steps that have run, without the stages. Only the last one can have failed. */
  readonly steps: readonly StepEvidence[];
  readonly events: readonly TrialEvent[];
  /** For each `never` condition, its verdict in every poll. */
  readonly never: readonly (readonly Verdict[])[];
  /** The nodes that have stopped Pacemaker after their own fencing. Null is an unread journal. */
  readonly earlyRejoins: Readonly<Record<string, boolean | null>>;
  readonly client: ClientEvidence | null;
  /** The journal lines that report a problem. Machines without such lines are left out. */
  readonly journals: readonly { readonly machine: string; readonly text: string }[];
  /** The host's mean load per core during the steps, or its final load if that is higher. */
  readonly loadPerCore: number;
}

/** What a step has found. A step that succeeds may find nothing. */
export interface StepOutcome {
  /** The result of the step itself, apart from its checks. */
  readonly result?: CheckResult | undefined;
  /** True if the result is only the cause of the checks that have failed. */
  readonly explainsChecks?: boolean;
  /** The verdict of each check in the last poll, in the order of the checks. */
  readonly verdicts?: readonly Verdict[];
  readonly state?: ClusterState;
  /** The node that ran the service in the last poll, if it was a candidate. */
  readonly node?: string | null;
  /** The machines whose power was cut because they did not shut down in time. */
  readonly powerCuts?: readonly string[];
  /** True if the cluster has reacted to a fault although the client has lost no request. */
  readonly hasReacted?: boolean;
}

export interface StepEvidence extends StepOutcome {
  readonly step: TrialStep;
  readonly endedAt: number;
}

/** An action of the trial or of the fence device. */
export interface TrialEvent {
  readonly at: number;
  readonly type: 'fault' | 'revert' | 'fence';
  readonly text: string;
  /** For a fault, its kind or `RunStep.event`, and its machines. */
  readonly fault?: { readonly kind: string; readonly machines: readonly string[] };
  readonly fence?: FenceEvent;
}

/** What the trial's client has experienced until it was stopped. */
export interface ClientEvidence {
  readonly view: ClientView;
  /** Null unless the trial reads records back. A string says why they could not be read. */
  readonly records: RecordComparison | string | null;
  readonly activity: readonly ActivePeriod[];
  readonly boots: readonly Boot[];
  /** The nodes whose state was unknown for a while, although they were running. */
  readonly stalledNodes: readonly string[];
  /** The logs that a "stop-client" step has asked for. */
  readonly nodeLogs: readonly NodeLog[];
  /** Explains an outage from the logs that were read while the nodes reported their activity. */
  readonly explain: Explainer['explain'];
}
