import type { VerdictStatus } from '../../checks/verdict.ts';
import type { LoggedEvent } from '../../lab/state/event-log.ts';
import type { OutageBreakdown } from '../../util/events.ts';

// Derives the running steps and the last drill result from the lab's event log, which every halab
// process appends to.

export interface RunningStep {
  readonly title: string;
  /** The latest progress message, or an empty string if there is none yet. */
  readonly text: string;
  readonly since: string;
  /** The ID of the halab process that runs the step. */
  readonly pid: number;
}

/** The result of a finished drill. */
export interface DrillSummary {
  readonly drill: string;
  readonly at: string;
  /** The duration of the outage that the client saw, or null if it was not measured. */
  readonly outageSeconds: number | null;
  /** The phases of the outage, or null if the nodes' logs do not show them. */
  readonly breakdown: OutageBreakdown | null;
  readonly status: VerdictStatus;
  /** A sentence that explains why the drill failed or is unknown, or null if it passed. */
  readonly failure: string | null;
}

export interface Activity {
  /** The unfinished steps, keyed by process ID and step name. Steps of a killed process remain. */
  readonly steps: Readonly<Record<string, RunningStep>>;
  readonly lastDrill: DrillSummary | null;
}

const PASSED = { status: 'passed', failure: null } as const;

export const noActivity: Activity = { steps: {}, lastDrill: null };

/**
 * Applies one event from the lab's event log to an `Activity` object, and returns the updated copy.
 * An `Activity` holds the operations that are in progress and the result of the last drill.
 */
export function applyLoggedEvent(activity: Activity, event: LoggedEvent): Activity {
  const { steps, lastDrill } = activity;
  const { at, process } = event;
  const key = 'step' in event ? `${process} ${event.step}` : '';
  switch (event.type) {
    case 'step-started':
      return {
        steps: { ...steps, [key]: { title: event.title, text: '', since: at, pid: process } },
        // A "drill" step starts a new drill, and a "restore" step discards the machine state that
        // the last result describes. Both make that result obsolete.
        lastDrill: ['drill', 'restore'].includes(event.step) ? null : lastDrill,
      };
    case 'step-progress': {
      const step = steps[key];
      const updated = { ...steps, ...(step && { [key]: { ...step, text: event.text } }) };
      return { ...activity, steps: updated };
    }
    case 'step-done':
    case 'step-failed': {
      const { [key]: _, ...others } = steps;
      return { ...activity, steps: others };
    }
    case 'sampled': {
      const { drill, seconds, parts = null } = event;
      return {
        ...activity,
        lastDrill: { drill, at, outageSeconds: seconds, breakdown: parts, ...PASSED },
      };
    }
    case 'evaluated': {
      if (!('drill' in event.of)) return activity;
      const { drill } = event.of;
      const empty = { drill, at, outageSeconds: null, breakdown: null, ...PASSED };
      const summary = lastDrill?.drill === drill ? lastDrill : empty;
      const { status, evidence: failure } = event;
      const isWorse =
        status !== 'passed' && status !== summary.status && summary.status !== 'failed';
      return { ...activity, lastDrill: isWorse ? { ...summary, status, failure } : summary };
    }
    default:
      return activity;
  }
}
