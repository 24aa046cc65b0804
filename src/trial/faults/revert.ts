import { adaptEstimate } from '../../lab/state/accelerator.ts';
import { type ActiveFault, readLab, updateLab } from '../../lab/state/lab.ts';
import type { Emit } from '../../util/events.ts';
import { forEachMachine } from '../../util/for-each-machine.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { terminateFaultTimer } from '../../util/process.ts';
import { runStep } from '../../util/step.ts';
import type { Cluster } from '../cluster-handle.ts';
import { createFaultContext } from './context.ts';
import { runGuestScript } from './guest-script.ts';
import { getFaultKind } from './kinds/index.ts';
import { formatFaultTarget } from './links.ts';
import { waitForRecovery } from './wait-for-recovery.ts';

/**
 * Reverts a fault and removes it from the lab's state file. It is safe to call even if the fault
 * has already expired, or if the halab process that injected the fault was killed.
 * @throws HalabError on failure. The fault then stays in the state file.
 */
export async function revertFault(cluster: Cluster, fault: ActiveFault, emit: Emit): Promise<void> {
  const { machine, drill } = fault;
  const kind = getFaultKind(fault.kind, cluster.lab.state.name);
  const step =
    drill === null
      ? {
          step: 'revert',
          title: `Reverting the fault "${kind.name}" on ${formatFaultTarget(fault)}`,
        }
      : {
          step: 'recover',
          title: `Recovering ${machine} (up to five minutes)`,
          estimateSeconds: adaptEstimate(cluster.lab.state.accelerator, 60),
        };
  await runStep(emit, step, async (reportProgress) => {
    await kind.revert(createFaultContext(cluster, fault, null, reportProgress));
    await restartClusterUnits(cluster, fault, reportProgress);
    await runRepairScripts(cluster, fault);
  });
  await terminateFaultTimer(fault);
  updateLab(cluster.lab, { activeFaults: getOtherFaults(fault, cluster) });
}

/**
 * Reads the active faults from the lab's state file, and returns all of them except the given
 * fault.
 */
const getOtherFaults = (
  { kind, machine, parameters }: ActiveFault,
  { lab }: Cluster,
): ActiveFault[] =>
  readLab(lab.state.name).state.activeFaults.filter(
    (other) =>
      other.kind !== kind || other.machine !== machine || other.parameters.link !== parameters.link,
  );

/**
 * Restarts the cluster services on all nodes after a drill (a guided failure test). During the
 * drill, fencing may have rebooted or powered off any node. The function starts the systemd units
 * that were running before the fault, but skips machines that have another active fault. It does
 * nothing if the learner injected the fault by hand, because the learner may have stopped a node on
 * purpose.
 */
async function restartClusterUnits(
  cluster: Cluster,
  fault: ActiveFault,
  reportProgress: (reason: string) => void,
): Promise<void> {
  if (fault.drill === null) return;
  const { lab, engine, shell } = cluster;
  const faultyMachines = getOtherFaults(fault, cluster).map(({ machine }) => machine);
  const power = await engine.getStates();
  await Promise.all(
    Object.entries(fault.unitsByMachine ?? {})
      .filter(([name]) => !faultyMachines.includes(name))
      .map(async ([name, units]) => {
        if (power[name] === 'off') await engine.start(name);
        await waitForRecovery(shell, name, { labName: lab.state.name, units }, reportProgress);
      }),
  );
}

/**
 * Runs a drill's repair scripts, which fix any damage that remains after the fault is reverted. The
 * shell variable `$since` gives each script the time at which the fault was injected.
 * @throws HalabError if a script fails.
 */
async function runRepairScripts(
  { lab, shell }: Cluster,
  { repair = [], since }: ActiveFault,
): Promise<void> {
  // Compute the time on the guest's clock, which stops while the host sleeps.
  const ageSeconds = Math.ceil((Date.now() - Date.parse(since)) / 1000);
  const setSince = `since=$(($(date +%s) - ${ageSeconds}))`;
  for (const { on, run } of repair)
    await forEachMachine(on, (machine) =>
      runGuestScript({ shell, machine }, `set -e\n${setSince}\n${run}`, {
        message: `The drill's repair script failed on ${machine}.`,
        next: `To retry the repair, run "${halabCommand(lab.state.name, 'check')}". To restart your lesson instead, run: ${halabCommand(lab.state.name, 'reset')}`,
        timeoutMs: 600_000,
      }),
    );
}

/**
 * Reverts every active fault that a drill injected, even if the halab process that ran the drill
 * was killed.
 * @throws HalabError if a machine does not recover.
 */
export async function revertDrillFaults(cluster: Cluster, emit: Emit): Promise<void> {
  const { activeFaults } = readLab(cluster.lab.state.name).state;
  for (const fault of activeFaults.filter(({ drill }) => drill !== null))
    await revertFault(cluster, fault, emit);
}
