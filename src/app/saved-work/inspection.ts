import { isInspecting } from '../../lab/state/lab.ts';
import { usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { restoreCheckpoint } from '../checkpoints/checkpoints.ts';
import { internalCheckpoints } from '../lab/checkpoint-file.ts';
import { type LabContext, withLab } from './open.ts';
import { returnToWork, saveWork, setPhase } from './saved-work.ts';

/**
 * Saves the learner's work, and restores the state in which the last cold-start trial failed.
 * @throws HalabError if there is no such state (exit 2), or the lab is busy or fails (exit 3).
 */
export const startInspection = (context: LabContext): Promise<void> =>
  withLab(context, 'inspect', 'restoring the failed cold start', async (handle) => {
    const { labName, emit } = context;
    const { failedColdStart } = internalCheckpoints;
    if (!(await handle.checkpoints()).some(({ name }) => name === failedColdStart))
      throw usageError(
        'There is no failed cold start to inspect.',
        halabCommand(labName, 'drill cold-start'),
      );
    if (!isInspecting(handle.lab.state)) await saveWork(handle, { reason: 'inspection' }, emit);
    await restoreCheckpoint(handle, failedColdStart, emit);
    setPhase(handle, 'inspection', 'open');
  });

/**
 * Restores the work that `startInspection` has saved. Does nothing outside an inspection.
 * @throws HalabError (exit 3) if the lab is busy or fails.
 */
export const endInspection = (context: LabContext): Promise<void> =>
  withLab(context, 'manage', 'restoring your work', (handle) =>
    returnToWork(handle, 'inspection', context.emit),
  );
