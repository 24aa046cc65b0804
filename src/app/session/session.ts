import { machineTimeout } from '../../cluster/collect.ts';
import { observe } from '../../cluster/observe.ts';
import { dcIn } from '../../cluster/settling.ts';
import { untilAtRest } from '../../cluster/stacks/pacemaker/rest.ts';
import type { ClusterState } from '../../cluster/state.ts';
import {
  type CheckSpec,
  lookAtFencing,
  lookAtRing,
  machinesAbout,
  questionsOf,
} from '../../course/checks/index.ts';
import { unitsOf } from '../../course/units.ts';
import { type Connections, sshConnections } from '../../lab/connections.ts';
import { noteEvent } from '../../lab/event-log.ts';
import type { Lab } from '../../lab/lab.ts';
import type { Shell } from '../../lab/machine.ts';
import { providerOf } from '../../lab/providers/index.ts';
import type { Provider } from '../../lab/providers/provider.ts';
import { sshShell, standingConnection } from '../../lab/ssh.ts';
import type { Emit } from '../../util/events.ts';
import { runLocally } from '../../util/local-runner.ts';
import { type Checkpoint, readCheckpoints, recordedCheckpoints } from './checkpoint-file.ts';
import { type Study, studyOf } from './study.ts';

/** A lab at work: its machines at hand, the course, and how far the learner is. */
export interface Session extends Study {
  readonly provider: Provider;
  readonly shell: Shell;
  readonly connections: Connections;
  /**
   * `setClocks`: also set the machines' clocks to this computer's. `checks`: ask what these need to know besides, and
   * leave out what is costly and none of them looks at.
   * `fencing`: ask what was fenced, also where no check looks at that.
   * `patient`: give the machines twice the time, where nobody sits and waits.
   * `brief`: of `checks`, look only at the machines that they are about, and do not have the DC's view told again by
   * nodes that follow it (ObserveOptions.dc): that saves about a third of what an observation costs.
   * `answersOnly`: as in ObserveOptions.
   */
  observe(options?: {
    readonly setClocks?: boolean;
    readonly checks?: readonly CheckSpec[];
    readonly fencing?: boolean;
    readonly patient?: boolean;
    readonly brief?: boolean;
    readonly answersOnly?: boolean;
  }): Promise<ClusterState>;
  /** Waits until Pacemaker has nothing left to do, at most so many seconds; see untilAtRest. */
  untilRest(seconds: number): Promise<void>;
  /** The checkpoints that can be restored; see readCheckpoints. */
  checkpoints(): Promise<Checkpoint[]>;
  /** The checkpoints on record, asking no machine; see recordedCheckpoints. */
  checkpointsOnRecord(): Checkpoint[];
}

/** How a lab's machines are reached: through ssh and a hypervisor, or in a test otherwise. */
export interface Tools {
  shellOf(lab: Lab): Shell;
  providerOf(lab: Lab): Provider;
  connectionsOf(lab: Lab): Connections;
}

export const realTools: Tools = {
  shellOf: (lab) => sshShell(lab, runLocally),
  providerOf: (lab) => providerOf(lab, runLocally),
  connectionsOf: (lab) => sshConnections(lab, runLocally),
};

/** A session on a lab as it is: nothing is asked, waited for or mended. */
export async function sessionOf(lab: Lab, emit: Emit, tools: Tools = realTools): Promise<Session> {
  const shell = tools.shellOf(lab);
  const provider = tools.providerOf(lab);
  const study = await studyOf(lab, emit);
  const units = unitsOf(study.course);
  /** The DC as it was seen last. */
  let dc: string | null = null;
  return {
    ...study,
    provider,
    shell,
    connections: tools.connectionsOf(lab),
    async observe({
      setClocks = false,
      checks,
      fencing = lookAtFencing(checks ?? []),
      patient = false,
      brief = false,
      answersOnly = false,
    } = {}) {
      const machines =
        brief && checks !== undefined ? machinesAbout(checks, lab.machines) : lab.machines;
      // The time that they are set to is that at which it is sent: a handshake may take seconds under emulation.
      if (setClocks)
        await Promise.all(machines.map(({ name }) => standingConnection(shell, lab, name)));
      const started = performance.now();
      const state = await observe(shell, machines, {
        units,
        setClocks,
        answersOnly,
        dc: brief ? dc : null,
        ...(fencing
          ? { fencing, switchings: provider.noPowerSwitch === null ? provider.switchings() : null }
          : {}),
        ...(patient ? { timeout: 2 * machineTimeout } : {}),
        ...(checks === undefined
          ? {}
          : { ring: lookAtRing(checks), questions: questionsOf(checks, machines) }),
      });
      if (!answersOnly) dc = dcIn(state);
      const seconds = (performance.now() - started) / 1000;
      noteEvent(lab.record.name, { type: 'observed', ...whoAnswered(state), seconds });
      return state;
    },
    untilRest: (seconds) => untilAtRest(shell, lab.machines, seconds, dc),
    checkpoints: () => readCheckpoints(lab, provider, emit),
    checkpointsOnRecord: () => recordedCheckpoints(lab, emit),
  };
}

/** The machines that were looked at, by whether they answered. */
function whoAnswered({ machines }: ClusterState): { answered: string[]; silent: string[] } {
  const names = (reachable: boolean): string[] =>
    Object.values(machines)
      .filter((machine) => machine.reachable === reachable)
      .map(({ name }) => name);
  return { answered: names(true), silent: names(false) };
}
