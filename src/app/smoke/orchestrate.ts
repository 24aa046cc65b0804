import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Lesson } from '../../course/model/lesson.ts';
import { getLesson } from '../../course/progress/pick.ts';
import { type Box, getCourseBox } from '../../lab/box/box.ts';
import { destroyLab, removeMachines } from '../../lab/lifecycle/tear-down.ts';
import { getDefaultProvider } from '../../lab/providers/index.ts';
import { withEventLog } from '../../lab/state/event-log.ts';
import { labExists, readLab, updateLab } from '../../lab/state/lab.ts';
import type { ProviderName } from '../../lab/state/provider-names.ts';
import { machineMemoryMiB } from '../../lab/state/topology.ts';
import { warnOnFailure } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { runLocally } from '../../util/local-runner.ts';
import { withLock } from '../../util/lock.ts';
import { createMutex, type Mutex } from '../../util/mutex.ts';
import { getHalabHome } from '../../util/paths.ts';
import { collectReport } from '../diagnosis/collect-report.ts';
import { ensureImage } from '../images/build.ts';
import { createImageContext } from '../images/context.ts';
import { defaultFlavour, findBuildRoute } from '../images/identity.ts';
import { createImageSource, markPendingClone } from '../images/start-from-image.ts';
import { bringUpMachines, configureLab, importRequestedBox, planNewLab } from '../lifecycle/up.ts';
import { hasUnfinishedOperation } from '../session/active-faults.ts';
import { loadLabCourse } from '../session/course-cache.ts';
import { openSession } from '../session/open.ts';
import { ensureHostReady } from '../session/preflight.ts';
import { deleteStaleCheckpoints, type ImageSource } from '../session/reset.ts';
import { createSession, type Session } from '../session/session.ts';
import { buildSkippedResults, type SolveMode } from './plan.ts';
import type { SmokeResult } from './results.ts';
import { runLessons } from './run-lessons.ts';
import { distributeAmongLabs, type Shard, selectLessons } from './sharding.ts';
import { writeFailoverTimes } from './write-failover-times.ts';

export interface SmokeSettings extends SolveMode {
  readonly course: string;
  /** The default is all machines of the course's topology. */
  readonly machines?: number;
  readonly provider?: ProviderName;
  /** Location of a prebuilt box, as for `halab up --box`. */
  readonly box?: string;
  /** Memory of each VM in MiB. The default is raised to the most that any lesson requires. */
  readonly memory?: number;
  /** Keeps the labs afterwards, so that the next run with `keep` can reuse their checkpoints. */
  readonly keep: boolean;
  /** Number of labs that run lessons in parallel. */
  readonly labs: number;
  readonly shard?: Shard;
  /** File to which the measured failover times are written. */
  readonly times?: string;
}

/** The lessons that one lab runs. */
interface LabAssignment {
  readonly labName: string;
  readonly lessons: readonly Lesson[];
}

interface SmokeRunPlan {
  readonly baseLabName: string;
  readonly settings: SmokeSettings & { readonly memory: number };
  readonly assignments: readonly LabAssignment[];
}

interface SmokeContext {
  /** Installs missing host packages instead of failing. */
  readonly installMissing: boolean;
  readonly signal: AbortSignal;
  readonly emit: Emit;
  readonly onResult: (result: SmokeResult) => void;
  /** Formats the error that stopped a lab, for the detail of its failed result. */
  readonly formatError: (error: unknown) => string;
}

interface LabRunContext extends SmokeContext {
  readonly settings: SmokeRunPlan['settings'];
  readonly importedBox: Box | null;
  /** Starts one lab at a time, so that packages are installed once and no port is chosen twice. */
  readonly startupMutex: Mutex;
}

/**
 * Selects the lessons for a smoke test and distributes them across one or more labs (sets of VMs).
 * If there is one lab, its name is `baseLabName`. If there are several labs, their names have the
 * suffixes "-1", "-2" and so on.
 * @throws HalabError (exit 2) if the course or a lesson does not exist.
 */
