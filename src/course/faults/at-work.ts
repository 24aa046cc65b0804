import type { StandingFault } from '../../lab/lab.ts';
import { waitUntilBack } from './back.ts';
import type { FaultAtWork, LabAtHand } from './kind.ts';

/** What a fault's kind may use; `onWait` is told why a machine is not back yet. */
export const faultAtWork = (
  { lab, provider, shell, observe }: LabAtHand,
  { machine, parameters, units }: Pick<StandingFault, 'machine' | 'parameters' | 'units'>,
  lasts: number | null,
  onWait: (reason: string) => void,
): FaultAtWork => ({
  machine,
  parameters,
  lasts,
  units,
  device: lab.variables.device,
  power: provider,
  shell,
  observe: () => observe(),
  back: (units, undo) =>
    waitUntilBack(shell, machine, undo === undefined ? { units } : { units, undo }, onWait),
});
