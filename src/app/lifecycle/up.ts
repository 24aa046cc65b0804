import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { createCourseStubLab, readCourseTopology } from '../../course/load/course-topology.ts';
import { getCourseDir } from '../../course/model/courses.ts';
import type { Lesson } from '../../course/model/lesson.ts';
import { assertLessonFitsLab, getLesson } from '../../course/progress/pick.ts';
import { resetLessonProgress } from '../../course/progress/progress.ts';
import { assertBoxHasAddons, type Box } from '../../lab/box/box.ts';
import { importBox, resolveBoxSource } from '../../lab/box/transfer.ts';
import { findQemuPids } from '../../lab/engine/processes.ts';
import { isClone } from '../../lab/image/link.ts';
import { listImages } from '../../lab/image/store.ts';
import { bringUp } from '../../lab/lifecycle/bring-up.ts';
import { accelerators } from '../../lab/state/accelerator.ts';
import {
  assertStateNotLost,
  getReusableBox,
  type Lab,
  type LabPurpose,
  type LabState,
  labExists,
  labFiles,
  readLab,
  readLabOrStub,
  runsScenario,
  updateLab,
  writeLab,
} from '../../lab/state/lab.ts';
import { defaultCourse } from '../../lab/state/layout.ts';
import { listMachineCounts } from '../../lab/state/topology.ts';
import type { ImportConsent } from '../../lab/transfer/transfer.ts';
import { HalabError, usageError } from '../../util/errors.ts';
import { type Emit, printNotesToStderr } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { withLock } from '../../util/lock.ts';
import { announcePlan, type Plan } from '../../util/plan.ts';
import { loadLabCourse } from '../course/course-cache.ts';
import { type CourseState, loadCourseState } from '../course/course-state.ts';
import { readProgress } from '../course/progress-file.ts';
import type { Session } from '../course/session.ts';
import { createImageContext } from '../images/context.ts';
import { defaultFlavour, findBuildRoute, hasImage, type ImageTarget } from '../images/identity.ts';
import { listStartStages } from '../images/stages.ts';
import { startFromImage } from '../images/start-from-image.ts';
import { assertCourseLab, isMeantForIncidents } from '../lab/incident-lab.ts';
import { ensureHostReady, findAccelerator } from '../lab/preflight.ts';
import { describeMissingIncident, describeMissingScenario } from '../lab/startup.ts';
import { createPlan, listCreationStages } from '../tasks/stages.ts';

/** Requested settings of a lab. An omitted setting keeps the lab's current or default value. */
export interface LabSettings extends ImportConsent {
  /** Applies only to a new lab. The default is "course". */
  readonly purpose?: LabPurpose;
  /** Name of a course that is built in or has been added. */
  readonly course?: string;
  readonly machines?: number | undefined;
  /** Memory of each VM, in MiB. */
  readonly memory?: number;
  readonly cpus?: number;
  /** "tcg" is QEMU's software emulation. "auto" uses KVM or HVF if it works. */
  readonly accelerator?: 'kvm' | 'tcg' | 'auto';
  /** The id or number of the lesson at whose start a new lab is created. */
  readonly at?: string;
  /** Location of a prebuilt box: a file, a URL, or the address of `halab box serve`. */
  readonly box?: string;
  /** Expected SHA-256 checksum of that box, in hex. */
  readonly sha256?: string;
}

/** Progress reporting and cancellation for a long operation. */
interface OperationContext {
  readonly emit: Emit;
  readonly signal: AbortSignal;
}

/**
 * Creates or starts a lab while holding the lab's lock. This imports the requested Vagrant box,
 * applies the settings, checks the host and starts the VMs. If `installMissing` is true, this also
 * installs missing host packages.
 */
