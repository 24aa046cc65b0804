import { createLabActions } from '../../app/actions/create-lab-actions.ts';
import { createIncidentActions } from '../../app/actions/incident-actions.ts';
import { readAttemptFile } from '../../app/attempts/attempt-file.ts';
import { getDeadline } from '../../app/attempts/exam-attempt.ts';
import { openCourseState } from '../../app/course/course-state.ts';
import { inspectPart } from '../../app/exams/review.ts';
import {
  giveBackOutage,
  gradeSavedWork,
  saveSubmittedWork,
  setExtraTime,
  stopClock,
} from '../../app/exams/supervised.ts';
import { ensureIncidentLab } from '../../app/incidents/prepare.ts';
import { hasUnfinishedOperation } from '../../app/lab/active-faults.ts';
import { isLabUp } from '../../app/lab/is-lab-up.ts';
import { configureLab, startMachines } from '../../app/lifecycle/up.ts';
import { openSession } from '../../app/saved-work/open.ts';
import { abandonLab, isLabSuspended, suspendLab } from '../../app/saved-work/suspend.ts';
import { getLesson } from '../../course/progress/pick.ts';
import { stopLabDaemon } from '../../lab/engine/daemon-control.ts';
import { withEventLog } from '../../lab/state/event-log.ts';
import {
  findPendingRestore,
  labExists,
  readLab,
  readLabOrStub,
  updateLab,
} from '../../lab/state/lab.ts';
import { deleteStashes, listGradedStashes } from '../../lab/state/stashes.ts';
import { HalabError } from '../../util/errors.ts';
import { type Emit, printNotesToStderr } from '../../util/events.ts';
import { DEFAULT_INCIDENT_LAB_NAME, DEFAULT_LAB_NAME } from '../../util/halab-command.ts';
import { withLock } from '../../util/lock.ts';
import { type DeskDeps, defaultDeskDeps } from '../../web/open-desk.ts';
import type { Work } from './protocol.ts';

/** A seat has one lab for the course, and one for incidents and exams. Only one of them runs. */
export type Mode = 'course' | 'incidents';

export interface SeatSettings {
  readonly course: string;
  readonly accelerator: 'kvm' | 'tcg';
  readonly labNames: Readonly<Record<Mode, string>>;
  readonly deps: DeskDeps;
}

/** The labs and dependencies of a seat with real VMs. Tests replace them with an in-memory lab. */
export const defaultSeatLabs: Pick<SeatSettings, 'labNames' | 'deps'> = {
  labNames: { course: DEFAULT_LAB_NAME, incidents: DEFAULT_INCIDENT_LAB_NAME },
  deps: defaultDeskDeps,
};

export interface WorkContext {
  readonly emit: Emit;
  readonly signal: AbortSignal;
  readonly mode: Mode;
  readonly firstLesson: string;
  /** Records the lab that the seat must run from now on, even if it crashes. */
  setMode(mode: Mode): void;
}

/**
 * Changes a seat's labs as the hub has asked. Repeating interrupted work is safe.
 * @throws HalabError if a lab fails or the signal aborts.
 */
export async function runLabWork(
  settings: SeatSettings,
  work: Exclude<Work, { kind: 'drill' | 'turn' }>,
  context: WorkContext,
): Promise<void> {
  const { emit, signal } = context;
  const examLab = settings.labNames.incidents;
  const examOptions = { emit: withEventLog(examLab, emit), signal, installMissing: false };
  const exam = readExam(settings);
  const isInExam = exam?.endedAt === null;
  // The seat may have been killed just after the exam began.
  if (isInExam && context.mode === 'course') context.setMode('incidents');
  switch (work.kind) {
    case 'start':
      if (isWaitingForGrade(settings)) return;
      if (isInExam) return startLab(settings, 'incidents', context);
      // An incident whose preparation has failed may have left its VMs running.
      if (context.mode === 'course') await leaveIncidents(settings, context);
      return startLab(settings, context.mode, context);
    case 'suspend':
      return suspendLabs(settings, context.emit);
    case 'return-to-course':
      await leaveIncidents(settings, context);
      return startLab(settings, 'course', context);
    case 'reset':
      await leaveIncidents(settings, context);
      return resetCourseLab(settings, work.lesson, context);
    case 'incident':
      return startAttempt(settings, work, context);
    case 'exam':
      if (isInExam && exam.seed === work.seed)
        return runLabWork(settings, { kind: 'start' }, context);
      return startAttempt(settings, work, context);
    case 'extend':
      return isInExam ? extendExam(examLab, work, emit) : undefined;
    case 'submit':
      if (!isInExam) return;
      stopClock(examLab, work, emit);
      await saveSubmittedWork(examLab, examOptions.emit);
      // The gradings of other seats need the CPU time.
      return abandonLab({ labName: examLab, emit: examOptions.emit, deps: settings.deps.actions });
    case 'grade':
      if (isInExam && work.isFinal)
        stopClock(examLab, { at: new Date().toISOString(), isFinal: true }, emit);
      if (!isWaitingForGrade(settings)) return runLabWork(settings, { kind: 'start' }, context);
      return gradeSavedWork(examLab, work.skippedPart, examOptions);
    case 'inspect':
      return inspectPart(examLab, work.part, examOptions);
  }
}