export async function planSmokeRun(
  baseLabName: string,
  lessonIds: readonly string[],
  settings: SmokeSettings,
): Promise<SmokeRunPlan> {
  const loadedCourse = await loadLabCourse(planNewLab(baseLabName, settings));
  const memory =
    settings.memory ??
    Math.max(machineMemoryMiB.default, ...loadedCourse.lessons.map((lesson) => lesson.memory ?? 0));
  const course = { ...loadedCourse, memory };
  const selected = selectLessons(course, lessonIds, settings.shard);
  const groups = distributeAmongLabs(course, selected, settings.labs);
  const assignments = groups.map((lessons, index) => ({
    labName: groups.length === 1 ? baseLabName : `${baseLabName}-${index + 1}`,
    lessons,
  }));
  return { baseLabName, settings: { ...settings, memory }, assignments };
}

/**
 * Runs a smoke test on all planned labs in parallel. A lab that fails does not stop the others.
 * @returns The results, grouped by lab, and the errors that stopped labs early.
 */
export async function executeSmokeRun(
  { baseLabName, settings, assignments }: SmokeRunPlan,
  context: SmokeContext,
): Promise<{ results: SmokeResult[]; errors: unknown[] }> {
  const resultsByLab = assignments.map((): SmokeResult[] => []);
  const addResult = (index: number, result: SmokeResult): void => {
    resultsByLab[index]?.push(result);
    context.onResult(result);
  };
  const importedBox = await importRequestedBox(baseLabName, settings, context);
  const startupMutex = createMutex();
  const outcomes = await Promise.allSettled(
    assignments.map(({ labName, lessons }, index) => {
      const emit = assignments.length === 1 ? context.emit : prefixEvents(labName, context.emit);
      return runOnLab(labName, lessons, {
        ...context,
        settings,
        importedBox,
        startupMutex,
        emit: withEventLog(labName, emit),
        onResult: (result) => addResult(index, result),
      });
    }),
  );
  // Add results for each lab that stopped early, so that the report does not look complete.
  const errors: unknown[] = [];
  for (const [index, { labName, lessons }] of assignments.entries()) {
    const outcome = outcomes[index];
    if (outcome?.status !== 'rejected') continue;
    errors.push(outcome.reason);
    addResult(index, {
      lesson: labName,
      name: 'runs to completion',
      passed: false,
      detail: context.formatError(outcome.reason),
      seconds: 0,
    });
    for (const lesson of lessons)
      for (const skipped of buildSkippedResults(
        lesson,
        settings,
        resultsByLab.flat(),
        'its lab stopped early',
      ))
        addResult(index, skipped);
  }
  return { results: resultsByLab.flat(), errors };
}

/**
 * Runs the smoke test for the given lessons on one lab, while holding the lab's lock. Deletes the
 * lab afterwards unless `settings.keep` is set.
 */
function runOnLab(
  labName: string,
  lessons: readonly Lesson[],
  context: LabRunContext,
): Promise<SmokeResult[]> {
  const { settings, emit, signal, importedBox } = context;
  const provider = settings.provider ?? importedBox?.for ?? getDefaultProvider();
  const createLabWithoutMachines = (): Promise<Session> =>
    context.startupMutex(async () => {
      if (labExists(labName)) await destroyLab(labName, { run: runLocally, emit });
      const { course, machines, memory } = settings;
      const lab = configureLab(labName, { course, machines, memory, provider }, importedBox);
      await ensureHostReady(lab, context);
      return createSession(lab, emit);
    });
  const rebuild = (): Promise<Session> =>
    context.startupMutex(async () => {
      await removeMachines(readLab(labName), runLocally);
      await bringUpMachines(updateLab(readLab(labName), { pendingClone: undefined }), context);
      return openSession(labName, emit, { isLocked: true });
    });
  return withLock(labName, 'running the smoke test', async () => {
    try {
      const reusedSession = settings.keep
        ? await reuseLab(
            labName,
            importedBox ?? getCourseBox(planNewLab(labName, settings).state),
            context,
          )
        : null;
      let session = reusedSession ?? (await createLabWithoutMachines());
      const images = createSmokeImageSource(session, context);
      // Create the first VMs outside any test case, so that a broken host stops the whole lab.
      let isPristine =
        reusedSession === null && (images === null || lessons[0]?.requires.length === 0);
      if (isPristine) session = await rebuild();
      else if (reusedSession === null)
        await ensureBaseImage(session, lessons[0]?.id ?? '', context);
      const lessonIds = lessons.map(({ id }) => id);
      return await runLessons(session, selectLessons(session.course, lessonIds), {
        by: settings.by,
        flavour: settings.flavour,
        emit,
        signal,
        keepStarts: settings.keep,
        rebuild: async () => {
          if (!isPristine) return rebuild();
          isPristine = false;
          return session;
        },
        images,
        onResult: async (result) => {
          context.onResult(result);
          // Write each measurement at once, so that an interrupted run keeps what it has measured.
          if (settings.times !== undefined && result.outageSeconds !== undefined)
            await writeFailoverTimes(
              settings.times,
              await createSession(readLab(labName), emit),
              [result],
              settings.flavour,
            );
        },
        onFailure: async (failedSession) => {
          await warnOnFailure(saveFailureReport(failedSession, emit), (reason) =>
            emit({
              type: 'note',
              code: 'evidence-not-kept',
              text: `Could not save the logs and state of the VMs. ${reason}`,
            }),
          );
        },
      });
    } finally {
      if (!settings.keep && labExists(labName))
        await destroyLab(labName, { run: runLocally, emit });
    }
  });
}

