import type { RepairResult } from '../app/actions/incident-actions.ts';
import type { DrillResult } from '../app/drills/run.ts';
import type { ExamSummary, ExamView } from '../app/exams/views.ts';
import type { AttemptView, TicketSummary } from '../app/incidents/views.ts';
import type { LabView } from '../app/live/lab-view.ts';
import type { FormattedVerdict } from '../checks/verdict.ts';
import type { Flavour } from '../course/model/flavours.ts';
import type { Question } from '../course/model/lesson.ts';
import type { SolvedBy } from '../course/progress/help.ts';
import type { LessonStatus } from '../course/progress/progress.ts';
import type { PlanEvent, StageEvent } from '../util/events.ts';
import type { ActionName, ActionRequest } from './requests.ts';

// The API between the web UI's server and its page. This file contains only types, because the page
// imports it too. All paths are relative to the secret base path (see auth.ts).

/**
 * A JSON message that the server sends on the WebSocket `api/events`. A new client first receives
 * the complete state. After that, each part is sent again whenever it changes, whether the page,
 * the guided CLI or another command changed it.
 */
export type ServerMessage =
  /** The course's glossary. A lab for incidents has none. */
  | { readonly kind: 'glossary'; readonly terms: readonly TermView[] }
  | { readonly kind: 'lab'; readonly lab: LabView }
  | { readonly kind: 'course'; readonly course: CourseView }
  /** One lesson. All lessons are sent on connect, so that the user can read any of them. */
  | { readonly kind: 'lesson'; readonly lesson: LessonView }
  /** Sent instead of the course and its lessons in a lab for incidents. */
  | { readonly kind: 'incidents'; readonly incidents: IncidentsView }
  /** The action that the server is running for a page, or null if it is idle. */
  | { readonly kind: 'action'; readonly action: ActionView | null }
  /** Sent just before the server closes all sockets. `error` is null for a requested shutdown. */
  | { readonly kind: 'shutdown'; readonly error: ErrorView | null };

/** The texts of an attempt are Markdown from a possibly untrusted course, like a lesson's. */
export interface IncidentsView {
  readonly tickets: readonly TicketSummary[];
  /** The latest attempt, or null if there is none or an incident is being prepared. */
  readonly attempt: AttemptView | null;
  /** What to ask before another incident starts, or null if the learner has nothing to lose. */
  readonly discardQuestion: string | null;
  readonly exams: readonly ExamSummary[];
  /** The latest exam, or null if there is none. */
  readonly exam: ExamView | null;
  /** Why a part of this view could not be loaded, or null if all of it was. */
  readonly error: ErrorView | null;
}

/** One of the two terminals of a VM. */
export interface TerminalTab {
  readonly machine: string;
  readonly isSecond: boolean;
}

export interface TermView {
  readonly term: string;
  /** One or two sentences of Markdown. */
  readonly definition: string;
  /** The source of a regular expression that matches the term and its aliases. */
  readonly pattern: string;
  /** The term is also an ordinary word, so only its use in bold is certain to mean the term. */
  readonly isAmbiguous: boolean;
}

export interface CourseView {
  readonly title: string;
  readonly lessons: readonly {
    readonly id: string;
    readonly title: string;
    readonly minutes: number;
    readonly status: LessonStatus;
    /** The heading of the lesson's part, or '' if the course has no parts. */
    readonly part: string;
    /** How the tasks and the challenge were solved, or '' if no task is. */
    readonly work: string;
  }[];
  readonly isWalkThrough: boolean;
  /** False if no task differs between pcs and crmsh. */
  readonly hasFlavours: boolean;
  /** The id of the learner's current lesson, or null if no lesson is left. */
  readonly current: string | null;
}

/**
 * A lesson as the learner may see it. Titles are plain text. The other texts are Markdown from a
 * possibly untrusted course, so the HTML made from them must be sanitised.
 */
export interface LessonView {
  readonly id: string;
  readonly title: string;
  readonly minutes: number;
  /**
   * With the status `open`, the `begin` action must run before the tasks. After a forced `begin`,
   * the tasks can be done, but the status stays `open` until the first one passes.
   */
  readonly status: LessonStatus;
  /** The tool that the texts show. */
  readonly flavour: Flavour;
  readonly intro: string;
  /** Describes what halab does to the VMs when the lesson begins, or null if it does nothing. */
  readonly start: string | null;
  /** The tasks in order. The first one that is not done is the current task. */
  readonly tasks: readonly TaskView[];
  readonly drills: readonly DrillView[];
  /** The id of a drill that is the next step although tasks remain, or null. */
  readonly dueDrill: string | null;
  /** Null until the lesson is done, or if it has no challenge. */
  readonly challenge: ChallengeView | null;
  /** What the learner knows after the lesson, as Markdown. */
  readonly takeaways: readonly string[];
  /** The Markdown that follows the takeaways, or '' if the lesson has no summary. */
  readonly summary: string;
  /** Markdown about the part that this lesson has finished, or ''. */
  readonly partEnd: string;
  /** Man pages for further reading, such as "crm_mon(8)". */
  readonly manPages: readonly string[];
}

export interface ChallengeView extends TaskView {
  /** A challenge is "unavailable" once another lesson has changed the VMs. */
  readonly phase: 'available' | 'unavailable' | 'changing' | 'open' | 'solved';
}

