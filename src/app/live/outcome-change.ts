import { evaluateCheck } from '../../checks/index.ts';
import type { ClusterState, MachineState } from '../../cluster/state.ts';
import type { Machine } from '../../lab/state/machine.ts';
import type { PollResult } from './lab-view.ts';

/**
 * Returns true if new command output changes the status of any check in the learner's current task,
 * for example from failed to passed. Some checks run a command on a VM, and halab reruns these
 * commands between polls. Comparing the raw output would not work, because many commands print the
 * current time.
 *
 * The first argument holds the task and the cluster state from the last poll.
 * @param newerState A partial cluster state that contains only the new command output.
 */
export function changesCheckOutcome(
  { state, task }: PollResult,
  newerState: ClusterState,
  machines: readonly Machine[],
): boolean {
  const mergedMachines = Object.values(state.machines).map((machine): [string, MachineState] => {
    const updated = newerState.machines[machine.name];
    const isReachableInBoth = machine.reachable && updated?.reachable === true;
    return [
      machine.name,
      isReachableInBoth ? { ...machine, commandOutputs: updated.commandOutputs } : machine,
    ];
  });
  const merged = { ...state, machines: Object.fromEntries(mergedMachines) };
  return (task?.checks ?? []).some(
    (check) =>
      evaluateCheck(check, state, machines).status !==
      evaluateCheck(check, merged, machines).status,
  );
}
