import { usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { loadShellScript } from '../../util/shell-script.ts';
import { defineGuestFault } from './guest-script.ts';
import type { FaultKind } from './kind.ts';

/**
 * Returns the common parts of the faults that send a signal to all processes of a service.
 * @param revert See `GuestScripts.revert`.
 */
export const defineSignalFault = (
  name: string,
  signal: 'KILL' | 'STOP',
  revert: string,
): Pick<FaultKind, 'parameters' | 'prepare' | 'inject' | 'revert' | 'expiresInGuest'> => ({
  parameters: {
    unit: { description: 'the name of a systemd unit', optional: true },
    process: { description: 'a process name, for a service without a unit', optional: true },
  },
  async prepare({ labName, machine }, { unit, process }) {
    if (unit && !process) return { unit };
    if (process && !unit) return { process };
    throw usageError(
      `The fault ${name} needs either --unit or --process.`,
      halabCommand(labName, `fault ${name} ${machine} --process apache2`),
    );
  },
  ...defineGuestFault(name, {
    buildInject: () => loadShellScript('trial/faults/scripts/signal-service.sh', { signal }),
    revert,
  }),
});
