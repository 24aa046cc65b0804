import { existsSync, readdirSync, readlinkSync, rmdirSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { buildCourseImages } from '../app/actions/build-course-images.ts';
import { loadLabCourse } from '../app/course/course-cache.ts';
import { defaultFlavour, findImage } from '../app/images/identity.ts';
import { createCourseStubLab, readCourseTopology } from '../course/load/course-topology.ts';
import { getCourseDir } from '../course/model/courses.ts';
import { getLesson } from '../course/progress/pick.ts';
import { listImages } from '../lab/image/store.ts';
import { defaultTopology } from '../lab/state/topology.ts';
import { flushToDisk } from '../util/durable-file.ts';
import { HalabError, usageError } from '../util/errors.ts';
import type { Emit } from '../util/events.ts';
import { DEFAULT_LAB_NAME } from '../util/halab-command.ts';
import { runLocally } from '../util/local-runner.ts';
import { mainScript, makeDir } from '../util/paths.ts';
import { runStep } from '../util/step.ts';
import {
  assertSeatsFit,
  getSeatLimits,
  hubResources,
  readHostResources,
  type SeatLimits,
} from './capacity.ts';
import { type ClassroomState, getClassroomDir, type Placement } from './hub/state.ts';
import { publishSharedContent } from './shared-content.ts';
import { confineToOwnAccount, removeGroup, shareHubAccount } from './spawners/accounts.ts';
import { createLocalSpawner, getSeatDir, getSharedDir, listSeatNumbers } from './spawners/local.ts';

// Decides where a classroom's seats run, and prepares that place.

/** The seats' accounts cannot enter root's home directory, so their files are kept here. */
export const SYSTEM_SEAT_DIR = '/var/lib/halab';

export interface PlacementOptions {
  /** The configuration file of the Kubernetes spawner. */
  readonly kubernetes?: string | undefined;
  readonly sharedAccount: boolean;
  readonly seatDir?: string | undefined;
}

/** @throws HalabError (exit 2) if this host cannot run seats. */
export function choosePlacement(id: string, options: PlacementOptions): Placement {
  if (options.kubernetes !== undefined) return { kind: 'kubernetes' };
  if (process.platform !== 'linux')
    throw usageError('A classroom needs a Linux host.', 'Run halab on a Linux server.');
  const hasOwnAccounts = process.getuid?.() === 0 && !options.sharedAccount;
  const parent = options.seatDir ?? (hasOwnAccounts ? SYSTEM_SEAT_DIR : getClassroomDir());
  const kind = hasOwnAccounts ? 'own-accounts' : 'shared-account';
  return { kind, dir: resolve(parent, `seats-${id}`) };
}

export type LocalPlacement = Exclude<Placement, { kind: 'kubernetes' }>;

export interface PrepareContext {
  readonly seats: number;
  readonly kubernetes?: string | undefined;
  readonly installMissing: boolean;
  readonly emit: Emit;
  readonly signal: AbortSignal;
}

/**
 * Checks that the seats can run, builds the images that they need, and returns their spawner.
 * @throws HalabError if they cannot run.
 */
export async function prepareSpawner(state: ClassroomState, context: PrepareContext) {
  const { placement, course, firstLesson } = state;
  if (placement.kind === 'kubernetes') {
    const { createKubernetesSpawner, readConfig } = await import('./spawners/kubernetes.ts');
    const config = readConfig(context.kubernetes ?? '');
    // The instructor may since have moved the class to a lesson without an image.
    if (state.seats.length === 0) await assertHasFirstImage(state, config.hasKvm);
    return createKubernetesSpawner(config, buildSeatArgs(course, config.hasKvm));
  }
  const limits = getSeatLimits(readCourseTopology(getCourseDir(course)));
  if (state.usesKvm !== undefined && hasLocalSeats(state) && isDiskNearlyFull(placement)) {
    const text =
      'The disk is nearly full, so halab starts the hub without checking the host or adding lab images. Seats may fail. Export the results, and then remove a learner or free other space.';
    context.emit({ type: 'note', code: 'disk-nearly-full', text });
    return createHostSpawner(state, placement, { usesKvm: state.usesKvm, limits });
  }
  linkSeatDir(placement);
  makeDir(dirname(placement.dir), 0o755);
  // The shared content may hold private exams. Only the seats' accounts get access later.
  makeDir(placement.dir, 0o700);
  const host = readHostResources(placement.dir);
  // The seats that exist already have taken their part of the disk.
  const diskMiB = host.diskMiB + state.seats.length * limits.diskMiB;
  assertSeatsFit(context.seats, { ...host, diskMiB }, limits);
  if (placement.kind === 'own-accounts') await assertAccountsWork(state.id, placement);
  // Seats have no box, so they build any missing image from that of the course's first lesson.
  const [built] = await buildCourseImages(['1', firstLesson], { course }, context);
  publishSharedContent(getSharedDir(placement.dir), listImages(), [course]);
  // The image's saved memory fits only the accelerator under which it was built.
  state.usesKvm = built?.image.manifest.hardware.accelerator === 'kvm';
  return createHostSpawner(state, placement, { usesKvm: state.usesKvm, limits });
}

const isDiskNearlyFull = ({ dir }: LocalPlacement): boolean =>
  [dir, getClassroomDir()].some((path) => readHostResources(path).diskMiB < hubResources.diskMiB);

/** The hub's container has the same images as the seats' containers. */
async function assertHasFirstImage(
  { course: name, firstLesson }: ClassroomState,
  hasKvm: boolean,
): Promise<void> {
  const accelerator = hasKvm ? 'kvm' : 'tcg';
  const lab = createCourseStubLab(DEFAULT_LAB_NAME, name, { accelerator });
  const course = await loadLabCourse(lab);
  const lesson = getLesson(course, firstLesson);
  const image = findImage(lab, { course, lesson, flavour: defaultFlavour });
  if (image?.manifest.hardware.accelerator === accelerator) return;
  const option = `--accelerator ${accelerator}`;
  throw usageError(
    `The container image has no lab image for the lesson "${lesson.id}" with ${option}.`,
    `Run "halab image build --course ${name} ${option} ${lesson.id}", and build the container image again.`,
  );
}

const buildSeatArgs = (course: string, usesKvm: boolean): string[] => [
  ...['classroom', 'seat', '--course', course],
  ...['--accelerator', usesKvm ? 'kvm' : 'tcg'],
];

/** The host resources that a seat may use. */
interface SeatAccess {
  readonly usesKvm: boolean;
  readonly limits: SeatLimits;
}

/** The access of a seat that runs no VMs, because it is only tested or removed. */
const defaultAccess: SeatAccess = { usesKvm: false, limits: getSeatLimits(defaultTopology) };

const getGroup = (id: string): string => `halab-${id}`;

function confine(id: string, placement: LocalPlacement, number: number, access: SeatAccess) {
  const dir = getSeatDir(placement.dir, number);
  if (placement.kind === 'shared-account') return shareHubAccount(dir);
  const group = getGroup(id);
  return confineToOwnAccount({ account: `${group}-${number}`, group, dir, ...access });
}

function createHostSpawner(
  state: Pick<ClassroomState, 'id' | 'course'>,
  placement: LocalPlacement,
  access: SeatAccess,
) {
  return createLocalSpawner({
    dir: placement.dir,
    command: [process.execPath, mainScript, ...buildSeatArgs(state.course, access.usesKvm)],
    confine: (number) => confine(state.id, placement, number, access),
  });
}

/** Sets up a seat number 0, runs halab in it, and removes it again. */
async function assertAccountsWork(id: string, placement: LocalPlacement): Promise<void> {
  const trial = confine(id, placement, 0, defaultAccess);
  try {
    await trial.prepare();
    const result = await runLocally(trial.wrap([process.execPath, mainScript, '--version']));
    if (result.exitCode !== 0)
      throw new HalabError(
        `A seat's account cannot enter ${placement.dir}, or cannot run ${process.execPath} ${mainScript}.`,
        { reason: /^.*(denied|Error).*$/m.exec(result.stderr)?.[0] ?? result.stderr },
      );
  } catch (error) {
    if (!(error instanceof HalabError)) throw error;
    throw new HalabError('halab cannot give each seat a Unix account of its own on this host.', {
      reason: `${error.message} ${error.reason ?? ''}`,
      next: 'Install Node.js and halab where all users can read them. Keep them and --seat-dir out of /tmp and /var/tmp. The host must allow useradd, loop devices, mount namespaces and cgroups. If you trust all learners, you can add --shared-account instead.',
    });
  } finally {
    await trial.remove();
  }
}

const getSeatLink = (kind: LocalPlacement['kind']): string => join(getClassroomDir(), kind);

/** Records where the seats are in a symbolic link, so that removing them needs no state file. */
export function linkSeatDir({ kind, dir }: LocalPlacement): void {
  rmSync(getSeatLink(kind), { force: true });
  symlinkSync(dir, getSeatLink(kind));
  flushToDisk(getClassroomDir());
}

type SeatInventory = Pick<ClassroomState, 'id' | 'course' | 'placement'>;

/** Returns whether any seat has storage on this host, even one that the state does not list. */
export const hasLocalSeats = ({ placement }: SeatInventory): boolean =>
  placement.kind !== 'kubernetes' && listSeatNumbers(placement.dir).length > 0;

/** Finds the seats on this host by their directories. The course is left empty. */
export const findLinkedSeats = (): SeatInventory[] =>
  (['own-accounts', 'shared-account'] as const).flatMap((kind) => {
    const dir = existsSync(getSeatLink(kind)) ? readlinkSync(getSeatLink(kind)) : '';
    const id = /\/seats-(\w+)$/.exec(dir)?.[1];
    if (id === undefined) return [];
    return { id, course: '', placement: { kind, dir } };
  });

/**
 * Saves and stops all seats of a classroom that runs on this host, `parallel` at a time. Their
 * records stay as they are, so the next start resumes them.
 * @throws HalabError that names each seat that has failed, after all other seats have stopped.
 */
export async function stopLocalSeats(
  state: SeatInventory,
  parallel: number,
  emit: Emit,
): Promise<void> {
  const { placement } = state;
  if (placement.kind === 'kubernetes') return;
  const spawner = createHostSpawner(state, placement, defaultAccess);
  const remaining = await spawner.list();
  const count = remaining.length;
  const failures: string[] = [];
  const step = { step: 'stop-seats', title: 'Saving the seats to disk' };
  await runStep(emit, step, async (reportProgress) => {
    const stopNext = async (): Promise<void> => {
      for (let number = remaining.shift(); number !== undefined; number = remaining.shift()) {
        reportProgress(`seat ${count - remaining.length} of ${count}`);
        await spawner
          .stopByNumber(number)
          .catch((error) =>
            failures.push(
              error instanceof HalabError
                ? `${error.message} ${error.reason ?? ''}`
                : `Seat ${number}: ${error}`,
            ),
          );
      }
    };
    await Promise.all(Array.from({ length: parallel }, stopNext));
    if (failures.length > 0)
      throw new HalabError(`Cannot save ${failures.length} of ${count} seats.`, {
        reason: failures.join('\n'),
        next: 'Check the free space of the host and of those seats with df. Then run the same command again.',
      });
  });
}

/** Unmounts the disks of all seats, which must be stopped. The next start mounts them again. */
export async function unmountLocalSeats(id: string, placement: LocalPlacement): Promise<void> {
  for (const number of listSeatNumbers(placement.dir))
    await confine(id, placement, number, defaultAccess).unmount();
}

/**
 * Deletes all seats of a classroom that runs on this host, with their accounts and files.
 * @throws HalabError if a seat cannot be removed. Repeating the call is safe.
 */
export async function removeLocalSeats(state: SeatInventory): Promise<void> {
  const { placement } = state;
  if (placement.kind === 'kubernetes') return;
  const spawner = createHostSpawner(state, placement, defaultAccess);
  // A killed start may have left the trial seat behind.
  for (const number of [0, ...(await spawner.list())]) await spawner.removeByNumber(number);
  rmSync(placement.dir, { recursive: true, force: true });
  if (placement.kind === 'own-accounts') await removeGroup(getGroup(state.id));
  rmSync(getSeatLink(placement.kind), { force: true });
  if (dirname(placement.dir) === SYSTEM_SEAT_DIR && isEmptyDir(SYSTEM_SEAT_DIR))
    rmdirSync(SYSTEM_SEAT_DIR);
}

const isEmptyDir = (dir: string): boolean => existsSync(dir) && readdirSync(dir).length === 0;
