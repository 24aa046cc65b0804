import { findPendingRestore, labExists, readLab, updateLab } from '../../lab/state/lab.ts';
import { withLock } from '../../util/lock.ts';
import { internalCheckpoints } from '../session/checkpoint-file.ts';
import { listPoweredOn, powerOffAll } from '../session/checkpoints.ts';
import { createSession } from '../session/session.ts';
import { type LabContext, openSession } from './open.ts';
import { deleteReleasedWork, saveWork, setPhase } from './saved-work.ts';

// A suspension stays in the phase "changing", so the ordinary recovery resumes a suspended lab.

/** Returns whether a lab's VMs are saved to disk and wait to be resumed. */
export const isLabSuspended = (labName: string): boolean =>
  labExists(labName) &&
  findPendingRestore(readLab(labName).state) === internalCheckpoints.suspension;

/**
 * Saves the memory and disks of a lab's VMs, and powers the VMs off. A lab that is incomplete or has
 * no running VM is not saved.
 * @throws HalabError if the lab is busy or cannot be saved. The VMs then keep running.
 */
export const suspendLab = ({ labName, emit, deps }: LabContext): Promise<void> =>
  withLock(labName, 'suspending the lab', async () => {
    const session = await createSession(readLab(labName), emit, deps);
    if ((await listPoweredOn(session)).length === 0) return;
    if (session.lab.state.complete && !isLabSuspended(labName)) {
      const recovered = await openSession(labName, emit, { isLocked: true, deps });
      await saveWork(recovered, { reason: 'suspension' }, emit);
    }
    await powerOffAll(session, emit);
  });

/**
 * Powers off a lab's VMs without saving them, and deletes any suspended state. This is for VMs that
 * will be replaced before they run again.
 * @throws HalabError if the lab is busy or a VM cannot be powered off.
 */
export const abandonLab = ({ labName, emit, deps }: LabContext): Promise<void> =>
  withLock(labName, 'powering off the lab', async () => {
    const session = await createSession(readLab(labName), emit, deps);
    await powerOffAll(session, emit);
    if (!isLabSuspended(labName)) return;
    updateLab(session.lab, { pendingCheckpoint: null });
    setPhase(session, 'suspension', 'released');
    await deleteReleasedWork(session);
  });
