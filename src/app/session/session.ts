import { listCourseUnits } from '../../course/model/units.ts';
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
import { type CourseState, loadCourseState } from './course-state.ts';

/** An open lab: its course and progress, plus access to its VMs. */
export interface Session extends CourseState, Cluster {
  readonly findAccelerator: SessionDeps['findAccelerator'];
  /** Lists the checkpoints that can be restored: those whose snapshot exists on every VM. */
  checkpoints(): Promise<Checkpoint[]>;
  /** Lists the checkpoints in the lab's checkpoint file without querying the hypervisor. */
  registeredCheckpoints(): Checkpoint[];
}

/** External dependencies of a session (SSH and the hypervisor). Tests replace them with fakes. */
export interface SessionDeps extends ClusterDeps {
  readonly findAccelerator: BringUpOptions['findAccelerator'];
}

export const defaultSessionDeps: SessionDeps = {
  createShell: (lab) => createSshShell(lab, runLocally),
  createEngine: (lab) => createEngine(lab, runLocally),
  createConnections: (lab) => createSshConnections(lab, runLocally),
  findAccelerator: async (...args) => (await import('./preflight.ts')).findAccelerator(...args),
};

/**
 * Creates a session: an object that holds a lab's course and the clients that control the lab's
 * VMs. This function does not contact the VMs, lock the lab or clean up after a crashed process.
 */
export async function createSession(
  lab: Lab,
  emit: Emit,
  deps: SessionDeps = defaultSessionDeps,
): Promise<Session> {
  const courseState = await loadCourseState(lab, emit);
  const cluster = createCluster(lab, deps, listCourseUnits(courseState.course));
  return {
    ...cluster,
    ...courseState,
    findAccelerator: deps.findAccelerator,
    checkpoints: () => listRestorableCheckpoints(lab, cluster.engine, emit),
    registeredCheckpoints: () => readCheckpointFile(lab, emit),
  };
}
