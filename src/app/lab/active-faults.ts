import {
  type ActiveFault,
  findPendingRestore,
  hasPendingCheckpoint,
  isInspecting,
  type LabState,
  runsIncidents,
  runsScenario,
} from '../../lab/state/lab.ts';
import { formatFaultTarget } from '../../trial/faults/links.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { formatTimeOfDay } from '../../util/time-format.ts';

/**
 * Returns true if a drill or a checkpoint operation has started but not finished. The process that
 * started it may still be running, or may have been killed.
 */
export const hasUnfinishedOperation = (state: LabState): boolean =>
  hasPendingCheckpoint(state) || hasDrillFault(state);

/**
 * Returns true if at least one active fault was injected by a drill, rather than by the learner
 * with `halab fault`.
 */
export const hasDrillFault = ({ activeFaults }: Pick<LabState, 'activeFaults'>): boolean =>
  activeFaults.some(({ drill }) => drill !== null);

/**
 * Returns the injected faults that have passed their scheduled end time but are still recorded as
 * active.
 */
export const findOverdueFaults = (
  { activeFaults }: Pick<LabState, 'activeFaults'>,
  now: Date,
): ActiveFault[] => activeFaults.filter(({ until }) => until !== null && new Date(until) <= now);

/**
 * Returns one message for each active fault, and one for an unfinished checkpoint save or restore.
 * Each message names the command that returns the lab to normal. This reads only the lab's state
 * file and contacts no VM.
 */
export function describeActiveFaults(state: LabState, now: Date): string[] {
  const { name, activeFaults, pendingCheckpoint } = state;
  const pendingRestore = findPendingRestore(state);
  const undoCommand = halabCommand(name, 'fault --undo');
  const hasLessons = !runsIncidents(state) && !runsScenario(state);
  const recoverCommand = halabCommand(name, hasLessons ? 'check' : 'up');
  const messages: string[] = [];
  if (isInspecting(state))
    messages.push(
      `The machines show a failed cold start, and changes to them will be discarded. To return to your work, run: ${halabCommand(name, 'drill --return')}`,
    );
  if (pendingRestore !== null)
    messages.push(
      `Checkpoint "${pendingRestore}" is being restored, or will be after a test. Do not change the VMs until then. If halab was interrupted, finish the restore by running: ${recoverCommand}`,
    );
  else if (pendingCheckpoint !== null)
    messages.push(
      `Checkpoint "${pendingCheckpoint.name}" is being saved, which pauses the VMs for a few seconds. If the save was interrupted, your work is not lost. To resume the VMs, run: ${recoverCommand}`,
    );
  for (const fault of activeFaults) {
    const { kind, since, until, drill } = fault;
    const byDrill = drill === null ? '' : ` by the drill "${drill}"`;
    const faultDescription = `Fault ${kind} was injected on ${formatFaultTarget(fault)}${byDrill} at ${formatTimeOfDay(since)}`;
    if (until === null)
      messages.push(
        drill === null
          ? `${faultDescription}. To revert it, run: ${undoCommand}`
          : `${faultDescription}. The drill will revert it. If the drill was interrupted, revert the fault by running: ${halabCommand(name, 'check')}`,
      );
    else if (new Date(until) > now)
      messages.push(
        `${faultDescription}. It ends automatically at ${formatTimeOfDay(until)}. To revert it now, run: ${undoCommand}`,
      );
    else
      messages.push(
        `${faultDescription}. It should have ended at ${formatTimeOfDay(until)}. To make sure that it is reverted, run: ${undoCommand}`,
      );
  }
  return messages;
}