export const startLab = (
  labName: string,
  settings: LabSettings,
  context: OperationContext & { readonly installMissing: boolean },
): Promise<Lab> =>
  withLock(labName, 'starting the lab', async () => {
    if (settings.at !== undefined) assertCourseLab(labName);
    assertCanCreateMachines(labName);
    // Reject impossible settings before a box is downloaded.
    const { state } = planLab(labName, settings);
    // A request that is saved but cannot be met would keep a working lab from starting.
    if (settings.accelerator === 'kvm' && state.complete)
      await findAccelerator({ state: { ...state, requestedAccelerator: 'kvm' } }, context);
    const box = await importRequestedBox(labName, settings, context);
    if (settings.at !== undefined) await assertCanStartAt(labName, settings.at, settings);
    const lab = configureLab(labName, settings, box);
    const target = await findImageTarget(lab, settings.at);
    const needsBox = target === null || findBuildRoute(lab, target).parent === null;
    await ensureHostReady(lab, { ...context, needsBox });
    return startFromTarget(lab, target, context, settings.at);
  });

/**
 * Checks that a lab for incidents or a scenario already has its VMs, which `up` cannot create.
 * @throws HalabError (exit 3) if it does not.
 */
function assertCanCreateMachines(labName: string): void {
  const { state } = readLabOrStub(labName);
  if (state.complete || !(isMeantForIncidents(labName) || runsScenario(state))) return;
  const { summary, reason, next } = (
    runsScenario(state) ? describeMissingScenario : describeMissingIncident
  )(labName);
  throw new HalabError(summary, { reason, next });
}

/**
 * Checks the option `--at` before anything is written, so that a mistake leaves no lab behind.
 * @throws HalabError (exit 2) if the lab has VMs or solved tasks, or cannot run the lesson.
 */
async function assertCanStartAt(labName: string, at: string, settings: LabSettings): Promise<void> {
  const lab = readLabOrStub(labName);
  const course = await loadLabCourse(planLab(labName, settings));
  const lesson = getLesson(course, at);
  assertLessonFitsLab(course, lesson);
  if (lab.state.complete || hasSolvedTasks(lab))
    throw usageError(
      `The lab "${labName}" exists already, and --at applies only to a new lab.`,
      `Reset this lab with "${halabCommand(labName, `reset ${lesson.id}`)}", or create another one: ${halabCommand('NAME', `up --at ${lesson.id}`)}`,
    );
}

/**
 * Returns the image from which a lab's VMs must be cloned, or null if they exist already or Vagrant
 * creates them. Without `at`, a new lab is cloned only if the image of new VMs exists.
 */
async function findImageTarget(lab: Lab, at: string | undefined): Promise<ImageTarget | null> {
  const { pendingClone } = lab.state;
  const isRequested = at !== undefined || pendingClone !== undefined;
  if (!isRequested && (hasMachines(lab) || listImages().length === 0)) return null;
  const course = await loadLabCourse(lab);
  const lessonName = at ?? pendingClone?.lesson ?? null;
  const lesson = lessonName === null ? null : getLesson(course, lessonName);
  // The lab may have been made smaller since an interrupted attempt.
  if (lesson !== null) assertLessonFitsLab(course, lesson);
  const target = { course, lesson, flavour: defaultFlavour };
  return isRequested || hasImage(lab, target) ? target : null;
}

/** Describes the work of `startMachines`. The plan is empty if the VMs only have to boot. */
export const planStart = async (lab: Lab): Promise<Plan> =>
  planTarget(lab, await findImageTarget(lab, undefined));

function planTarget(lab: Lab, target: ImageTarget | null): Plan {
  if (target !== null) return createPlan(lab, listStartStages(lab, [target]));
  return createPlan(lab, lab.state.complete ? [] : listCreationStages(lab));
}

/**
 * Creates or starts the VMs of a configured lab. The caller must hold the lab's lock.
 * @param at The lesson at whose start to create a new lab. Its prerequisites are marked as skipped.
 */
export async function startMachines(
  lab: Lab,
  options: OperationContext,
  at?: string,
): Promise<Lab> {
  assertCanCreateMachines(lab.state.name);
  return startFromTarget(lab, await findImageTarget(lab, at), options, at);
}

