import { type BringUpOptions, defaultLabDeps, type LabDeps } from '../../lab/lifecycle/step.ts';
import type { Emit } from '../../util/events.ts';
import { runLocally } from '../../util/local-runner.ts';
import { findAccelerator } from '../session/preflight.ts';
import { defaultSessionDeps, type SessionDeps } from '../session/session.ts';

/** The options and external dependencies of building and cloning images. Tests pass fakes. */
export interface ImageContext extends BringUpOptions {
  readonly deps: LabDeps;
  readonly sessionDeps: SessionDeps;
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
  sessionDeps: defaultSessionDeps,
});
