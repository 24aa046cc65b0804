import { isDeepStrictEqual } from 'node:util';
import { resolveMachineNames } from '../../checks/machines.ts';
import { isPassed } from '../../checks/verdict.ts';
import type { Exam } from '../../course/model/exam.ts';
import { EXAMS_DIR, INCIDENTS_DIR } from '../../course/model/file-names.ts';
import type { Incident } from '../../course/model/incident.ts';
import type { Course, Lesson } from '../../course/model/lesson.ts';
import { readLabImage } from '../../lab/image/store.ts';
import { removeMachines } from '../../lab/lifecycle/tear-down.ts';
import { adaptEstimate } from '../../lab/state/accelerator.ts';
import { type Lab, labExists, readLab, updateLab } from '../../lab/state/lab.ts';
import { ExitCode, HalabError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import type { Plan } from '../../util/plan.ts';
import { runStep } from '../../util/step.ts';
import { loadCatalog, loadCourseFor, loadExamCatalog, planLabFor } from '../attempts/catalog.ts';
import { deleteCheckpoints, restoreCheckpoint } from '../checkpoints/checkpoints.ts';
import { clearAllFailures, clearFailures, isTimeout } from '../checkpoints/resource-failures.ts';
import { createSession, type Session } from '../course/session.ts';
import { createImageContext, type ImageContext } from '../images/context.ts';
import {
  createEmptyLesson,
  defaultFlavour,
  findBuildRoute,
  findImage,
  type LessonImageTarget,
} from '../images/identity.ts';
import { listStartStages } from '../images/stages.ts';
import { startFromImage } from '../images/start-from-image.ts';
import { getLessonCheckpointName, readCheckpointFile } from '../lab/checkpoint-file.ts';
import { assertNotCourseLab } from '../lab/incident-lab.ts';
import { ensureHostReady } from '../lab/preflight.ts';
import { configureLab } from '../lifecycle/up.ts';
import { createPlan } from '../tasks/stages.ts';
import { buildClientSetup } from './client.ts';
import { ensureServiceOn } from './failover-tests.ts';
import { listHealthChecks } from './requirements.ts';
import { runIncidentSteps, waitForChecks } from './steps.ts';

export interface PrepareOptions {
  readonly emit: Emit;
  readonly signal: AbortSignal;
  /** Installs missing host packages instead of failing. */
  readonly installMissing: boolean;
}

/** The planting of an incident has failed. The error may reveal the incident's cause. */
export class PlantingError extends HalabError {}

/**
 * Creates the state file of a lab for incidents, unless the lab exists.
 * @throws HalabError (exit 2) if the lab is used for a course.
 */
export function ensureIncidentLab(
  labName: string,
  purpose: 'incidents' | 'incident-smoke' = 'incidents',
): Lab {
  assertNotCourseLab(labName);
  if (labExists(labName)) return readLab(labName);
  return configureLab(labName, { purpose });
}

/** The same for all incidents, because a duration could reveal the cause. */
export const PLANTING_SECONDS = 75;

/** Describes the work of `prepareIncident`. */
export async function planIncident(labName: string, incident: Incident): Promise<Plan> {
  const lab = planLabFor(readLab(labName), incident.course);
  const course = await loadCourseFor(lab, incident.course);
  return createPlan(lab, [
    ...listStartStages(lab, [buildImageTarget(course, describeStart(lab, incident))]),
    { title: 'Prepare the incident', seconds: PLANTING_SECONDS, stepIds: ['plant'] },
  ]);
}

/**
 * Replaces a lab's VMs with an incident's cluster, plants the cause and waits for the symptom. The
 * caller must hold the lab's lock.
 * @throws HalabError if the cluster cannot be created, or the planting fails. After a failed
 * planting, the VMs hold the working cluster.
 */
export async function prepareIncident(
  labName: string,
  incident: Incident,
  options: PrepareOptions,
): Promise<Session> {
  const { emit, signal } = options;
  const start = describeStart(planLabFor(readLab(labName), incident.course), incident);
  const session = await resetCluster(labName, incident.course, start, options);
  try {
    const step = {
      step: 'plant',
      title: 'Preparing the incident',
      estimateSeconds: adaptEstimate(session.lab.state.accelerator, PLANTING_SECONDS),
    };
    await runStep(emit, step, () => plantCause(session, incident, signal));
  } catch (error) {
    if (!(error instanceof HalabError) || error.exitCode === ExitCode.interrupted) throw error;
    await restoreCheckpoint(session, getLessonCheckpointName(start.id), emit);
    throw new PlantingError(
      'The incident could not be prepared. The cluster works normally again.',
      {
        reason: `${error.message} ${error.reason ?? ''}`.trim(),
        next: `Run the command again. If the error returns, report it to the author of ${incident.course}/incidents/${incident.id}.yaml.`,
        cause: error,
      },
    );
  }
  return session;
}

/**
 * Breaks a working cluster, waits for the ticket's symptom, and clears the unintended timeouts.
 * @throws HalabError if the symptom does not appear, or a failure cannot be cleared.
 */
export async function plantCause(session: Session, incident: Incident, signal: AbortSignal) {
  await ensureServiceOn(session, incident.cluster, incident.primary, signal);
  await clearAllFailures(session);
  await runIncidentSteps(session, incident.plant, 'The planting', signal);
  const { passed, verdicts } = await clearFailures(session, {
    poll: async () => ({
      ...(await waitForChecks(session, incident.ticket.symptom, signal)),
      // The checks of a symptom may read only the client.
      state: await session.observe({ extendedTimeout: true }),
    }),
    isUnwanted: (failure) => isTimeout(failure) && !incident.timesOut.includes(failure.resource),
  });
  if (!passed)
    throw new HalabError("The ticket's symptom did not appear.", {
      reason: verdicts.find((verdict) => !isPassed(verdict))?.evidence ?? '',
    });
}

/** The state of the VMs in which an incident or an exam begins. */
type StartingPoint = Pick<Lesson, 'id' | 'title' | 'requires' | 'start' | 'entry'>;

const resolveSetup = (lab: Lab, setup: Exam['setup']) =>
  setup.map(({ on, run }) => ({ on: resolveMachineNames(on, lab.machines), run }));

export function describeStart(lab: Lab, { cluster }: Incident): StartingPoint {
  const setup = resolveSetup(lab, cluster.setup);
  return {
    id: `${INCIDENTS_DIR}-${cluster.id}`,
    title: `the incidents of the ${cluster.id} cluster`,
    requires: cluster.requires,
    start: { description: 'Setting up the cluster', steps: [...setup, buildClientSetup(cluster)] },
    entry: listHealthChecks(cluster),
  };
}

export const describeExamStart = (
  lab: Lab,
  { id, title, requires, setup }: Exam,
): StartingPoint => ({
  id: `${EXAMS_DIR}-${id}`,
  title,
  requires,
  start:
    setup.length === 0
      ? null
      : { description: 'Setting up the exam', steps: resolveSetup(lab, setup) },
  entry: [],
});

/** Lists the lab images from which the incidents and exams of a lab's course start. */
export async function listAttemptImageTargets(
  lab: Lab,
  course: Course,
): Promise<LessonImageTarget[]> {
  const request = { course: lab.state.course, seed: 1 };
  const starts = [
    ...(await loadCatalog(lab, request)).map((incident) => describeStart(lab, incident)),
    ...(await loadExamCatalog(lab, request)).map((exam) => describeExamStart(lab, exam)),
  ];
  const byId = new Map(starts.map((start) => [start.id, start]));
  return [...byId.values()].map((start) => buildImageTarget(course, start));
}

/**
 * Describes a starting point as one more lesson at the end of its course. The start of that lesson
 * is then built, saved and shared like any other lab image.
 */
export function buildImageTarget(course: Course, startingPoint: StartingPoint): LessonImageTarget {
  const empty = createEmptyLesson(startingPoint.id);
  const lesson = { ...empty, ...startingPoint, machines: course.machineCount };
  const lessons = [...course.lessons, lesson];
  return { course: { ...course, lessons }, lesson, flavour: defaultFlavour };
}

/** Gives a lab another course. If that course has another topology, the lab's VMs are removed. */
export async function switchCourse(
  lab: Lab,
  course: string,
  { run, deps }: Pick<ImageContext, 'run' | 'deps'>,
): Promise<Lab> {
  const { topology, machineCount, box } = planLabFor(lab, course).state;
  if (isDeepStrictEqual(topology, lab.state.topology)) return updateLab(lab, { course });
  // Only the old topology names the VMs that must be removed.
  await removeMachines(updateLab(lab, { complete: false }), run, deps);
  return updateLab(lab, { course, topology, machineCount, box });
}

/**
 * Puts a lab's VMs into the state of a starting point, and deletes their other checkpoints. The
 * caller must hold the lab's lock.
 * @throws HalabError if the VMs cannot be created or restored.
 */
export async function resetCluster(
  labName: string,
  course: string,
  startingPoint: StartingPoint,
  options: PrepareOptions,
): Promise<Session> {
  const { emit } = options;
  const target = buildImageTarget(await loadCourseFor(readLab(labName), course), startingPoint);
  const planned = planLabFor(readLab(labName), course);
  // Check the host before the switch removes VMs that still work.
  if (!isDeepStrictEqual(planned.machines, readLab(labName).machines))
    await ensureHostReady(planned, {
      ...options,
      needsBox: findBuildRoute(planned, target).parent === null,
    });
  const lab = await switchCourse(readLab(labName), course, createImageContext(options));
  const image = findImage(lab, target);
  const name = getLessonCheckpointName(startingPoint.id);
  // Two clusters with the same scripts share an image, but not the name of its checkpoint.
  const hasCheckpoint = readCheckpointFile(lab, emit).some((saved) => saved.name === name);
  if (lab.state.complete && hasCheckpoint && image !== null && image.id === readLabImage(lab)?.id) {
    const session = await createSession(lab, emit);
    await restoreCheckpoint(session, name, emit);
    const others = session.registeredCheckpoints().filter((saved) => saved.name !== name);
    await deleteCheckpoints(
      session,
      others.map((saved) => saved.name),
    );
    return session;
  }
  await ensureHostReady(lab, { ...options, needsBox: findBuildRoute(lab, target).parent === null });
  return startFromImage(labName, target, createImageContext(options));
}
