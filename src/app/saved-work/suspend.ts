import { findPendingRestore, labExists, readLab, updateLab } from '../../lab/state/lab.ts';
import { withLock } from '../../util/lock.ts';
import { listPoweredOn, powerOffAll } from '../checkpoints/checkpoints.ts';
import { internalCheckpoints } from '../lab/checkpoint-file.ts';
import { createLabHandle } from '../lab/handle.ts';
import { type LabContext, openLab } from './open.ts';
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
    const handle = createLabHandle(readLab(labName), emit, deps);
    if ((await listPoweredOn(handle)).length === 0) return;
    if (handle.lab.state.complete && !isLabSuspended(labName)) {
      const recovered = await openLab(labName, emit, { isLocked: true, deps });
      await saveWork(recovered, { reason: 'suspension' }, emit);
    }
    await powerOffAll(handle, emit);
  });

/**
 * Powers off a lab's VMs without saving them, and deletes any suspended state. This is for VMs that
 * will be replaced before they run again.
 * @throws HalabError if the lab is busy or a VM cannot be powered off.
 */
export const abandonLab = ({ labName, emit, deps }: LabContext): Promise<void> =>
  withLock(labName, 'powering off the lab', async () => {
    const handle = createLabHandle(readLab(labName), emit, deps);
    await powerOffAll(handle, emit);
    if (!isLabSuspended(labName)) return;
    updateLab(handle.lab, { pendingCheckpoint: null });
    setPhase(handle, 'suspension', 'released');
    await deleteReleasedWork(handle);
  });
