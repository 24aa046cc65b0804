import type { DrillResult } from '../app/drills/run.ts';
import type { LabNow } from '../app/live/now.ts';
import type { Verdict } from '../course/checks/verdict.ts';
import type { Flavour } from '../course/flavours.ts';
import type { LessonStatus } from '../course/progress.ts';

// What the desk's server and its page say to each other. Types alone: the page imports this file too.
// Paths are those under the desk's own (see door.ts), so the page asks by relative addresses.

/**
 * What the server tells over the WebSocket /live, each a JSON text. A page that has just connected is told all of it, and then
 * each part again whenever it is another one, whoever changed it: the page, the guide in a terminal, or a command.
 */
export type Told =
  | { readonly kind: 'now'; readonly now: LabNow }
  | { readonly kind: 'course'; readonly course: CourseView }
  /** One lesson. All of them come at first, so that any can be read at any time. */
  | { readonly kind: 'lesson'; readonly lesson: LessonView }
  /** What the desk itself is doing at the page's word; null: nothing. */
  | { readonly kind: 'work'; readonly work: WorkView | null }
  /** The desk is about to end; the sockets close after this. null: somebody has ended it. */
  | { readonly kind: 'end'; readonly error: ErrorView | null };

export interface CourseView {
  readonly title: string;
  readonly lessons: readonly {
    readonly id: string;
    readonly title: string;
    readonly minutes: number;
    readonly status: LessonStatus;
  }[];
  /** The id of the lesson that the learner is at; null: none is left to do. */
  readonly current: string | null;
}

/** Texts are markdown, and may be a stranger's: what makes HTML of them must clean it. Titles are plain text. */
export interface LessonView {
  readonly id: string;
  readonly title: string;
  readonly minutes: number;
  /**
   * open: `begin` comes before its tasks. (After a `begin` with `anyway` it stays open until a task is done, and they can be done all the
   * same.)
   */
  readonly status: LessonStatus;
  readonly intro: string;
  /** What halab does to the machines when the lesson is begun, in a sentence; null: nothing. */
  readonly start: string | null;
  /** In their order; the first that is not done is the one at hand. */
  readonly tasks: readonly TaskView[];
  /** To be run when all tasks are done. */
  readonly drills: readonly DrillView[];
  /** What the learner knows at its end; markdown. */
  readonly knows: readonly string[];
  /** Manual pages to read on in: "crm_mon(8)". */
  readonly pages: readonly string[];
}

export interface TaskView {
  readonly id: string;
  readonly title: string;
  readonly text: string;
  readonly done: boolean;
  /** The hints that were shown; markdown. */
  readonly hints: readonly string[];
  /** How many more there are. */
  readonly hintsLeft: number;
  /** The tools with which it can be solved; one: there is no choice to offer. */
  readonly flavours: readonly Flavour[];
}

export interface DrillView {
  readonly id: string;
  readonly title: string;
  /** "": it has none. */
  readonly text: string;
  /** When it has passed last; null: never. */
  readonly passedAt: string | null;
  /** Of the last one that passed; null: none has, or it measures none. */
  readonly outageSeconds: number | null;
  /** Of that one, as the lesson's record has it; null: it has none. */
  readonly timeline: TimelineView | null;
}

/** A drill's outage over the row of the client's samples. */
export interface TimelineView {
  readonly svg: string;
  /** The same, for who does not see it. */
  readonly caption: string;
}

export interface WorkView {
  readonly deed: Deed;
  /** What it is, for a heading: 'The drill "Power cut"'. */
  readonly what: string;
  readonly since: string;
  /** What it went through, the newest last. */
  readonly steps: readonly {
    /** Its name: a deed may go through one twice. */
    readonly step: string;
    readonly title: string;
    /** How it gets on, or how it ended; "": nothing was said. */
    readonly text: string;
    readonly state: 'running' | 'done' | 'failed';
  }[];
  /** What it says besides; the newest last. */
  readonly notes: readonly string[];
}