/** Builds the image of new VMs, unless this host has an image from which a lesson can be reached. */
async function ensureBaseImage(
  { lab, course }: Session,
  lessonId: string,
  context: LabRunContext,
): Promise<void> {
  const target = { course, lesson: getLesson(course, lessonId), flavour: defaultFlavour };
  if (findBuildRoute(lab, target).parent !== null) return;
  const imageContext = createImageContext(context);
  await markPendingClone(lab, null, imageContext);
  await ensureImage(lab.state.name, { ...target, lesson: null }, imageContext);
}

/**
 * Lets the smoke test start a lesson in mid-course from an image. A lesson without prerequisites
 * always gets new VMs, so that the test also covers Vagrant and the provisioning.
 */
function createSmokeImageSource(session: Session, context: LabRunContext): ImageSource | null {
  const images = createImageSource(session, defaultFlavour, createImageContext(context));
  return (
    images && {
      ...images,
      hasImage: (lesson) => lesson.requires.length > 0 && images.hasImage(lesson),
    }
  );
}

/**
 * Wraps the progress callback `emit`. The wrapper adds the lab's name to the beginning of every
 * message, step title and step id. When several labs run in parallel, this prefix shows which lab
 * produced a line of output.
 */
const prefixEvents =
  (labName: string, emit: Emit): Emit =>
  (event) => {
    if (event.type === 'note') return emit({ ...event, text: `${labName}: ${event.text}` });
    if (!('step' in event)) return emit(event);
    const step = `${labName}/${event.step}`;
    if (event.type === 'step-started')
      return emit({ ...event, step, title: `${labName}: ${event.title}` });
    return emit({ ...event, step });
  };

/**
 * Saves the logs and state of the VMs to "LAB-failed.tar.gz" after a test case fails, so that they
 * are still available once the lab is deleted.
 */
async function saveFailureReport(session: Session, emit: Emit): Promise<void> {
  const { lab, shell, provider } = session;
  const archive = join(getHalabHome(), `${lab.state.name}-failed.tar.gz`);
  const facts = { power: await provider.getStates(), state: await session.observe() };
  await collectReport(lab, archive, { shell, run: runLocally, facts });
  emit({
    type: 'note',
    code: 'evidence-kept',
    text: `Saved the logs and state of the VMs to ${archive}.`,
  });
}

/**
 * Opens the lab that an earlier `halab smoke --keep` left behind, and deletes the lab's outdated
 * checkpoints (VM snapshots). The lab's VMs may be powered off. Returns null if the lab does not
 * exist, was only partly created, or was created with different settings.
 */
async function reuseLab(
  labName: string,
  box: Box,
  { settings, emit }: LabRunContext,
): Promise<Session | null> {
  if (!labExists(labName)) return null;
  const { state, machines } = readLab(labName);
  const isReusable =
    state.complete &&
    !hasUnfinishedOperation(state) &&
    state.box === box.name &&
    state.course === settings.course &&
    isDeepStrictEqual(machines, planNewLab(labName, settings).machines);
  if (!isReusable) return null;
  const session = await openSession(labName, emit, { isLocked: true });
  await deleteStaleCheckpoints(session);
  return session;
}
