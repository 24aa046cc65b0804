import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { assertLessonFitsLab, getLesson } from '../course/progress/pick.ts';
import { defaultCourse } from '../lab/state/layout.ts';
import { removeUnfinishedWrites } from '../util/durable-file.ts';
import { HalabError, usageError } from '../util/errors.ts';
import type { Emit } from '../util/events.ts';
import { halabCommand } from '../util/halab-command.ts';
import { withLock } from '../util/lock.ts';
import { distDir } from '../util/paths.ts';
import { runStep } from '../util/step.ts';
import { type AddressOptions, resolveHubAddress, watchCertificate } from './address.ts';
import { loadCatalog, loadSeatCourse } from './hub/catalog.ts';
import { parseTrustedProxies } from './hub/client-address.ts';
import { discoverProvider, type OidcSettings } from './hub/oidc.ts';
import { startHub } from './hub/server.ts';
import {
  type ClassroomState,
  classroomExists,
  createClassroomId,
  createClassroomState,
  getClassroomDir,
  readClassroomState,
  removeClassroomState,
  writeClassroomState,
} from './hub/state.ts';
import { createLogger } from './log.ts';
import {
  choosePlacement,
  findLinkedSeats,
  hasLocalSeats,
  type PlacementOptions,
  prepareSpawner,
  removeLocalSeats,
  stopLocalSeats,
} from './placement.ts';
import { linkSharedContent } from './shared-content.ts';

/** The options of `halab classroom start`. Its help describes them. */
export interface ClassroomRequest extends AddressOptions, PlacementOptions {
  readonly seats: number;
  readonly course?: string | undefined;
  readonly at?: string | undefined;
  readonly warm: number;
  readonly parallel: number;
  readonly idleMinutes: number;
  readonly metricsPort?: number | undefined;
  readonly oidcIssuer?: string | undefined;
  readonly oidcClientId?: string | undefined;
  readonly oidcUsers?: readonly string[] | undefined;
  readonly oidcGroups?: readonly string[] | undefined;
  readonly oidcAllowCodes: boolean;
  readonly trustedProxy?: readonly string[] | undefined;
  readonly installMissing: boolean;
}

export interface RunningClassroom {
  readonly state: ClassroomState;
  /** The hub's certificate and key, if halab has created them. */
  readonly selfSignedPem: string | null;
  /** Stops the hub. Seats on this host are saved to disk, and seats on Kubernetes keep running. */
  stop(emit: Emit): Promise<void>;
}

/** Runs `work` while no other process runs or deletes the classroom. */
export const withClassroomLock = <T>(purpose: string, work: () => Promise<T>): Promise<T> =>
  // A lab name cannot contain a dot.
  withLock('classroom.hub', purpose, () => {
    removeUnfinishedWrites(getClassroomDir());
    return work();
  });

export const getHubLogFile = (): string => join(getClassroomDir(), 'hub.log');

/**
 * Starts the classroom of this HALAB_HOME, and creates it first if there is none. The caller must
 * hold the classroom's lock.
 * @throws HalabError if the request is invalid or the seats cannot run. No seat has started then.
 */
export async function startClassroom(
  request: ClassroomRequest,
  emit: Emit,
  signal: AbortSignal,
): Promise<RunningClassroom> {
  const pageDir = join(distDir, 'classroom', 'page');
  if (!existsSync(pageDir))
    throw new HalabError('The classroom has not been built yet.', { next: 'npm run build' });
  linkSharedContent();
  const { listenAddress, url, isSelfSigned } = await resolveHubAddress(request);
  const trustedProxies = parseTrustedProxies(request.trustedProxy ?? []);
  const oidc = resolveOidc(request);
  // A class that has begun must be able to continue while the provider is down.
  if (oidc !== null && !readClassroomState()?.seats.length) await discoverProvider(oidc);
  const isNew = !classroomExists();
  const state = await loadOrCreateState(request);
  const spawner = await prepareSpawner(state, { ...request, emit, signal }).catch(async (error) => {
    if (isNew) {
      await removeLocalSeats(state);
      removeClassroomState();
    }
    throw error;
  });
  const isOnKubernetes = state.placement.kind === 'kubernetes';
  const log = createLogger(isOnKubernetes ? null : getHubLogFile());
  const hub = await startHub({
    ...{ state, spawner, listenAddress, url, oidc, trustedProxies, pageDir, log },
    catalog: await loadCatalog(state.course),
    maxSeats: request.seats,
    warmSeats: request.warm,
    parallelJobs: request.parallel,
    idleMs: request.idleMinutes * 60_000,
    metricsPort: request.metricsPort,
  });
  const stopWatching = watchCertificate(request, hub.setCertificate, log);
  return {
    state,
    selfSignedPem: isSelfSigned ? listenAddress.pem : null,
    async stop(stopEmit) {
      stopWatching();
      try {
        await hub.close();
      } finally {
        await stopLocalSeats(state, request.parallel, stopEmit);
      }
    },
  };
}

