import { rmSync } from 'node:fs';
import {
  assertImageIntact,
  createDamagedImageError,
  type Image,
  linkImage,
} from '../../lab/image/store.ts';
import { prepareClone } from '../../lab/lifecycle/bring-up.ts';
import { removeMachines } from '../../lab/lifecycle/tear-down.ts';
import { type Lab, type LabState, labFiles, readLab, updateLab } from '../../lab/state/lab.ts';
import { sumMemoryMiB } from '../../lab/state/topology.ts';
import { runStep } from '../../util/step.ts';
import { restoreSnapshots } from '../checkpoints/checkpoints.ts';
import { createLabHandle, type LabHandle } from '../lab/handle.ts';
import { readImageHealth } from '../lab/image-health.ts';
import { describeImage, ensureFreeSpace } from './budget.ts';
import type { ImageContext } from './context.ts';

/**
 * Replaces a lab's VMs with clones of an image. Returns when the cluster is as healthy as it was
 * when the image was saved. The lab's checkpoints are deleted. The caller must hold the lab's lock.
 * @throws HalabError if the image is damaged, the disk is too full or the VMs do not start.
 */
export async function cloneImage(
  labName: string,
  image: Image,
  context: ImageContext,
  purpose: Pick<LabState, 'isBuildingImage'> = {},
): Promise<LabHandle> {
  const { emit, run, deps, handleDeps } = context;
  assertCanClone(readLab(labName), image);
  const health = readImageHealth(image);
  const title = `Cloning the VMs from the image "${describeImage(image)}"`;
  return runStep(emit, { step: 'clone', title, estimateSeconds: 12 }, async (reportProgress) => {
    await removeMachines(readLab(labName), run, deps);
    linkImage(readLab(labName), image);
    const lab = await prepareClone(updateLab(readLab(labName), purpose), context);
    const sizeMiB = sumMemoryMiB(lab.machines);
    ensureFreeSpace({ dir: lab.dir, sizeMiB, purpose: 'clone the lab image' }, [], emit);
    rmSync(labFiles.knownHosts(lab), { force: true });
    const handle = createLabHandle(lab, emit, handleDeps);
    const checkpoint = { ...health, name: `image-${image.id}`, lesson: null, isImage: true };
    await restoreSnapshots(handle, checkpoint, reportProgress, emit);
    return handle;
  });
}

/**
 * Checks that a lab can be cloned from an image, without changing the lab.
 * @throws HalabError if the image is damaged.
 */
export function assertCanClone(lab: Lab, image: Image): void {
  assertImageIntact(image);
  assertImageFitsLab(lab, image);
  readImageHealth(image);
}

/** Checks the topology. An imported manifest may claim inputs that do not match its contents. */
function assertImageFitsLab(lab: Lab, { id, manifest }: Image): void {
  const formatMachine = (name: string, memoryMiB: number, diskCount: number): string =>
    `${name} (${memoryMiB} MiB, ${diskCount === 1 ? '1 disk' : `${diskCount} disks`})`;
  const expected = lab.machines
    .map(({ name, memoryMiB, disksMiB }) => formatMachine(name, memoryMiB, 1 + disksMiB.length))
    .join(', ');
  const found = manifest.machines
    .map(({ name, memoryMiB, disks }) => formatMachine(name, memoryMiB, disks.length))
    .join(', ');
  if (found !== expected)
    throw createDamagedImageError(id, `It should hold ${expected}, but holds ${found}.`);
}
