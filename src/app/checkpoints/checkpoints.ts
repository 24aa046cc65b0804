import {
  describeUnmetBaseline,
  getHealthBaseline,
  type HealthBaseline,
} from '../../cluster/health-baseline.ts';
import { hasResumedCleanly, type Liveness, readLiveness } from '../../cluster/liveness.ts';
import { getRunningClusterUnits } from '../../cluster/stacks/index.ts';
import type { ClusterState } from '../../cluster/state.ts';
import { flushRootFileSystems } from '../../lab/engine/flush.ts';
import { chooseAccelerator } from '../../lab/lifecycle/accelerator.ts';
import { findCpuMismatch, getVirtualCpu } from '../../lab/state/accelerator.ts';
import { readLab, type SavedWork, updateLab } from '../../lab/state/lab.ts';
import type { Machine } from '../../lab/state/machine.ts';
import { waitForRecovery } from '../../trial/faults/wait-for-recovery.ts';
import { HalabError, usageError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { forEachMachine } from '../../util/for-each-machine.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { terminateFaultTimer } from '../../util/process.ts';
import { type ReportProgress, runStep } from '../../util/step.ts';
import { waitFor } from '../../util/wait.ts';
import {
  type Checkpoint,
  ensureDiskSpaceForCheckpoint,
  hasSpaceForCheckpoint,
  internalCheckpoints,
  type SavedHealth,
  selectCheckpointsToPrune,
  writeCheckpointFile,
} from '../lab/checkpoint-file.ts';
import type { LabHandle } from '../lab/handle.ts';
import {
  clearNewFailures,
  isTimeout,
  listPacemakerNodes,
  listResourceFailures,
  waitForRunningOperations,
} from './resource-failures.ts';
import { openLabImage, setIdentities } from './restore-image.ts';

/** The name and origin of a checkpoint that is about to be saved. */
type CheckpointRequest = Pick<
  Checkpoint,
  'name' | 'lesson' | 'lessonTitle' | 'builtFrom' | 'mayBeUnstable' | 'logs'
>;

/**
 * Saves a snapshot of every VM as one checkpoint. The VMs are paused during the save. The save is
 * first recorded in the lab's state file, so that the next command can resume the VMs if this
 * process is killed. The caller must hold the lab lock.
 * @throws HalabError if the name is taken or a fault is active (exit 2), or saving fails (exit 3).
 */
export async function saveCheckpoint(
  handle: LabHandle,
  request: CheckpointRequest,
  emit: Emit,
): Promise<Checkpoint> {
  await assertCanSaveCheckpoint(handle, request.name);
  // An inspection saves the work just before it restores the failed cold start.
  if (request.name !== internalCheckpoints.inspection) await pruneFailedColdStart(handle, emit);
  ensureDiskSpaceForCheckpoint(handle.lab, emit);
  const title = `Saving ${describeCheckpoint(request)}`;
  return runStep(emit, { step: 'checkpoint', title, estimateSeconds: 8 }, () =>
    saveSnapshots(handle, request),
  );
}

/** Deletes the state of a failed cold start if the disk has no space for another checkpoint. */
async function pruneFailedColdStart(handle: LabHandle, emit: Emit): Promise<void> {
  const { failedColdStart } = internalCheckpoints;
  const isSaved = handle.registeredCheckpoints().some(({ name }) => name === failedColdStart);
  if (!isSaved || hasSpaceForCheckpoint(handle.lab)) return;
  await deleteCheckpoints(handle, [failedColdStart]);
  const text = `The disk is nearly full, so halab deleted the checkpoint "${failedColdStart}".`;
  emit({ type: 'note', code: 'failure-pruned', text });
}

/**
 * Saves the VMs in whatever state the learner has left them, and replaces any checkpoint of that
 * name. The caller must hold the lab lock.
 * @throws HalabError under the same conditions as `saveCheckpoint`.
 */
export async function saveCurrentWork(
  handle: LabHandle,
  name: string,
  emit: Emit,
  evidence: Pick<Checkpoint, 'logs'> = {},
): Promise<void> {
  await deleteCheckpoints(handle, [name]);
  await saveCheckpoint(
    handle,
    { name, lesson: null, builtFrom: null, mayBeUnstable: true, ...evidence },
    emit,
  );
}

/**
 * Saves VMs that are about to be replaced, even if they have an active fault. If their memory does
 * not fit on the disk, this powers them off and saves only their disks.
 * @throws HalabError (exit 3) if saving fails.
 */
export async function saveBeforeReplacing(
  handle: LabHandle,
  name: string,
  emit: Emit,
): Promise<void> {
  if (!hasSpaceForCheckpoint(handle.lab)) {
    const text = `The disk is nearly full, so "${name}" holds only the disks, and its VMs are off.`;
    emit({ type: 'note', code: 'memory-not-saved', text });
    await flushRootFileSystems(handle.engine);
    await powerOffAll(handle, emit);
  }
  await runStep(emit, { step: 'checkpoint', title: `Saving "${name}"`, estimateSeconds: 8 }, () =>
    saveSnapshots(handle, { name, lesson: null, builtFrom: null, mayBeUnstable: true }),
  );
}

export const listPoweredOn = async ({ engine }: LabHandle): Promise<string[]> =>
  Object.entries(await engine.getStates())
    .filter(([, power]) => power === 'running' || power === 'paused')
    .map(([machine]) => machine);

/** Cuts the power of all VMs. */
export async function powerOffAll(handle: LabHandle, emit: Emit): Promise<void> {
  const machines = await listPoweredOn(handle);
  if (machines.length === 0) return;
  await runStep(emit, { step: 'power-off', title: 'Powering off the VMs' }, async () => {
    await Promise.all(machines.map(handle.connections.closeAll));
    // Pause all VMs first, or a node could fence its peer and so power it on again.
    await forEachMachine(machines, handle.engine.pause);
    await forEachMachine(machines, handle.engine.powerOff);
  });
}

/** Records a save or its end. A pending restore stays, because it also undoes a partial save. */
function recordSave({ lab }: LabHandle, name: string | null): void {
  if (readLab(lab.state.name).state.pendingCheckpoint?.operation === 'restoring') return;
  updateLab(lab, { pendingCheckpoint: name === null ? null : { operation: 'saving', name } });
}

/**
 * Checks the preconditions for saving a checkpoint.
 * @throws HalabError if the name is taken or a fault is active (exit 2).
 */
async function assertCanSaveCheckpoint(
  { lab, checkpoints }: LabHandle,
  name: string,
): Promise<void> {
  if ((await checkpoints()).some((checkpoint) => checkpoint.name === name)) {
    throw usageError(
      `Checkpoint "${name}" already exists.`,
      `Delete it first: ${halabCommand(lab.state.name, `checkpoint delete ${name}`)}`,
    );
  }
  const [fault] = readLab(lab.state.name).state.activeFaults;
  if (fault !== undefined) {
    throw usageError(
      `Cannot save a checkpoint while ${fault.machine} has an active fault (${fault.kind}). The checkpoint might restore only part of the fault.`,
      halabCommand(lab.state.name, 'fault --undo'),
    );
  }
}

async function saveSnapshots(handle: LabHandle, request: CheckpointRequest): Promise<Checkpoint> {
  const { lab, engine } = handle;
  const { name } = request;
  const state = await handle.observe();
  recordSave(handle, name);
  let isRegistered = false;
  try {
    // Remove snapshots that an interrupted or unregistered save left under this name.
    await engine.deleteCheckpoint(name);
    const health = await prepareForSave(handle, state);
    await engine.saveCheckpoint(name);
    const cpu = getVirtualCpu(readLab(lab.state.name).state.accelerator);
    const checkpoint = { ...request, createdAt: new Date().toISOString(), cpu, ...health };
    const others = handle.registeredCheckpoints().filter((known) => known.name !== name);
    writeCheckpointFile(lab, [...others, checkpoint]);
    isRegistered = true;
    await finishSave(handle, name, isRegistered);
    return checkpoint;
  } catch (error) {
    // Report the original error. If the cleanup fails too, the marker stays in the lab state and
    // the next command retries it.
    await finishSave(handle, name, isRegistered).catch(() => undefined);
    throw error;
  }
}

/**
 * Makes the VMs ready to be paused and saved, and returns the health that a restore must reach.
 * @param state A recent observation of the cluster.
 */
export async function prepareForSave(handle: LabHandle, state: ClusterState): Promise<SavedHealth> {
  const pacemakerNodes = listPacemakerNodes(state);
  const baseline = getHealthBaseline(state);
  await Promise.all([
    // Disconnect, or every restore would start by cleaning up SSH sessions without a client.
    ...handle.lab.machines.map(({ name }) => handle.connections.drop(name)),
    // This matters only if a later QEMU rejects the memory, so a failure does not stop the save.
    flushRootFileSystems(handle.engine),
  ]);
  const liveness = await sampleLiveness(handle);
  // An operation in the snapshot would resume with part of its timeout already used, so wait as
  // late as possible.
  await waitForRunningOperations(handle, pacemakerNodes);
  return {
    baseline,
    units: Object.fromEntries(
      baseline.reachable.map((name) => [name, getRunningClusterUnits(state, name)]),
    ),
    liveness,
    pacemakerNodes,
    failures: listResourceFailures(state),
  };
}

/**
 * Reads each VM's Corosync and DRBD status through the guest agent. The status is saved with a
 * checkpoint and used to verify the VMs after a restore. Returns null if any VM returns no status.
 */
async function sampleLiveness({ lab, engine }: LabHandle): Promise<Checkpoint['liveness']> {
  const liveness = Object.entries(await readLiveness(engine.agent, lab.machines));
  const available = liveness.filter((entry): entry is [string, Liveness] => entry[1] !== null);
  return available.length === liveness.length ? Object.fromEntries(available) : null;
}

/** Returns a phrase that names a checkpoint in a message, such as `the start of "Quorum"`. */
const describeCheckpoint = ({ name, lessonTitle }: CheckpointRequest): string =>
  lessonTitle === undefined ? `"${name}"` : `the start of "${lessonTitle}"`;

/**
 * Deletes the oldest of the automatic lesson checkpoints, keeping at most MAX_LESSON_CHECKPOINTS.
 * Also deletes every checkpoint that cannot be restored because a VM's snapshot is missing.
 */
export async function pruneCheckpoints(handle: LabHandle): Promise<void> {
  const restorable = await handle.checkpoints();
  const partlyDeleted = handle
    .registeredCheckpoints()
    .map(({ name }) => name)
    .filter((name) => !restorable.some((checkpoint) => checkpoint.name === name));
  await deleteCheckpoints(handle, [...selectCheckpointsToPrune(restorable), ...partlyDeleted]);
}

/** Deletes the named checkpoints and ignores names that do not exist. */
export async function deleteCheckpoints(
  { lab, engine, registeredCheckpoints }: LabHandle,
  names: readonly string[],
): Promise<void> {
  if (names.length === 0) return;
  // Delete the snapshots first. A file entry without snapshots is harmless, but snapshots without
  // an entry would never be cleaned up.
  for (const name of names) await engine.deleteCheckpoint(name);
  const remaining = registeredCheckpoints().filter(({ name }) => !names.includes(name));
  writeCheckpointFile(lab, remaining);
}

/**
 * Restores all VMs to a checkpoint. Returns once the VMs are reachable, their clocks are set and
 * the cluster is as healthy as it was when saved. If a restore is interrupted, it is safe to call
 * this again.
 * @throws HalabError if the checkpoint does not exist (exit 2) or the VMs do not recover (exit 3).
 */
export async function restoreCheckpoint(
  handle: LabHandle,
  name: string,
  emit: Emit,
): Promise<void> {
  const checkpoints = await handle.checkpoints();
  const checkpoint = checkpoints.find((candidate) => candidate.name === name);
  if (checkpoint === undefined)
    throw usageError(
      `Checkpoint "${name}" does not exist.`,
      halabCommand(handle.lab.state.name, 'checkpoint list'),
    );
  // Clean up after an interrupted save now, because the restore overwrites its marker.
  await finishInterruptedSave(handle, emit);
  const { lab, engine, findAccelerator } = handle;
  await chooseAccelerator(lab, engine, { findAccelerator, emit });
  const title = `Restoring the VMs to ${describeCheckpoint(checkpoint)}`;
  await runStep(emit, { step: 'restore', title, estimateSeconds: 8 }, (reportProgress) =>
    restoreSnapshots(handle, checkpoint, reportProgress, emit),
  );
  for (const machine of handle.lab.machines) handle.connections.open(machine.name);
}

/**
 * No operation can have timed out if all of them end this soon after the VMs resume, so such a
 * restore skips the expensive search for new failures. This is half of Pacemaker's default timeout.
 */
const QUICK_RESTORE_MS = 10_000;

/**
 * Returns the records of saved work as they are once a checkpoint replaces the state of the VMs.
 * An open challenge continues, because the learner may save and restore checkpoints within it.
 */
function releaseSavedWork({ lab }: LabHandle, restored: string): SavedWork[] {
  const { savedWork } = readLab(lab.state.name).state;
  const continues = ({ reason, checkpoint, phase }: SavedWork): boolean =>
    checkpoint !== restored &&
    ((reason === 'challenge' && phase === 'open') ||
      restored === internalCheckpoints.suspension ||
      restored === internalCheckpoints.failedColdStart);
  return savedWork.map((record) => (continues(record) ? record : { ...record, phase: 'released' }));
}

/**
 * Restores a checkpoint or the lab's image, and waits until the cluster has its saved health.
 * @throws HalabError (exit 3) if the VMs cannot be restored, or if the start of a lesson or a
 * stable cluster with its memory does not regain its health. Other problems cause only a note.
 */
export async function restoreSnapshots(
  handle: LabHandle,
  checkpoint: SavedHealth &
    Pick<Checkpoint, 'name' | 'lesson' | 'isImage' | 'mayBeUnstable' | 'cpu'>,
  reportProgress: ReportProgress,
  emit: Emit,
): Promise<void> {
  const { name, isImage, cpu, liveness, baseline, pacemakerNodes, failures } = checkpoint;
  const { lab, engine, connections } = handle;
  // Reject a damaged image before the restore is recorded, or every later command would repeat it.
  const image = isImage ? openLabImage(lab) : null;
  const { state } = updateLab(lab, {
    pendingCheckpoint: { operation: 'restoring', name },
    savedWork: releaseSavedWork(handle, name),
  });
  await connections.ensureFreePorts();
  // An open SSH connection hangs once its VM has gone back in time.
  await Promise.all(lab.machines.map((machine) => connections.closeAll(machine.name)));
  const restore = (reason?: string | null) =>
    image === null ? engine.restoreCheckpoint(name, reason) : engine.images.restore(image, reason);
  let { bootReason } = await restore(cpu && findCpuMismatch(cpu, state.accelerator));
  const restoredAt = performance.now();
  if (bootReason === null && !(await waitForResumedGuest(handle, baseline.reachable)))
    ({ bootReason } = await restore('The memory was loaded, but the VMs then hung or crashed.'));
  const resumedAt = bootReason === null ? restoredAt : null;
  if (bootReason !== null)
    emit({
      type: 'note',
      code: 'memory-unusable',
      text: `The VMs boot from their saved disks, because halab cannot restore their memory. This takes longer. halab starts the cluster again, but nothing else that was started or mounted by hand. ${bootReason}`,
    });
  if (isImage) await setIdentities(handle);
  const isLessonStart = isImage === true || checkpoint.lesson !== null;
  // The learner may have brought up DRBD by hand, which a boot does not repeat.
  const isRequired = checkpoint.mayBeUnstable !== true && (isLessonStart || bootReason === null);
  const pollWhenHealthy = () => waitForBaseline(handle, { baseline, isRequired }, reportProgress);
  let problem: HalabError | null = null;
  let isFatal = isLessonStart;
  try {
    if (bootReason !== null) await startClusterUnits(handle, checkpoint.units, reportProgress);
    reportProgress(`VMs ${resumedAt === null ? 'booted' : 'resumed'}; checking cluster health`);
    const isConfirmed = resumedAt !== null && (await confirmLiveness(handle, liveness, resumedAt));
    if (!isConfirmed) await pollWhenHealthy();
    const kept = isLessonStart ? failures.filter((failure) => !isTimeout(failure)) : failures;
    if (pacemakerNodes.length > 0) {
      const areFinished = await waitForRunningOperations(handle, pacemakerNodes);
      const wasQuick = resumedAt !== null && performance.now() - resumedAt < QUICK_RESTORE_MS;
      if (!(isConfirmed && areFinished && wasQuick) || kept.length < failures.length)
        problem = await clearNewFailures(handle, kept, pollWhenHealthy, reportProgress);
    }
  } catch (error) {
    if (!(error instanceof HalabError)) throw error;
    problem = error;
    isFatal ||= isRequired;
    await handle.observe({ setClocks: true });
  }
  // The restore has removed all active faults, so their timers must not fire.
  for (const fault of readLab(lab.state.name).state.activeFaults) await terminateFaultTimer(fault);
  updateLab(lab, { activeFaults: [], pendingCheckpoint: null });
  // Report only now. The next command would repeat an unfinished restore, and undo the repair.
  if (problem === null) return;
  if (isFatal) throw problem;
  const text = [problem.message, problem.reason, problem.next].join(' ');
  emit({ type: 'note', code: 'restore-left-failures', text });
}

/** How long VMs may take to answer after they have resumed, before their memory is given up. */
const RESUME_TIMEOUT_MS = 60_000;

/**
 * Waits until a guest shows that the memory which QEMU has just loaded also runs.
 * @param names The machines that responded when they were saved.
 * @returns False if all of these machines hang or have rebooted, as they do after a kernel panic.
 */
async function waitForResumedGuest({ engine }: LabHandle, names: readonly string[]) {
  const resumedAt = performance.now();
  const hasResumed = async (name: string): Promise<boolean> => {
    const { reached, stdout } = await engine.agent.runAsRoot(name, 'cat /proc/uptime');
    const hasRebooted = Number.parseFloat(stdout) * 1000 < performance.now() - resumedAt;
    return reached && !hasRebooted;
  };
  const poll = async () => (await forEachMachine(names, hasResumed)).includes(true) || null;
  const options = { timeoutMs: RESUME_TIMEOUT_MS, intervalMs: 1000 };
  return names.length === 0 || (await waitFor(poll, options)) !== null;
}

/** Waits for VMs that boot from their saved disks, and starts the units that were active. */
async function startClusterUnits(
  { lab, shell }: LabHandle,
  units: SavedHealth['units'],
  reportProgress: ReportProgress,
): Promise<void> {
  const labName = lab.state.name;
  const names = lab.machines.map(({ name }) => name).filter((name) => name in units);
  await forEachMachine(names, (name) =>
    waitForRecovery(shell, name, { labName, units: units[name] ?? [] }, reportProgress),
  );
}

/** Resumes the VMs and removes any partial checkpoint, if halab was killed during a save. */
export async function finishInterruptedSave(handle: LabHandle, emit: Emit): Promise<void> {
  const { pendingCheckpoint } = readLab(handle.lab.state.name).state;
  if (pendingCheckpoint?.operation !== 'saving') return;
  const { name } = pendingCheckpoint;
  const isRegistered = (await handle.checkpoints()).some((known) => known.name === name);
  emit({
    type: 'note',
    code: 'save-interrupted',
    text: isRegistered
      ? `Saving checkpoint "${name}" was interrupted after all VMs were saved. The checkpoint is complete.`
      : `Saving checkpoint "${name}" was interrupted. The partial checkpoint is being removed.`,
  });
  await finishSave(handle, name, isRegistered);
}

/**
 * Makes the lab usable if a checkpoint that must be restored is missing. Resumes the VMs in
 * their current state, reconnects their network links, sets their clocks and restarts the fence
 * device.
 */
export async function abandonRestore(handle: LabHandle, name: string): Promise<void> {
  const { lab, engine } = handle;
  await engine.resumePaused();
  for (const [machine, power] of Object.entries(await engine.getStates()))
    if (power === 'running') await engine.setLink(machine, true);
  await handle.observe({ setClocks: true });
  updateLab(lab, { pendingCheckpoint: null, savedWork: releaseSavedWork(handle, name) });
  await engine.prepare();
}

/**
 * Cleans up after a checkpoint save, whether or not it succeeded. Resumes the VMs, sets their
 * clocks and clears `pendingCheckpoint` in the lab's state file.
 * @param isRegistered True if the save completed. Otherwise its snapshots are deleted.
 */
async function finishSave(handle: LabHandle, name: string, isRegistered: boolean): Promise<void> {
  await handle.engine.resumePaused();
  if (!isRegistered) await handle.engine.deleteCheckpoint(name);
  // The guest clocks stopped while the VMs were paused.
  await handle.observe({ setClocks: true });
  recordSave(handle, null);
}

/** How long the quick liveness check may take before halab falls back to polling the full state. */
const LIVENESS_TIMEOUT_MS = 6000;

/**
 * Sets the guest clocks after a restore, then quickly checks that the VMs resumed cleanly. The
 * check compares each VM's Corosync and DRBD status with the status saved in the checkpoint.
 * Returns true if all VMs pass. A false result is inconclusive: the cluster may still be healthy.
 */
async function confirmLiveness(
  { lab, engine }: LabHandle,
  saved: Checkpoint['liveness'],
  resumedAt: number,
): Promise<boolean> {
  if (saved === null) return false;
  const pollLiveness = async (): Promise<true | null> => {
    const elapsedMs = performance.now() - resumedAt;
    const now = await readLiveness(engine.agent, lab.machines, { setClocks: true });
    const isAlive = ({ name }: Machine): boolean => {
      const before = saved[name];
      return before !== undefined && hasResumedCleanly(before, now[name] ?? null, elapsedMs);
    };
    return lab.machines.every(isAlive) ? true : null;
  };
  return (
    (await waitFor(pollLiveness, { timeoutMs: LIVENESS_TIMEOUT_MS, intervalMs: 200 })) ?? false
  );
}

/** How long the resumed VMs may take to become reachable and return to the health baseline. */
const RECOVERY_TIMEOUT_MS = 180_000;

/**
 * Sets the guest clocks after a restore, then polls until the cluster is as healthy as it was when
 * the checkpoint was saved (`baseline`).
 * @returns The first cluster state that meets the baseline, or else the state after
 * RECOVERY_TIMEOUT_MS.
 * @throws HalabError if the baseline is required and is not met in that time.
 */
async function waitForBaseline(
  handle: LabHandle,
  { baseline, isRequired }: { readonly baseline: HealthBaseline; readonly isRequired: boolean },
  reportProgress: ReportProgress,
): Promise<ClusterState> {
  let unmetReason: string | null = null;
  const pollBaseline = async (): Promise<ClusterState | null> => {
    const state = await handle.observe({ setClocks: true });
    unmetReason = describeUnmetBaseline(baseline, state);
    if (unmetReason === null) return state;
    reportProgress(unmetReason);
    return null;
  };
  const healthy = await waitFor(pollBaseline, { timeoutMs: RECOVERY_TIMEOUT_MS, intervalMs: 500 });
  if (healthy !== null) return healthy;
  if (!isRequired) return handle.observe();
  throw new HalabError('The cluster did not return to its saved state after the restore.', {
    reason: unmetReason ?? '',
    next: `Inspect the cluster with "${halabCommand(handle.lab.state.name, 'status')}", or reset to an earlier lesson with "${halabCommand(handle.lab.state.name, 'reset LESSON')}".`,
  });
}
