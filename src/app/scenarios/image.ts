import { createHash } from 'node:crypto';
import { getPrerequisites } from '../../course/progress/progress.ts';
import type { Scenario } from '../../course/scenario/load.ts';
import { findBestImage, type Image, listImages, removeImage } from '../../lab/image/store.ts';
import { formatLoginCommand, type Lab, readLab, updateLab } from '../../lab/state/lab.ts';
import { HalabError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { runStep } from '../../util/step.ts';
import { enforceImageBudget } from '../images/budget.ts';
import { ensureImage, saveMachines, startBuildMachines } from '../images/build.ts';
import type { ImageContext } from '../images/context.ts';
import {
  createEmptyLesson,
  defaultFlavour,
  findBuildRoute,
  fitsAccelerator,
  hashImageInputs,
  type ImageTarget,
  newMachines,
} from '../images/identity.ts';
import { markPendingClone } from '../images/start-from-image.ts';
import type { LabHandle } from '../lab/handle.ts';
import { listSetupLayers, runSetup } from './setup.ts';
import { verifyWorking } from './trial.ts';

/** Returns the state in which a scenario's own set-up begins. */
function getBaseTarget({ from }: Scenario): ImageTarget {
  if (from === null) return newMachines;
  const ids = getPrerequisites(from.course, createEmptyLesson('end', from.lessons)).map(
    ({ id }) => id,
  );
  // The build can continue from the image of a scenario that ends at an earlier lesson.
  const ends = ids.map((id, index) => createEmptyLesson(`end-of-${id}`, ids.slice(0, index + 1)));
  const course = { ...from.course, lessons: [...from.course.lessons, ...ends] };
  const lesson = ends.at(-1);
  return lesson ? { course, lesson, flavour: defaultFlavour } : newMachines;
}

/** Lists the groups of set-up steps, each with the identity of the image that it produces. */
function listLayers(lab: Lab, scenario: Scenario) {
  const hash = createHash('sha256').update(hashImageInputs(lab, getBaseTarget(scenario)));
  return listSetupLayers(lab, scenario).map((steps) => ({
    steps,
    inputs: hash
      .update(JSON.stringify([steps, scenario.outsideAccess]))
      .copy()
      .digest('hex'),
  }));
}

/** Returns a SHA-256 of everything that determines a scenario's cluster. */
export const hashSetup = (lab: Lab, scenario: Scenario): string =>
  listLayers(lab, scenario).at(-1)?.inputs ?? '';

/** Returns whether Vagrant must create a scenario's VMs, because no image leads to them. */
export const needsBox = (lab: Lab, scenario: Scenario): boolean =>
  findBuildRoute(lab, getBaseTarget(scenario)).parent === null &&
  !listLayers(lab, scenario).some(({ inputs }) =>
    listImages().some(({ manifest }) => manifest.inputs === inputs),
  );

/**
 * Returns the image of a scenario's working cluster. Builds the missing images on the lab's VMs.
 * The caller must hold the lab's lock.
 * @param rebuild Removes the images of the scenario's own set-up first.
 * @throws HalabError if the set-up fails or the cluster does not work. The VMs then keep running.
 */
export async function ensureScenarioImage(
  labName: string,
  scenario: Scenario,
  { rebuild, ...context }: ImageContext & { readonly rebuild: boolean },
): Promise<Image> {
  const lab = await markPendingClone(readLab(labName), null, context);
  const base = getBaseTarget(scenario);
  const layers = listLayers(lab, scenario);
  const ensureLayer = async (index: number): Promise<Image> => {
    const layer = layers[index];
    if (layer === undefined) return ensureImage(labName, base, context);
    const { steps, inputs } = layer;
    const cached = findBestImage(listImages(), inputs, lab.state.accelerator);
    if (cached !== null && fitsAccelerator(lab, cached)) {
      if (!rebuild) return cached;
      removeImage(cached.id);
    }
    const parent = await ensureLayer(index - 1);
    const isLast = layer === layers.at(-1);
    const handle = await startBuildMachines(labName, parent, context);
    await keepMachinesOnFailure(lab, context, async () => {
      if (steps.length > 0) await runSetup(handle, scenario, steps, context);
      if (isLast) await verifyCluster(handle, scenario, context);
    });
    const lessonId = `${isLast ? 'setup' : 'packages'}-of-${scenario.name}`;
    return saveMachines(handle, { lessonId, parent, inputs }, context);
  };
  const image = await ensureLayer(layers.length - 1);
  enforceImageBudget([image], context.emit);
  return image;
}

/**
 * Waits until a scenario's cluster serves the client.
 * @throws HalabError if the cluster or the client does not work.
 */
export const verifyCluster = (
  handle: LabHandle,
  scenario: Scenario,
  { emit, signal }: ImageContext,
): Promise<void> =>
  runStep(emit, { step: 'verify', title: 'Checking that the cluster works' }, (reportProgress) =>
    verifyWorking(handle, scenario, { emit, signal, reportProgress }),
  );

/** The user's set-up or client does not work. The VMs still run, for inspection. */
export class SetupError extends HalabError {}

/** Marks a lab as ready for commands such as `halab shell`. */
export const markComplete = (lab: Lab): Lab =>
  updateLab(lab, { complete: true, pendingClone: undefined });

/** Turns a HalabError of `work` into a SetupError, unless the signal has aborted. */
export async function keepMachinesOnFailure<T>(
  lab: Lab,
  { signal }: ImageContext,
  work: () => Promise<T>,
): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throwIfAborted(signal);
    if (!(error instanceof HalabError)) throw error;
    markComplete(lab);
    throw new SetupError(error.message, {
      reason: error.reason ?? '',
      next: `Correct the scenario, and run the same command again. The VMs still run.\nTo inspect them: ${formatLoginCommand(lab)}\nTo delete them: ${halabCommand(lab.state.name, 'destroy')}`,
      cause: error,
    });
  }
}
