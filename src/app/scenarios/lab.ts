import type { Scenario } from '../../course/scenario/load.ts';
import { destroyLab } from '../../lab/lifecycle/tear-down.ts';
import { createStubLab, type Lab, labExists, writeLab } from '../../lab/state/lab.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { withLock } from '../../util/lock.ts';
import { cloneImage } from '../images/clone.ts';
import type { ImageContext } from '../images/context.ts';
import { writeCheckpointFile } from '../lab/checkpoint-file.ts';
import type { LabHandle } from '../lab/handle.ts';
import { readImageHealth } from '../lab/image-health.ts';
import { ensureHostReady } from '../lab/preflight.ts';
import { assertCanReplaceLab } from '../lifecycle/temporary-lab.ts';
import { ensureScenarioImage, markComplete, needsBox, SetupError } from './image.ts';

/** The checkpoint that holds a scenario's working cluster. */
export const START_CHECKPOINT = 'start';

export interface ScenarioLabOptions extends ImageContext {
  readonly labName: string;
  readonly signal: AbortSignal;
  /** Installs missing host packages instead of failing. */
  readonly installMissing: boolean;
  /** Repeats the set-up even if its image exists. */
  readonly rebuild: boolean;
}

type Purpose = 'scenario' | 'playground' | 'demo';

/** Returns the lab of a scenario, without writing anything. */
export const planScenarioLab = (
  labName: string,
  { topology, from, fenceDevice: { type, delaySeconds } }: Scenario,
  purpose: Purpose,
): Lab =>
  createStubLab(labName, {
    ...{ purpose, topology, course: from?.course.name ?? 'scenarios' },
    fenceDevice: { type, delaySeconds },
  });

/** Deletes a scenario's lab if it exists. The caller must hold the lab's lock. */
export async function removeScenarioLab({ labName, run, deps }: ScenarioLabOptions): Promise<void> {
  if (labExists(labName)) await destroyLab(labName, { run, deps, emit: () => {} });
}

/**
 * Replaces a lab of the same purpose with a scenario's working cluster. The caller must hold the
 * lab's lock.
 * @throws SetupError if the scenario's set-up fails. The lab is then kept.
 * @throws HalabError if the lab has another purpose (exit 2), or its VMs cannot be created.
 */
export async function createScenarioLab(
  scenario: Scenario,
  purpose: Purpose,
  options: ScenarioLabOptions,
): Promise<LabHandle & { readonly imageCreatedAt: string }> {
  const { labName } = options;
  assertCanReplaceLab({ labName, purpose });
  await removeScenarioLab(options);
  try {
    const lab = writeLab(planScenarioLab(labName, scenario, purpose).state);
    await ensureHostReady(lab, {
      ...options,
      needsBox: options.rebuild || needsBox(lab, scenario),
    });
    const image = await ensureScenarioImage(labName, scenario, options);
    const handle = await cloneImage(labName, image, options);
    const checkpoint = { name: START_CHECKPOINT, lesson: null, builtFrom: null, isImage: true };
    writeCheckpointFile(lab, [
      { ...readImageHealth(image), ...checkpoint, createdAt: new Date().toISOString() },
    ]);
    return { ...handle, lab: markComplete(lab), imageCreatedAt: image.manifest.createdAt };
  } catch (error) {
    if (!(error instanceof SetupError)) await removeScenarioLab(options);
    throwIfAborted(options.signal);
    throw error;
  }
}

/**
 * Starts a scenario's cluster and leaves it running. Replaces an earlier playground of that name.
 * @throws HalabError if the lab is busy, and the errors of `createScenarioLab`.
 */
export const startPlayground = (
  scenario: Scenario,
  options: ScenarioLabOptions,
): Promise<LabHandle> =>
  withLock(options.labName, `starting the scenario ${scenario.name}`, () =>
    createScenarioLab(scenario, 'playground', options),
  );
