import { findPendingRestore, readLab } from '../../lab/state/lab.ts';
import { revertDrillFaults } from '../../trial/faults/revert.ts';
import { HalabError, warnOnFailure } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { finishInterruptedSave, saveBeforeReplacing } from '../checkpoints/checkpoints.ts';
import { internalCheckpoints } from '../lab/checkpoint-file.ts';
import type { LabHandle } from '../lab/handle.ts';
import { deleteReleasedWork, restoreIfPresent } from './saved-work.ts';

/**
 * Finishes or reverts what an interrupted command has left. The caller must hold the lab lock.
 * @param wasInaccessible True if nobody can have changed the VMs since the interruption.
 * @throws HalabError (exit 3) if a step fails. Calling this again is safe.
 */
export async function recover(
  handle: LabHandle,
  emit: Emit,
  wasInaccessible: boolean,
): Promise<void> {
  const labName = handle.lab.state.name;
  await finishInterruptedSave(handle, emit);
  const checkpoint = findPendingRestore(readLab(labName).state);
  if (checkpoint !== null) {
    if (!wasInaccessible) await keepLaterChanges(handle, checkpoint, emit);
    await restoreIfPresent(handle, checkpoint, emit);
  }
  await deleteReleasedWork(handle);
  // Read the faults only now, because a restore removes them.
  const lab = readLab(labName);
  const drill = lab.state.activeFaults.find((fault) => fault.drill !== null)?.drill;
  if (drill === undefined) return;
  const text = `The drill "${drill}" was interrupted. Reverting its faults.`;
  emit({ type: 'note', code: 'drill-interrupted', text });
  await revertDrillFaults({ ...handle, lab }, emit);
}

/**
 * Saves the VMs before an overdue restore, because halab cannot tell whether the learner has worked
 * on them since the interruption. The new checkpoint belongs to the learner.
 * @throws HalabError (exit 3) if the VMs cannot be saved.
 */
async function keepLaterChanges(handle: LabHandle, pending: string, emit: Emit): Promise<void> {
  const labName = handle.lab.state.name;
  const names = (await handle.checkpoints()).map(({ name }) => name);
  const power = Object.values(await handle.engine.getStates());
  const isSuspended =
    pending === internalCheckpoints.suspension && power.every((is) => is === 'off');
  if (isSuspended || power.includes('absent') || !names.includes(pending)) return;
  let name = 'before-recovery';
  for (let number = 2; names.includes(name); number += 1) name = `before-recovery-${number}`;
  await warnOnFailure(saveBeforeReplacing(handle, name, emit), (reason) => {
    throw new HalabError(
      `halab must restore "${pending}" after an interrupted command, but cannot save the VMs first.`,
      {
        reason,
        next: `Fix the cause and run the command again, or discard the current state of the VMs: ${halabCommand(labName, `checkpoint restore ${pending}`)}`,
      },
    );
  });
  emit({
    type: 'note',
    code: 'restore-interrupted',
    text: `A command was interrupted before it had restored "${pending}", so halab does that now. The checkpoint "${name}" keeps any changes that you have made since. To get them back, run: ${halabCommand(labName, `checkpoint restore ${name}`)}. To free its disk space, run: ${halabCommand(labName, `checkpoint delete ${name}`)}`,
  });
}
