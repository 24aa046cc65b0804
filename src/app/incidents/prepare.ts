import { resolveMachineNames } from '../../course/checks/machines.ts';
import { isPassed } from '../../course/checks/verdict.ts';
import type { Incident } from '../../course/incidents/incident.ts';
import type { Lesson } from '../../course/lesson.ts';
import { readLabImage } from '../../lab/image/store.ts';
import { type Lab, labExists, readLab, updateLab } from '../../lab/lab.ts';
import { getDefaultProvider, providers } from '../../lab/providers/index.ts';
import { ExitCode, HalabError, usageError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { runStep } from '../../util/step.ts';
import { createImageContext } from '../images/context.ts';
import { defaultFlavour, findBuildRoute, findImage, type ImageTarget } from '../images/identity.ts';
import { startFromImage } from '../images/start-from-image.ts';
import { ensureHostReady } from '../lifecycle/preflight.ts';
import { configureLab } from '../lifecycle/up.ts';
import { getLessonCheckpointName, readCheckpointFile } from '../session/checkpoint-file.ts';
import { deleteCheckpoints, restoreCheckpoint } from '../session/checkpoints.ts';
import { createSession, type Session } from '../session/session.ts';
import { loadCourseFor } from './catalog.ts';
import { buildClientSetup } from './client.ts';
import { ensureServiceOn } from './failover-tests.ts';
import { incidentCommand } from './incident-lab.ts';
import { listHealthChecks } from './requirements.ts';
import { runIncidentSteps, waitForChecks } from './steps.ts';

export interface PrepareOptions {
  readonly emit: Emit;
  readonly signal: AbortSignal;
  /** Installs missing host packages instead of failing. */
  readonly installMissing: boolean;
}

/**
 * Creates the state file of a lab for incidents, unless the lab exists.
 * @throws HalabError (exit 2) if this host's provider cannot run incidents.
 */
export function ensureIncidentLab(labName: string): Lab {
  if (labExists(labName)) return readLab(labName);
  const provider = getDefaultProvider();
  if (!providers[provider].supportsImages)
    throw usageError(
      `Incidents need lab images and a fence device, which the provider "${provider}" lacks.`,
      'Run halab on a Linux host.',
    );
  return updateLab(configureLab(labName, { provider, machines: 3 }), { isForIncidents: true });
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
  const target = await buildImageTarget(readLab(labName), incident);
  const session = await resetCluster(labName, target, options);
  try {
    const step = { step: 'plant', title: 'Preparing the incident', estimateSeconds: 45 };
    await runStep(emit, step, () => plantCause(session, incident, signal));
  } catch (error) {
    if (!(error instanceof HalabError) || error.exitCode === ExitCode.interrupted) throw error;
    await restoreCheckpoint(session, getLessonCheckpointName(target.lesson.id), emit);
    throw new HalabError('The incident could not be prepared. The cluster works normally again.', {
      reason: `${error.message} ${error.reason ?? ''}`.trim(),
      next: `Try again with "${incidentCommand(labName, 'start')}". If the error returns, report it to the author of ${incident.course}/incidents/${incident.id}.yaml.`,
      cause: error,
    });
  }
  return session;
}

async function plantCause(session: Session, incident: Incident, signal: AbortSignal) {
  await ensureServiceOn(session, incident.cluster, incident.primary, signal);
  await runIncidentSteps(session, incident.plant, 'The planting', signal);
  const { passed, verdicts } = await waitForChecks(session, incident.ticket.symptom, signal);
  if (!passed)
    throw new HalabError("The ticket's symptom did not appear.", {
      reason: verdicts.find((verdict) => !isPassed(verdict))?.evidence ?? '',
    });
}

/**
 * Describes an incident's cluster as one more lesson at the end of its course. The start of that
 * lesson is then built, saved and shared like any other lab image.
 */
async function buildImageTarget(
  lab: Lab,
  { course: courseName, cluster }: Incident,
): Promise<ImageTarget & { readonly lesson: Lesson }> {
  const course = await loadCourseFor(lab, courseName);
  const setup = cluster.setup.map(({ on, run }) => ({
    on: resolveMachineNames(on, lab.machines),
    run,
  }));
  const lesson: Lesson = {
    id: `incidents-${cluster.id}`,
    title: `the incidents of the ${cluster.id} cluster`,
    minutes: 0,
    machines: 3,
    requires: cluster.requires,
    start: { description: 'Setting up the cluster', steps: [...setup, buildClientSetup(cluster)] },
    entry: listHealthChecks(cluster),
    tasks: [],
    drills: [],
    takeaways: [],
    manPages: [],
    text: { intro: '', tasks: {}, drills: {}, summary: '' },
  };
  const lessons = [...course.lessons, lesson];
  return { course: { ...course, lessons }, lesson, flavour: defaultFlavour };
}

/** Puts the VMs into the state of the target's image, and deletes their other checkpoints. */
async function resetCluster(
  labName: string,
  target: ImageTarget & { readonly lesson: Lesson },
  options: PrepareOptions,
): Promise<Session> {
  const { emit } = options;
  const lab = updateLab(readLab(labName), { course: target.course.name });
  const image = findImage(lab, target);
  const name = getLessonCheckpointName(target.lesson.id);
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
