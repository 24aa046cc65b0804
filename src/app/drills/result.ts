import type { FormattedVerdict, VerdictStatus } from '../../checks/verdict.ts';
import type { OutageExplanation } from '../../cluster/outage/phases.ts';
import type { ClusterState } from '../../cluster/state.ts';
import type { OutageBreakdown } from '../../util/events.ts';
import type { JournalExcerpt } from '../lab/checkpoint-file.ts';
import type { Outage } from './outage.ts';

/** The state in which a drill starts. `active` is null if the drill needs no active node. */
export interface StartState {
  readonly state: ClusterState;
  readonly active: string | null;
}

/** The evidence of a cold-start trial that has not passed. */
export interface ColdStartFailure {
  /** The journal lines that report a problem. Machines without such lines are left out. */
  readonly logs: readonly JournalExcerpt[];
  /** False if the state of the VMs could not be saved for `startInspection`. */
  readonly canInspect: boolean;
}

export interface DrillOutcome {
  readonly passed: boolean;
  /** It is "unknown" for a drill that has not passed only because evidence was missing. */
  readonly status: VerdictStatus;
  /** One sentence that describes the injected fault. */
  readonly fault: string;
  /** What the client measured, or null if the drill measures no outage. */
  readonly outage:
    | (Outage &
        Omit<OutageExplanation, 'parts'> & {
          readonly client: string;
          /**
           * The maximum total outage, or null if the outage had to persist while the fault was
           * active.
           */
          readonly limitSeconds: number | null;
          readonly verdict: FormattedVerdict;
          /** The phases of the longest gap, or null if the nodes' logs do not show them. */
          readonly parts: OutageBreakdown | null;
        })
    | null;
  /** The verdicts of the checks during the fault and after the recovery. */
  readonly verdicts: readonly FormattedVerdict[];
  /** Says that the host's load has made a failure unknown. It is null otherwise. */
  readonly overload: string | null;
  /** Set if a cold-start trial has not passed. */
  readonly failure?: ColdStartFailure;
}
