// The build of a seat imports this module in the place of those that need real VMs. See day.ts.

import type { ImageContext } from '../../../src/app/images/context.ts';
import { observe as observeRecording } from '../../../src/cluster/observe.ts';
import type { ClusterState } from '../../../src/cluster/state.ts';

export * from '../../../src/app/lab/preflight.ts';
export * from '../../../src/util/host-speed.ts';

/** seat-main.ts fills this in. */
export const host = {
  context: {} as ImageContext,
  simulate: (state: ClusterState, _commands: readonly string[]) => state,
};

export const createImageContext = (options: object) => ({ ...host.context, ...options });

export const ensureHostReady = async (): Promise<void> => {};

/** An in-memory lab misses no timeout, however busy the host is. */
export const describeOverload = () => null;

export const observe = async (...args: Parameters<typeof observeRecording>) =>
  host.simulate(await observeRecording(...args), args[2]?.commands?.map(({ run }) => run) ?? []);