/**
 * What the page may ask for: POST /do/NAME with the JSON of `asks`, answered with the JSON of `answers`, or with
 * `{ error: ErrorView }` and a status of 400 or more. All but `solution` need the machines: one of these at a time, and a second is
 * refused (409). `stop` ends the one that runs as Ctrl-C does; that one is then answered with an error (exitCode 130).
 */
export interface Deeds {
  /** Judges a task; takes as long as the cluster needs to settle. */
  check: {
    asks: { readonly lesson: string; readonly task: string };
    answers: {
      readonly passed: boolean;
      readonly verdicts: readonly Verdict[];
      /** Wrong turns that were seen besides. */
      readonly noticed: readonly string[];
    };
  };
  /** Shows one more hint, or the last again. */
  hint: {
    asks: { readonly lesson: string; readonly task: string };
    answers: {
      /** Markdown. */
      readonly hint: string;
      /** It is the how manieth, of how many. */
      readonly number: number;
      readonly of: number;
      /** What the task lacks first, as the machines are now; null: nothing; left out: they could not be looked at. */
      readonly missing?: Verdict | null;
    };
  };
  solution: {
    asks: { readonly lesson: string; readonly task: string; readonly flavour: Flavour };
    answers: {
      /** In this order: on which machines, one after another, and what to type there as root. */
      readonly solution: readonly { readonly on: readonly string[]; readonly run: string }[];
    };
  };
  drill: {
    asks: { readonly lesson: string; readonly drill: string };
    answers: {
      readonly result: DrillResult;
      /** null: the drill measures no outage. */
      readonly timeline: TimelineView | null;
    };
  };
  /**
   * Makes a lesson the current one, when what it builds on is there. `anyway`: also when it is not (only a lesson whose `start` is
   * null).
   */
  begin: {
    asks: { readonly lesson: string; readonly anyway?: boolean };
    answers: {
      readonly begun: boolean;
      /** What it builds on and is not there. */
      readonly gone: readonly Verdict[];
    };
  };
  /** What a reset to the lesson's start would do; to be shown before `reset`. */
  plan: {
    asks: { readonly lesson: string };
    answers: {
      /** What happens to the machines, and how long it takes. */
      readonly sentence: string;
      /** Titles of lessons that build on it and of which something is done: `forget` makes them open again. */
      readonly later: readonly string[];
    };
  };
  /** Brings the machines to the lesson's start. What was done on them since is lost. */
  reset: {
    asks: { readonly lesson: string; readonly forget: boolean };
    answers: { readonly reset: true };
  };
  /** Brings the machines up, from whatever state they are in. */
  up: { asks: Record<string, never>; answers: { readonly up: true } };
  /** Shuts the machines down; they keep all that is on them. Once begun it goes to its end. */
  down: { asks: Record<string, never>; answers: { readonly down: true } };
  stop: { asks: Record<string, never>; answers: { readonly stopped: boolean } };
}

export type Deed = keyof Deeds;

/** What went wrong, for a person. */
export interface ErrorView {
  readonly message: string;
  /** In a sentence or more; may have several lines. */
  readonly why: string | null;
  /** What to type or do next. */
  readonly next: string | null;
  /** As the command would exit: 1 failed, 2 wrong use, 3 broken, 130 interrupted. */
  readonly exitCode: number;
}

/**
 * A terminal: WebSocket /terminal/MACHINE?columns=80&rows=24. Binary frames are bytes both ways. Text frames are JSON: TerminalAsks
 * from the page, TerminalTold to it. The socket stays open while the machine is away, and a new shell begins when it is back.
 * A message from the page may have 1 MiB, and a flood of them (`messageRate` in server.ts) ends the socket.
 */
export type TerminalAsks =
  | { readonly resize: { readonly columns: number; readonly rows: number } }
  /**
   * So many bytes more are on the screen (xterm's write calls back then). The server is never more than 256 KiB ahead
   * of that: who does not say so sees no more. Every 16 KiB is often enough.
   */
  | { readonly shown: number };

/** shell: a new one has begun, and prints its prompt by itself; away: there is none now, and why. */
export type TerminalTold =
  | { readonly state: 'shell' }
  | { readonly state: 'away'; readonly why: string };
