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
import { defaultFlavour } from '../images/identity.ts';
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
import type { LabActions } from './lab-actions.ts';

/**
 * Creates the `LabActions` object, which the interactive CLI and the web UI use to control a lab.
 * Its methods share their implementation with commands such as `halab up` and `halab check`.
 */
export function createLabActions(
  labName: string,
  initialState: CourseState,
  deps: HandleDeps = defaultHandleDeps,
): LabActions {
  let courseState = initialState;
  let lastAssessment: (HostAssessment & { lab: Lab }) | null = null;
  const withLog = (emit: Emit): Emit => withEventLog(labName, emit);
  const toContext = (emit: Emit, signal?: AbortSignal) => ({
    labName,
    emit: withLog(emit),
    signal,
    deps,
  });
  return {
    labName,
    getLabPlan: () => ({
      dataDir: getHalabHome(),
      memoryMiB: readLabOrStub(labName).state.memory,
      diskMiB: 4096,
    }),
    getCliInstallOffer: offerCliInstall,
    async diagnoseHost(course) {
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
    async getLabStatus() {
      // Reload the course, because the lab may have been recreated with fewer machines.
      courseState = await openCourseState(labName);
      if (!labExists(labName)) return { state: 'none' };
      const lab = readLab(labName);
      return {
        state: (await isLabUp(labName, deps)) ? 'up' : 'down',
        name: labName,
        machines: lab.machines,
      };
    },
    listCourses: () => summarizeCourses(labName, printNotesToStderr),
    estimateCreation: async (choice) => describeTotal(await planStart(planLab(labName, choice))),
    async createLab({ machines, course }) {
      configureLab(labName, { machines, course });
      courseState = await openCourseState(labName);
    },
    async bringUp(emit, signal) {
      await withLock(labName, 'starting the lab', () =>
        startMachines(readLab(labName), { emit: withLog(emit), signal }),
      );
      // Only warn if crash recovery fails, so that the learner can still open a shell or reset.
      await warnOnFailure(openSession(labName, withLog(emit), { deps: deps }), (text) =>
        emit({ type: 'note', code: 'recovery-failed', text }),
      );
      courseState = await openCourseState(labName);
    },
    async openShell(machine) {
      await openShell(readLabOrStub(labName), machine);
    },
    shutDown: (emit) => stopLab(labName, withLog(emit)),
    course: () => courseState.course,
    readProgress: () => courseState.progress(),
    updateProgress: (change) => courseState.update(change),
    startChallenge: (lesson, emit, signal) => startChallenge(toContext(emit, signal), lesson),
    endChallenge: (emit) => endChallenge(toContext(emit)),
    checkPrerequisites: (lesson, signal, emit) =>
      prepareLessonEntry(toContext(emit, signal), lesson),
    async beginLesson(lesson, start, emit, signal) {
      if (start) await prepareLessonOnFirstEntry(toContext(emit, signal), lesson);
      courseState.update((progress) =>
        start
          ? markLessonEntered(progress, lesson.id, new Date())
          : selectLesson(progress, lesson.id),
      );
    },
    planReset: async (lesson) =>
      previewReset(
        await openSessionWithoutRecovery(
          labName,
          withLog(() => {}),
          { deps },
        ),
        lesson,
      ),
    async resetLesson(lesson, forget, emit, signal) {
      const session = await openSessionWithoutRecovery(labName, withLog(emit), { deps });
      await resetLesson(session, lesson, {
        emit: withLog(emit),
        signal,
        flavour: defaultFlavour,
        forget,
      });
    },
    async checkTask(lesson, task, onWait, signal, emit) {
      const session = await openSessionAllowingDrill(labName, withLog(emit), { deps });
      return checkTask(session, lesson, task, { onWait, signal });
    },
    countHintsShown: (lesson, task) => countHintsShown(courseState.progress(), lesson.id, task.id),
    revealNextHint: (lesson, task) => revealNextHint(courseState, lesson, task),
    isInspecting: () => isInspecting(readLabOrStub(labName).state),
    setInspecting: (isOn, emit) => (isOn ? startInspection : endInspection)(toContext(emit)),
    runDrill: (lesson, drill, emit, signal) =>
      runAndRecordDrill(toContext(emit), lesson, drill, signal),
  };
}