function resolveOidc(request: ClassroomRequest): OidcSettings | null {
  const {
    oidcIssuer: issuer,
    oidcClientId: clientId,
    oidcUsers,
    oidcGroups,
    oidcAllowCodes,
  } = request;
  if ((issuer ?? clientId ?? oidcUsers ?? oidcGroups) === undefined) return null;
  if (issuer === undefined || clientId === undefined)
    throw usageError('OpenID Connect needs both --oidc-issuer and --oidc-client-id.');
  const clientSecret = process.env.HALAB_OIDC_CLIENT_SECRET;
  return {
    issuer,
    clientId,
    clientSecret,
    users: oidcUsers ?? [],
    groups: oidcGroups ?? [],
    allowsCodes: oidcAllowCodes,
  };
}

/** The course and the placement can change only while the classroom has no seats. */
export async function loadOrCreateState(request: ClassroomRequest): Promise<ClassroomState> {
  const saved = readClassroomState();
  const id = saved?.id ?? createClassroomId();
  const courseName = request.course ?? saved?.course ?? defaultCourse;
  const course = await loadSeatCourse(courseName);
  const savedLesson = saved?.course === courseName ? saved.firstLesson : undefined;
  // A service passes the same option at each start, but the instructor may have moved the class.
  const requestedLesson = request.at ?? saved?.requestedLesson;
  const keptLesson = requestedLesson === saved?.requestedLesson ? savedLesson : undefined;
  const lesson = getLesson(course, keptLesson ?? request.at ?? '1');
  assertLessonFitsLab(course, lesson);
  const placement = choosePlacement(id, request);
  const settings = { id, course: courseName, placement, firstLesson: lesson.id, requestedLesson };
  if (saved !== null && (saved.seats.length > 0 || hasLocalSeats(saved))) {
    assertSameSettings(saved, settings);
    if (saved.seats.filter(({ learner }) => learner !== null).length > request.seats)
      throw usageError(
        `The classroom has more learners than the requested number of seats (${request.seats}).`,
        halabCommand(null, `classroom start --seats ${saved.seats.length}`),
      );
    return { ...saved, ...settings };
  }
  if (saved !== null) await removeLocalSeats(saved);
  const lastLesson = saved?.course === courseName ? saved.lastLesson : null;
  const state = {
    ...(saved ?? createClassroomState(settings)),
    ...settings,
    lastLesson,
    current: null,
  };
  // Save it now, so that `halab classroom destroy` finds whatever the preparation creates.
  writeClassroomState(state);
  return state;
}

function assertSameSettings(
  saved: ClassroomState,
  { course, placement }: Pick<ClassroomState, 'course' | 'placement'>,
): void {
  if (course === saved.course && isDeepStrictEqual(placement, saved.placement)) return;
  const where = 'dir' in saved.placement ? ` in ${saved.placement.dir}` : '';
  throw usageError(
    `The classroom already has seats for the course "${saved.course}" (${saved.placement.kind}${where}), and that cannot be changed.`,
    `Start it with the same --course, --shared-account and --seat-dir as before, or delete it: ${halabCommand(null, 'classroom destroy')}`,
  );
}

/**
 * Deletes a classroom on this host, with its seats, accounts, results and logs.
 * @throws HalabError if the hub is running, or a seat cannot be removed.
 */
export const destroyClassroom = (emit: Emit): Promise<void> =>
  withClassroomLock('deleting the classroom', () =>
    runStep(emit, { step: 'destroy-classroom', title: 'Deleting the classroom' }, async () => {
      for (const seats of findSeatsToRemove(emit)) await removeLocalSeats(seats);
      rmSync(getClassroomDir(), { recursive: true, force: true });
    }),
  );

function findSeatsToRemove(emit: Emit) {
  try {
    const state = readClassroomState();
    if (state !== null) return [state];
  } catch (error) {
    if (!(error instanceof HalabError)) throw error;
    const text = `${error.message} halab finds the seats by their directories instead.`;
    emit({ type: 'note', code: 'state-lost', text });
  }
  return findLinkedSeats();
}