async function startFromTarget(
  lab: Lab,
  target: ImageTarget | null,
  options: OperationContext,
  at: string | undefined,
): Promise<Lab> {
  const context = announcePlan(planTarget(lab, target), options);
  // Select the lesson first, so that `halab reset` leads there too if this is interrupted.
  if (at !== undefined) {
    const courseState = await loadCourseState(lab, context.emit);
    skipTo(courseState, getLesson(courseState.course, at));
  }
  if (target !== null) {
    const finish = (session: Session): void => skipTo(session, target.lesson);
    return (await startFromImage(lab.state.name, target, createImageContext(context), finish)).lab;
  }
  return bringUpMachines(lab, context);
}

/** Makes a lesson the current one, and marks its unfinished prerequisites as skipped. */
function skipTo({ course, update }: CourseState, lesson: Lesson | null): void {
  if (lesson === null) return;
  update((progress) =>
    resetLessonProgress(course, progress, lesson, { forget: false, at: new Date() }),
  );
}

/** Starts a lab's VMs, and creates the missing ones with Vagrant. The caller must hold the lock. */
export const bringUpMachines = (lab: Lab, context: OperationContext): Promise<Lab> =>
  bringUp(lab, createImageContext(context));

/**
 * Imports the prebuilt Vagrant box at `settings.box` (a file or URL) into halab's box store.
 * Returns null if `settings.box` is not set.
 * @throws HalabError if the box cannot be fetched or fails verification.
 */
export async function importRequestedBox(
  labName: string,
  settings: LabSettings,
  { emit, signal }: OperationContext,
): Promise<Box | null> {
  if (settings.box === undefined) return null;
  const { addons } = planLab(labName, settings).state.topology;
  return importBox(resolveBoxSource(settings.box, addons), emit, { ...settings, signal });
}

/**
 * Writes the state file of a new lab, or applies the settings to an existing lab. The settings of
 * an existing lab can change only while the lab has no VMs. A lab can exist without VMs if, for
 * example, the first `halab up` failed the host checks.
 * @throws HalabError if the course does not exist, or the settings conflict with the lab's VMs.
 */
export function configureLab(labName: string, settings: LabSettings, box: Box | null = null): Lab {
  assertStateNotLost(labName);
  const planned = planLab(labName, settings);
  if (box !== null) assertBoxHasAddons(box, planned.state.course, planned.state.topology.addons);
  const lab = labExists(labName)
    ? applySize(applyCourse(readLab(labName), planned.state), pickSize(settings))
    : writeLab({ ...planned.state, purpose: settings.purpose ?? 'course' });
  return applyAccelerator(applyBox(lab, box), settings);
}

/**
 * Returns the lab that the settings would produce, without writing anything.
 * @throws HalabError (exit 2) if the course does not exist, or its topology conflicts with the
 * number of VMs.
 */
export function planLab(labName: string, settings: LabSettings): Lab {
  if (!labExists(labName)) return planNewLab(labName, settings);
  const current = readLab(labName);
  const { state } = current;
  const { course = state.course, memory = state.memory } = settings;
  // The VMs keep their topology, even if the course has been edited since.
  if (course === state.course && hasMachines(current)) return current;
  const isSameTopology = isDeepStrictEqual(
    readCourseTopology(getCourseDir(course)),
    state.topology,
  );
  const machines = settings.machines ?? (isSameTopology ? state.machineCount : undefined);
  return planNewLab(labName, { course, memory, machines });
}

/**
 * Returns a new lab with the given settings, without writing anything.
 * @throws HalabError (exit 2) if the course does not exist, or its topology conflicts with the
 * number of VMs.
 */
export function planNewLab(labName: string, settings: LabSettings): Lab {
  const { course = defaultCourse } = settings;
  const lab = createCourseStubLab(labName, course, pickSize(settings));
  const counts = listMachineCounts(lab.state.topology);
  if (!counts.includes(lab.state.machineCount))
    throw usageError(
      `The course "${course}" needs ${counts.toReversed().join(' or ')} VMs, not ${lab.state.machineCount}.`,
      `Omit --machines, as in: ${halabCommand(labName, `up --course ${course}`)}`,
    );
  return lab;
}

