import type { Lesson, Task } from '../../course/model/lesson.ts';
import { countSolved, type SolvedCounts } from '../../course/progress/help.ts';
import {
  createEmptyProgress,
  getCurrentLesson,
  getCurrentTask,
  type Progress,
} from '../../course/progress/progress.ts';
import type { FenceEvent, PowerState } from '../../lab/engine/engine.ts';
import { type Lab, readLab, runsIncidents } from '../../lab/state/lab.ts';
import type { Machine } from '../../lab/state/machine.ts';
import { sumOverFiles } from '../../util/disk-usage.ts';
import { warnOnFailure } from '../../util/errors.ts';
import { printNotesToStderr } from '../../util/events.ts';
import { findCourseState } from '../course/course-state.ts';
import { createLabHandle } from '../lab/handle.ts';
import { findPendingStartup, type PendingStartup } from '../lab/startup.ts';
import { buildLinkViews, type LinkView } from '../live/links.ts';

export interface MachineStatus extends Machine {
  readonly links: readonly LinkView[];
  readonly power: PowerState | 'unknown';
  /** Whether the VM responds over SSH. Null while the lab is starting, when no VM is contacted. */
  readonly reachable: boolean | null;
  /** Why a VM that may be running does not respond. Null if it responds or is not running. */
  readonly unreachableReason: string | null;
}

/** Everything that `halab status` reports about an existing lab. */
export interface StatusReport {
  readonly lab: Lab;
  readonly pendingStartup: PendingStartup | null;
  readonly machines: readonly MachineStatus[];
  /** The ticket of the latest incident, or null if the lab has none. */
  readonly incident: { readonly title: string; readonly isOpen: boolean } | null;
  /** The latest exam, or null if the lab has none or has an incident. */
  readonly exam: StatusReport['incident'];
  /** The current lesson, or null if no lesson is left or the lab is used for incidents. */
  readonly lesson: Lesson | null;
  readonly task: Task | null;
  readonly solved: SolvedCounts;
  /** The challenge that occupies the VMs, or null if there is none. */
  readonly challenge: NonNullable<Progress['challenge']> | null;
  readonly checkpointNames: readonly string[];
  /** Size of the saved memory in checkpoints, or null if it is unknown. */
  readonly checkpointSizeBytes: number | null;
  /** Disk space used by the lab's directory. */
  readonly diskBytes: number;
  readonly fenceEvents: readonly FenceEvent[];
  /** Errors of engine queries. A failed query does not prevent the rest of the report. */
  readonly problems: readonly string[];
}

/**
 * Collects the status of a lab without changing it, even while another process is working on it.
 * @throws HalabError (exit 2) if the lab does not exist.
 */
export async function collectStatus(labName: string): Promise<StatusReport> {
  const lab = readLab(labName);
  const handle = createLabHandle(lab, printNotesToStderr);
  const { engine } = handle;
  const pendingStartup = findPendingStartup(lab);
  const problems: string[] = [];
  const tryQuery = <T>(query: Promise<T>) => warnOnFailure(query, (text) => problems.push(text));
  const [powerStates, cluster] = await Promise.all([
    tryQuery(engine.getStates()),
    pendingStartup === null ? handle.observe() : null,
  ]);
  const machines = lab.machines.map((machine): MachineStatus => {
    const observed = cluster?.machines[machine.name];
    const power = powerStates === null ? 'unknown' : (powerStates[machine.name] ?? 'absent');
    const mayBeRunning = power === 'running' || power === 'unknown';
    return {
      ...machine,
      links: buildLinkViews(machine, observed, lab.state.activeFaults),
      power,
      reachable: cluster === null ? null : observed?.reachable === true,
      unreachableReason: mayBeRunning && observed?.reachable === false ? observed.reason : null,
    };
  });
  const courseState = await findCourseState(lab, printNotesToStderr);
  const progress = courseState?.progress() ?? createEmptyProgress();
  const isForIncidents = runsIncidents(lab.state);
  const lesson =
    courseState && !isForIncidents ? getCurrentLesson(courseState.course, progress) : null;
  const checkpoints = (await tryQuery(handle.checkpoints())) ?? handle.registeredCheckpoints();
  const exercises = isForIncidents ? await tryQuery(readExercises(labName)) : null;
  return {
    lab,
    pendingStartup,
    machines,
    incident: exercises?.incident ?? null,
    exam: exercises?.exam ?? null,
    lesson,
    task: lesson === null ? null : getCurrentTask(lesson, progress),
    solved: countSolved(progress, courseState?.course.lessons ?? []),
    challenge: progress.challenge ?? null,
    checkpointNames: checkpoints.map(({ name }) => name),
    checkpointSizeBytes: await tryQuery(engine.getCheckpointBytes()),
    // Count allocated blocks instead of file lengths, because disk images are sparse.
    diskBytes: sumOverFiles(lab.dir, ({ blocks }) => blocks * 512),
    fenceEvents: engine.getFenceEvents(),
    problems,
  };
}

async function readExercises(labName: string): Promise<Pick<StatusReport, 'incident' | 'exam'>> {
  // The status of a course lab must not wait for the incident loader to be imported.
  const { createIncidentActions } = await import('./incident-actions.ts');
  const actions = createIncidentActions(labName, false);
  const attempt = await actions.readAttempt();
  if (attempt !== null)
    return { incident: { title: attempt.title, isOpen: attempt.result === null }, exam: null };
  const exam = await actions.exams.read();
  return { incident: null, exam: exam && { title: exam.title, isOpen: exam.phase !== 'finished' } };
}
