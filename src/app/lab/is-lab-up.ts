import { hasPendingCheckpoint, labExists, readLab } from '../../lab/state/lab.ts';
import { defaultHandleDeps, type HandleDeps } from './handle.ts';

/**
 * Returns true if the lab exists and the learner does not need to start any VM. A VM also counts as
 * up if a drill has powered it off, because the drill will start the VM again. A VM that is paused
 * for a checkpoint save or restore counts as up too.
 */
export async function isLabUp(
  labName: string,
  deps: HandleDeps = defaultHandleDeps,
): Promise<boolean> {
  if (!labExists(labName)) return false;
  const lab = readLab(labName);
  const { complete, activeFaults } = lab.state;
  if (!complete) return false;
  const drillTargets = activeFaults
    .filter(({ drill }) => drill !== null)
    .map(({ machine }) => machine);
  return Object.entries(await deps.createEngine(lab).getStates()).every(
    ([machine, power]) =>
      power === 'running' ||
      (power !== 'absent' && drillTargets.includes(machine)) ||
      (power === 'paused' && hasPendingCheckpoint(lab.state)),
  );
}
