/**
 * A progress event from a long-running operation. Operations never print. Renderers (terminal,
 * plain text, JSON) display the events. Events carry no timestamp; the logger adds one.
 */
export type WorkEvent =
  | PlanEvent
  | StageEvent
  | {
      readonly type: 'step-started';
      readonly step: string;
      readonly title: string;
      readonly estimateSeconds?: number;
    }
  | {
      readonly type: 'step-progress';
      readonly step: string;
      readonly text: string;
      readonly fraction?: number;
    }
  | {
      readonly type: 'step-done';
      readonly step: string;
      readonly seconds: number;
      readonly text?: string;
    }
  | { readonly type: 'step-failed'; readonly step: string; readonly text: string }
  | {
      readonly type: 'note';
      /** A short, stable identifier of the note, for scripts to match on. */
      readonly code: string;
      readonly text: string;
    }
  /** halab polled the machines. */
  | {
      readonly type: 'observed';
      readonly reachable: readonly string[];
      readonly unreachable: readonly string[];
      readonly seconds: number;
    }
  /** halab evaluated one check of a task or drill. */
  | {
      readonly type: 'evaluated';
      readonly of: { readonly lesson: string; readonly task: string } | { readonly drill: string };
      readonly expectation: string;
      readonly status: 'passed' | 'failed' | 'unknown';
      /** The verdict's stable code, such as `address.not-managed`. */
      readonly code: string;
      /** The facts behind the code. */
      readonly data: Readonly<Record<string, unknown>>;
      readonly evidence: string;
    }
  /** halab measured a drill's outage from a client's samples. */
  | {
      readonly type: 'sampled';
      readonly drill: string;
      readonly client: string;
      readonly answered: number;
      readonly lost: number;
      /** The total duration of the outage. */
      readonly seconds: number;
      readonly longestSeconds: number;
      /** The phases of the longest gap, or null if the nodes' logs do not show them. */
      readonly parts: OutageBreakdown | null;
    };

/** Announces long work. `text` is a sentence that gives the total duration. */
export interface PlanEvent {
  readonly type: 'plan';
  readonly text: string;
  readonly stages: readonly { readonly title: string; readonly estimateSeconds: number }[];
}

/** A stage of the announced work has begun. */
export interface StageEvent {
  readonly type: 'stage-started';
  /** The position among `count` stages, from 1. */
  readonly number: number;
  readonly count: number;
  readonly title: string;
  /** The estimate for this stage and all later ones. */
  readonly remainingSeconds: number;
}

/**
 * A run of consecutive client samples with the same result. Times are in seconds from the start of
 * the outage.
 */
export interface SampleInterval {
  readonly answered: boolean;
  readonly from: number;
  readonly until: number;
  readonly samples: number;
}

/** The phases of an outage in their usual order. docs/design/trials.md defines them. */
export const OUTAGE_PHASES = [
  'detection',
  'fencing',
  'stop',
  'promotion',
  'start',
  'client',
] as const;
export type OutagePhase = (typeof OUTAGE_PHASES)[number];

/** The duration of each phase of an outage, in seconds. A phase that did not occur is null. */
export type OutageBreakdown = Readonly<Record<OutagePhase, number | null>>;

export type Emit = (event: WorkEvent) => void;

/** Prints each "note" event (a message for the user) to stderr. Ignores all other events. */
export const printNotesToStderr: Emit = (event) => {
  if (event.type === 'note') process.stderr.write(`${event.text}\n`);
};
