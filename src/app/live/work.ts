import type { LoggedEvent } from '../../lab/event-log.ts';
import type { Breakdown } from '../../util/events.ts';

// What halab is doing to a lab, and how the last drill ended, out of the events that every halab notes.

export interface StepNow {
  readonly title: string;
  /** How it gets on; "": nothing was said yet. */
  readonly text: string;
  readonly since: string;
  /** The halab that does it. */
  readonly process: number;
}

/** How a drill ended. */
export interface DrillEnd {
  readonly drill: string;
  readonly at: string;
  /** For which a client had no answer; null: nobody measured. */
  readonly seconds: number | null;
  /** What these went to; null when the nodes' logs do not tell. */
  readonly parts: Breakdown | null;
  /** Why it has failed, in a sentence; null: it has passed. */
  readonly failure: string | null;
}

export interface Work {
  /** Steps that were begun and have not ended, by process and name; a halab that was killed leaves its own. */
  readonly steps: Readonly<Record<string, StepNow>>;
  readonly lastDrill: DrillEnd | null;
}

export const noWork: Work = { steps: {}, lastDrill: null };

/** Takes in what a halab has told. Pure: the same events give the same work. */
export function afterEvent(work: Work, event: LoggedEvent): Work {
  const { steps, lastDrill } = work;
  const { at, process } = event;
  const key = 'step' in event ? `${process} ${event.step}` : '';
  switch (event.type) {
    case 'step-started':
      return {
        steps: { ...steps, [key]: { title: event.title, text: '', since: at, process } },
        // All of a drill belongs to the step of that name while its fault stands. What one has shown is gone with the machines
        // as they were.
        lastDrill: ['drill', 'restore'].includes(event.step) ? null : lastDrill,
      };
    case 'step-progress': {
      const step = steps[key];
      const told = { ...steps, ...(step && { [key]: { ...step, text: event.text } }) };
      return { ...work, steps: told };
    }
    case 'step-done':
    case 'step-failed': {
      const { [key]: _, ...others } = steps;
      return { ...work, steps: others };
    }
    case 'sampled': {
      const { drill, seconds, parts = null } = event;
      return { ...work, lastDrill: { drill, at, seconds, parts, failure: null } };
    }
    case 'judged': {
      if (!('drill' in event.of)) return work;
      const { drill } = event.of;
      const fresh = { drill, at, seconds: null, parts: null, failure: null };
      const end = lastDrill?.drill === drill ? lastDrill : fresh;
      const failure = end.failure ?? (event.passed ? null : event.evidence);
      return { ...work, lastDrill: { ...end, failure } };
    }
    default:
      return work;
  }
}