export interface TaskView {
  readonly id: string;
  readonly title: string;
  readonly text: string;
  /** The explanation of the result. It is "" until the task has passed. */
  readonly debrief: string;
  readonly done: boolean;
  readonly solvedBy: SolvedBy | null;
  /** True if `text` lacks commands of the walk-through, which `show-task` adds. */
  readonly hasPendingCommands: boolean;
  /** The hints revealed so far, as Markdown. */
  readonly hints: readonly string[];
  /** The number of hints not yet revealed. */
  readonly hintsLeft: number;
  /** True if the task depends on the tool, and the learner has not chosen one. */
  readonly needsFlavour: boolean;
}

export interface DrillView {
  readonly id: string;
  readonly title: string;
  /** The drill's description, or "" if it has none. */
  readonly text: string;
  /** The explanation of the result. It is "" until the drill has passed. */
  readonly debrief: string;
  /** The id of the task that unlocks the drill, or null if the drill needs all tasks. */
  readonly follows: string | null;
  /** What the learner may predict. The answer is "" until the drill has passed. */
  readonly question: Question | null;
  /** ISO time of the last passing run, or null if the drill has never passed. */
  readonly passedAt: string | null;
  /**
   * The outage of the last passing run, or null if there is none or the drill measures no outage.
   */
  readonly outageSeconds: number | null;
  /** The timeline of the last passing run from the progress file, or null if none is stored. */
  readonly timeline: TimelineView | null;
}

/** An SVG chart of a drill's outage phases above the client's samples. */
export interface TimelineView {
  readonly svg: string;
  /** A text alternative to the chart. */
  readonly caption: string;
  /** The cause of each phase, and the key log lines. Empty if the phases are unknown. */
  readonly tables: readonly { readonly head: string[]; readonly rows: string[][] }[];
}

export interface ActionView {
  readonly name: ActionName;
  /** A heading for the action, such as `Running the drill "Power cut"`. */
  readonly title: string;
  readonly startedAt: string;
  /** What a long action has announced, and the stage that it has reached. */
  readonly plan?: PlanEvent;
  readonly stage?: StageEvent;
  /** The steps started so far, oldest first. */
  readonly steps: readonly {
    /** The step's id. An action may run the same step twice. */
    readonly step: string;
    readonly title: string;
    /** The step's latest progress or result text, or "" if there is none. */
    readonly text: string;
    readonly state: 'running' | 'done' | 'failed';
  }[];
  /** Notes that the action has emitted, oldest first. */
  readonly notes: readonly string[];
}

/**
 * The actions that the page can request. Each is `POST api/actions/NAME` with `request` as its JSON
 * body. The reply is `response`, or `{ error: ErrorView }` with a status of 400 or higher.
 * Only one action that uses the VMs runs at a time; a second one gets status 409. `stop` aborts the
 * running action like Ctrl-C, and that action then fails with exit code 130.
 */
export type Actions = {
  [Name in ActionName]: {
    request: ActionRequest<Name>;
    response: Name extends keyof ActionResults ? ActionResults[Name] : Record<string, never>;
  };
};

/** The responses of the actions that have a result. The other actions respond with `{}`. */
export interface ActionResults {
  check: {
    readonly passed: boolean;
    readonly verdicts: readonly FormattedVerdict[];
    /** Common mistakes that were detected in addition to the verdicts. */
    readonly commonMistakes: readonly string[];
  };
  solution: {
    /** The scripts to run as root, in order, each with the VMs to run it on. */
    readonly solution: readonly { readonly on: readonly string[]; readonly run: string }[];
  };
  drill: {
    readonly result: DrillResult;
    /** Null if the drill measures no outage. */
    readonly timeline: TimelineView | null;
  };
  begin: {
    readonly started: boolean;
    /** The entry checks that did not pass. */
    readonly unmetChecks: readonly FormattedVerdict[];
  };
  'plan-reset': {
    /** Says what will happen to the VMs and how long it takes. */
    readonly summary: string;
    /** Titles of dependent lessons that have progress. `forget` clears that progress. */
    readonly laterLessons: readonly string[];
  };
  'incident-check': RepairResult;
  'exam-answer': { readonly markdown: string };
  'exam-inspect': { readonly part: number };
  'exam-report': { readonly html: string };
  stop: { readonly stopped: boolean };
}

export type { ActionName };

/** An error in the form in which the page displays it. */
export interface ErrorView {
  readonly message: string;
  /** The cause, possibly on several lines. */
  readonly reason: string | null;
  /** What to type or do next. */
  readonly next: string | null;
  /**
   * The exit code that the CLI would use: 1 check failed, 2 usage, 3 lab error, 130 interrupted.
   */
  readonly exitCode: number;
}

export interface TerminalSize {
  readonly columns: number;
  readonly rows: number;
}

/**
 * A control message from the page on the WebSocket `api/terminals/MACHINE?columns=80&rows=24`. Text
 * frames carry JSON control messages, and binary frames carry terminal data in both directions. The
 * socket stays open while the VM is down, and a new shell starts when it is back.
 * In a classroom, where pages share shells, `second=true` selects the VM's second shell.
 * A message over 1 MiB, or exceeding MESSAGE_RATE_LIMIT in rate-limit.ts, closes the socket.
 */
export type TerminalClientMessage =
  | { readonly resize: TerminalSize }
  /**
   * Acknowledges that this many more bytes have been rendered. The server stops sending when 256
   * KiB are unacknowledged. One acknowledgement per 16 KiB is enough.
   */
  | { readonly ackBytes: number };

/**
 * A control message from the server on a terminal socket. `connected` means that a new shell has
 * started and will print its prompt. `disconnected` says why there is no shell.
 * `size` tells a page that follows somebody else's terminal which size that terminal has.
 */
export type TerminalServerMessage =
  | { readonly state: 'connected' }
  | { readonly state: 'disconnected'; readonly reason: string }
  | { readonly size: TerminalSize };
