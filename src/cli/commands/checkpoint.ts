import { createLabHandle } from '../../app/lab/handle.ts';
import {
  deleteNamedCheckpoint,
  restoreNamedCheckpoint,
  saveNamedCheckpoint,
} from '../../app/lifecycle/checkpoints.ts';
import { formatLoginCommand, readLab, runsScenario } from '../../lab/state/lab.ts';
import { printNotesToStderr } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { type GlobalOptions, getLabName, print, printJson, printText } from '../context.ts';
import { requireConsent } from '../require-consent.ts';
import { renderCheckpoints } from '../terminal/render/lab.ts';
import { withProgress } from '../with-progress.ts';

/**
 * Saves a checkpoint (a snapshot of all VMs) under the given name, and prints the command that
 * restores it.
 */
export async function runCheckpointSaveCommand(global: GlobalOptions, name: string): Promise<void> {
  const labName = getLabName(global);
  await withProgress({ labName }, (emit) => saveNamedCheckpoint(labName, name, emit));
  printText(
    `Saved the checkpoint. To restore it later: ${halabCommand(labName, `checkpoint restore ${name}`)}`,
  );
}

/**
 * Prints the lab's checkpoints (snapshots of all VMs), with the time at which each was saved and
 * the lesson that it belongs to.
 */
export async function runCheckpointListCommand(
  global: GlobalOptions,
  options: { json: boolean },
): Promise<void> {
  const labName = getLabName(global);
  const checkpoints = await createLabHandle(readLab(labName), printNotesToStderr).checkpoints();
  if (options.json) {
    printJson(checkpoints.map(({ name, lesson, createdAt }) => ({ name, lesson, createdAt })));
    return;
  }
  if (checkpoints.length === 0) {
    printText(
      `There are no checkpoints yet. halab saves one when you begin a lesson. To save one now: ${halabCommand(labName, 'checkpoint save NAME')}`,
    );
    return;
  }
  print(`${renderCheckpoints(checkpoints)}\n`);
  printText(
    'Each checkpoint contains the memory and disks of all machines, saved at the same instant.',
  );
}

/** Restores all VMs from a checkpoint. Prompts for confirmation unless `--yes` is given. */
export async function runCheckpointRestoreCommand(
  global: GlobalOptions,
  name: string,
): Promise<void> {
  const labName = getLabName(global);
  // Report a missing lab before prompting.
  const lab = readLab(labName);
  const question = `Restore all VMs to "${name}"? Changes made on them since then will be lost.`;
  await requireConsent(global, question, halabCommand(labName, `--yes checkpoint restore ${name}`));
  await withProgress({ labName }, (emit) => restoreNamedCheckpoint(labName, name, emit));
  printText(
    runsScenario(lab.state)
      ? `Restored the checkpoint. Log in to a VM: ${formatLoginCommand(lab)}`
      : `Restored the checkpoint. Your course progress was not changed. To reset both your progress and the VMs to the start of the lesson: ${halabCommand(labName, 'reset')}`,
  );
}

/**
 * Deletes the named checkpoint, which removes its snapshot from every VM. It does not ask for
 * confirmation.
 */
export async function runCheckpointDeleteCommand(
  global: GlobalOptions,
  name: string,
): Promise<void> {
  const labName = getLabName(global);
  await withProgress({ labName }, (emit) => deleteNamedCheckpoint(labName, name, emit));
  printText(`Deleted the checkpoint "${name}".`);
}
