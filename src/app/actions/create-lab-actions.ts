import {
  countHintsShown,
  markLessonEntered,
  selectLesson,
} from '../../course/progress/progress.ts';
import { describePlan } from '../../lab/host/fix.ts';
import { withEventLog } from '../../lab/state/event-log.ts';
import { isInspecting, type Lab, labExists, readLab, readLabOrStub } from '../../lab/state/lab.ts';
import { warnOnFailure } from '../../util/errors.ts';
import { type Emit, printNotesToStderr } from '../../util/events.ts';
import { withLock } from '../../util/lock.ts';
import { getHalabHome } from '../../util/paths.ts';
import { describeTotal } from '../../util/plan.ts';
import { type CourseState, openCourseState, revealNextHint } from '../course/course-state.ts';
import { runAndRecordDrill } from '../drills/run-and-record.ts';
import { defaultHandleDeps, type HandleDeps } from '../lab/handle.ts';
import { isLabUp } from '../lab/is-lab-up.ts';
import { assessHost, fixHost, type HostAssessment } from '../lab/preflight.ts';
import { prepareLessonEntry, prepareLessonOnFirstEntry } from '../lessons/begin-lesson.ts';
import { previewReset, resetLesson } from '../lessons/reset-lesson.ts';
import { summarizeCourses } from '../lessons/summarize-courses.ts';
import { stopLab } from '../lifecycle/down.ts';
import { openShell } from '../lifecycle/shell.ts';
import { configureLab, planLab, planStart, startMachines } from '../lifecycle/up.ts';
import { endChallenge, startChallenge } from '../saved-work/challenge.ts';
import { endInspection, startInspection } from '../saved-work/inspection.ts';
import {
  openSession,
  openSessionAllowingDrill,
  openSessionWithoutRecovery,
} from '../saved-work/open.ts';
import { checkTask } from '../tasks/check.ts';
import { offerCliInstall } from './cli-installation.ts';
import type { HostDiagnosis, LabActions, LabStatus } from './lab-actions.ts';

/** State that the actions of one lab share. */
interface ActionContext {
  readonly labName: string;
  readonly deps: HandleDeps;
  /** Wraps an emitter so that its events are also written to the lab's event log. */
  readonly withLog: (emit: Emit) => Emit;
  courseState: CourseState;
}

const ignoreEvents: Emit = () => {};

/**
 * Creates the `LabActions` object, which the interactive CLI and the web UI use to control a lab.
 * Its methods share their implementation with commands such as `halab up` and `halab check`.
 */
export function createLabActions(
  labName: string,
  courseState: CourseState,
  deps: HandleDeps = defaultHandleDeps,
): LabActions {
  const context: ActionContext = {
    labName,
    deps,
    courseState,
    withLog: (emit) => withEventLog(labName, emit),
  };
  return {
    labName,
    ...createHostActions(labName),
    ...createMachineActions(context),
    ...createLessonActions(context),
  };
}

/**
 * Creates two `LabActions` methods. One checks whether the host can run a lab. The other installs
 * the missing software.
 */
function createHostActions(labName: string) {
  let lastAssessment: (HostAssessment & { lab: Lab }) | null = null;
  return {
    getLabPlan: () => ({
      dataDir: getHalabHome(),
      memoryMiB: readLabOrStub(labName).state.memory,
      diskMiB: 4096,
    }),
    getCliInstallOffer: offerCliInstall,
    async diagnoseHost(course): Promise<HostDiagnosis> {
      const lab = planLab(labName, { course });
      lastAssessment = { ...(await assessHost(lab)), lab };
      const { results, plan } = lastAssessment;
      return { results, fixSummary: plan === null ? null : describePlan(plan) };
    },
    async applyFix(emit, signal) {
      if (lastAssessment?.plan == null)
        throw new Error(
          'Internal error: halab tried to fix the host (applyFix) before checking the host (diagnoseHost).',
        );
      return fixHost(lastAssessment.lab, lastAssessment.plan, emit, signal);
    },
  } satisfies Partial<LabActions>;
}

