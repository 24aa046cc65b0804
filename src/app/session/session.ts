import {
  type CheckSpec,
  getFollowUpCommands,
  getRelevantMachines,
  getRequiredCommands,
  needsFencingHistory,
  needsMembership,
} from '../../checks/index.ts';
import { FOLLOW_UP_TIMEOUT_MS, MACHINE_TIMEOUT_MS } from '../../cluster/collect.ts';
import { findAgreedDc } from '../../cluster/idle.ts';
import { observe } from '../../cluster/observe.ts';
import { waitForIdle } from '../../cluster/stacks/pacemaker/wait-idle.ts';
import type { ClusterState } from '../../cluster/state.ts';
import { listCheckUnits, listCourseUnits } from '../../course/model/units.ts';
import { createEngine } from '../../lab/engine/create-engine.ts';
import type { Engine } from '../../lab/engine/engine.ts';
import { type Connections, createSshConnections } from '../../lab/lifecycle/connections.ts';
import type { BringUpOptions } from '../../lab/lifecycle/step.ts';
import { createSshShell, ensureConnection } from '../../lab/ssh/ssh.ts';
import { logEvent } from '../../lab/state/event-log.ts';
import { type Lab, readLab } from '../../lab/state/lab.ts';
import type { Shell } from '../../lab/state/machine.ts';
import { markDownMachines } from '../../trial/down-machines.ts';
import { recordRefusals } from '../../trial/record-refusals.ts';
import { HalabError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { runLocally } from '../../util/local-runner.ts';
import {
  type Checkpoint,
  listRestorableCheckpoints,
  readCheckpointFile,
} from './checkpoint-file.ts';
import { type CourseState, loadCourseState } from './course-state.ts';

/** An open lab: its course and progress, plus access to its VMs. */
export interface Session extends CourseState {
  readonly engine: Engine;
  readonly shell: Shell;
  readonly connections: Connections;
  readonly findAccelerator: SessionDeps['findAccelerator'];
  /**
   * Collects the current cluster state from the VMs over SSH.
   * - `setClocks`: also set the guest clocks to the host's time.
   * - `checks`: collect the extra data that these checks need, and skip expensive data that none of
   *   them uses.
   * - `fencing`: collect the fencing history even if no check uses it.
   * - `extendedTimeout`: double the timeout per VM, for unattended runs.
   * - `brief`: poll only the VMs that `checks` refer to, and do not collect the DC's view again
   *   from the other nodes (ObserveOptions.dc). This saves about a third of the cost.
   * - `commandsOnly`: see ObserveOptions.
   * - `followUpOf`: an earlier state. Also run the commands that expensive checks need for it.
   */
  observe(options?: {
    readonly setClocks?: boolean;
    readonly checks?: readonly CheckSpec[];
    readonly fencing?: boolean;
    readonly extendedTimeout?: boolean;
    readonly brief?: boolean;
    readonly commandsOnly?: boolean;
    readonly followUpOf?: ClusterState;
  }): Promise<ClusterState>;
  /**
   * Waits until Pacemaker has no transition in progress, for at most the given number of seconds.
   */
  waitForIdle(seconds: number): Promise<void>;
  /** Lists the checkpoints that can be restored: those whose snapshot exists on every VM. */
  checkpoints(): Promise<Checkpoint[]>;
  /** Lists the checkpoints in the lab's checkpoint file without querying the hypervisor. */
  registeredCheckpoints(): Checkpoint[];
}

/** External dependencies of a session (SSH and the hypervisor). Tests replace them with fakes. */
export interface SessionDeps {
  createShell(lab: Lab): Shell;
  createEngine(lab: Lab): Engine;
  createConnections(lab: Lab): Connections;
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
  const shell = deps.createShell(lab);
  const engine = deps.createEngine(lab);
  const courseState = await loadCourseState(lab, emit);
  const units = listCourseUnits(courseState.course);
  /** The Designated Controller in the most recent observation. */
  let dc: string | null = null;
  const respondedAt = new Map<string, number>();
  const addHostFacts = async (state: ClusterState): Promise<ClusterState> => {
    const power = await engine.getStates().catch((error: unknown) => {
      // Without an answer from the hypervisor, the checks report the VM as unreadable.
      if (error instanceof HalabError) return {};
      throw error;
    });
    const { activeFaults } = readLab(lab.state.name).state;
    const fenceEvents = engine.getFenceEvents();
    return markDownMachines(state, { power, activeFaults, fenceEvents, respondedAt });
  };
  return {
    ...courseState,
    engine,
    shell,
    connections: deps.createConnections(lab),
    findAccelerator: deps.findAccelerator,
    async observe({
      setClocks = false,
      checks,
      fencing = needsFencingHistory(checks ?? []),
      extendedTimeout = false,
      brief = false,
      commandsOnly = false,
      followUpOf,
    } = {}) {
      const machines =
        brief && checks !== undefined ? getRelevantMachines(checks, lab.machines) : lab.machines;
      // Connect first. The clocks are set to the time at which the script is sent, and an SSH
      // handshake can take seconds under emulation.
      if (setClocks)
        await Promise.all(machines.map(({ name }) => ensureConnection(shell, lab, name)));
      const sentAt = Date.now();
      const startedAt = performance.now();
      const state = await observe(shell, machines, {
        units: [...units, ...listCheckUnits(checks ?? [])],
        setClocks,
        commandsOnly,
        dc: brief ? dc : null,
        onCollected: (raw) => recordRefusals(lab, commandsOnly ? [] : (checks ?? []), raw),
        ...(fencing
          ? {
              fencing,
              fenceEvents: engine.getFenceEvents(),
            }
          : {}),
        ...(extendedTimeout ? { timeoutMs: 2 * MACHINE_TIMEOUT_MS } : {}),
        ...(checks === undefined
          ? {}
          : {
              membership: needsMembership(checks),
              commands: [
                ...getRequiredCommands(checks, machines),
                ...(followUpOf ? getFollowUpCommands(checks, followUpOf, machines) : []),
              ],
            }),
        ...(followUpOf ? { timeoutMs: FOLLOW_UP_TIMEOUT_MS } : {}),
      });
      if (!commandsOnly) dc = findAgreedDc(state);
      const seconds = (performance.now() - startedAt) / 1000;
      const { reachable, unreachable } = groupByReachability(state);
      logEvent(lab.state.name, { type: 'observed', reachable, unreachable, seconds });
      for (const name of reachable) respondedAt.set(name, sentAt);
      return unreachable.length === 0 ? state : addHostFacts(state);
    },
    waitForIdle: (seconds) => waitForIdle(shell, lab.machines, seconds, dc),
    checkpoints: () => listRestorableCheckpoints(lab, engine, emit),
    registeredCheckpoints: () => readCheckpointFile(lab, emit),
  };
}

/**
 * Returns two lists of VM names: the VMs that responded when halab read the cluster state, and the
 * VMs that did not respond.
 */
function groupByReachability({ machines }: ClusterState): {
  reachable: string[];
  unreachable: string[];
} {
  const names = (reachable: boolean): string[] =>
    Object.values(machines)
      .filter((machine) => machine.reachable === reachable)
      .map(({ name }) => name);
  return { reachable: names(true), unreachable: names(false) };
}