type LabSize = Partial<Pick<LabState, 'machineCount' | 'memory' | 'cpus'>>;

const pickSize = ({ machines, memory, cpus }: LabSettings): LabSize => ({
  ...(machines === undefined ? {} : { machineCount: machines }),
  ...(memory === undefined ? {} : { memory }),
  ...(cpus === undefined ? {} : { cpus }),
});

/** Returns true if halab has created, or begun to create, any of the lab's VMs. */
const hasMachines = (lab: Lab): boolean =>
  lab.state.complete || isClone(lab) || existsSync(labFiles.machines(lab));

/** After an interrupted reset, a lab can have solved tasks although it has no VMs. */
const hasSolvedTasks = (lab: Lab): boolean =>
  Object.values(readProgress(labFiles.progress(lab), printNotesToStderr).lessons).some(
    ({ tasks }) => Object.keys(tasks).length > 0,
  );

const formatRecreateHint = ({ state }: Lab): string =>
  `To start over with other settings, delete the lab first: ${halabCommand(state.name, 'destroy')}`;

/** Changes the number and size of a lab's VMs. Throws a HalabError if the VMs already exist. */
function applySize(lab: Lab, size: LabSize): Lab {
  const { state } = lab;
  if (Object.entries(size).every(([key, value]) => state[key as keyof LabSize] === value))
    return lab;
  if (!hasMachines(lab)) return updateLab(lab, size);
  const cpus = state.cpus === 1 ? '1 CPU' : `${state.cpus} CPUs`;
  throw new HalabError(`Cannot resize the lab "${state.name}", because it already has VMs.`, {
    reason: `The number and size of existing VMs cannot be changed. This lab has ${state.machineCount} VMs with ${cpus} each, and was created with --memory ${state.memory}.`,
    next: formatRecreateHint(lab),
  });
}

/**
 * Records the accelerator that the user asks for, which applies when the VMs next start.
 * @throws HalabError if VMs are running with another one.
 */
function applyAccelerator(lab: Lab, { accelerator }: LabSettings): Lab {
  const { state } = lab;
  if (accelerator === undefined) return lab;
  if (accelerator === 'auto') return updateLab(lab, { requestedAccelerator: undefined });
  if (accelerator === state.accelerator || findQemuPids(lab).length === 0)
    return updateLab(lab, { requestedAccelerator: accelerator });
  throw new HalabError(`Cannot change the accelerator of the lab "${state.name}" while it runs.`, {
    reason: `Its VMs are running with ${accelerators[state.accelerator].title}.`,
    next: `Shut the VMs down with "${halabCommand(state.name, 'down')}", then run this command again.`,
  });
}

/**
 * Changes the Vagrant box (the VM image) that a lab uses. Throws a HalabError if the lab's VMs were
 * already created from another box.
 */
function applyBox(lab: Lab, box: Box | null): Lab {
  if (box === null || lab.state.box === box.name) return lab;
  if (!hasMachines(lab)) return updateLab(lab, { box: box.name, arch: box.arch });
  throw new HalabError(
    `Cannot change the Vagrant box of the lab "${lab.state.name}", because the lab already has VMs.`,
    {
      reason: 'The box cannot be changed after the VMs have been created.',
      next: formatRecreateHint(lab),
    },
  );
}

/**
 * Changes a lab's course and topology. Throws a HalabError if the lab already has VMs, or
 * solved tasks of another course.
 */
function applyCourse(lab: Lab, { course, topology, machineCount }: LabState): Lab {
  const { state } = lab;
  if (course === state.course && isDeepStrictEqual(topology, state.topology)) return lab;
  if (!hasMachines(lab) && (course === state.course || !hasSolvedTasks(lab))) {
    const box = getReusableBox(lab, topology);
    return updateLab(lab, {
      course,
      topology,
      machineCount,
      box,
      pendingClone: undefined,
      isBuildingImage: undefined,
    });
  }
  throw usageError(
    `The lab "${state.name}" uses the course "${state.course}", and a lab can have only one course.`,
    `Create a second lab: ${halabCommand(course, `up --course ${course}`)}`,
  );
}