/**
 * Creates the `LabActions` methods for the lab's VMs. The methods create, start and stop the VMs,
 * and open a shell on a VM.
 */
function createMachineActions(context: ActionContext) {
  const { labName } = context;
  return {
    async getLabStatus(): Promise<LabStatus> {
      // Reload the course, because the lab may have been recreated with fewer machines.
      context.courseState = await openCourseState(labName);
      if (!labExists(labName)) return { state: 'none' };
      const lab = readLab(labName);
      return {
        state: (await isLabUp(labName, context.deps)) ? 'up' : 'down',
        name: labName,
        machines: lab.machines,
      };
    },
    listCourses: () => summarizeCourses(labName, printNotesToStderr),
    estimateCreation: async (choice) => describeTotal(await planStart(planLab(labName, choice))),
    async createLab({ machines, course }) {
      configureLab(labName, { machines, course });
      context.courseState = await openCourseState(labName);
    },
    async bringUp(emit, signal) {
      await withLock(labName, 'starting the lab', () =>
        startMachines(readLab(labName), { emit: context.withLog(emit), signal }),
      );
      // Only warn if crash recovery fails, so that the learner can still open a shell or reset.
      await warnOnFailure(
        openSession(labName, context.withLog(emit), { deps: context.deps }),
        (text) => emit({ type: 'note', code: 'recovery-failed', text }),
      );
      context.courseState = await openCourseState(labName);
    },
    async openShell(machine) {
      await openShell(readLabOrStub(labName), machine);
    },
    shutDown: (emit) => stopLab(labName, context.withLog(emit)),
  } satisfies Partial<LabActions>;
}

/**
 * Creates the `LabActions` methods for working through a course. The methods begin or reset a
 * lesson, check a task, show a hint and run a drill.
 */
function createLessonActions(context: ActionContext) {
  const { labName, deps } = context;
  const toContext = (emit: Emit) => ({ labName, emit: context.withLog(emit), deps });
  return {
    course: () => context.courseState.course,
    readProgress: () => context.courseState.progress(),
    updateProgress: (change) => context.courseState.update(change),
    startChallenge: (lesson, emit) => startChallenge(toContext(emit), lesson),
    endChallenge: (emit) => endChallenge(toContext(emit)),
    checkPrerequisites: (lesson, signal, emit) =>
      prepareLessonEntry(toContext(emit), lesson, signal),
    async beginLesson(lesson, start, emit) {
      if (start) await prepareLessonOnFirstEntry(toContext(emit), lesson);
      context.courseState.update((progress) =>
        start
          ? markLessonEntered(progress, lesson.id, new Date())
          : selectLesson(progress, lesson.id),
      );
    },
    planReset: async (lesson) =>
      previewReset(
        await openSessionWithoutRecovery(labName, context.withLog(ignoreEvents), { deps }),
        lesson,
      ),
    async resetLesson(lesson, forget, emit, signal) {
      const session = await openSessionWithoutRecovery(labName, context.withLog(emit), { deps });
      await resetLesson(session, lesson, {
        emit: context.withLog(emit),
        signal,
        flavour: 'crmsh',
        forget,
      });
    },
    async checkTask(lesson, task, onWait, signal, emit) {
      const session = await openSessionAllowingDrill(labName, context.withLog(emit), { deps });
      return checkTask(session, lesson, task, { onWait, signal });
    },
    countHintsShown: (lesson, task) =>
      countHintsShown(context.courseState.progress(), lesson.id, task.id),
    revealNextHint: (lesson, task) => revealNextHint(context.courseState, lesson, task),
    isInspecting: () => isInspecting(readLabOrStub(labName).state),
    setInspecting: (isOn, emit) => (isOn ? startInspection : endInspection)(toContext(emit)),
    runDrill: (lesson, drill, emit, signal) =>
      runAndRecordDrill(toContext(emit), lesson, drill, signal),
  } satisfies Partial<LabActions>;
}
