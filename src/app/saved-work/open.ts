import { hasPendingCheckpoint, readLab } from '../../lab/state/lab.ts';
import type { Emit } from '../../util/events.ts';
import { LabBusyError, withLock } from '../../util/lock.ts';
import { createSession, type Session } from '../course/session.ts';
import { hasDrillFault, hasUnfinishedOperation } from '../lab/active-faults.ts';
import { assertAllowed, type LabAction } from '../lab/allowed-actions.ts';
import { createLabHandle, type HandleDeps, type LabHandle } from '../lab/handle.ts';
import { assertStartupComplete } from '../lab/startup.ts';
import { recover } from './recover.ts';

// The ways to open a lab. Only commands that need a healthy cluster run crash recovery. Read-only
// and destructive commands skip it, so they work on a broken lab.

export interface OpenOptions {
  /**
   * Set this if the caller already holds the lab lock. Recovery then runs without taking it again.
   */
  readonly isLocked?: boolean;
  /** Set this if nobody can have changed the VMs since an interruption. Recovery then saves none. */
  readonly wasInaccessible?: boolean;
  readonly deps?: HandleDeps | undefined;
}

/** Names the lab that a command works on, and receives the command's events. */
export interface LabContext extends Pick<OpenOptions, 'deps'> {
  readonly labName: string;
  readonly emit: Emit;
  /** Ends the scripts that set up a lesson or a challenge. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Locks a lab, reads its state, recovers from any interrupted command, checks that the action is
 * allowed, and then calls `work` while it still holds the lock.
 * @param purpose Describes the work to other processes that find the lab locked.
 * @throws The errors of `openLab`, `assertAllowed` and `work`.
 */
export async function withLab<T>(
  { labName, emit, deps }: LabContext,
  action: LabAction,
  purpose: string,
  work: (handle: LabHandle) => Promise<T>,
): Promise<T> {
  // A lab that is still starting is locked too, but has a more helpful error.
  assertStartupComplete(readLab(labName));
  return withLock(labName, purpose, async () => {
    const handle = await openLab(labName, emit, { isLocked: true, deps });
    assertAllowed(labName, action);
    return work(handle);
  });
}

/** Does the same as `withLab`, for work that needs the lab's course. */
export const withSession = <T>(
  context: LabContext,
  action: LabAction,
  purpose: string,
  work: (session: Session) => Promise<T>,
): Promise<T> =>
  withLab(context, action, purpose, async ({ lab }) =>
    work(await createSession(lab, context.emit, context.deps)),
  );

/**
 * Opens a lab, for use by a command that needs a healthy cluster. If an earlier command
 * was interrupted, this first takes the lab's lock and recovers.
 * @throws HalabError if the lab does not exist (exit 2), or if it is still starting, is locked by
 * another process or cannot be recovered (exit 3).
 */
export async function openLab(
  labName: string,
  emit: Emit,
  options: OpenOptions = {},
): Promise<LabHandle> {
  assertStartupComplete(readLab(labName));
  const handle = await openLabWithoutRecovery(labName, emit, options);
  const { state } = handle.lab;
  if (!hasUnfinishedOperation(state) && state.savedWork.every(({ phase }) => phase === 'open'))
    return handle;
  return runLocked(labName, 'recovering from an interrupted command', options, async () => {
    // The previous lock holder may have changed the lab, and the recovery changes it again.
    const reopen = () => createLabHandle(readLab(labName), emit, options.deps);
    await recover(reopen(), emit, options.wasInaccessible ?? false);
    return reopen();
  });
}

/** Does the same as `openLab`, and loads the lab's course. */
export const openSession = async (labName: string, emit: Emit, options: OpenOptions = {}) =>
  createSession((await openLab(labName, emit, options)).lab, emit, options.deps);

/**
 * Opens a session like `openSession`, but also succeeds while another process is running a drill
 * and holds the lab lock. In that case, this does not revert the drill's faults. The process that
 * runs the drill reverts them.
 */
export async function openSessionAllowingDrill(
  labName: string,
  emit: Emit,
  options: OpenOptions = {},
): Promise<Session> {
  try {
    return await openSession(labName, emit, options);
  } catch (error) {
    if (!(error instanceof LabBusyError)) throw error;
    const lab = readLab(labName);
    if (!hasDrillFault(lab.state) || hasPendingCheckpoint(lab.state)) throw error;
    return createSession(lab, emit, options.deps);
  }
}

/**
 * Opens a lab, without cleaning up after an interrupted command. Injected faults stay
 * active, and an interrupted checkpoint save or restore stays unfinished. The only repair is to
 * restart the virtual switch or the fence device if it is not running. That restart takes the lab's
 * lock.
 *
 * The reset and restore commands use this function, because they discard the VMs' state anyway. The
 * command that reverts a single fault also uses this function.
 * @throws HalabError if the lab does not exist (exit 2) or the restart fails (exit 3).
 */
export async function openLabWithoutRecovery(
  labName: string,
  emit: Emit,
  options: OpenOptions = {},
): Promise<LabHandle> {
  const handle = createLabHandle(readLab(labName), emit, options.deps);
  const { engine } = handle;
  if (!engine.isPrepared())
    await runLocked(labName, 'restarting the virtual switch', options, () => engine.prepare());
  return handle;
}

/** Does the same as `openLabWithoutRecovery`, and loads the lab's course. */
export const openSessionWithoutRecovery: typeof openSession = async (labName, emit, options) =>
  createSession((await openLabWithoutRecovery(labName, emit, options)).lab, emit, options?.deps);

const runLocked = <T>(
  labName: string,
  purpose: string,
  { isLocked = false }: OpenOptions,
  work: () => Promise<T>,
): Promise<T> => (isLocked ? work() : withLock(labName, purpose, work));