function extendExam(labName: string, work: Extract<Work, { kind: 'extend' }>, emit: Emit): void {
  setExtraTime(labName, work.extraMinutes, emit);
  if (work.outage !== undefined) giveBackOutage(labName, work.outage, emit);
}

/** Returns the seat's latest exam, open or finished, or null if there is none. */
export const readExam = ({ labNames }: SeatSettings) =>
  labExists(labNames.incidents)
    ? (readAttemptFile(readLab(labNames.incidents), printNotesToStderr).exam ?? null)
    : null;

/** Returns whether the clock of an open exam has stopped. The learner then gets no desk. */
export function isWaitingForGrade(settings: SeatSettings): boolean {
  const exam = readExam(settings);
  return exam?.endedAt === null && getDeadline(exam) === null;
}

/** Saves the running lab to disk, so that the seat uses no memory or CPU once it has exited. */
export async function suspendLabs(settings: SeatSettings, emit: Emit): Promise<void> {
  for (const labName of Object.values(settings.labNames))
    await stopWith(suspendLab, settings, labName, emit);
}

/** Stops a lab's VMs with the given function, and then its daemon. */
async function stopWith(
  stop: typeof suspendLab,
  { deps }: SeatSettings,
  labName: string,
  emit: Emit,
) {
  if (!labExists(labName)) return;
  await stop({ labName, emit: withEventLog(labName, emit), deps: deps.actions });
  await stopLabDaemon(readLab(labName));
}

async function startLab(settings: SeatSettings, mode: Mode, context: WorkContext) {
  const { course, accelerator, deps, labNames } = settings;
  const { emit, signal } = context;
  const labName = labNames[mode];
  // The server may have gained or lost KVM since the lab was created.
  if (labExists(labName)) updateLab(readLab(labName), { requestedAccelerator: accelerator });
  const { state } = readLabOrStub(labName);
  if (state.complete && findPendingRestore(state) !== null) {
    // The learner's only access is the desk, which opens no terminal while a restore is pending.
    const options = { deps: deps.actions, wasInaccessible: true };
    await openSession(labName, withEventLog(labName, emit), options);
    return;
  }
  if (!hasUnfinishedOperation(state) && (await isLabUp(labName, deps.actions))) return;
  if (state.complete || mode === 'incidents')
    return createLabActions(labName, await openCourseState(labName), deps.actions).bringUp(
      emit,
      signal,
    );
  await withLock(labName, 'starting the lab', () => {
    const lab = configureLab(labName, { course, accelerator });
    // An interrupted reset has already chosen its lesson.
    const at = lab.state.pendingClone?.lesson ?? context.firstLesson;
    return startMachines(lab, { emit: withEventLog(labName, emit), signal }, at);
  });
}

async function resetCourseLab(settings: SeatSettings, lesson: string, context: WorkContext) {
  const labName = settings.labNames.course;
  if (!labExists(labName)) return startLab(settings, 'course', { ...context, firstLesson: lesson });
  // The reset discards the suspended state, and may need its disk space.
  if (isLabSuspended(labName))
    await abandonLab({ labName, emit: context.emit, deps: settings.deps.actions });
  const courseState = await openCourseState(labName);
  const { resetLesson } = createLabActions(labName, courseState, settings.deps.actions);
  await resetLesson(getLesson(courseState.course, lesson), true, context.emit, context.signal);
}

async function leaveIncidents(settings: SeatSettings, { emit, setMode }: WorkContext) {
  assertExamIsOver(settings);
  setMode('course');
  await stopWith(abandonLab, settings, settings.labNames.incidents, emit);
  // The checkpoints of the course need the seat's disk space.
  const lab = readLabOrStub(settings.labNames.incidents);
  deleteStashes(lab, listGradedStashes(lab));
}

function assertExamIsOver(settings: SeatSettings): void {
  if (readExam(settings)?.endedAt === null)
    throw new HalabError('The seat has an exam that has not been graded yet.');
}

async function startAttempt(
  settings: SeatSettings,
  work: Extract<Work, { kind: 'incident' | 'exam' }>,
  { emit, signal, setMode }: WorkContext,
): Promise<void> {
  const { course, accelerator, labNames } = settings;
  assertExamIsOver(settings);
  await stopWith(suspendLab, settings, labNames.course, emit);
  ensureIncidentLab(labNames.incidents);
  configureLab(labNames.incidents, { accelerator });
  const incidents = createIncidentActions(labNames.incidents, false);
  // If the preparation fails, the next start returns to the course.
  setMode('course');
  const { seed } = work;
  if (work.kind === 'exam')
    await incidents.exams.start({ course, name: work.exam, seed }, emit, signal);
  else await incidents.start({ course, name: work.incident, seed }, emit, signal);
  setMode('incidents');
}
