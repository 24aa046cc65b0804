import type { ActiveFault } from '../../lab/state/lab.ts';
import type { Cluster } from '../cluster-handle.ts';
import type { FaultContext } from './kind.ts';
import { selectDevices } from './links.ts';
import { waitForRecovery } from './wait-for-recovery.ts';

/**
 * Builds the context object that is passed to a fault's `inject` and `revert` functions. The object
 * holds the target machine's name, the fault's parameters, and helpers that control the VM.
 * @param onWait A progress callback. While halab waits for the machine to recover from the fault,
 * the callback receives the reason for each failed attempt.
 */
export const createFaultContext = (
  { lab, engine, shell, observe }: Cluster,
  { machine, parameters, units }: Pick<ActiveFault, 'machine' | 'parameters' | 'units'>,
  durationSeconds: number | null,
  onWait: (reason: string) => void,
): FaultContext => ({
  labName: lab.state.name,
  machine,
  machines: lab.machines,
  parameters,
  durationSeconds,
  units,
  devices: selectDevices(lab.machines, { machine, parameters }),
  engine,
  shell,
  observe: () => observe(),
  waitForRecovery: (units, revertScript) =>
    waitForRecovery(
      shell,
      machine,
      { labName: lab.state.name, units, revertScript: revertScript ?? null },
      onWait,
    ),
});
