import {
  type CheckSpec,
  getFollowUpCommands,
  getRelevantMachines,
  getRequiredCommands,
  needsFencingHistory,
  needsMembership,
} from '../checks/index.ts';
import { getReachableMachines } from '../checks/machines.ts';
import { listCheckUnits } from '../checks/units.ts';
import { FOLLOW_UP_TIMEOUT_MS, MACHINE_TIMEOUT_MS } from '../cluster/collect.ts';
import { findAgreedDc } from '../cluster/idle.ts';
import { observe } from '../cluster/observe.ts';
import { waitForIdle } from '../cluster/stacks/pacemaker/wait-idle.ts';
import type { ClusterState } from '../cluster/state.ts';
import type { Engine } from '../lab/engine/engine.ts';
import type { Connections } from '../lab/lifecycle/connections.ts';
import { ensureConnection } from '../lab/ssh/ssh.ts';
import { logEvent } from '../lab/state/event-log.ts';
import { type Lab, readLab } from '../lab/state/lab.ts';
import type { Shell } from '../lab/state/machine.ts';
import { HalabError } from '../util/errors.ts';
import type { Emit } from '../util/events.ts';
import { raceWithAbort } from '../util/interruption.ts';
import type { ReportProgress } from '../util/step.ts';
import { markDownMachines } from './down-machines.ts';
import { recordRefusals } from './record-refusals.ts';

/** Access to the VMs of a lab and to the cluster that they run. It knows nothing about courses. */
export interface Cluster {
  readonly lab: Lab;
  readonly engine: Engine;
  readonly shell: Shell;
  readonly connections: Connections;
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
}

/** The clients that reach a lab's VMs. Tests replace them with fakes. */
export interface ClusterDeps {
  createShell(lab: Lab): Shell;
  createEngine(lab: Lab): Engine;
  createConnections(lab: Lab): Connections;
}

/**
 * Creates the handle of a lab's cluster, without contacting the VMs.
 * @param units The systemd units that every observation reads, besides those of its checks.
 */
export function createCluster(lab: Lab, deps: ClusterDeps, units: readonly string[] = []): Cluster {
  const shell = deps.createShell(lab);
  const engine = deps.createEngine(lab);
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
    lab,
    engine,
    shell,
    connections: deps.createConnections(lab),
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
      const reachable = getReachableMachines(state).map(({ name }) => name);
      const unreachable = Object.keys(state.machines).filter((name) => !reachable.includes(name));
      logEvent(lab.state.name, { type: 'observed', reachable, unreachable, seconds });
      for (const name of reachable) respondedAt.set(name, sentAt);
      return unreachable.length === 0 ? state : addHostFacts(state);
    },
    waitForIdle: (seconds) => waitForIdle(shell, lab.machines, seconds, dc),
  };
}

/**
 * Returns a handle whose scripts, observations and waits end as soon as the signal aborts. They
 * then throw a HalabError (exit 130), or the error that `createError` returns.
 */
export const abortOn = <Handle extends Cluster>(
  cluster: Handle,
  signal: AbortSignal | undefined,
  createError?: () => Error,
): Handle => ({
  ...cluster,
  shell: {
    runAsRoot: (machine, script, options) =>
      raceWithAbort(
        () => cluster.shell.runAsRoot(machine, script, { signal, ...options }),
        signal,
        createError,
      ),
  } satisfies Shell,
  observe: (options) => raceWithAbort(() => cluster.observe(options), signal, createError),
  waitForIdle: (seconds) => raceWithAbort(() => cluster.waitForIdle(seconds), signal, createError),
});

/** How the caller follows and interrupts a trial on a cluster. */
export interface TrialOptions {
  readonly emit: Emit;
  readonly signal?: AbortSignal | undefined;
  /** Receives the progress of the steps that belong to no stage. */
  readonly reportProgress?: ReportProgress;
}
