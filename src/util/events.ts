/**
 * What long work says while it goes on. Renderers (terminal, plain lines, JSON) turn events into
 * something to look at; the work itself never prints. An event has no time: who writes it down adds that.
 */
export type WorkEvent =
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
      /** What the sentence is about, short and the same for ever: what a program asks for. */
      readonly code: string;
      readonly text: string;
    }
  /** halab has looked at machines. */
  | {
      readonly type: 'observed';
      readonly answered: readonly string[];
      readonly silent: readonly string[];
      readonly seconds: number;
    }
  /** One check of a lesson's task, or of a drill. */
  | {
      readonly type: 'judged';
      readonly of: { readonly lesson: string; readonly task: string } | { readonly drill: string };
      readonly expectation: string;
      readonly passed: boolean;
      readonly evidence: string;
    }
  /** What a client's samples told of a drill's outage. */
  | {
      readonly type: 'sampled';
      readonly drill: string;
      readonly client: string;
      readonly answered: number;
      readonly lost: number;
      /** Of the outage. */
      readonly seconds: number;
      /** What these went to; null when the nodes' logs do not tell. */
      readonly parts: Breakdown | null;
    };

/** Samples of a client that fared alike, one after the other; times are seconds from the outage's beginning. */
export interface Stretch {
  readonly answered: boolean;
  readonly from: number;
  readonly until: number;
  readonly samples: number;
}

/** What the time of an outage went to, in seconds, in this order; null for what did not happen in it. */
export interface Breakdown {
  /** Until the cluster knew: a monitor failed, or the node was found to be lost. null when it was told to move. */
  readonly detection: number | null;
  /** From then until a node was known to be fenced. */
  readonly fencing: number | null;
  /** From then until a clone was promoted. */
  readonly promotion: number | null;
  /** The rest: stops, starts, and the client's way to the service. */
  readonly start: number;
}

export type Emit = (event: WorkEvent) => void;
