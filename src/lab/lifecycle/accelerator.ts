import type { Emit } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import type { Engine } from '../engine/engine.ts';
import { accelerators } from '../state/accelerator.ts';
import { type Lab, readLab, updateLab } from '../state/lab.ts';
import type { BringUpOptions } from './step.ts';

/**
 * Chooses a lab's accelerator again if all of its VMs are off, and saves it in the lab's state.
 * While any VM is on, the accelerator stays, because a checkpoint records one for all VMs.
 * @returns The lab with its updated state.
 * @throws The errors of `findAccelerator`.
 */
export async function chooseAccelerator(
  { state: { name } }: Lab,
  engine: Engine,
  options: Pick<BringUpOptions, 'findAccelerator' | 'emit' | 'signal'>,
): Promise<Lab> {
  const states = Object.values(await engine.getStates());
  const lab = readLab(name);
  if (states.includes('running') || states.includes('paused')) return lab;
  const accelerator = await options.findAccelerator(lab, options);
  const updated = updateLab(lab, { accelerator });
  reportChoice(lab, updated, options.emit);
  return updated;
}

function reportChoice({ state: before }: Lab, { state }: Lab, emit: Emit): void {
  const hasChanged = state.accelerator !== before.accelerator;
  if (hasChanged && state.complete) {
    const text = `The lab now uses ${accelerators[state.accelerator].title} instead of ${accelerators[before.accelerator].title}. It keeps its disks, progress and checkpoints.`;
    emit({ type: 'note', code: 'accelerator-changed', text });
  }
  // The build of a lab image repeats the choice that was reported when the clone was requested.
  const isReported = !hasChanged && state.pendingClone !== undefined;
  if (state.accelerator !== 'tcg' || state.requestedAccelerator !== undefined || isReported) return;
  // The cause is on the host, and the lab may be a temporary one that the user never named.
  const text = `halab found no working hardware acceleration, so the machines are emulated. Everything works, but several times slower. To see why, run: ${halabCommand(null, 'doctor')}`;
  emit({ type: 'note', code: 'accelerator', text });
}
