import { findPendingRestore } from '../../lab/state/lab.ts';
import { listStashNames } from '../../lab/state/stashes.ts';
import { usageError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { withLock } from '../../util/lock.ts';
import {
  deleteCheckpoints,
  restoreCheckpoint,
  saveCheckpoint,
} from '../checkpoints/checkpoints.ts';
import { assertAllowed } from '../lab/allowed-actions.ts';
import {
  assertCheckpointName,
  getLessonCheckpointName,
  internalCheckpoints,
} from '../lab/checkpoint-file.ts';
import type { LabHandle } from '../lab/handle.ts';
import { incidentCommand, isIncidentLab } from '../lab/incident-lab.ts';
import { startInspection } from '../saved-work/inspection.ts';
import { openLabWithoutRecovery, withLab } from '../saved-work/open.ts';
import { deleteReleasedWork } from '../saved-work/saved-work.ts';

/**
 * Saves a snapshot of all VMs under a name that the learner chose, while holding the lab's lock.
 * @throws HalabError (exit 2) if the name is invalid, or the VMs show a failed cold start.
 */
export async function saveNamedCheckpoint(
  labName: string,
  name: string,
  emit: Emit,
): Promise<void> {
  assertCheckpointName(name);
  await withLab({ labName, emit }, 'save-checkpoint', `saving the checkpoint "${name}"`, (handle) =>
    saveCheckpoint(handle, { name, lesson: null, builtFrom: null }, emit),
  );
}

/**
 * Restores all VMs from a checkpoint while holding the lab's lock. Progress is not changed.
 * @throws HalabError (exit 2) if the checkpoint is from before the current incident or challenge.
 */
export async function restoreNamedCheckpoint(
  labName: string,
  name: string,
  emit: Emit,
): Promise<void> {
  if (isIncidentLab(labName) && name.startsWith(getLessonCheckpointName('')))
    throw usageError(
      `The checkpoint "${name}" is from before the incident, so restoring it would remove the cause.`,
      `Start a new incident instead: ${incidentCommand(labName, 'start')}`,
    );
  if (name === internalCheckpoints.failedColdStart) return startInspection({ labName, emit });
  const handle = await openLabWithoutRecovery(labName, emit);
  await withLock(labName, `restoring the checkpoint "${name}"`, async () => {
    // An older checkpoint would undo the setup of the challenge. The list is in order of creation.
    const names = handle.registeredCheckpoints().map((saved) => saved.name);
    if (names.slice(0, names.indexOf(internalCheckpoints.challenge) + 1).includes(name))
      assertAllowed(labName, 'replace-saved-work');
    await restoreCheckpoint(handle, name, emit);
    await deleteReleasedWork(handle);
  });
}

/**
 * Deletes a checkpoint while holding the lab's lock. It runs no crash recovery, which may be waiting
 * for the disk space that the deletion frees.
 * @throws HalabError (exit 2) if there is no such checkpoint, or halab still needs it.
 */
export const deleteNamedCheckpoint = (labName: string, name: string, emit: Emit): Promise<void> =>
  withLock(labName, `deleting the checkpoint "${name}"`, async () => {
    const handle = await openLabWithoutRecovery(labName, emit, { isLocked: true });
    if (!(await handle.checkpoints()).some((checkpoint) => checkpoint.name === name))
      throw usageError(
        `There is no checkpoint "${name}".`,
        halabCommand(labName, 'checkpoint list'),
      );
    assertNotNeeded(handle, name);
    await deleteCheckpoints(handle, [name]);
  });

/** Protects the checkpoints that hold the only copy of the learner's work. */
function assertNotNeeded({ lab }: LabHandle, name: string): void {
  if (name === findPendingRestore(lab.state))
    throw usageError(
      `An interrupted command has yet to restore the checkpoint "${name}".`,
      `Restore it now: ${halabCommand(lab.state.name, `checkpoint restore ${name}`)}`,
    );
  if (lab.state.savedWork.some(({ checkpoint }) => checkpoint === name))
    assertAllowed(lab.state.name, 'replace-saved-work');
  // A stash shares the disks with the VMs, and would lose its checkpoint too.
  if (name === internalCheckpoints.submitted && listStashNames(lab).length > 0)
    throw usageError(
      `The checkpoint "${name}" holds your work in the exam. halab deletes it when another exam or incident starts.`,
      `List the other checkpoints: ${halabCommand(lab.state.name, 'checkpoint list')}`,
    );
}
