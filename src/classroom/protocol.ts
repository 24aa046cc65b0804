import type { Level } from '../course/model/levels.ts';
import type { SolvedCounts } from '../course/progress/help.ts';
import type { TerminalTab } from '../web/protocol.ts';
import type { Assignment, Command } from './commands.ts';
import type { Activity, ExamStatus, Report, Role } from './seat/protocol.ts';

// The API between the hub and its page. This file contains only types, because the page imports it.
//
// | Path                    | Who        | Purpose                                      |
// |-------------------------|------------|----------------------------------------------|
// | POST /api/sign-in       | anyone     | SignInRequest, answered with SignInResponse  |
// |   POST options          |            | `{ joinToken }`, answered with SignInOptions |
// | /desk/SECRET/           | learner    | The desk                                     |
// |   WebSocket api/seat    |            | SeatView                                     |
// |   POST api/hand         |            | `{ note: string | null }`                    |
// |   POST api/resume       |            | Starts a suspended seat                      |
// |   POST api/tab          |            | The selected TerminalTab                     |
// |   POST api/sign-out     |            | Ends the sign-ins; the board has it too      |
// | /projector/SECRET/      | projector  | The projector view                           |
// |   WebSocket api/class   |            | ProjectorView                                |
// | /board/SECRET/          | instructor | The board                                    |
// |   WebSocket api/board   |            | BoardMessage                                 |
// |   POST api/commands     |            | Command, answered with CommandResponse       |
// |   POST api/answer       |            | `{ seat }`, answered with `{ markdown }`     |
// |   GET results.csv, json |            | The export                                   |
// |   watch/N/, type/N/     |            | The desk of seat N, with its `api/seat`      |
//
// Each desk also has the routes of web/protocol.ts. An error is `{ error: ErrorView }`.

export type { Assignment, Command };

export interface CommandResponse {
  readonly hasChanged: boolean;
  /** After a cancellation, the numbers of the seats whose VMs a job had begun to replace. */
  readonly interruptedSeats: readonly number[] | null;
  /** The instructor's new link, if the command has replaced it. */
  readonly newLink: string | null;
}

export type SignInRequest =
  | { readonly joinCode: string; readonly name: string }
  | { readonly joinToken: string; readonly name: string }
  | { readonly projectorToken: string }
  | { readonly returnCode: string }
  | { readonly instructorToken: string };

export interface SignInResponse {
  /** The page to open. The response also sets the cookie for it. */
  readonly path: string;
}

export interface SignInOptions {
  readonly courseTitle: string;
  readonly hasOidc: boolean;
  readonly acceptsCodes: boolean;
  /** Whether the page was opened with the current join link. */
  readonly isLinkValid: boolean;
}

/**
 * - `queued`: a job waits for its turn.
 * - `working`: the seat is starting or is running a job.
 * - `lost`: the seat has stopped responding.
 * - `failed`: the seat's last job has failed, and its desk is closed.
 */
export type Phase = 'queued' | 'working' | 'ready' | 'suspended' | 'lost' | 'failed';

export interface Note {
  readonly text: string;
  /** An ISO 8601 time. */
  readonly at: string;
}

/** The state of a seat in the form in which its learner and the board show it. */
export interface SeatSummary {
  readonly number: number;
  /** Null for a seat in the warm pool. */
  readonly name: string | null;
  /** The code with which the learner signs in from another browser, unless they use an account. */
  readonly returnCode: string | null;
  readonly phase: Phase;
  /** A sentence about the phase, such as the place in the queue or the current step. */
  readonly detail: string;
  /** The learner's note, while their hand is raised. */
  readonly hand: Note | null;
}

