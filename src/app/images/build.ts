import { storeCapturedMachines } from '../../lab/image/capture.ts';
import { IMAGE_FORMAT } from '../../lab/image/manifest.ts';
import type { Image } from '../../lab/image/store.ts';
import { bringUp } from '../../lab/lifecycle/bring-up.ts';
import { removeMachines } from '../../lab/lifecycle/tear-down.ts';
import { getVirtualCpu } from '../../lab/state/accelerator.ts';
import { labFiles, readLab, updateLab } from '../../lab/state/lab.ts';
import { sumMemoryMiB } from '../../lab/state/topology.ts';
import { HalabError } from '../../util/errors.ts';
import { forEachMachine } from '../../util/for-each-machine.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { withLock } from '../../util/lock.ts';
import { makeDir } from '../../util/paths.ts';
import { loadShellScript } from '../../util/shell-script.ts';
import { runStep } from '../../util/step.ts';
import { prepareForSave } from '../checkpoints/checkpoints.ts';
import { clearFailures, isTimeout } from '../checkpoints/resource-failures.ts';
import { createSession } from '../course/session.ts';
import { createLabHandle, type LabHandle } from '../lab/handle.ts';
import {
  abortSetupOn,
  assertEntryChecksPass,
  runLessonStart,
  solveLessons,
} from '../tasks/reset.ts';
import { describeImage, ensureFreeSpace } from './budget.ts';
import { cloneImage } from './clone.ts';
import type { ImageContext } from './context.ts';
import { downloadImage } from './download.ts';
import {
  findBuildRoute,
  findImage,
  fitsAccelerator,
  hashImageInputs,
  type ImageTarget,
  newMachines,
} from './identity.ts';

/** The space that a build leaves for what the VMs write to their disks. */
const DISK_GROWTH_MIB = 512;

/**
 * Returns an image of the target for the lab's accelerator. If this host has none, the image is
 * built on the lab's own VMs, which are removed afterwards. If another process is building the same
 * image, this waits for it. The caller must hold the lab's lock, and must have set `pendingClone`.
 * @throws HalabError if the VMs cannot be created, a solution fails or the disk is too full.
 */
export async function ensureImage(
  labName: string,
  target: ImageTarget,
  context: ImageContext,
): Promise<Image> {
  const { emit, signal } = context;
  const lockName = `image.${hashImageInputs(readLab(labName), target).slice(0, 12)}`;
  const findOrBuild = async (): Promise<Image> => {
    const lab = readLab(labName);
    const image = findImage(lab, target) ?? (await downloadImage(lab, target, context));
    return image !== null && fitsAccelerator(lab, image)
      ? image
      : buildImage(labName, target, context);
  };
  const reportWait = (wait: () => Promise<void>): Promise<void> => {
    const text = 'Another halab process is building the same lab image. Waiting for it to finish.';
    emit({ type: 'note', code: 'image-built-elsewhere', text });
    return wait();
  };
  return withLock(lockName, 'building a lab image', findOrBuild, { reportWait, signal });
}

async function buildImage(
  labName: string,
  target: ImageTarget,
  context: ImageContext,
): Promise<Image> {
  const { emit, signal } = context;
  const { parent, lessonsToSolve } = findBuildRoute(readLab(labName), target);
  throwIfAborted(signal);
  const handle = await startBuildMachines(labName, parent, context);
  if (target.lesson !== null) {
    const { lesson, flavour } = target;
    const session = await createSession(handle.lab, emit, context.handleDeps);
    await solveLessons(session, lessonsToSolve, { emit, flavour, signal });
    throwIfAborted(signal);
    await runLessonStart(abortSetupOn(session, signal), lesson, emit);
    await assertEntryChecksPass(session, lesson, signal);
  }
  throwIfAborted(signal);
  const inputs = hashImageInputs(handle.lab, target);
  // The start of a first lesson without setup scripts is the image of new VMs.
  const isNew = inputs === hashImageInputs(handle.lab, newMachines);
  const lessonId = isNew ? null : (target.lesson?.id ?? null);
  return saveMachines(handle, { lessonId, parent, inputs }, context);
}

/**
 * Replaces a lab's VMs with VMs that keep their RAM in files.
 * @param parent The image to clone, or null to let Vagrant create the VMs.
 */
export async function startBuildMachines(
  labName: string,
  parent: Image | null,
  context: ImageContext,
): Promise<LabHandle> {
  await removeMachines(readLab(labName), context.run, context.deps);
  const lab = readLab(labName);
  // The RAM files are sparse, and QEMU dies of SIGBUS if one of them cannot grow.
  const sizeMiB = sumMemoryMiB(lab.machines) + DISK_GROWTH_MIB;
  const need = { dir: lab.dir, sizeMiB, purpose: 'build the lab image' };
  ensureFreeSpace(need, parent === null ? [] : [parent], context.emit);
  const purpose = { isBuildingImage: true };
  if (parent !== null) return cloneImage(labName, parent, context, purpose);
  const created = await bringUp(updateLab(lab, purpose), context);
  return createLabHandle(created, context.emit, context.handleDeps);
}

/**
 * Stores the running VMs as a new image, and removes them. They must never run again, because the
 * image now shares their files.
 * @param lessonId Names the image in lists. It is null for new VMs.
 * @param inputs The hash that identifies the image.
 * @throws HalabError if resource operations keep timing out.
 */
export function saveMachines(
  handle: LabHandle,
  { lessonId, parent, inputs }: { lessonId: string | null; parent: Image | null; inputs: string },
  { emit, run, deps }: ImageContext,
): Promise<Image> {
  const { lab, engine } = handle;
  const { name, course, accelerator, memory: memoryMiB, cpus } = lab.state;
  const start = lessonId === null ? null : { course, lesson: lessonId };
  const title = `Saving the image "${describeImage({ manifest: { start } })}"`;
  return runStep(emit, { step: 'image-save', title, estimateSeconds: 15 }, async () => {
    // Operations can time out on an overloaded host, and every clone would inherit those failures.
    const { state } = await clearFailures(handle, {
      poll: async () => ({ state: await handle.observe({ extendedTimeout: true }) }),
      isUnwanted: isTimeout,
    });
    await removeCredentials(handle);
    const health = await prepareForSave(handle, state);
    const captured = await engine.images.capture();
    const hardware = { ...getVirtualCpu(accelerator), machineType: captured.machineType };
    const workDir = labFiles.newImage(lab);
    makeDir(workDir);
    const image = await storeCapturedMachines(
      captured,
      { format: IMAGE_FORMAT, inputs, start, memoryMiB, cpus, health, hardware },
      { parent, workDir },
    );
    await removeMachines(readLab(name), run, deps);
    return image;
  });
}

/** Removes the lab's SSH key from the VMs. Connections that are open stay usable. */
async function removeCredentials({ lab, shell }: LabHandle): Promise<void> {
  const names = lab.machines.map(({ name }) => name);
  const script = loadShellScript('app/images/scripts/remove-credentials.sh');
  await forEachMachine(names, async (name) => {
    const { exitCode, stderr } = await shell.runAsRoot(name, script, { timeoutMs: 60_000 });
    if (exitCode !== 0)
      throw new HalabError(`Cannot remove the lab's SSH key from ${name}.`, {
        reason: stderr.trim(),
        next: `Check the host with "${halabCommand(lab.state.name, 'doctor')}", then run the failed command again.`,
      });
  });
}
