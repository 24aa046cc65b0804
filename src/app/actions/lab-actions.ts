import type { FormattedVerdict } from '../../checks/verdict.ts';
import type { Course, Drill, Lesson, Task } from '../../course/model/lesson.ts';
import type { Progress } from '../../course/progress/progress.ts';
import type { DoctorResult } from '../../lab/host/doctor-result.ts';
import type { Machine } from '../../lab/state/machine.ts';
import type { Topology } from '../../lab/state/topology.ts';
import type { SettleResult } from '../../trial/settle.ts';
import type { Emit } from '../../util/events.ts';
import type { DrillResult } from '../drills/run.ts';
import type { ResetPlan } from '../lessons/reset-lesson.ts';

/** State of a lab. `up` means that every machine is provisioned and running. */
export type LabStatus =
  | { readonly state: 'none' }
  | {
      readonly state: 'down' | 'up';
      readonly name: string;
      readonly machines: readonly Machine[];
    };

/** Result of checking the host's requirements, with the fixes that are available. */
export interface HostDiagnosis {
  readonly results: readonly DoctorResult[];
  /**
   * Describes what `applyFix` would do, for a confirmation prompt. Null if halab can fix nothing.
   */
  readonly fixSummary: string | null;
}

/** A course that a new lab can use. */
export interface CourseChoice {
  readonly name: string;
  readonly title: string;
  readonly topology: Topology;
}

/** Resources that a lab will use. The learner sees them before the lab is created. */
interface LabPlan {
  /** Directory in which halab stores all of its data. */
  readonly dataDir: string;
  /** Memory of one machine. */
  readonly memoryMiB: number;
  /** Disk space for all machines and their box. */
  readonly diskMiB: number;
}

/** An offer to install the `halab` command on the PATH. */
export interface CliInstallOffer {
  /** Files that the installation would create or append a line to. */
  readonly files: readonly string[];
  /** Alias that the learner must define in each terminal if they decline. */
  readonly aliasCommand: string;
  /**
   * Installs the command.
   * @returns A message that says where the command was installed.
   * @throws HalabError if the command cannot be installed.
   */
  accept(): string;
  decline(): void;
}

/**
 * The operations on one lab that the guided CLI and the web UI share. The user interfaces only
 * display and prompt.
 *
 * A method that takes a signal returns or throws soon after the signal aborts. It leaves the lab in
 * a state from which the learner can continue.
 */
export interface LabActions {
  /** Name of the lab that these actions apply to. */
  readonly labName: string;
  getLabPlan(): LabPlan;
  /**
   * Offers to install the `halab` command that the lessons refer to. Returns null if the command is
   * already on the PATH or the learner declined earlier.
   */
  getCliInstallOffer(): CliInstallOffer | null;
  /** Checks whether the host can run a new lab of the given course. */
  diagnoseHost(course: string): Promise<HostDiagnosis>;
  /** Applies the fixes that the last `diagnoseHost` call proposed and returns the new results. */
  applyFix(emit: Emit, signal: AbortSignal): Promise<readonly DoctorResult[]>;
  getLabStatus(): Promise<LabStatus>;
  /** Lists the courses that a new lab can use, with the default course first. */
  listCourses(): Promise<readonly CourseChoice[]>;
  /** Says how long a new lab takes to create, such as "about 5 minutes on this host". */
  estimateCreation(choice: { readonly machines: number; readonly course: string }): Promise<string>;
  /** Writes the state file of a new lab without creating any machines. */
  createLab(choice: { readonly machines: number; readonly course: string }): Promise<void>;
  /**
   * Creates or starts the VMs as needed, and reverts any faults that an interrupted drill left
   * active.
   */
  bringUp(emit: Emit, signal: AbortSignal): Promise<void>;
  /** Returns the lab's course. Call this only after the lab exists. */
  course(): Course;
  /** Reads the learner's current progress from disk. */
  readProgress(): Progress;
  /** Applies a change to the saved progress, and returns the new progress. */
  updateProgress(change: (progress: Progress) => Progress): Progress;
  /** Saves the VMs, and sets up the challenge of the lesson that the learner has just finished. */
  startChallenge(lesson: Lesson, emit: Emit, signal?: AbortSignal): Promise<void>;
  /** Restores the VMs to their state before the challenge, whether or not it is solved. */
  endChallenge(emit: Emit): Promise<void>;
  /**
   * Evaluates a lesson's entry checks (its preconditions) and returns the verdicts of those that
   * did not pass. If the lesson is unfinished, this first ends any challenge.
   */
  checkPrerequisites(
    lesson: Lesson,
    signal: AbortSignal,
    emit: Emit,
  ): Promise<readonly FormattedVerdict[]>;
  /**
   * Makes a lesson the current one. If `start` is true, this also runs the lesson's start commands,
   * saves a checkpoint, and records that the lesson has begun.
   */
  beginLesson(lesson: Lesson, start: boolean, emit: Emit, signal?: AbortSignal): Promise<void>;
  /** Describes what a reset to the start of the lesson would do, without changing anything. */
  planReset(lesson: Lesson): Promise<ResetPlan>;
  /**
   * Resets the machines and the progress to the start of a lesson. If `forget` is true, this also
   * clears the progress of lessons that depend on it.
   */
  resetLesson(lesson: Lesson, forget: boolean, emit: Emit, signal: AbortSignal): Promise<void>;
  /**
   * Waits for the cluster to settle, evaluates a task, and records the task as done if it passes.
   */
  checkTask(
    lesson: Lesson,
    task: Task,
    onWait: (reason: string) => void,
    signal: AbortSignal,
    emit: Emit,
  ): Promise<Pick<SettleResult, 'passed' | 'verdicts' | 'commonMistakes'>>;
  /** Returns how many of the task's hints the learner has seen. */
  countHintsShown(lesson: Lesson, task: Task): number;
  /**
   * Records that the next hint was shown and returns its index. Once all hints have been shown,
   * this keeps returning the index of the last one.
   */
  revealNextHint(lesson: Lesson, task: Task): number;
  /** Attaches the terminal to a shell on a machine until that shell exits. */
  openShell(machine: string): Promise<void>;
  /** Runs a drill, reverts its fault, and records the drill as done if it passed. */
  runDrill(lesson: Lesson, drill: Drill, emit: Emit, signal: AbortSignal): Promise<DrillResult>;
  /** Returns whether the VMs show a failed cold start instead of the learner's work. */
  isInspecting(): boolean;
  /** Swaps the learner's work for the state in which a cold start failed, or swaps it back. */
  setInspecting(isInspecting: boolean, emit: Emit): Promise<void>;
  shutDown(emit: Emit, signal: AbortSignal): Promise<void>;
}
