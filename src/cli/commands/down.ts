import { stopLab } from '../../app/lifecycle/down.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { type GlobalOptions, getLabName, printText } from '../context.ts';
import { withProgress } from '../with-progress.ts';

/** Shuts down the lab's VMs, keeping their disks and the learner's progress. */
export async function runDownCommand(global: GlobalOptions): Promise<void> {
  const labName = getLabName(global);
  await withProgress({ labName }, (emit) => stopLab(labName, emit));
  printText(`The VMs are shut down. To start them again: ${halabCommand(labName, 'up')}`);
}
