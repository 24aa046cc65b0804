import { destroyLab, shutDownLab } from '../../lab/lifecycle/tear-down.ts';
import { withEventLog } from '../../lab/state/event-log.ts';
import { readLab } from '../../lab/state/lab.ts';
import { HalabError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { runLocally } from '../../util/local-runner.ts';
import { withLock } from '../../util/lock.ts';

/**
 * Shuts down a lab's VMs while holding its lock. Disks and progress are kept.
 * @throws HalabError (exit 2) if the lab does not exist.
 */
export async function stopLab(labName: string, emit: Emit): Promise<void> {
  const lab = readLab(labName);
  await withLock(labName, 'shutting down the VMs', () =>
    shutDownLab(lab, { run: runLocally, emit }),
  );
}

/**
 * Deletes the named labs, including their VMs, their disks and the learner's progress. The events
 * of each deletion are written to the event log of the lab being deleted.
 * @throws HalabError if a lab cannot be deleted. The remaining labs are still tried, and the first
 * error is thrown at the end.
 */
export async function destroyLabs(labNames: readonly string[], emit: Emit): Promise<void> {
  const errors: HalabError[] = [];
  for (const labName of labNames) {
    try {
      await withLock(labName, 'deleting the lab', () =>
        destroyLab(labName, { run: runLocally, emit: withEventLog(labName, emit) }),
      );
    } catch (error) {
      if (!(error instanceof HalabError)) throw error;
      errors.push(error);
    }
  }
  const [firstError] = errors;
  if (firstError !== undefined) throw firstError;
}
