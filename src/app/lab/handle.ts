import { createEngine } from '../../lab/engine/create-engine.ts';
import { createSshConnections } from '../../lab/lifecycle/connections.ts';
import type { BringUpOptions } from '../../lab/lifecycle/step.ts';
import { createSshShell } from '../../lab/ssh/ssh.ts';
import type { Lab } from '../../lab/state/lab.ts';
import { type Cluster, type ClusterDeps, createCluster } from '../../trial/cluster-handle.ts';
import type { Emit } from '../../util/events.ts';
import { runLocally } from '../../util/local-runner.ts';
import {
  type Checkpoint,
  listRestorableCheckpoints,
  readCheckpointFile,
} from './checkpoint-file.ts';

/** Access to a lab's VMs and checkpoints. It needs no course, so it also serves scenarios. */
export interface LabHandle extends Cluster {
  readonly findAccelerator: HandleDeps['findAccelerator'];
  /** Lists the checkpoints that can be restored: those whose snapshot exists on every VM. */
  checkpoints(): Promise<Checkpoint[]>;
  /** Lists the checkpoints in the lab's checkpoint file without querying the hypervisor. */
  registeredCheckpoints(): Checkpoint[];
}

/** External dependencies of a handle (SSH and the hypervisor). Tests replace them with fakes. */
export interface HandleDeps extends ClusterDeps {
  readonly findAccelerator: BringUpOptions['findAccelerator'];
}

export const defaultHandleDeps: HandleDeps = {
  createShell: (lab) => createSshShell(lab, runLocally),
  createEngine: (lab) => createEngine(lab, runLocally),
  createConnections: (lab) => createSshConnections(lab, runLocally),
  findAccelerator: async (...args) => (await import('./preflight.ts')).findAccelerator(...args),
};

/**
 * Creates a lab's handle. It does not contact the VMs, lock the lab or recover from a crash.
 * @param units See `createCluster`.
 */
export function createLabHandle(
  lab: Lab,
  emit: Emit,
  deps: HandleDeps = defaultHandleDeps,
  units: readonly string[] = [],
): LabHandle {
  const cluster = createCluster(lab, deps, units);
  return {
    ...cluster,
    findAccelerator: deps.findAccelerator,
    checkpoints: () => listRestorableCheckpoints(lab, cluster.engine, emit),
    registeredCheckpoints: () => readCheckpointFile(lab, emit),
  };
}
