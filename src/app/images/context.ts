import { type BringUpOptions, defaultLabDeps, type LabDeps } from '../../lab/lifecycle/step.ts';
import type { Emit } from '../../util/events.ts';
import { runLocally } from '../../util/local-runner.ts';
import { defaultHandleDeps, type HandleDeps } from '../lab/handle.ts';
import { findAccelerator } from '../lab/preflight.ts';

/** The options and external dependencies of building and cloning images. Tests pass fakes. */
export interface ImageContext extends BringUpOptions {
  readonly deps: LabDeps;
  readonly handleDeps: HandleDeps;
}

/** Creates the context for working with real VMs. */
export const createImageContext = ({
  emit,
  signal,
}: {
  readonly emit: Emit;
  readonly signal?: AbortSignal | undefined;
}): ImageContext => ({
  emit,
  signal,
  run: runLocally,
  findAccelerator,
  deps: defaultLabDeps,
  handleDeps: defaultHandleDeps,
});
