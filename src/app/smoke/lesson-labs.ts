import { isDeepStrictEqual } from 'node:util';
import type { Lesson } from '../../course/model/lesson.ts';
import { getLesson } from '../../course/progress/pick.ts';
import { type Box, getCourseBox } from '../../lab/box/box.ts';
import { removeMachines } from '../../lab/lifecycle/tear-down.ts';
import { type Lab, readLab, updateLab } from '../../lab/state/lab.ts';
import { machineMemoryMiB } from '../../lab/state/topology.ts';
import { runLocally } from '../../util/local-runner.ts';
import { withLock } from '../../util/lock.ts';
import { createMutex, type Mutex } from '../../util/mutex.ts';
import { loadLabCourse } from '../course/course-cache.ts';
import { createSession, type Session } from '../course/session.ts';
import { ensureImage } from '../images/build.ts';
import { createImageContext } from '../images/context.ts';
import { defaultFlavour, findBuildRoute } from '../images/identity.ts';
import { createImageSource, markPendingClone } from '../images/start-from-image.ts';
import { hasUnfinishedOperation } from '../lab/active-faults.ts';
import { ensureHostReady } from '../lab/preflight.ts';
import {
  bringUpMachines,
  configureLab,
  importRequestedBox,
  type LabSettings,
  planNewLab,
} from '../lifecycle/up.ts';
import { openSession } from '../saved-work/open.ts';
import { deleteStaleCheckpoints, type ImageSource } from '../tasks/reset.ts';
import type { SmokeContext, SmokeLab } from './orchestrate.ts';
import { buildSkippedResults, type SolveMode } from './plan.ts';
import { runLessons } from './run-lessons.ts';
import { distributeAmongLabs, type Shard, selectLessons } from './sharding.ts';

export interface SmokeSettings
  extends SolveMode,
    Pick<LabSettings, 'box' | 'sha256' | 'allowPlainHttp' | 'allowReplacement'> {
  readonly course: string;
  /** The default is all machines of the course's topology. */
  readonly machines?: number;
  /** Memory of each VM in MiB. The default is raised to the most that any lesson requires. */
  readonly memory?: number;
  /** Keeps the labs afterwards, so that the next run with `keep` can reuse their checkpoints. */
  readonly keep: boolean;
  /** Number of labs that run lessons in parallel. */
  readonly labs: number;
  readonly shard?: Shard;
}

interface LabRunContext extends SmokeContext {
  readonly settings: SmokeSettings;
  /** Starts one lab at a time, so that packages are installed once and no port is chosen twice. */
  readonly startupMutex: Mutex;
}

/**
 * Selects the lessons for a smoke test and distributes them across one or more labs (sets of VMs).
 * If there is one lab, its name is `baseLabName`. If there are several labs, their names have the
 * suffixes "-1", "-2" and so on. This also imports the box that the settings name.
 * @throws HalabError (exit 2) if the course or a lesson does not exist.
 */
export async function planLessonSmoke(
  baseLabName: string,
  lessonIds: readonly string[],
  settings: SmokeSettings,
  context: Pick<SmokeContext, 'emit' | 'signal'>,
): Promise<SmokeLab[]> {
  const loadedCourse = await loadLabCourse(planNewLab(baseLabName, settings));
  const memory =
    settings.memory ??
    Math.max(machineMemoryMiB.default, ...loadedCourse.lessons.map((lesson) => lesson.memory ?? 0));
  const course = { ...loadedCourse, memory };
  const selected = selectLessons(course, lessonIds, settings.shard);
  const groups = distributeAmongLabs(course, selected, settings.labs);
  const importedBox = await importRequestedBox(baseLabName, settings, context);
  const labSettings = {
    course: settings.course,
    machines: settings.machines,
    memory,
    purpose: 'lesson-smoke',
  } as const;
  const startupMutex = createMutex();
  return groups.map((lessons, index) => {
    const labName = groups.length === 1 ? baseLabName : `${baseLabName}-${index + 1}`;
    return {
      labName,
      purpose: labSettings.purpose,
      canReuse: (kept) => isReusable(kept, planNewLab(labName, labSettings), importedBox),
      create: () => configureLab(labName, labSettings, importedBox),
      runTests: (labContext, isReused) =>
        withLock(labName, 'running the smoke test', () =>
          runOnLab(labName, lessons, isReused, { ...labContext, settings, startupMutex }),
        ),
      listSkipped: (results) =>
        lessons.flatMap((lesson) =>
          buildSkippedResults(lesson, settings, results, 'its lab stopped early'),
        ),
    };
  });
}

/** Tests lessons on a kept lab, or on a new one without VMs. The caller must hold the lab's lock. */
async function runOnLab(
  labName: string,
  lessons: readonly Lesson[],
  isReused: boolean,
  context: LabRunContext,
): Promise<void> {
  const { settings, emit } = context;
  const rebuild = (): Promise<Session> =>
    context.startupMutex(async () => {
      await removeMachines(readLab(labName), runLocally);
      await bringUpMachines(updateLab(readLab(labName), { pendingClone: undefined }), context);
      return openSession(labName, emit, { isLocked: true });
    });
  let session: Session;
  if (isReused) {
    session = await openSession(labName, emit, { isLocked: true });
    await deleteStaleCheckpoints(session);
  } else {
    await context.startupMutex(() => ensureHostReady(readLab(labName), context));
    session = await createSession(readLab(labName), emit);
  }
  const images = createSmokeImageSource(session, context);
  // Create the first VMs outside any test case, so that a broken host stops the whole lab.
  let isPristine = !isReused && lessons[0]?.requires.length === 0;
  if (isPristine) session = await rebuild();
  else if (!isReused) await ensureBaseImage(session, lessons[0]?.id ?? '', context);
  const lessonIds = lessons.map(({ id }) => id);
  await runLessons(session, selectLessons(session.course, lessonIds), {
    ...context,
    by: settings.by,
    flavour: settings.flavour,
    keepStarts: settings.keep,
    rebuild: async () => {
      if (!isPristine) return rebuild();
      isPristine = false;
      return session;
    },
    images,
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
function createSmokeImageSource(session: Session, context: LabRunContext): ImageSource {
  const images = createImageSource(session, defaultFlavour, createImageContext(context));
  return {
    ...images,
    hasImage: (lesson) => lesson.requires.length > 0 && images.hasImage(lesson),
  };
}

/** Returns whether a kept lab is complete and has the planned settings. Its VMs may be off. */
const isReusable = ({ state, machines }: Lab, planned: Lab, importedBox: Box | null): boolean =>
  state.complete &&
  !hasUnfinishedOperation(state) &&
  state.box === (importedBox ?? getCourseBox(planned.state)).name &&
  state.course === planned.state.course &&
  isDeepStrictEqual(machines, planned.machines);