export interface SeatView extends SeatSummary {
  /** The page loads the desk again when this changes. */
  readonly deskId: string | null;
  /** The instructor's latest message to this learner or to the class. */
  readonly message: Note | null;
  /** True if the exam is over and its report has not been released. */
  readonly isReportWithheld: boolean;
  /** True from a submission until the work has been graded. */
  readonly isHandedIn: boolean;
  /** True if a reset, an incident or an exam could not be prepared. */
  readonly hasFailedJob: boolean;
  /** The terminal that the learner has selected. */
  readonly tab: TerminalTab | null;
  /** What the instructor is doing at this desk. */
  readonly instructor: Exclude<Role, 'learner'> | null;
  /** The title of the last lesson that the class may work on, or null if there is no limit. */
  readonly lastLesson: string | null;
}

export interface BoardRow extends SeatSummary {
  /** Commands name a seat by this id. */
  readonly id: string;
  /** True if the name comes from the OpenID Connect provider. */
  readonly isVerified: boolean;
  readonly assignment: Assignment | null;
  /** The exam that the seat runs, with the whole minutes that its running clock has left. */
  readonly exam: (ExamStatus & { readonly minutesLeft: number | null }) | null;
  readonly isReleased: boolean;
  readonly hasGradingFailed: boolean;
  /** How long the learner's hand has been raised. */
  readonly handMinutes: number;
  /** How full the seat's file system is, or null while the seat does not run. */
  readonly diskPercent: number | null;
  /** True while the learner has the desk open in a browser. */
  readonly isPresent: boolean;
  readonly activity: Activity | null;
  /** The time that the learner has had the desk open on the current task. */
  readonly taskMinutes: number;
  readonly isStuck: boolean;
  /** The tasks and the challenges that the learner has solved in all lessons. */
  readonly solved: SolvedCounts;
  readonly challenges: SolvedCounts;
  readonly health: Report['health'] | null;
  /** Why the last job has failed, or null. */
  readonly error: string | null;
}

export interface Named {
  readonly id: string;
  readonly title: string;
}

interface Startable extends Named {
  /** False if each seat would first have to build a lab image. */
  readonly hasImages: boolean;
}

/** What the instructor can choose from. */
export interface Catalog {
  readonly courseTitle: string;
  /** `part` is the title of a lesson's part, or '' if the course has no parts. */
  readonly lessons: readonly (Startable & {
    readonly part: string;
    readonly drills: readonly Named[];
  })[];
  /** The title of an incident names its cause. */
  readonly incidents: readonly (Startable & { readonly ticket: Named; readonly level: Level })[];
  readonly exams: readonly Startable[];
}

export interface HostLoad {
  /** The load average of the last minute. */
  readonly loadAverage: number;
  readonly cpus: number;
  readonly memoryPercent: number;
  readonly diskPercent: number;
}

/** How learners join. The code is null if they must sign in with OpenID Connect. */
export interface Invitation {
  readonly url: string;
  readonly code: string | null;
}

/** What the whole room may see. It has no names, notes, scores or texts from the VMs. */
export interface ProjectorView {
  readonly courseTitle: string;
  /** Null while joining is closed. */
  readonly invitation: Invitation | null;
  readonly seats: readonly {
    readonly number: number;
    readonly position: string;
    readonly isHandRaised: boolean;
  }[];
}

export interface ClassView {
  /** Null while joining is closed. */
  readonly invitation: Invitation | null;
  readonly projectorUrl: string;
  readonly assignment: Assignment | null;
  /** Tells one incident from the next, even if both have the same assignment. */
  readonly seed: number | null;
  /** Null if the seats run on other hosts. */
  readonly host: HostLoad | null;
  readonly hasSaveFailed: boolean;
  /** The numbers of the seats whose storage exists, but which the hub's state does not list. */
  readonly orphanedSeats: readonly number[];
  readonly maxSeats: number;
  /** The id of the last lesson that the class may work on, or null if there is no limit. */
  readonly lastLesson: string | null;
}

/** A new board receives all of these, and then each one again when it changes. */
export type BoardMessage =
  | { readonly kind: 'catalog'; readonly catalog: Catalog }
  | { readonly kind: 'class'; readonly view: ClassView }
  /** `row` is null once the seat has been removed. */
  | { readonly kind: 'seat'; readonly number: number; readonly row: BoardRow | null };
